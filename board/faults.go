package board

// FaultKind says what is wrong with a machine. It is a label value of the metric placed_faulty_machines.
type FaultKind string

// The kinds of faults. Later releases may add some.
const (
	FaultGone      FaultKind = "gone"      // the node has vanished without announcing it
	FaultUnstable  FaultKind = "unstable"  // the node keeps leaving and returning
	FaultSlow      FaultKind = "slow"      // the node is much slower than the others
	FaultCut       FaultKind = "cut"       // the node runs, but does not reach the other nodes
	FaultStore     FaultKind = "store"     // the node does not reach the store, but others may
	FaultClock     FaultKind = "clock"     // the node's clock differs from the others
	FaultRefused   FaultKind = "refused"   // the node tries to join with another secret, or for another board
	FaultBalancer  FaultKind = "balancer"  // the load balancer's health checks no longer reach the node
	FaultDisk      FaultKind = "disk"      // the disk of the node's data directory is nearly full
	FaultCassandra FaultKind = "cassandra" // the nodes avoid this Cassandra host
)

// FaultKinds returns every kind of fault.
func FaultKinds() []FaultKind {
	return []FaultKind{
		FaultGone, FaultUnstable, FaultSlow, FaultCut, FaultStore, FaultClock,
		FaultRefused, FaultBalancer, FaultDisk, FaultCassandra,
	}
}

// Fault names a machine of a cluster, and what is wrong with it.
type Fault struct {
	Machine string    `json:"machine"` // the address of a node or a Cassandra host; a refused node's has no port
	Kind    FaultKind `json:"kind"`
	Detail  string    `json:"detail"` // completes a sentence whose subject is the machine
}

// String returns the fault as a sentence for operators.
func (f Fault) String() string {
	if f.Kind == FaultCassandra {
		return "the Cassandra host " + f.Machine + " " + f.Detail
	}
	return "the node " + f.Machine + " " + f.Detail
}

// Resource is something that all nodes of an overloaded cluster wait for. No machine is at fault then.
type Resource string

// The resources. Later releases may add some.
const (
	ResourceProcessors Resource = "processors"
	ResourceStore      Resource = "store"
)
