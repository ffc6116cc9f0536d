package join

import (
	"cmp"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/internal/feature"
)

const (
	// unannouncedVersion stands for the version of a node that gossips none.
	unannouncedVersion = "v0.2.0 or older"
	// upgradedMark ends the protocol in an ownerInfo once the board has a level above 0. Edges of 0.2.0 then exit.
	// Later edges ignore the mark, because they read the level itself.
	upgradedMark = "+upgraded"
)

// Gate returns what this node knows of the levels of the nodes. It is nil for a single node.
func (n *Node) Gate() *feature.Gate {
	if n == nil {
		return nil
	}
	return &n.gate
}

// SetBoardLevel gives an owner the function that returns its board's level.
func (n *Node) SetBoardLevel(level func() int) {
	if n != nil {
		n.boardLevel.Store(&level)
	}
}

// protocolMark returns upgradedMark or "".
func (n *Node) protocolMark() string {
	if level := n.boardLevel.Load(); level != nil && (*level)() > 0 {
		return upgradedMark
	}
	return ""
}

// recordLevels passes the members of a view to the gate.
func (n *Node) recordLevels(v *cluster.View) {
	nodes := make([]feature.Node, len(v.Members))
	for i, m := range v.Members {
		nodes[i] = feature.Node{Address: m.Address, Version: versionOf(m), Level: m.Level}
	}
	n.gate.SetMembers(nodes)
}

func versionOf(m cluster.Member) string { return cmp.Or(m.Version, unannouncedVersion) }
