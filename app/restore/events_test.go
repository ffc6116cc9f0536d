package restore

import (
	"testing"

	"github.com/placed-board/placed/people/corrections"
)

// 0.4.0 stores no start with a correction. An event that it has hidden must stay hidden too.
func TestTheStartOfAnOldCorrectionComesFromItsJob(t *testing.T) {
	hiding := func(endJob string) (c corrections.Correction) {
		c.EndJob, c.Hidden = endJob, new(true)
		return c
	}
	got := newestVisibility([]corrections.Correction{hiding("known"), hiding("before a reset")}, eventStarts{"known": 7})
	if len(got) != 1 || got[7].EndJob != "known" {
		t.Errorf("got %+v, want only the event that began at 7", got)
	}
}
