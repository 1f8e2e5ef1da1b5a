package traces

import (
	"testing"

	"mc/internal/test/tracetest"
)

func TestSVGGolden(t *testing.T) {
	for _, name := range []string{"store", "lasso", "stutter", "fault", "hostile", "initial"} {
		tr := tracetest.Samples(t)[name]
		t.Run(name, func(t *testing.T) { tracetest.Golden(t, name+".svg", []byte(SVG(tr))) })
	}
}
