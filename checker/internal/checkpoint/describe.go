package checkpoint

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"mc/internal/machine"
	"mc/internal/program"
)

// Describe returns a text that identifies a search. It covers all that can be seen of a machine without calling
// the spec. The code is covered by a hash of the program.
func Describe(m *machine.Machine, properties []int, symmetry bool) string {
	all := []any{m.Config, properties, symmetry, m.StateBytes, m.FieldNames(), m.Init, m.Fairness}
	for _, a := range m.Actions {
		all = append(all, a.Name, a.Excluded, a.Conjuncts, a.Params)
		for _, p := range a.Params {
			all = append(all, p.Elements)
		}
	}
	for _, p := range m.Properties {
		all = append(all, p.Name, p.Kind)
	}
	for _, y := range m.Symmetry {
		all = append(all, y.Name, y.Members)
	}
	h := sha256.New()
	if err := json.NewEncoder(h).Encode(all); err != nil {
		panic(err) // texts and numbers cannot fail
	}
	return fmt.Sprintf("%s %x %s", m.Name, h.Sum(nil), program.Hash())
}
