//go:build integration

package actors

import (
	"maps"
	"testing"

	"github.com/placed-board/placed/test/kit/testmutant"
)

// simMutantSeeds is how many seeds the simulation gets to catch a mutant. In `make test-sim`, TestSim shows that these
// seeds pass without one.
const simMutantSeeds = 1500

// TestSimMutants breaks one rule at a time, and checks that the simulation notices. All mutants share one build.
func TestSimMutants(t *testing.T) {
	all := maps.Clone(mutants)
	all["full commits"] = []testmutant.Patch{fullCommits}
	program := testmutant.Build(t, all)
	t.Run("full commits alone do no harm", func(t *testing.T) { // so the failures below come from the mutants
		if out, err := program.Simulate(t, "full commits", 1+simSeeds(t)/4); err != nil {
			t.Fatalf("%v (only this test replays the seed)\n%s", err, out)
		}
	})
	for name := range mutants {
		t.Run(name, func(t *testing.T) { program.WantCaught(t, name, simMutantSeeds) })
	}
}
