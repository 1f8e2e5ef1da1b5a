package dekker

import (
	"testing"

	"mc/model"
	"mc/model/result"
	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }

func TestFix(t *testing.T) {
	if r := modeltest.Search(t, Entry, model.Selection{}); !r.Has(result.Failed) {
		t.Error("got no violation without the fix")
	}
	modeltest.Holds(t, Entry, model.Selection{Fix: []string{"on"}})
}
