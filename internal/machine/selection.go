package machine

import (
	"fmt"
	"strings"
)

// Selection selects a configuration of a spec: a scenario, settings that replace
// the scenario's, and fixes. The zero value selects the defaults, without fixes.
type Selection struct {
	Scenario string         `json:"scenario"` // the name of a scenario; empty for the defaults of the settings
	Set      map[string]any `json:"set"`      // values as fmt.Sprint prints them: 3 and "3" are the same
	Fix      []string       `json:"fix"`      // names of fixes; "on" for all parts of the real fix, "complete", or "off"
}

// Fixes reports whether the selection switches on some fix. In a valid selection, "off" stands alone.
func (s Selection) Fixes() bool { return len(s.Fix) > 0 && s.Fix[0] != "off" }

// SelectionError reports a Selection that does not fit a spec. Err is often a
// NameError or a ValueError.
type SelectionError struct {
	Spec string
	Err  error
}

func (e *SelectionError) Error() string { return e.Spec + ": " + e.Err.Error() }
func (e *SelectionError) Unwrap() error { return e.Err }

// SpecError reports a spec that cannot be used because of an error in its code.
type SpecError struct {
	Spec string
	Err  error
}

func (e *SpecError) Error() string {
	return e.Spec + ": " + strings.ReplaceAll(e.Err.Error(), "\n", "\n"+e.Spec+": ")
}
func (e *SpecError) Unwrap() error { return e.Err }

// NameKind is what a name stands for. Its text is the word in messages.
type NameKind string

// The kinds of names.
const (
	SpecName     NameKind = "spec"
	ScenarioName NameKind = "scenario"
	SettingName  NameKind = "setting"
	FixName      NameKind = "fix"
	PropertyName NameKind = "property"
)

// NameError reports an unknown name.
type NameError struct {
	Kind NameKind
	Name string
	Have []string // the names that exist
}

func (e *NameError) Error() string {
	if len(e.Have) == 0 {
		return fmt.Sprintf("no such %s: %s; there is none", e.Kind, e.Name)
	}
	return fmt.Sprintf("no such %s: %s; have %s", e.Kind, e.Name, strings.Join(e.Have, ", "))
}

// ValueError reports a setting or fix with an invalid value.
type ValueError struct {
	Kind    NameKind // SettingName or FixName
	Value   string   // as given: "crashes=9"
	Problem string   // "want 0 to 5"
}

func (e *ValueError) Error() string { return e.Value + ": " + e.Problem }
