// Package raft models go.etcd.io/raft, the Raft library of etcd, as of v3.7.0. Its servers
// elect leaders, replicate entries, commit them, take and install snapshots, and change their
// membership one server at a time.
//
// Servers elect a leader for each term. The leader copies its log to the others, and an entry is
// committed when a majority has it. Entries can also change who belongs to the cluster.
//
// The type node has the methods of the library's type raft, with the same names. They are
// deterministic: an input, such as a message, changes the server and determines the messages
// that it sends. So the spec says which messages the library sends, not only which ones it may
// send. The state of a leader includes its progress with each server: the next entry to send,
// whether it waits for the answer to a probe, and the commit index that it has sent.
//
// The tests in the folder above take the steps of the spec on servers of the library, and compare
// the states.
//
// A step of the spec is an input and everything that an application does until
// RawNode.HasReady is false: it writes to disk, sends messages, and applies committed entries.
// The network reorders and loses messages. A message that never arrives is lost. The network
// has room for few messages and loses further ones.
//
// Entries have no data. Their terms never decrease in a log, so a log is an array with the last
// entry of each term. An entry is identified by its index and term, which is correct as long as
// ElectionSafety holds.
//
// A server that does not yet know about a membership change elects leaders with its old
// configuration. That is safe if it is at most one change behind. A leader appends the next
// change only after it has applied the last one, so a server that has the next one knows that
// the last one is committed. But it may not have applied it. Therefore a server starts no
// election while it has to apply a change. Releases before v3.5 of etcd did not always check
// that: see etcd-io/etcd#12133. The fix finish-changes is this check.
//
// The spec leaves out learners, joint configurations, pre-votes, CheckQuorum, leadership transfers,
// reads, limits on messages in flight, reports of lost messages and snapshots, and snapshots
// together with membership changes.
package raft
