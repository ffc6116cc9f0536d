package scene

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// A scene that lacks its report, or that no real board allows, would prove nothing about the desk.
func TestScenesAreReportedAndKeepTheirCooldown(t *testing.T) {
	attacks := slices.Concat(Attacks(), WithBystanders())
	for i, sc := range slices.Concat(attacks, FalseReports()) {
		for seed := uint64(1); seed <= 5; seed++ {
			o := sc.Play(seed)
			if o.Report == nil {
				t.Fatalf("%s, seed %d: nobody reports", sc.Name, seed)
			}
			offending, _ := o.Shown(o.Report.LookMs)
			if isAttack := i < len(attacks); isAttack != (len(offending) > 0) {
				t.Errorf("%s, seed %d: the host sees %d offending tiles", sc.Name, seed, len(offending))
			}
			readyMs := map[board.UserID]int64{}
			for _, change := range o.Changes {
				if change.AtMs < readyMs[change.User] {
					t.Fatalf("%s, seed %d: %s paints during the cooldown", sc.Name, seed, change.User)
				}
				readyMs[change.User] = change.AtMs + o.CooldownMs
			}
		}
	}
}
