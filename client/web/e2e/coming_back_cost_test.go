//go:build figures

package e2e

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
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
	path := filepath.Join(t.TempDir(), "history.csv")
	if err := os.WriteFile(path, history.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	s := startServerOn(t, 0, func(program, data string) {
		if out, err := exec.CommandContext(t.Context(), program, "import", path, "--data-dir", data, "--quiet", "--cooldown=0s").CombinedOutput(); err != nil {
			t.Fatalf("import: %v\n%s", err, out)
		}
	})
	runScript(t, s, "coming-back-cost.mjs", t.ArtifactDir())
}
