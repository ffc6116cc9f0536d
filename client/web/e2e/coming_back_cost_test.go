//go:build integration && figures

package e2e

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// TestComingBackCost prints what a returning player costs a node that has 100,000 users and a million placements.
func TestComingBackCost(t *testing.T) {
	const users, placements = 100_000, 1_000_000
	history := bytes.NewBufferString("ts,user,x_coordinate,y_coordinate,color\n")
	random := rand.New(rand.NewPCG(1, 1))
	start := time.Now().Add(-2 * time.Hour).UnixMilli()
	for i := range int64(placements) {
		fmt.Fprintf(history, "%d,user%d,%d,%d,%d\n", start+3*i, i%users, random.IntN(1000), random.IntN(1000), random.IntN(16))
	}
	s := newServer(t, 0)
	s.importHistory(t, history.Bytes(), "--cooldown=0s")
	s.mustStart(t)
	runScript(t, s, "coming-back-cost.mjs", t.ArtifactDir())
}
