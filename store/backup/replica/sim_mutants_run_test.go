//go:build integration

package replica

import (
	"testing"

	"github.com/placed-board/placed/test/kit/testmutant"
)

// simMutantSeeds is how many seeds the simulation gets to catch a mutant. In `make test-sim`, TestSim passes on these seeds.
const simMutantSeeds = 1500

func TestSimMutants(t *testing.T) {
	program := testmutant.Build(t, mutants)
	broken := map[string]bool{}
	for name := range mutants {
		t.Run(name, func(t *testing.T) { broken[program.WantCaught(t, name, simMutantSeeds)] = true })
	}
	for _, rule := range []string{"green", "recovery", "others", "urgent", "bounds", "stop", "time"} {
		if !broken[rule] {
			t.Errorf("the rule %q has caught no mutant", rule)
		}
	}
}
