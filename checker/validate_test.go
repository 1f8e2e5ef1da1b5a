package checker_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/test/machinetest"
	"mc/model"
)

func wantOptionError(t *testing.T, m *model.Machine, o checker.Options, option string) {
	t.Helper()
	_, err := checker.Check(t.Context(), m, o)
	if got, ok := errors.AsType[*checker.OptionError](err); !ok || got.Option != option {
		t.Errorf("got %v, want an error about %s", err, option)
	}
}

func TestUnknownProperty(t *testing.T) {
	m := machinetest.New(t, machinetest.GridDefinition(2, nil), model.Selection{})
	wantOptionError(t, catalog.Public(m), checker.Options{Properties: []string{"Misspelt"}}, "Properties")
}

// TestDeletedCheckpoint checks that the files of a search on disk are not continued without their
// checkpoint.
func TestDeletedCheckpoint(t *testing.T) {
	m := machinetest.New(t, machinetest.GridDefinition(2, nil), model.Selection{})
	o := checker.Options{Checkpoint: filepath.Join(t.TempDir(), "states"), MaxMemory: 1 << 10, MaxDepth: 3}
	if _, err := checker.Check(t.Context(), catalog.Public(m), o); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(o.Checkpoint); err != nil {
		t.Fatal(err)
	}
	wantOptionError(t, catalog.Public(m), o, "Checkpoint")
}
