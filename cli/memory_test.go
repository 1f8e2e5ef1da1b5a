package cli

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestDefaultMemory(t *testing.T) {
	fs := &pflag.FlagSet{}
	s := newSearcher(&app{}, fs)
	got := s.Options.MaxMemory
	if got != DefaultMemory() || got < 1<<20 {
		t.Errorf("by default: got %d, want %d", got, DefaultMemory())
	}
	_ = fs.Set("max-memory", "1KiB")
	if got := s.Options.MaxMemory; got != 1024 {
		t.Errorf("given: got %d, want 1024", got)
	}
}
