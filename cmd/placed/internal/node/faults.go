package node

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/pebble"
)

// freeBytesMin is the free space below which a node without an embedded store reports its disk.
// Such a node keeps only caches there, such as past boards and atlases. The embedded store has a limit of its own.
const freeBytesMin = 16 << 20

// localFaults returns the faults that only this node may see.
func (n *Node) localFaults() []board.Fault {
	faults := n.system.Operator.HostAndJoinFaults()
	if n.config.Store != storeCassandra && !n.config.isEdge() {
		return faults
	}
	free, err := pebble.Free(n.config.DataDir)
	if err == nil && free < freeBytesMin {
		detail := fmt.Sprintf("has a full disk: free some space for %s", n.config.DataDir)
		faults = append(faults, board.Fault{Machine: n.owner.Address, Kind: board.FaultDisk, Detail: detail})
	}
	return faults
}
