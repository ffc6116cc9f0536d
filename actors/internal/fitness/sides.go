package fitness

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// sides settles which nodes serve the board if they do not all form one cluster. The network may be split, a node may
// be configured wrongly, or a second cluster may use the same keyspace.
//
// Only one side can know all tiles, and so all removals. The other sides are CutOff. The side with the higher rank
// wins, and then the larger side. All sides read the same roster, and a side that is CutOff is nobody's rival. So
// the sides of one keyspace never stay CutOff together.
type sides struct {
	cutOff hold
}

// rank measures a node's right to the board. A side has the highest rank of its nodes.
func rank(c Condition) int {
	switch {
	case c.HasAny(KeyMismatch): // the node would sign everybody out
		return 0
	case c.HasAny(BehindBalancer): // a balancer can send the other sides' players here
		return 3
	case c.HasAny(HasPlayers):
		return 2
	}
	return 1
}

// judge returns the findings about the node's side. last is the node's previous condition.
func (g *sides) judge(f *Facts, last Condition) Condition {
	beaten, tied, lostTie := f.compareSides()
	// Two nodes may serve the board while a third is cut off. If one of the two restarts, the third must stay out.
	staysOut := tied && last.HasAny(CutOff)
	cutOff := g.cutOff.update(f.NowMs, beaten || staysOut || f.Isolated, tilesCatchUpMs)
	refused := f.isRefused(last)
	// A node that has been refused from its start has no players to keep, and may have the wrong board.
	return CutOff.If(cutOff || refused && f.LockedOut) | LostTieBreak.If(lostTie) | Refused.If(refused)
}

// compareSides compares the node's side with each rival. A rival is an outsider that may own shards and regions, and
// whose side shares no node with this side. The side with the lowest address wins a tie.
func (f *Facts) compareSides() (beaten, tied, lostTie bool) {
	own, ownRank := f.Side(), rank(f.Observed)
	for _, peer := range f.Peers {
		if (peer.Condition &^ CutOff).Duties().Has(duty.Own) { // the rivals ignore the other peers too
			ownRank = max(ownRank, rank(peer.Condition))
		}
	}
	isOwn := func(address string) bool { return slices.Contains(own, address) }
	for _, rival := range f.Outsiders {
		if !rival.Condition.Duties().Has(duty.Own) || slices.ContainsFunc(rival.Side, isOwn) {
			continue
		}
		lead := len(rival.Side) - len(own)
		// Releases up to 0.6.0 compare only sizes. So do nodes without gossip, which are meant to run side by side.
		if f.InCluster && rival.Condition.HasAny(ReportedV2) {
			lead = cmp.Or(rank(rival.Condition)-ownRank, lead)
		}
		beaten = beaten || lead > 0
		tied = tied || lead == 0
		lostTie = lostTie || lead == 0 && rival.Side[0] < own[0] // sides are sorted
	}
	return beaten, tied, lostTie
}

// isRefused reports whether the node, and not the others, has the wrong key or keyspace.
func (f *Facts) isRefused(last Condition) bool {
	if len(f.Peers)+len(f.Outsiders) > 0 { // they share this keyspace, whose stored hash says which key is right
		servesWithBoardsKey := func(other OtherNode) bool {
			return other.Condition.HasAny(ReportedV2) && !other.Condition.HasAny(KeyMismatch) && other.takesPlayers()
		}
		// Peers do not count. A peer may just have made their common key the board's, with --forget-session-key.
		return f.Observed.HasAny(KeyMismatch) && slices.ContainsFunc(f.Outsiders, servesWithBoardsKey)
	}
	// Nothing says which of two keyspaces is right. A cluster wins against a single node, even while it restarts a node.
	// Between two single nodes, the node that started later yields.
	return f.ForeignClusterSize > 1 || f.ForeignClusterSize > 0 && last.HasAny(Refused) || f.LockedOut
}
