// Package nodehealth models HDDS-17067 of Apache Ozone: the registration of a known datanode does
// not update lastHeartbeatTime, and DeadNodeHandler races with its container report. SCM and Recon
// then count replicas on a datanode that is gone, or none on a datanode that is alive.
//
// The server is SCM, or Recon, which embeds the same classes. A datanode registers with a full
// container report when it starts, and then sends heartbeats; its next full report follows an hour
// or two later. For each datanode the server has a DatanodeInfo with lastHeartbeatTime and a health
// state. ContainerManager has the replicas, which count whatever the health of their datanode is.
//
// Four kinds of threads use this data, and no lock covers all of them. RPC threads handle
// registrations and heartbeats, and queue their container reports. ContainerReportHandler applies
// these under the monitor of the DatanodeInfo. NodeStateManager.checkNodesHealth compares
// lastHeartbeatTime with the stale and the dead interval, and fires DEAD_NODE once, when a datanode
// becomes DEAD. DeadNodeHandler takes these events one after another. It closes containers, destroys
// pipelines, which can take minutes, and removes the replicas one by one.
//
// A datanode that registers looks as old as before until its first heartbeat, 2 or 30 seconds
// later. This has three outcomes. First, the datanode is DEAD, its report adds its replicas again,
// and it stops before its first heartbeat: it was DEAD all the time, so no DEAD_NODE fires, and the
// replicas stay forever. Second, the datanode is STALE and is marked DEAD after it has registered: it
// is alive, but its replicas are removed. Third, the datanode returns while DeadNodeHandler is
// running, which then removes the replicas that the report has just added. In the last two cases
// containers are MISSING although their datanode is HEALTHY, until the next full report.
//
// Recon answers the first heartbeat after a long silence with a ReregisterCommand, and does not
// update lastHeartbeatTime. There the bug occurs even if only the network was down. SCM accepts such
// a heartbeat.
//
// The fix has three parts. SCMNodeManager.register updates lastHeartbeatTime. DeadNodeHandler locks
// the DatanodeInfo and checks the health again before it removes the replicas. After a DB snapshot,
// ReconNodeManager.loadExistingNodes skips known datanodes, because dead ones would now look alive.
//
// The spec measures time as the age of each lastHeartbeatTime, in ticks. With the default intervals
// of 5 and 10 minutes, a tick is 150 seconds. There is no tick while a live datanode has to send a
// request, while a report is overdue, or before checkNodesHealth has run again, since all of these
// take less time than the intervals. DeadNodeHandler may take any number of ticks between its steps.
//
// Every full report in the spec is complete. A real datanode may register with Recon before it has
// loaded its containers; the spec leaves that out.
//
// The spec follows Ozone 2.2.0, and test/ozone compares it with the classes of that release. The
// scenarios ozone-1.4.0 to ozone-2.2.1 stand for the releases.
package nodehealth
