// Package traces prints and draws what [mc/checker.Check] has found: a counterexample, a witness or
// a state graph.
//
// Check returns a [mc/model/result.Search] with a result for each property. If a behaviour proves
// the verdict, the result has a Trace.
//
//   - [Report] prints a whole search: one counterexample, its verdicts and its statistics.
//   - [Text] prints the trace of one result, and [Steps] only its steps.
//   - [Dot] draws traces as a graph, and [StateGraph] draws all states of a small search. Both
//     return text in the dot language, which [Render] turns into an image.
//   - [SVG] draws a trace as a sequence chart.
//   - [CanDraw] reports whether a trace is short enough for Dot and SVG.
//   - [ITF] returns a trace as JSON, for other tools.
//
// Specs may contain any text. Every format escapes it, so that it cannot change the structure of
// the output.
package traces
