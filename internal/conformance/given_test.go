package conformance

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"mc/internal/describe"
	"mc/internal/machine"
	"mc/internal/test/machinetest"
	"mc/internal/test/testenv"
	"mc/model"
	"mc/model/record"
	"mc/model/result"
)

// TestGivenRunNaive compares CheckRun with a search for each property on its own, for random machines and runs in one or
// two files. The last event of the second file may be a call that does not return.
func TestGivenRunNaive(t *testing.T) {
	machines := testenv.Size[uint64](500, 10000)
	seen := map[string]int{}
	for n := range machines {
		r := rand.New(rand.NewPCG(*seed, n))
		m := machinetest.New(t, machinetest.RandomEntry(r), model.Selection{})
		if len(m.Init) == 0 {
			continue
		}
		internal := []string{m.Actions[0].Name}[:r.IntN(4)/3]
		events := spoil(r, randomEvents(r, m, internal))
		if len(events) == 0 {
			continue
		}
		var logs [2][]record.Event
		files := 1 + r.IntN(2)
		for _, e := range events[:min(len(events), 8)] {
			i := r.IntN(files)
			logs[i] = append(logs[i], e)
		}
		if last := len(logs[1]) - 1; last >= 0 && r.IntN(2) == 0 {
			logs[1][last].Call = 1
		}
		search, err := CheckRun(m, internal, m.Requested(nil), File{"a", written(t, logs[0])}, File{"b", written(t, logs[1])})
		if err != nil {
			t.Fatalf("-seed %d, machine %d: %v", *seed, n, err)
		}
		for _, got := range search.Results[1:] {
			want, matches := naiveVerdict(m, logs, internal, &m.Properties[m.Property(got.Property)])
			cut := strings.Contains(search.Incomplete, "bound")
			if cut && got.Verdict == result.Incomplete {
				continue
			}
			if got.Verdict != want || search.Result(Match).Fails() == matches && (matches || !cut) {
				t.Fatalf("-seed %d, machine %d, %s: got %s and %s, want %s and match %v", *seed, n, got.Property,
					got.Verdict, search.Result(Match).Verdict, want, matches)
			}
			if want == result.Violated {
				goal := machine.Goal{Property: m.Property(got.Property)}
				if err := m.NewEvaluator(nil).VerifyPrefix(got.Behaviour, got.Steps, goal); err != nil {
					t.Fatalf("-seed %d, machine %d, %s: %v", *seed, n, got.Property, err)
				}
			}
			seen[fmt.Sprint(want, ", match ", matches)]++
			seen[fmt.Sprint(want, " ", got.Kind)]++
		}
	}
	t.Log(seen)
	if want := 3 * (2 + 3); len(seen) != want {
		t.Errorf("got %d combinations of a verdict with a match or a kind of property, want %d", len(seen), want)
	}
}

// naiveVerdict follows every behaviour that matches some events of two logs, and notes whether it has violated p.
func naiveVerdict(m *machine.Machine, logs [2][]record.Event, internal []string, p *machine.Property) (_ result.Verdict, matches bool) {
	type at struct {
		state    string
		taken    [2]int
		unread   *record.Event // whose fields are still to be compared
		violated bool
	}
	w := m.NewWorker()
	seen := map[at]bool{}
	var follow func(at)
	follow = func(a at) {
		state := aligned(m, a.state)
		within, _ := w.Within(state)
		stuck, steps := true, map[machine.Label]string{}
		for l := range machine.Label(m.Instances) {
			if next, blocked, _ := w.Step(state, l); blocked == nil {
				steps[l], stuck = string(next), stuck && string(next) == a.state
			}
		}
		terminal, _ := w.Terminal(state)
		a.violated = a.violated || p.Kind == machine.Invariant && !p.P(m.Scratch(state)) ||
			p.Kind == machine.NoDeadlock && within && stuck && !terminal
		if seen[a] {
			return
		}
		seen[a] = true
		if a.unread != nil && !slices.ContainsFunc(describe.Fields(m, state), func(f result.Field) bool {
			v, has := a.unread.State[f.Name]
			return has && v != f.Value
		}) {
			follow(at{a.state, a.taken, nil, a.violated})
		}
		for l, to := range steps {
			in := m.Instance(nil, l)
			violated := a.violated || p.Kind == machine.StepInvariant && to != a.state && !p.Step(m.Scratch(state), m.Scratch(aligned(m, to)))
			if slices.Contains(internal, in.Action) {
				follow(at{to, a.taken, a.unread, violated})
			}
			for i, log := range logs {
				if taken := a.taken; a.unread == nil && taken[i] < len(log) && fits(&log[taken[i]], in) {
					taken[i]++
					follow(at{to, taken, &log[a.taken[i]], violated})
				}
			}
		}
	}
	for _, s := range m.Init {
		follow(at{state: string(s)})
	}

	// The behaviours that count have the highest rank: they match all that must be matched, or else the most events.
	const whole = 100
	outcomes, best := map[bool]bool{}, 0
	for a := range seen {
		rank := a.taken[0] + a.taken[1]
		if left := logs[1][a.taken[1]:]; a.taken[0] == len(logs[0]) && (len(left) == 0 || left[0].Call > 0) {
			rank = whole
		}
		if a.unread != nil || rank < best {
			continue
		}
		if rank > best {
			outcomes, best = map[bool]bool{}, rank
		}
		outcomes[a.violated] = true
	}
	switch {
	case !outcomes[true]:
		return result.NotViolated, best == whole
	case !outcomes[false]:
		return result.Violated, best == whole
	}
	return result.Incomplete, best == whole
}

