package fitness

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/actors/user"
)

// Whatever the clocks say, the nodes that keep serving agree closely enough for exact cooldowns (I1),
// and somebody keeps serving.
func TestServingNodesAgreeOnTheTime(t *testing.T) {
	check := func(t interface{ Fatalf(string, ...any) }, clocks []int64) {
		slices.Sort(clocks)
		serving := slices.DeleteFunc(slices.Clone(clocks), func(own int64) bool { return isOutlier(own, clocks) })
		allAgree := clocks[len(clocks)-1]-clocks[0] <= user.MaxClockSkewMs
		if len(serving) == 0 || serving[len(serving)-1]-serving[0] > user.MaxClockSkewMs ||
			allAgree && len(serving) != len(clocks) {
			t.Fatalf("of the clocks %v, these keep serving: %v", clocks, serving)
		}
	}
	check(t, []int64{-240, 0, 240})
	check(t, []int64{0, 0, 600, 600})
	rapid.Check(t, func(t *rapid.T) { check(t, rapid.SliceOfN(rapid.Int64Range(-400, 400), 3, 7).Draw(t, "clocks")) })
}

// One clock that is far off must not cost the cluster a second node.
func TestOnlyTheWrongClockIsAnOutlier(t *testing.T) {
	clocks := []int64{0, 0, 0, 200, 10_000}
	for _, own := range clocks {
		if got := isOutlier(own, clocks); got != (own == 10_000) {
			t.Errorf("isOutlier(%d, %v) = %v", own, clocks, got)
		}
	}
}
