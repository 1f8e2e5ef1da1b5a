package spectest

import "mc/model"

// WithAction returns the spec def, which build builds, with one more action, as a fix could add it.
// The result is valid only for the selection sel. The function action may read the settings of the
// spec from its argument.
func WithAction[S any](
	def *model.Definition,
	sel model.Selection,
	build func(*model.Config) *model.Spec[S],
	action func(*model.Config) model.Action[S],
) *model.Definition {
	// A setting can be read only once, so another definition makes the action. Its empty spec is of
	// no use.
	var added model.Action[S]
	_, _ = model.Define(def.Name, def.Doc, func(c *model.Config) *model.Spec[S] {
		added = action(c)
		return &model.Spec[S]{}
	}).With(def.About).Machine(sel)
	return model.Define(def.Name, def.Doc, func(c *model.Config) *model.Spec[S] {
		spec := build(c)
		spec.Actions = append(spec.Actions, added)
		return spec
	}).With(def.About)
}
