package fitness

import "slices"

// judgeRoom returns Overflowing if the node is Full, and new players could connect to a peer instead.
func judgeRoom(f *Facts) Condition {
	hasRoom := func(peer OtherNode) bool {
		if f.Observed.HasAny(BehindBalancer) && !peer.Condition.HasAny(BehindBalancer) {
			return false // this node's players come through a balancer, which does not know the peer
		}
		return peer.takesPlayers() && !peer.Condition.HasAny(Full)
	}
	return Overflowing.If(f.Observed.HasAny(Full) && slices.ContainsFunc(f.Peers, hasRoom))
}

// judgeDisk returns LeavesJobs if the jobs should move off this node, or stay off it, because its disk is full.
// Placements need no disk, so such a node keeps its work until the jobs come to it. last is its previous condition.
func judgeDisk(f *Facts, last Condition) Condition {
	canRunJobs := func(peer OtherNode) bool {
		return !peer.Edge && peer.Condition.mayOwn() && !peer.Condition.HasAny(DiskFull)
	}
	wouldRunJobs := f.RunsJobs || last.HasAny(LeavesJobs)
	return LeavesJobs.If(f.Observed.HasAny(DiskFull) && wouldRunJobs && slices.ContainsFunc(f.Peers, canRunJobs))
}
