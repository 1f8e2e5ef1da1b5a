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
// two files. The last event of the second file may be a call that does not return. The view of the machines is
// wrong, which must not matter.
func TestGivenRunNaive(t *testing.T) {
	machines := testenv.Size[uint64](200, 10000)
	seen := map[string]int{}
	enough := maxGoalSearchBytes
	defer func() { maxGoalSearchBytes = enough }()
	for n := range machines {
		r := rand.New(rand.NewPCG(*seed, n))
		spec := machinetest.RandomSpec(r)
		monitors := addRunProperties(r, spec)
		entry := model.Define("random", "a test", func(*model.Config) *model.Spec[machinetest.Random] { return spec })
		m := machinetest.New(t, entry, model.Selection{})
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
		maxGoalSearchBytes = enough
		if r.IntN(8) == 0 {
			maxGoalSearchBytes = r.IntN(1000)
		}
		wrongView := *spec
		wrongView.View = func(s *machinetest.Random) { s.N &^= 1 }
		viewed := machinetest.New(t, model.Define("viewed", "a test", func(*model.Config) *model.Spec[machinetest.Random] {
			return &wrongView
		}), model.Selection{})
		search, err := CheckRun(viewed, internal, m.Requested(nil), File{"a", written(t, logs[0])}, File{"b", written(t, logs[1])})
		if err != nil {
			t.Fatalf("-seed %d, machine %d: %v", *seed, n, err)
		}
		for i := range m.Properties {
			p := &m.Properties[i]
			if p.Kind == machine.Witness {
				continue
			}
			got := search.Result(p.Name)
			if got == nil && p.Formula != nil { // it is left out
				got = &result.Result{Property: p.Name, Kind: p.Kind, Verdict: result.NotViolated}
			}
			want, matches := naiveVerdict(m, logs, internal, p, monitors[p.Name])
			cut := strings.Contains(search.Incomplete, "bound")
			lacksMemory := p.Kind == machine.AlwaysPossible && maxGoalSearchBytes < enough
			if (cut || lacksMemory) && got.Verdict == result.Incomplete {
				continue
			}
			if got.Verdict != want || search.Result(Match).Fails() == matches && (matches || !cut) {
				t.Fatalf("-seed %d, machine %d, %s: got %s and %s, want %s and match %v", *seed, n, got.Property,
					got.Verdict, search.Result(Match).Verdict, want, matches)
			}
			if want == result.Violated {
				// Verify takes a step for a pair of states, so with Of it may see an earlier violation.
				steps, err := m.StepsToGoal(got.Behaviour, machine.Goal{Property: i})
				if err != nil || steps != got.Steps && p.Of == nil && !lacksMemory {
					t.Fatalf("-seed %d, machine %d, %s: got %d steps, want %d: %v", *seed, n, p.Name, got.Steps, steps, err)
				}
			}
			seen[fmt.Sprint(want, ", match ", matches)]++
			seen[fmt.Sprint(want, " ", got.Kind)]++
		}
	}
	t.Log(seen)
	if want := 3 * (2 + 5); len(seen) != want {
		t.Errorf("got %d combinations of a verdict with a match or a kind of property, want %d", len(seen), want)
	}
}

// A naiveMonitor reads the states of a behaviour, and reports whether they violate a formula whatever follows. Its memory
// is 0 at first.
type naiveMonitor func(memory uint8, s *machinetest.Random) (_ uint8, violated bool)

// addRunProperties adds random properties of the kinds that RandomSpec lacks. It returns a monitor for each formula.
func addRunProperties(r *rand.Rand, spec *model.Spec[machinetest.Random]) map[string]naiveMonitor {
	type state = machinetest.Random
	mostly := func() func(*state) bool {
		states := r.Uint64() | r.Uint64()
		return func(s *state) bool { return states>>s.N&1 == 1 }
	}
	p, q := mostly(), mostly()
	nowP, nowQ := model.Now(p), model.Now(q)
	spec.Properties = append(spec.Properties,
		model.EveryStep("Of", func(s, t *state) bool { return p(s) && q(t) }).Of([]string{"A0", "B0", "C0"}[r.IntN(3)]),
		model.AlwaysPossible("Possible", func(s *state) bool { return !p(s) }),
		model.Temporal("Either", nowP.Always().Or(nowQ.Always())),
		model.Temporal("After", nowP.Not().Implies(nowQ.Always()).Always().And(nowP.Eventually())))
	const sawNotP, sawNotQ = 1, 2
	note := func(memory uint8, s *state) uint8 {
		if !p(s) {
			memory |= sawNotP
		}
		if !q(s) {
			memory |= sawNotQ
		}
		return memory
	}
	return map[string]naiveMonitor{
		"Either": func(memory uint8, s *state) (uint8, bool) {
			memory = note(memory, s)
			return memory, memory == sawNotP|sawNotQ
		},
		"After": func(memory uint8, s *state) (uint8, bool) {
			memory = note(memory, s) & sawNotP
			return memory, memory != 0 && !q(s)
		},
	}
}

