package describe_test

import (
	"errors"
	"regexp"
	"slices"
	"testing"

	"mc/checker"
	"mc/internal/catalog"
	"mc/internal/test/checkertest"
	"mc/internal/test/machinetest"
	"mc/model"
	"mc/model/result"
)

type node uint8

func (n node) String() string { return [...]string{"west", "east"}[n] }

type link = model.Seq[uint8, [3]uint8]

type network struct {
	Got   [2]uint8      `index:"node"`
	Links [2][2]link    `index:"from"`
	Seen  [2][2][2]bool `index:"node,from"`
	Sent  uint8
}

var (
	nodes    = model.Below[node]("node", 2)
	from, to = model.Below[node]("from", 2), model.Below[node]("to", 2)
)

// searchLinks searches a spec in which east sends the messages to west, which gets them with the
// given action.
func searchLinks(t *testing.T, receive model.Action[network], messages ...uint8) *result.Search {
	def := model.Define("links", "", func(*model.Config) *model.Spec[network] {
		return &model.Spec[network]{
			Init: []network{{}},
			Actions: []model.Action[network]{
				model.Act1("Idle", nodes, nil, func(*network, node) {}),
				model.Act2("Send", from, to, func(s *network, a, b node) bool {
					return a > b && int(s.Sent) < len(messages)
				},
					func(s *network, a, b node) { s.Links[a][b].Push(messages[s.Sent]); s.Sent++ }).By(from),
				receive,
			},
			Properties: []model.Property[network]{model.Reachable("All", func(s *network) bool {
				return int(s.Got[0]) == len(messages)
			})},
		}
	})
	return checkertest.Check(t, machinetest.New(t, def, model.Selection{}), checker.Options{})
}

func pop(s *network, b, a node) { s.Links[a][b].Pop(); s.Got[b]++ }

func TestLinks(t *testing.T) {
	for name, receive := range map[string]model.Action[network]{
		"ActOn3": model.ActOn3("Receive", to, from, func(s *network, b, a node) *link { return &s.Links[a][b] }, nil,
			func(s *network, b, a node, _ uint8) { pop(s, b, a) }),
		"Act2": model.Act2("Receive", to, from, func(s *network, b, a node) bool {
			return !s.Links[a][b].Empty()
		}, pop),
		"sender first": model.Act2("Receive", from, to, func(s *network, a, b node) bool {
			return !s.Links[a][b].Empty()
		},
			func(s *network, a, b node) { pop(s, b, a) }),
	} {
		trace := searchLinks(t, receive.By(to), 7, 7).Result("All").Trace
		// Equal messages arrive in their order too.
		if got, want := chartText(trace), "west,east: 1east>west3 2east>west4"; got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
		for name, node := range map[string]string{"Links[east][west]": "east",
			"Seen[west][east][1]": "west", "Sent": ""} {
			if !slices.ContainsFunc(trace.Steps[0].Fields, func(f result.Field) bool {
				return f.Name == name && f.Node == node
			}) {
				t.Errorf("got %v, want the field %s of the node %q", trace.Steps[0].Fields, name, node)
			}
		}
	}
}

func receiveOnLink() model.Action[network] {
	return model.ActOn3("Receive", to, from, func(s *network, b, a node) *link { return &s.Links[a][b] }, nil,
		func(s *network, b, a node, _ uint8) { pop(s, b, a) })
}

func TestActors(t *testing.T) {
	type worker uint8
	for want, actor := range map[string]any{
		`^west: Receive\(from=east, element=7\)$`: to,
		`^east: Receive\(to=west, element=7\)$`:   from,
		`^west: Receive\(to=west, from=east, `:    node(0),
		`^router: `:                               "router",
		`^worker 7: `:                             func(m uint8) worker { return worker(m) },
		`By: panic: boom at links_test.go:\d+`:    func(uint8) node { panic("boom") },
	} {
		step := searchLinks(t, receiveOnLink().By(actor), 7).Result("All").Trace.Steps[2]
		if got := step.Lane + ": " + step.Caption; !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestInvalidActors(t *testing.T) {
	want := regexp.MustCompile(`By\(.*\): want .* at links_test.go:\d+$`)
	for i, actor := range []any{
		nil, "", 3, true, []node{0}, nodes, model.Below[node]("to", 1), (func(uint8) node)(nil),
		func() node { return 0 }, func(node) node { return 0 }, func(uint8) {}, func(uint8) bool { return true },
	} {
		for _, action := range []model.Action[network]{receiveOnLink(), model.Do("Idle", func(*network) {})} {
			_, err := catalog.Machine(model.Define("links", "", func(*model.Config) *model.Spec[network] {
				return &model.Spec[network]{Actions: []model.Action[network]{action.By(actor)}}
			}), model.Selection{})

			if _, ok := errors.AsType[*model.SpecError](err); !ok || !want.MatchString(err.Error()) {
				t.Errorf("actor %d: got %v, want a spec error that matches %s", i, err, want)
			}
		}
	}
}

// A message that the receiver refuses blocks those behind it.
func TestLinkKeepsItsOrder(t *testing.T) {
	receive := model.ActOn3("Receive", to, from, func(s *network, b, a node) *link { return &s.Links[a][b] },
		func(s *network, b, _ node, m uint8) bool { return m == s.Got[b] },
		func(s *network, b, a node, _ uint8) { pop(s, b, a) })
	if got := searchLinks(t, receive, 1, 0).Result("NoDeadlock"); got.Verdict != result.Violated || got.Steps != 2 {
		t.Errorf("got %+v, want a deadlock after 2 steps", got)
	}
}
