//go:build integration && figures

package browser

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// TestPicturesCost prints how long a report's pictures take at a spot with 100,000 placements,
// and how long placements at that spot take meanwhile. Twenty teams have fought there for a day.
func TestPicturesCost(t *testing.T) {
	const placements, teams, side = 100_000, 20, 30
	for _, people := range []int{1000, 50_000} {
		t.Run(fmt.Sprint(people, " people"), func(t *testing.T) {
			history := []byte("ts,user,x_coordinate,y_coordinate,color\n")
			random := rand.New(rand.NewPCG(1, 1))
			startMs := time.Now().Add(-24 * time.Hour).UnixMilli()
			for i := range int64(placements) {
				person := random.IntN(people)
				team := person % teams
				x, y := 60+team%5*12+random.IntN(side), 65+team/5*12+random.IntN(side)
				history = fmt.Appendf(history, "%d,user%d,%d,%d,%d\n", startMs+800*i, person, x, y, (team+y/10)%16)
			}
			s := newServer(t, 0)
			s.importHistory(t, history, "--cooldown=0s")
			s.mustStart(t)
			runScript(t, s, "pictures-cost.mjs", t.ArtifactDir())
		})
	}
}
