package nodehealth

import (
	"mc/model"
	"mc/model/guard"
)

// environment returns the events that affect the server from outside.
func (r *rules) environment() []model.Action[State] {
	sync := "SCMStateMachine.reinitialize installs the leader's DB: ContainerStateManagerImpl.reinitialize drops all replicas"
	if r.variant == Recon {
		sync = "ReconStorageContainerManagerFacade.triggerScmDbSnapshotSync copies SCM's DB: ContainerStateManagerImpl.reinitialize drops all replicas, then ReconNodeManager.reinitialize registers all datanodes of the node table"
	}
	return []model.Action[State]{
		guard.Act("SnapshotSync", guard.All(
			guard.If("syncs left", func(s *State) bool { return s.Syncs < r.syncs })), r.sync).
			Doc(sync).
			When(r.syncs > 0),
		r.opStateChange(),
	}
}

// sync rebuilds the container manager from a database, which contains no replicas. Recon also
// registers the datanodes in the database. That changes known datanodes only if registrations
// update the heartbeat time, or if the database has other addresses.
func (r *rules) sync(s *State) {
	s.Syncs++
	for _, n := range r.nodes.Values {
		d := &s.DN[n]
		if !d.Replicas.Empty() && d.Up && d.Ghost.Applied {
			d.Ghost.Erased = Erasure{Tag: Sync}
		}
		d.Replicas.Clear()
		if r.variant == SCM || r.skipKnown {
			continue
		}
		if r.refresh {
			d.Age = 0
		}
		if r.syncChanged {
			s.replaceInfo(n)
		}
	}
}

func (r *rules) opStateChange() model.Action[State] {
	a := guard.Act1("OpStateChange", r.nodes, guard.All(
		guard.If("changes left", func(s *State, _ Node) bool { return r.ops == Fair || s.Ops < uint8(r.ops) }),
		guard.If("fires", func(s *State, n Node) bool {
			return r.ops != Fair || s.DN[n].Health == Dead && s.DeadQ.Empty()
		})), r.changeOpState).
		Doc("NodeStateManager.setNodeOperationalState, called by an operator or because another SCM did: fires DEAD_NODE if the datanode is DEAD").
		When(r.ops > 0)
	if r.ops == Fair {
		return a.FairEach(model.Weak)
	}
	return a
}

func (r *rules) changeOpState(s *State, n Node) {
	if r.ops != Fair {
		s.Ops++
	}
	if r.maintenance {
		s.DN[n].Maintenance = !s.DN[n].Maintenance
	}
	if s.DN[n].Health == Dead {
		s.DeadQ.Push(Event{n, Op})
	}
}

// reportsOnHeartbeats returns the heartbeats that carry a report, and registrations with a new address.
func (r *rules) reportsOnHeartbeats() []model.Action[State] {
	up := nodeIs("up", func(d *DN) bool { return d.Up })
	heartbeats := nodeIs("heartbeat is next", func(d *DN) bool { return d.Phase == HB })
	reports := r.reports == Full || r.reports == FullFair
	full := guard.Act1("HeartbeatFCR", r.nodes, guard.All(up, heartbeats),
		func(s *State, n Node) { r.heartbeat(s, n, FCR) }).
		Doc("HeartbeatEndpointTask: like Heartbeat, and queues a full report").
		When(reports)
	if r.reports == FullFair {
		full = full.FairEach(model.Strong)
	}
	return []model.Action[State]{
		full,
		guard.Act2("HeartbeatICR", r.nodes, r.containers, guard.All(
			guard.If("up", func(s *State, n Node, _ Container) bool { return s.DN[n].Up }),
			guard.If("heartbeat is next", func(s *State, n Node, _ Container) bool { return s.DN[n].Phase == HB })),
			func(s *State, n Node, c Container) { r.heartbeat(s, n, ICR+Report(c)) }).
			Doc("HeartbeatEndpointTask: like Heartbeat, and queues an incremental report of one container").
			When(r.reports == Incremental),
		guard.Act1("RegisterChanged", r.nodes, guard.All(up,
			nodeIs("registration is next", func(d *DN) bool { return d.Phase == Boot })), r.registerChanged).
			Doc("SCMNodeManager.register for a datanode whose address, ports or version have changed: NodeStateManager.updateNode creates a new DatanodeInfo").
			FairEach(model.Weak).
			When(r.changed),
	}
}

func (r *rules) registerChanged(s *State, n Node) {
	r.register(s, n)
	s.replaceInfo(n)
}

// replaceInfo gives a datanode a new DatanodeInfo, because its address, ports or version have
// changed. SCMNodeManager.register also adds a datanode with a new address to the network
// topology again.
func (s *State) replaceInfo(n Node) {
	d := &s.DN[n]
	if d.Health == Dead && !d.Ghost.Contact {
		s.Ghost.BadResurrection = true
	}
	d.Health, d.Age, d.Absent = Healthy, 0, false
	d.NodeSet.Clear()
	d.Gen ^= 1
}
