package traces

import (
	"strings"

	"mc/internal/result"
)

// actionText returns the action of Steps[i] with the fields that it changes.
func actionText(t *result.Trace, i int) string {
	did := assigned(changes(t.Steps[i-1].Fields, t.Steps[i].Fields))
	return strings.TrimSuffix(t.Steps[i].String()+": "+strings.Join(did, "; "), ": ")
}

func assigned(cs []change) (texts []string) {
	for _, c := range cs {
		if c.arrow {
			texts = append(texts, c.name+" "+value(c.from)+" → "+value(c.to))
		} else {
			texts = append(texts, c.name+" "+value(c.to))
		}
	}
	return texts
}
