package target

import (
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

func TestPinnedProcessHasOnlyItsCores(t *testing.T) {
	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", `while read -r name cores; do [ "$name" != Cpus_allowed_list: ] || echo "$cores"; done </proc/self/status`)
	cmd.Stdout = &out
	if err := startPinned(cmd, 1); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Fatal(err)
	}
	if _, err := strconv.Atoi(strings.TrimSpace(out.String())); err != nil {
		t.Errorf("the process has the cores %q, want one", out.String())
	}
	var own unix.CPUSet
	if err := unix.SchedGetaffinity(0, &own); err != nil || own.Count() != runtime.NumCPU() {
		t.Errorf("this program is left with %d of %d cores (%v)", own.Count(), runtime.NumCPU(), err)
	}
	if err := startPinned(cmd, runtime.NumCPU()+1); err == nil || !strings.Contains(err.Error(), "cannot pin") {
		t.Errorf("more cores than there are: %v", err)
	}
}
