package machine

import (
	"context"
	"reflect"
	"runtime"
	"sync"
)

// A spec's build function may keep its settings in variables outside itself, which the functions of all its machines
// then read. Go cannot show whether it does, or which specs share the variables. So the process has one current build,
// the last one that ran, and only machines of that build may be in use. [Machine.Use] repeats a build to make it
// current, and no build runs while a machine is in use.
var process struct {
	sync.Mutex
	changed  sync.Cond
	users    int  // of the current build
	building bool // the goroutine that has set it owns the fields below, and all Builds

	current  *build   // nil if the last build has failed
	machine  *Machine // of current
	verified bool     // whether current was compared with its digest since it ran
}

func init() { process.changed.L = &process.Mutex }

// Builds records the builds of one spec. The zero value is ready to use.
type Builds struct {
	byKey       map[string]*build
	first, last *Machine
	lastIsNew   bool   // whether a scenario was built for the first time since first was compared with its digest
	fault       *Fault // set once a build has changed another scenario for good
}

// build is the call of a spec's build function for one scenario.
type build struct {
	of     *Builds
	call   func() (*Machine, error)
	digest uint64 // of its machine before another scenario was built; 0 if unknown
}

// Build returns the results of call, which builds the scenario with the given key and must not panic. It waits
// until no machine is in use, unless that is one of this scenario: then it returns that machine.
func (s *Builds) Build(key string, call func() (*Machine, error)) (*Machine, error) {
	if insideBuild() {
		return call() // it is a part of the outer build, and is repeated with it
	}
	inUse, _ := awaitTurn(context.Background(), func() bool { return s.byKey[key] == process.current })
	if inUse != nil {
		release()
		return inUse, nil
	}
	defer endBuilding(0)
	b, known := s.byKey[key]
	if !known {
		b = &build{of: s, call: call}
	}
	if s.last != nil && s.last.build != b {
		s.last.remember()
	}
	m, err := b.run()
	if err != nil {
		return nil, err
	}
	if s.first == nil {
		s.first, s.byKey = m, map[string]*build{}
	}
	s.byKey[key], s.last = b, m
	s.lastIsNew = s.lastIsNew || !known
	return m, nil
}

// run makes b the current build.
//
//go:noinline
func (b *build) run() (*Machine, error) {
	process.current, process.machine, process.verified = nil, nil, false
	m, err := b.call()
	if err == nil {
		m.build = b
		process.current, process.machine = b, m
	}
	return m, err
}

// insideBuild reports whether a spec's build function is among the callers.
func insideBuild() bool {
	run := reflect.ValueOf((*build).run).Pointer()
	var callers [256]uintptr
	for _, pc := range callers[:runtime.Callers(0, callers[:])] {
		if f := runtime.FuncForPC(pc - 1); f != nil && f.Entry() == run {
			return true
		}
	}
	return false
}

// Use calls f, which may call the spec's code of m, while the variables that the spec's build function sets have their
// values for m. It first waits until no machine of another scenario is in use, so f must not build or use one.
//
// Instead of calling f, Use returns the cause of ctx if that ends while it waits, or a [*Fault] if building again does
// not restore the behaviour of a scenario.
func (m *Machine) Use(ctx context.Context, f func()) error {
	if m.build == nil { // it does not come from a build function, or is a part of an outer build
		f()
		return nil
	}
	if err := m.acquire(ctx); err != nil {
		return err
	}
	defer release()
	f()
	return nil
}

// Pause calls f from within [Machine.Use], and lets other scenarios be built and used meanwhile.
func (m *Machine) Pause(f func()) {
	if m.build != nil {
		release()
		defer func() {
			if inUse, _ := awaitTurn(context.Background(), m.isCurrent); inUse == nil {
				defer endBuilding(1)
				m.restore()
			}
		}()
	}
	f()
}

// Remember takes the digest of m now. Builds of the same spec do that anyway; call it before another spec is built.
func (m *Machine) Remember() {
	if inUse, _ := awaitTurn(context.Background(), func() bool { return false }); inUse == nil {
		defer endBuilding(0)
		m.remember()
	}
}

// acquire makes the caller a user of the build of m.
func (m *Machine) acquire(ctx context.Context) error {
	if inUse, err := awaitTurn(ctx, m.isCurrent); inUse != nil || err != nil {
		return err
	}
	users := 0
	defer func() { endBuilding(users) }()
	s := m.build.of
	// A variable that an earlier build has set for good would be in the digest of a new scenario from the start.
	// Only an older scenario can show it.
	if s.lastIsNew {
		s.lastIsNew = false
		s.first.verify()
	}
	m.verify()
	if s.fault != nil {
		return s.fault
	}
	users = 1
	return nil
}

func (m *Machine) isCurrent() bool { return m.build == process.current }

// restore makes the build of m the current one.
func (m *Machine) restore() {
	if m.isCurrent() {
		return
	}
	if _, err := m.build.run(); err != nil {
		m.build.of.fault = stickyFault()
	}
}

// remember takes the digest of m unless it has one.
func (m *Machine) remember() {
	if m.build.digest == 0 {
		m.restore()
		m.build.digest = m.digest()
		process.verified = true
	}
}

// verify restores the build of m, and sets the fault of its spec if m no longer behaves as when it was remembered.
func (m *Machine) verify() {
	m.restore()
	if b := m.build; b.digest != 0 && !process.verified && b.of.fault == nil {
		// If the digest changes even without a build, the spec is not deterministic, which a search reports.
		if now := m.digest(); now != 0 && now != b.digest && m.keepsDigest(now) {
			b.of.fault = stickyFault()
		}
	}
	process.verified = true
}

func stickyFault() *Fault {
	const what = "a scenario behaves differently since another one was built; " +
		"keep settings in local variables, or assign each package variable in every call"
	return &Fault{Kind: Sticky, Where: "build", What: what}
}

// awaitTurn waits until no build runs, and either no machine is in use or canShare reports that the caller can use the
// same. In the first case it returns nil, and the caller must call endBuilding. In the second it returns that machine,
// and the caller must call release. If ctx ends first, it returns the cause.
func awaitTurn(ctx context.Context, canShare func() bool) (inUse *Machine, err error) {
	defer context.AfterFunc(ctx, func() {
		process.Lock()
		defer process.Unlock()
		process.changed.Broadcast()
	})()
	process.Lock()
	defer process.Unlock()
	for {
		switch {
		case process.building:
		case process.users == 0:
			process.building = true
			return nil, nil
		case canShare():
			process.users++
			return process.machine, nil
		}
		// A build is short, so wait for it in any case: a caller whose context has ended may still want a trace.
		if !process.building && ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		process.changed.Wait()
	}
}

// endBuilding ends the caller's turn to build, and gives the current build a number of users.
func endBuilding(users int) {
	process.Lock()
	defer process.Unlock()
	process.building, process.users = false, users
	process.changed.Broadcast()
}

// release ends one use of the current build.
func release() {
	process.Lock()
	defer process.Unlock()
	process.users--
	process.changed.Broadcast()
}
