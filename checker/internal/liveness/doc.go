// Package liveness checks temporal properties on the explored state graph. Its entry point is
// [Graph.Check].
//
// # How a violation is found
//
// Take the property Waiting ~> Done on this graph, where Waiting is true in b and c, and Done only
// in d:
//
//	a --Ask--> b --Grant--> d
//	           b --Pause--> c --Resume--> b
//
// A behaviour violates the property if it reaches a state with Waiting, and from there on avoids
// Done forever. The graph is finite, so such a behaviour ends up in a loop. It counts only if that
// loop is fair. check.go looks for it in four stages:
//
//  1. subgraph.go keeps only the states in which a violation can continue: a, b and c, where Done
//     is false. The states in which a violation can begin are the roots: b and c.
//  2. scc.go finds the strongly connected components that the roots reach within these states.
//     There is one: {b, c}. Every loop lies within one component.
//  3. fair.go tests whether a behaviour that stays in a component can be fair. Suppose that all
//     actions are weakly fair. Pause and Resume are taken inside {b, c}, and Grant is disabled in
//     c. So the component is fair, and the property is violated. If no component is fair, the
//     property holds.
//  4. lasso.go builds the counterexample: a prefix through a root into the component (a, b),
//     followed by a fair loop inside the component (b, c, b). prefix.go finds the prefix by a
//     breadth-first search from the initial states.
//
// Now suppose that Grant is strongly fair. It is enabled in b but never taken inside the component,
// so a fair behaviour that stays there visits b only finitely often. Stage 3 removes b, and returns
// the rest to stage 2. That leaves {c}, where Resume is always enabled and never taken. No fair
// component remains, so the property holds.
//
// A behaviour may also stutter forever. So a single state is a component too, and it is fair if no
// fair action is enabled there.
//
// # Terms
//
//   - A monitor recognizes the violations of a formula. A simple monitor, as for leads-to, tests
//     each state on its own: can a violation begin there, and can it continue there?
//   - A node is a vertex of the graph from stage 1. With a simple monitor, it is a state.
//   - A state is unexpanded if its edges are unknown, because it is outside the constraint or the
//     search ended early.
//   - A view (Spec.View) hides fields of a state. A step that changes only hidden fields is a
//     self-loop. So is a stuttering step, but only in a machine from Machine.WithStuttering.
//   - A condition is a weak or strong fairness condition. An edge takes a condition if the
//     condition contains the edge's label. A condition is enabled in a state if an outgoing edge
//     takes it.
//   - A class is a set of edge labels that belong to the same action and the same conditions.
//   - A promise is a subformula that must be true somewhere in a violating loop, like a Büchi
//     acceptance condition. For example, a loop violates <>[]p only if it keeps the promise to
//     visit a state with ~p. Leads-to has no promises.
//
// # The other files
//
// The four stages can be read without them:
//
//   - The input: graph.go stores the edges, or recompute.go computes them on demand. property.go
//     stores the values of the predicates. conditions.go and faireach.go map edges to conditions.
//   - After the stages: explain.go looks for fairness conditions that would rule out a violation.
//     holds.go decides what the absence of a violation proves, and leaving.go whether a violation
//     may continue outside the constraint.
//   - Other properties: deadend.go checks "always possible", and steps.go a property with a step
//     predicate. product.go and product_lasso.go replace stage 1 and the prefix for a monitor that
//     is not simple.
//   - Resources: memory.go keeps a check within the memory limit. recurrent.go shares work between
//     properties.
//   - tree.go has the queue for the breadth-first searches of stage 4.
//
// # Sources
//
// The reduction to components is from Lichtenstein and Pnueli, "Checking That Finite State
// Concurrent Programs Satisfy Their Linear Specification", 1985. Removing nodes for strong fairness
// is from Emerson and Lei, "Modalities for Model Checking", 1987. The only difference is
// stuttering, which does not count as taking any condition.
package liveness
