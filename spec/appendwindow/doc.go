// Package appendwindow models RATIS-2145 of Apache Ratis: timed-out requests fill pendingRequests, and
// a follower gets no more log entries, although all heartbeats succeed.
//
// Ratis is the Raft library of Apache Ozone. A leader has a GrpcLogAppender for each follower. The spec
// consists of a leader, one appender and its follower, in a single term. Another follower keeps up, so
// the leader can commit entries without this one.
//
// The appender does not wait for the reply to an AppendEntries request before it sends the next one.
// nextIndex increases when a request is built, matchIndex when its reply arrives. Requests without a
// reply are kept in pendingRequests, a RequestMap. When it has reached its limit, which the spec calls
// the window, the appender sends only heartbeats. A reply removes its request. An INCONSISTENCY reply
// clears pendingRequests, and so does a broken stream. A timeout only logs a warning.
//
// Therefore a full window of requests that are never answered blocks the appender forever. Nothing
// looks wrong from outside. Heartbeats do not need the window, and they succeed. The follower could
// reject a heartbeat that names the entry before nextIndex, but heartbeats name it only while
// pendingRequests is empty. There is no election either: the follower hears from its leader, and it
// never starts one while accepted entries wait for a flush.
//
// The follower does not answer because of a missing flush. It queues a WriteLog for each entry and
// replies when the entries are flushed, in order. After a WriteLog, the log worker flushes only if its
// queue is empty. When the follower takes a snapshot and has a closed segment to purge, it queues a
// PurgeLog behind these tasks. The last WriteLog does not flush, because the PurgeLog is in the queue.
// The PurgeLog does not flush either. The next WriteLog would flush all entries, but it needs another
// request, and pendingRequests is full. Leader and follower wait for each other.
//
// In the reported cluster the hang ended when the leader purged its own log beyond nextIndex. The
// follower then had to install a snapshot.
//
// The fix removes a request from pendingRequests when it times out, so the appender continues. This is
// safe because the follower checks every request. The skipped flush is RATIS-2116, which has its own
// fix. Each of the two fixes ends this deadlock. Only the first one helps if replies are missing for
// other reasons. Only the second one flushes the last entries if no more entries follow. Since Ratis
// 3.1.3 (RATIS-2235) an append waits for the flush of the one before, so there the first one alone
// would not be sufficient.
//
// The spec follows Ratis 3.0.1, the version in Ozone 1.4.0. Ratis 3.1.0 has the bug too. Both fixes are
// in Ratis 3.1.1, and so in Ozone 1.4.1 and later. At the start, entry 1 is in a closed segment of both
// logs, committed and acknowledged. The spec leaves out real time, state machine data, other terms and
// leaders, membership changes, and the Netty appender. The module test/ozone replays the
// counterexamples on real servers.
package appendwindow
