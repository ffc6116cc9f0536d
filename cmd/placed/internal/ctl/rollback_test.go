package ctl

import (
	"testing"
	"time"
)

// Without the end of its period, a request would also revert the later placements that the operator wants to keep.
func TestRequestsHaveTheirPeriod(t *testing.T) {
	now := time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC)
	sinceMs := now.Add(-time.Hour).UnixMilli()
	for until, untilMs := range map[string]int64{"": 0, "10m": now.Add(-10 * time.Minute).UnixMilli()} {
		rollback, err := (&rollbackCommand{User: []string{"ann"}, Since: "1h", Until: until}).request(now)
		if err != nil || rollback.SinceMs != sinceMs || rollback.UntilMs != untilMs {
			t.Errorf("rollback --until %q: got %+v, %v; want %d to %d", until, rollback, err, sinceMs, untilMs)
		}
		removal, err := (&removeCommand{Users: []string{"ann"}, Since: "1h", Until: until}).request(now)
		if err != nil || removal.SinceMs != sinceMs || removal.UntilMs != untilMs {
			t.Errorf("remove --until %q: got %+v, %v; want %d to %d", until, removal, err, sinceMs, untilMs)
		}
	}
}
