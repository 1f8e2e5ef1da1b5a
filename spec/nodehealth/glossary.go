package nodehealth

import (
	"mc/model/story"
	"mc/spec/internal/terms"
)

var glossary = []story.Term{
	terms.SCM, terms.Datanode, terms.Container, terms.Pipeline,
	{Name: "Recon", Doc: "The monitoring server of Ozone. It embeds the classes of SCM, and datanodes report to it too."},
	{Name: "replica", Doc: "The copy of a container on one datanode. SCM and Recon keep their lists of replicas in memory only."},
	{Name: "container report", Doc: "A list of replicas that a datanode sends. A full one (FCR) comes with each " +
		"registration, and every hour or two."},
	{Name: "ICR", Doc: "An incremental container report. It names only replicas that have changed."},
	{Name: "ContainerReportHandler", Doc: "The thread that applies full container reports. It does not look at the " +
		"health of the datanode."},
	{Name: "DatanodeInfo", Doc: "The server's object for a datanode, with its health, its lastHeartbeatTime and its rack."},
	{Name: "lastHeartbeatTime", Doc: "When the server last accepted a heartbeat of a datanode. The health of the " +
		"datanode follows from it."},
	{Name: "NodeStateManager", Doc: "The class that keeps the health of the datanodes, and fires an event when it changes."},
	{Name: "checkNodesHealth", Doc: "The method of NodeStateManager that compares each lastHeartbeatTime with the " +
		"stale and dead intervals, every 3 s."},
	{Name: "STALE", Doc: "The health of a datanode without a heartbeat for ozone.scm.stale.node.interval (5 minutes)."},
	{Name: "DEAD", Doc: "The health of a datanode without a heartbeat for ozone.scm.dead.node.interval (10 minutes)."},
	{Name: "HEALTHY_READONLY", Doc: "The health of a STALE or DEAD datanode that has sent a heartbeat again. The " +
		"next check makes it HEALTHY."},
	{Name: "DEAD_NODE", Doc: "The event that fires when a datanode becomes DEAD, or when the operational state of a DEAD one changes."},
	{Name: "DeadNodeHandler", Doc: "The thread that handles DEAD_NODE: it closes the containers of the datanode, " +
		"destroys its pipelines and removes its replicas."},
	{Name: "HealthyReadOnlyNodeHandler", Doc: "The thread of SCM that adds a datanode to the network topology when " +
		"it becomes HEALTHY_READONLY."},
	{Name: "MISSING", Doc: "A container without any replica in the server's list."},
	{Name: "ReregisterCommand", Doc: "A reply to a heartbeat that makes the datanode register again. Recon sends it " +
		"after a long silence."},
	{Name: "network topology", Doc: "The tree of racks and datanodes (NetworkTopology). Placement policies choose " +
		"datanodes from it and count racks in it."},
	{Name: "operational state", Doc: "What an operator has set for a datanode, such as IN_SERVICE, DECOMMISSIONING or IN_MAINTENANCE."},
	{Name: "DB snapshot", Doc: "A copy of the RocksDB database of SCM. Recon, or an SCM follower that is far behind, " +
		"installs it in place of its own."},
}
