package traces

import (
	"slices"
	"strings"

	"mc/internal/machine"
	"mc/internal/result"
)

// change is a field before and after a step. It may stand for several elements of an
// array with equal values, such as exists[c1, c2].
type change struct {
	name     string
	from, to string
	changed  bool
	arrow    bool // whether to print from; if not, it is empty
	zero     bool // whether to is zero, false or empty
}

// compare returns a change for each field of a state. It leaves out fields of an abstract state
// that only repeat a field with the same name.
func compare(before, after []result.Field) (cs []change) {
	own := map[string]change{} // without the name; only needed if there is an abstract state
	abstract := len(after) > 0 && after[len(after)-1].Of != ""
	for i, f := range after {
		c := change{to: f.Value, zero: f.Zero}
		if i < len(before) && before[i].Value != f.Value {
			c = changeOf(before[i], f)
		}
		if abstract && f.Of == "" {
			own[f.Name] = c
		}
		if same, ok := own[strings.TrimPrefix(f.Name, f.Of+".")]; f.Of == "" || !ok || same != c {
			c.name = f.Name
			cs = append(cs, c)
		}
	}
	return cs
}

// changeOf returns how a field changes. For a set or bag, this is what it loses and gains: -{0} +{1, 2}.
func changeOf(before, after result.Field) change {
	if after.Ordered {
		if text := sequenceChange(before.Elements, after.Elements); text != "" {
			return change{to: text, changed: true}
		}
		return change{from: before.Value, to: after.Value, changed: true, arrow: true}
	}
	removed, added := before.Compare(after)
	if removed == nil && added == nil {
		return change{from: before.Value, to: after.Value, changed: true, arrow: true}
	}
	return change{to: strings.TrimSpace(signed("-", removed) + signed("+", added)), changed: true}
}

// sequenceChange returns what was taken from a sequence and added to it, with an ellipsis for the elements that
// stay: -[1, …] +[…, 4]. It returns "" if none stays, or if none seems to change.
func sequenceChange(before, after []string) string {
	if slices.Equal(before, after) {
		return ""
	}
	shorter := min(len(before), len(after))
	prefix, suffix, overlap := 0, 0, shorter
	for prefix < shorter && before[prefix] == after[prefix] {
		prefix++
	}
	for prefix+suffix < shorter && before[len(before)-1-suffix] == after[len(after)-1-suffix] {
		suffix++
	}
	for !slices.Equal(before[len(before)-overlap:], after[:overlap]) {
		overlap--
	}
	// part prints the elements from to to-1.
	part := func(sign string, all []string, from, to int) string {
		if from == to {
			return ""
		}
		texts := slices.Clone(all[from:to])
		if from > 0 {
			texts = slices.Insert(texts, 0, "…")
		}
		if to < len(all) {
			texts = append(texts, "…")
		}
		return " " + sign + "[" + strings.Join(texts, ", ") + "]"
	}
	switch {
	case overlap > 0 && overlap >= prefix+suffix: // a queue has lost its head and gained a tail; if in doubt, it was that
		return strings.TrimSpace(part("-", before, 0, len(before)-overlap) + part("+", after, overlap, len(after)))
	case prefix+suffix > 0:
		return strings.TrimSpace(part("-", before, prefix, len(before)-suffix) + part("+", after, prefix, len(after)-suffix))
	}
	return ""
}

// signed returns elements in braces, after a space and a sign. Records have their own braces.
func signed(sign string, elements []string) string {
	switch {
	case elements == nil:
		return ""
	case strings.HasPrefix(elements[0], "{"):
		return " " + sign + strings.Join(elements, " "+sign)
	}
	return " " + sign + "{" + strings.Join(elements, ", ") + "}"
}

// changes returns the fields that differ between two states.
func changes(before, after []result.Field) []change {
	cs := slices.DeleteFunc(compare(before, after), func(c change) bool { return !c.changed })
	return joinElements(cs)
}

// nonZero returns the fields of an initial state without those that are zero, false or
// empty, and the number of these.
func nonZero(fields []result.Field) (cs []change, others int) {
	cs = slices.DeleteFunc(compare(nil, fields), func(c change) bool {
		return c.zero
	})
	others = len(fields) - len(cs)
	return joinElements(cs), others
}

// joinElements merges elements of an array with equal values. The result is at the
// position of the first one.
func joinElements(cs []change) []change {
	type key struct {
		array, rest, from, to string
		changed               bool
	}
	index := map[key]int{}
	var joined []change
	var indices [][]string
	var keys []key
	for _, c := range cs {
		array, i, rest, ok := machine.SplitElement(c.name)
		if !ok {
			joined, indices, keys = append(joined, c), append(indices, nil), append(keys, key{})
			continue
		}
		k := key{array, rest, c.from, c.to, c.changed}
		if at, ok := index[k]; ok {
			indices[at] = append(indices[at], i)
			continue
		}
		index[k] = len(joined)
		joined, indices, keys = append(joined, c), append(indices, []string{i}), append(keys, k)
	}
	for i, list := range indices {
		if len(list) > 1 {
			joined[i].name = machine.JoinElement(keys[i].array, strings.Join(list, ", "), keys[i].rest)
		}
	}
	return joined
}

// FieldChange is the value of a field after a step. Change is empty unless the step has changed it: then
// it is the old and the new value, or what a collection has lost and gained.
type FieldChange struct {
	Name   string `json:"name"`
	Value  string `json:"value"`
	Change string `json:"change,omitempty"`
}

// FieldsAfter returns the fields of the state after Steps[i] of a trace, in their order.
func FieldsAfter(t *result.Trace, i int) (all []FieldChange) {
	for j, f := range t.Steps[i].Fields {
		x := FieldChange{Name: f.Name, Value: value(f.Value)}
		if before := t.Steps[max(0, i-1)].Fields; j < len(before) && before[j].Value != f.Value {
			c := changeOf(before[j], f)
			x.Change = value(c.to)
			if c.arrow {
				x.Change = value(c.from) + " → " + x.Change
			}
		}
		all = append(all, x)
	}
	return all
}
