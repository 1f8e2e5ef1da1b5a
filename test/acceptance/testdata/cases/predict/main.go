// Three specs whose invariant predicts with Persists whether the requests in a Bag are answered.
//
//   - bag: Answer is fair and enabled for both requests, so the prediction must answer both. The right answer is 0.
//   - group: Answer is fair by Spec.Fairness. The prediction must agree with the liveness property, which holds: 0.
//   - assert: Answer fails an assertion, in the prediction one step before the search gets there. The right answer is 12,
//     "an assertion fails", as with --set predict=false.
package main

import (
	"os"

	"mc/cli"
	"mc/model"
)

type Request struct{ ID uint8 }

type Net = model.Bag[Request, [2]Request]

type State struct {
	Sent uint8
	Net  Net
}

func spec(name string, requests uint8) *model.Definition {
	return model.Define(name, "requests in a bag", func(c *model.Config) *model.Spec[State] {
		predict := c.Bool("predict", true, "check the prediction")
		send := model.Act("Send", func(s *State) bool { return s.Sent < requests },
			func(s *State) { s.Sent++; s.Net.Add(Request{s.Sent}) })
		answer := model.ActOn("Answer", func(s *State) *Net { return &s.Net }, nil, func(s *State, r Request) {
			model.Assert(name != "assert" || r.ID == 0, "the ID is known")
			s.Net.Remove(r)
		})
		var fairness []model.Fairness
		if name == "group" {
			fairness = []model.Fairness{{Name: "server", Strength: model.Weak, Actions: []string{"Answer"}}}
		} else {
			answer = answer.Fair(model.Weak)
		}
		empty := func(s *State) bool { return s.Net.Empty() }
		var spec *model.Spec[State]
		spec = &model.Spec[State]{
			Init:     []State{{}},
			Actions:  []model.Action[State]{send, answer},
			Fairness: fairness,
			Terminal: empty,
			Properties: []model.Property[State]{
				model.Always("WillBeAnswered", func(s *State) bool {
					if !predict {
						return true
					}
					return !model.Persists(spec, s, func(s *State) bool { return !empty(s) })
				}),
				model.AlwaysEventually("Answered", empty),
			},
		}
		return spec
	})
}

func main() {
	os.Exit(cli.Main([]*model.Definition{spec("bag", 2), spec("group", 1), spec("assert", 1)}))
}
