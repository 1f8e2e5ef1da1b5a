// Package installsnapshot models HDDS-17573 of Apache Ozone: an OM follower installs a checkpoint of
// its leader, but Ratis never reloads the state machine, and the follower rejects all AppendEntries.
//
// Three Ozone Managers (OM) form a Raft group, implemented by Apache Ratis. F is the follower that
// the spec models in detail. L1 leads at the start, and L2 may lead later. After a snapshot, a server
// purges its Raft log, even if others still need these entries.
//
// The leader's GrpcLogAppender keeps F's nextIndex. If that is below the first index of the leader's
// log, it sends an install notification. Otherwise it sends AppendEntries or heartbeats. If F rejects
// them, it replies INCONSISTENCY with its own nextIndex, and the appender continues from there.
//
// After the first notification, OM downloads a checkpoint of the leader's DB. F rejects all
// AppendEntries while the installation is in progress. OM replaces its DB with the checkpoint and
// completes a future, whose callback only stores the index. The next notification reads that index,
// reloads the state machine and ends the installation. (Before RATIS-1481 the callback reloaded.)
//
// The bug is that there may be no next notification. F checks an AppendEntries request under a lock,
// but appends it to the log later, without the lock, after the flush of the request before. Suppose
// F's log ends at 1, and it has accepted 2..4, but not 5, when L2 becomes the leader. L2 has purged
// past the end of F's log, but not past what F has accepted: its first index is 3. F reports
// nextIndex 2, so L2 notifies it. Then 2..4 enter F's log, and from now on F reports nextIndex 5. L2
// has that entry, so it sends AppendEntries instead of notifications, and F rejects them forever. The
// group works, but no other OM may fail. On a fast disk, a new leader alone has the same effect if its
// first index is below that of the leader that notified. That is HDDS-16932, found in SCM.
//
// With the fix, AppendEntries and heartbeats also read the stored index. F then reloads, ends the
// installation, and rejects the request with its new nextIndex.
//
// A restart of F is no remedy, although the report expects that. Ratis keeps the open log segment,
// which ends below the checkpoint, so the next entry leaves a gap (RATIS-2507).
//
// The spec models only F in detail. L1 and L2 have the same entries. F answers a request in the step
// that sends it. Accepting a request, appending it to the log and flushing it are three steps, since
// no lock is held between them. For the same reason the download, the replacement of the DB, the
// completion of the future and the reload are four steps.
//
// The spec follows Ozone 2.2.0 and Ratis 3.2.1, except that OM waits until all committed entries are
// applied before it replaces its DB, as the report assumes. No release does so. The scenarios
// ozone-1.4.0 to ozone-2.2.1 stand for the releases. The module test/ozone replays the
// counterexamples on real servers.
package installsnapshot