func TestGivenRun(t *testing.T) {
	type state struct{ N uint8 }
	small := func(s *state) bool { return s.N < 2 }
	m := machinetest.New(t, model.Define("counter", "a test", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{
			Init: []state{{}, {N: 10}},
			Actions: []model.Action[state]{
				model.Act1("Add", model.Below[uint8]("n", 2), func(s *state, _ uint8) bool { return s.N < 3 },
					func(s *state, n uint8) { s.N += n }),
				model.Do("Panic", func(*state) { panic("no") }),
			},
			Properties:      []model.Property[state]{model.Always("Small", small), model.Reachable("Seen", small)},
			IgnoreDeadlocks: true,
		}
	}), model.Selection{})
	const add = `{"action":"Add","args":{"n":1}}` + "\n"
	itf := func(first, n, second string) string {
		return fmt.Sprintf(`{"states":[{"N":{"#bigint":%q}},{"N":{"#bigint":%q},"mbt::actionTaken":"Add",`+
			`"mbt::nondetPicks":{"n":{"tag":"Some","value":{"#bigint":%q}}}}]}`, first, second, n)
	}
	for _, c := range []struct{ file, want string }{
		{add, "not violated, not violated"}, // the event excludes the second initial state
		{add + add, "not violated, violated"},
		{add + `{"action":"Add"}`, "not violated, incomplete"},
		{strings.Repeat(add, 4), "violated, violated: f:4: the spec does not allow"},
		{add + add + `{"action":"Jump"}`, "f:3: no such action: Jump; have Add, Panic"},
		{`{"action":"Add","args":{"m":1}}`, "f:1: no such parameter of Add: m; have n"},
		{`{"action":"Add","args":{"n":2}}`, "f:1: no such value of n: 2; have 0, 1"},
		{`{"state":{"M":1}}`, "f:1: no such field: M; have N"},
		{`{"arg":{"n":1}}`, "f:1: no such key: arg; have action, args, state, call"},
		{`{"args":[1]}`, "f:1: args: unexpected array"},
		{"null", "f:1: want an event"},
		{add + `{"action":"Panic"}`, "incomplete, incomplete: fault"},
		{add + add + `{"action":"Panic"}`, "incomplete, violated: fault"},
		{"\n", "f: no events"},
		{add + `{"action":"Add"`, "f:2: the file ends in the middle of an event"},
		{add + "{action: Add}\n", "f:2: invalid JSON: "},
		{itf("0", "1", "1"), "not violated, not violated"},
		{itf("0", "0", "1"), "violated, not violated: step 1: the spec does not allow Add: it leads to this state only with other"},
		{itf("0", "1", "2"), "violated, not violated: step 1: the spec does not allow Add: N: "},
		{itf("1", "1", "2"), "violated, incomplete: the first state is not an initial state"},
		{`{"states":[{"N":{"#bigint":"10"}}]}`, "not violated, violated"},
		{`{"states":[]}`, "f: no states"},
		{`{"states":[null],"loop":1}`, "f: loop 1: "},
		{`{"states":[{"M":1}]}`, "f: state 0: no such variable: M"},
		{`{"states":[{},{"mbt::actionTaken":"Jump"}]}`, "f: state 1: no such action: Jump"},
		{`{"states":[{},{"mbt::nondetPicks":{"m":1}}]}`, "f: state 1: no such parameter: m"},
		{`{"states":[{}],"lop":0}`, "f: no such key: lop"},
		{"{\"states\":[\n{N}]}", "f:2: invalid JSON: "},
		{`{"states":[{"N":0},{"N":1,"mbt::actionTaken":"Add"}]}`, "not violated, not violated"},
	} {
		search, err := CheckRun(m, nil, m.Requested(nil), File{"f", strings.NewReader(c.file)})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("%s, %s: %s", search.Results[0].Verdict, search.Result("Small").Verdict, search.Results[0].Meaning)
			if search.FaultTrace != nil {
				got += "fault"
			}
			if len(search.LeftOut) != 1 || search.Result("Seen") != nil {
				t.Errorf("%s: got %v left out, want the witness", c.file, search.LeftOut)
			}
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.file, got, c.want)
		}
	}
}

