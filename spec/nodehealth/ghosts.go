package nodehealth

// Ghost records events that belong to no single datanode, for properties.
type Ghost struct {
	BadResurrection bool // a datanode stopped being DEAD without having contacted the server
	HealedByICR     bool // an incremental report restored one of two removed replicas
}

// NodeGhost records what has happened to a datanode, for properties.
type NodeGhost struct {
	Registered bool    // it has registered since it returned
	Seen       bool    // it has registered or updated its lastHeartbeatTime since it returned
	Applied    bool    // a report was applied after that
	Contact    bool    // it has sent a request since it was marked DEAD
	Erased     Erasure // how DeadNodeHandler has removed replicas of the live datanode
	// Only with measure-windows:
	SinceReg Ticks // ticks between its first registration after it returned and its next stop
	LateAt   Late  // when it was marked DEAD after it had registered
}

// Erasure is the removal of a replica that a live datanode had reported.
type Erasure struct {
	Cause    Cause
	Observed Observed
}

// Cause is the cause of a DEAD_NODE event.
type Cause uint8

// The causes.
const (
	DiedBeforeReturn      Cause = iota + 1 // the datanode was marked DEAD before it returned
	DiedAfterRegistration                  // the datanode was marked DEAD after it had returned and registered
	OpStateChanged                         // the operational state of a DEAD datanode changed
	DBSnapshot                             // no event: the server installed a DB snapshot
)

// Observed is the state of a datanode when DeadNodeHandler began to remove its replicas. A better check
// could have seen it.
type Observed uint8

// The states.
const (
	DeadAndOld   Observed = iota + 1 // DEAD with an old lastHeartbeatTime
	DeadButFresh                     // DEAD with a fresh lastHeartbeatTime; the next check will change it
	NotDead                          // no longer DEAD
)

// Late is 0, or one plus the number of ticks between the registration of a datanode and its
// declaration as DEAD.
type Late uint8
