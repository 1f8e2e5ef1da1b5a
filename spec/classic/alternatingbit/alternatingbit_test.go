package alternatingbit

import (
	"testing"

	"mc/modeltest"
)

func TestSpec(t *testing.T) { modeltest.Run(t, Entry) }
