package actors

import (
	"testing"
	"time"

	"github.com/placed-board/placed/internal/duty"
)

// jobsNode returns the jobs node, on which all nodes must agree.
func (all *machines) jobsNode() (owner *machine) {
	all.t.Helper()
	address := all.a.node.JobsNode()
	for _, m := range all.each() {
		if got := m.node.JobsNode(); got != address || got == "" {
			all.t.Fatalf("%s takes %q for the jobs node, and a takes %q", m.address, got, address)
		}
		if m.address == address {
			owner = m
		}
	}
	return owner
}

// When this fails, one full disk stops the backups of a whole cluster.
func TestJobsLeaveAFullDisk(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		fillJobsNode := func() *machine {
			m := all.jobsNode()
			m.node.SetDiskFull(true)
			<-time.After(time.Minute)
			return m
		}
		first := fillJobsNode()
		first.wantWithout(duty.Own)
		first.wantLogged("has a full disk", 1)
		all.jobsNode().wantFaults(first.address + " disk")
		second := fillJobsNode()
		second.wantWithout(duty.Own)

		third := fillJobsNode() // no node has space, so all work again
		all.wantHealthyAfter(0)
		if got := all.jobsNode(); got != first {
			t.Errorf("%s runs the jobs, want %s", got.address, first.address)
		}

		first.node.SetDiskFull(false) // the other full disks do not matter
		all.wantHealthyAfter(time.Minute)
		third.node.SetDiskFull(false)
		second.node.SetDiskFull(false)
		fillJobsNode().node.SetDiskFull(false)
		all.wantHealthyAfter(3 * time.Second)
	})
}

func TestJobsReturnToAFullDiskIfNoOtherNodeRuns(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		full := all.jobsNode()
		full.node.SetDiskFull(true)
		<-time.After(noticeWithin)
		for _, m := range all.each() {
			if m != full {
				m.kill()
			}
		}
		<-time.After(noticeWithin)
		if full.wantWithout(0); !full.node.RunsJobs() {
			t.Error("no node runs the jobs")
		}
	})
}