// TestGivenRunTooMany has an internal action without a bound. The run matches, but nothing else can be decided.
func TestGivenRunTooMany(t *testing.T) {
	type state struct{ Clock uint32 }
	m := machinetest.New(t, model.Define("clock", "a test", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{Init: []state{{}}, Actions: []model.Action[state]{
			model.Do("Tick", func(s *state) { s.Clock++ }), model.Do("Reset", func(s *state) { s.Clock = 0 }),
		}}
	}), model.Selection{})
	search, err := CheckRun(m, []string{"Tick"}, m.Requested(nil), File{"f", strings.NewReader(`{"action":"Reset"}`)})
	if err != nil || search.Incomplete == "" || search.Results[0].Verdict != result.NotViolated || search.Results[1].Verdict != result.Incomplete {
		t.Errorf("got %+v, %v; want a match and an incomplete property", search, err)
	}
}

// TestGivenRunKinds has a refinement that does not allow one initial state, properties that a finite run can refute, a
// bound on internal steps, and a message with fields that are zero.
func TestGivenRunKinds(t *testing.T) {
	type message struct{ Kind, From, To uint8 }
	type state struct {
		N   uint8
		Net model.Bag[message, [1]message]
	}
	type counter struct{ N uint8 }
	abstract := &model.Spec[counter]{Init: []counter{{}}, Actions: []model.Action[counter]{model.Do("Inc", func(c *counter) { c.N++ })}}
	var first state
	first.Net.Add(message{Kind: 1, To: 1})
	below := func(n uint8) func(*state) bool { return func(s *state) bool { return s.N < n } }
	m := machinetest.New(t, model.Define("kinds", "a test", func(*model.Config) *model.Spec[state] {
		return &model.Spec[state]{
			Init: []state{first, {N: 1}},
			Actions: []model.Action[state]{
				model.Act("Inc", below(9), func(s *state) { s.N++ }),
				model.Do("Jump", func(s *state) { s.N = 5 }),
				model.ActOn("Take", func(s *state) *model.Bag[message, [1]message] { return &s.Net }, nil,
					func(s *state, m message) { s.Net.Remove(m) }),
			},
			Properties: []model.Property[state]{
				model.Refines("Abstract", abstract, func(s *state) counter { return counter{s.N} }),
				model.Temporal("StaysLow", model.Now(below(1)).Implies(model.Now(below(5)).Always())),
				model.AlwaysPossible("Low", below(2)),
			},
			Within:          func(s *state) bool { return s.N != 3 },
			IgnoreDeadlocks: true,
		}
	}), model.Selection{})
	parameter := m.Actions[2].Params[0].Name
	take := `{"action":"Take","args":{"` + parameter + `":"{Kind: 1, From: 0, To: 1}"}}` + "\n"
	typo := File{"f", strings.NewReader(strings.Replace(take, "From", "Form", 1))}
	if _, err := CheckRun(m, nil, nil, typo); !strings.HasPrefix(fmt.Sprint(err), "f:1: no such field of message: Form") {
		t.Errorf("got %v, want an unknown field", err)
	}
	for _, c := range []struct {
		file     string
		internal []string
		want     string
	}{
		{take + `{"action":"Inc"}`, nil, "not violated 0, not violated 0, "},
		{take + `{"action":"Jump"}` + "\n" + `{"action":"Inc"}`, nil, "not violated 0, violated 2, violated 2, violated 2, "},
		{`{"action":"Inc","state":{"N":"2"}}`, nil, "not violated 0, violated 0, "},
		{take, []string{"Inc"}, "not violated 0, incomplete 0, "},
	} {
		search, err := CheckRun(m, c.internal, m.Requested(nil), File{"f", strings.NewReader(c.file)})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, r := range search.Results {
			got += fmt.Sprint(r.Verdict, " ", r.Steps, ", ")
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.file, got, c.want)
		}
	}
}