// naiveOutlook visits all states that follow one.
func naiveOutlook(m *machine.Machine, p *machine.Property, state []byte) (o outlook) {
	for visit := range m.NewWorker().Search(m.NewTree(state)) {
		if p.P(m.Scratch(visit.State)) {
			return reachesGoal
		}
		if !visit.Within {
			o = unknown
		}
	}
	return o
}

// naiveVerdict follows every behaviour that matches some events of two logs, and notes whether it has violated p. The
// monitor is nil unless p is a formula.
func naiveVerdict(
	m *machine.Machine, logs [2][]record.Event, internal []string, p *machine.Property, monitor naiveMonitor,
) (_ result.Verdict, matches bool) {
	type at struct {
		state    string
		taken    [2]int
		unread   *record.Event // whose fields are still to be compared
		violated bool
		memory   uint8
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
			p.Kind == machine.NoDeadlock && within && stuck && !terminal ||
			p.Kind == machine.AlwaysPossible && naiveOutlook(m, p, state) == deadEnd
		if monitor != nil {
			memory, violated := monitor(a.memory, m.Decode(state).(*machinetest.Random))
			a.memory, a.violated = memory, a.violated || violated
		}
		if seen[a] {
			return
		}
		seen[a] = true
		if a.unread != nil && !slices.ContainsFunc(describe.Fields(m, state), func(f result.Field) bool {
			v, has := a.unread.State[f.Name]
			return has && v != f.Value
		}) {
			follow(at{a.state, a.taken, nil, a.violated, a.memory})
		}
		for l, to := range steps {
			in := m.Instance(nil, l)
			applies := p.Kind == machine.StepInvariant && to != a.state && (p.Of == nil || p.Of[0] == in.Action)
			violated := a.violated || applies && !p.AnyStep(m.Scratch(state), m.Scratch(aligned(m, to)))
			if slices.Contains(internal, in.Action) {
				follow(at{to, a.taken, a.unread, violated, a.memory})
			}
			for i, log := range logs {
				if taken := a.taken; a.unread == nil && taken[i] < len(log) && fits(&log[taken[i]], in) {
					taken[i]++
					follow(at{to, taken, &log[a.taken[i]], violated, a.memory})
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
		if p.Kind == machine.AlwaysPossible && naiveOutlook(m, p, aligned(m, a.state)) == unknown {
			outcomes[true] = true // beside false
		}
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
	for net, matches := range map[string]bool{
		"{{Kind: 1, To: 1}}": true, "{{Kind: 1, From: 0, To: 1}}": true,
		"{{Kind: 1}}": false, "{{Kind: 1, To: 11}}": false, "{{Kind: 1, To: 1}, {Kind: 1, To: 1}}": false, "{{Kind: 1, To: 1}": false,
	} {
		search, err := CheckRun(m, nil, nil, File{"f", strings.NewReader(`{"action":"Jump","state":{"Net":"` + net + `"}}`)})
		if err != nil || search.Passed() != matches {
			t.Errorf("%s: got %+v, %v; want a match: %v", net, search, err, matches)
		}
	}
	typo := File{"f", strings.NewReader(strings.Replace(take, "From", "Form", 1))}
	if _, err := CheckRun(m, nil, nil, typo); !strings.HasPrefix(fmt.Sprint(err), "f:1: no such field of message: Form") {
		t.Errorf("got %v, want an unknown field", err)
	}
	for _, c := range []struct {
		file     string
		internal []string
		want     string
	}{
		{take + `{"action":"Inc"}`, nil, "not violated 0, not violated 0, not violated 0, "},
		{take + `{"action":"Jump"}` + "\n" + `{"action":"Inc"}`, nil, "not violated 0, violated 2, violated 2, violated 2, "},
		{`{"action":"Inc","state":{"N":"2"}}`, nil, "not violated 0, violated 0, incomplete 0, "},
		{take, []string{"Inc"}, "not violated 0, incomplete 0, incomplete 0, incomplete 0, "},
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

// TestGivenRunTemporal has what random machines lack: faults, clocks, many states after a dead end, and lassos.
func TestGivenRunTemporal(t *testing.T) {
	type state struct {
		N, Clock uint8
		Work     uint16
	}
	is := func(n uint8) func(*state) bool { return func(s *state) bool { return s.N == n } }
	const plain, panics, ticks, overflows, works, fails = 1, 2, 3, 4, 5, 6 // what happens if N has this value
	m := machinetest.New(t, model.Define("temporal", "a test", func(*model.Config) *model.Spec[state] {
		panicking := func(s *state) bool { return s.N != panics || []bool{}[s.N] }
		return &model.Spec[state]{
			Init: []state{{}},
			Actions: []model.Action[state]{
				model.Act1("Set", model.Between[uint8]("n", plain, fails), func(s *state, _ uint8) bool { return s.N == 0 },
					func(s *state, n uint8) { s.N = n }),
				model.Act("Back", is(plain), func(s *state) { s.N = 0 }).Fair(model.Weak),
				model.Act("Tick", is(ticks), func(s *state) { s.Clock++ }),
				model.Act("Count", is(overflows), func(s *state) { s.Work += 1000 }),
				model.Act("Work", is(works), func(s *state) { s.Work = (s.Work + 1) % 60000 }),
				model.Act("Fail", is(fails), func(s *state) { s.N = panics }),
			},
			Properties: []model.Property[state]{
				model.AlwaysPossible("Home", is(0)),
				model.AlwaysPossible("PanicsLater", func(s *state) bool { return !panicking(s) }),
				model.Temporal("Panics", model.Now(panicking).Always()),
				model.Eventually("PanicsEventually", panicking),
				model.Temporal("Stays", model.Now(is(0)).Always()),
				model.AlwaysEventually("Returns", is(0)),
				model.EveryStep("NeverTwo", func(_, _ *state) bool { return false }).Of("Set(n=2)"),
			},
			View: func(s *state) { s.Clock = 0 },
		}
	}), model.Selection{})
	set := func(n int) string { return fmt.Sprintf(`{"action":"Set","args":{"n":%d}}`, n) }
	const tick = `"states":[{},{"N":3},{"Clock":1}]}`
	for _, c := range []struct{ property, file, want string }{
		{"Home", set(plain), "not violated"},
		{"Home", set(works) + "\n" + `{"action":"Work"}`, "violated after 1"},
		{"Home", set(ticks), "incomplete after 0: a field that the view hides overflows"},
		{"Home", set(overflows), "fault after 66"},
		{"PanicsLater", set(fails), "fault after 2"},
		{"Panics", set(panics), "fault after 1"},
		{"PanicsEventually", set(panics), "fault after 1"},
		{"NeverTwo", set(plain), "not violated"},
		{"NeverTwo", set(2), "violated after 1"},
		{"Returns", set(plain), "left out"},
		{"Returns", `{"states":[{},{"N":1}],"loop":1}`, "not violated after 0: the loop is not fair"},
		{"Stays", `{"states":[{},{"N":1}],"loop":1}`, "violated after 1"},
		{"Returns", `{"states":[{},{"N":2}],"loop":1}`, "violated after 1"},
		{"Returns", `{"#meta":{"loopUpToView":1},` + tick, "incomplete after 0: the loop closes only up to the view"},
		{"Stays", `{"#meta":{"loopUpToView":1},` + tick, "violated after 1"},
	} {
		search, err := CheckRun(m, nil, []int{m.Property(c.property)}, File{"f", strings.NewReader(c.file)})
		if err != nil {
			t.Fatal(err)
		}
		got := "left out"
		if search.Fault != nil {
			got = fmt.Sprint("fault after ", search.Fault.Steps())
		} else if r := search.Result(c.property); r != nil {
			got = fmt.Sprintf("%s after %d: %s%s", r.Verdict, r.Steps, r.Reason, r.Meaning)
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s on %s: got %q, want %q", c.property, c.file, got, c.want)
		}
	}
}
