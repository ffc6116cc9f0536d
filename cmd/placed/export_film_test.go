//go:build integration

package main

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestFilmCommand: the printed ffmpeg command makes a film of a board of odd size, whatever the folder's name.
func TestFilmCommand(t *testing.T) {
	work := t.TempDir()
	t.Chdir(work)
	dir := filepath.Join(work, "data")
	mustRun(t, "import", "--data-dir", dir, "--quiet", "--width", "31", "--height", "17", writeHistory(t, "1490979533000,ann,1,2,5", "1490979593000,bob,2,2,7"))
	for _, folder := range []string{"frames", "our evening", `Ann's "100%" film: 1`} {
		mustRun(t, "export", "--data-dir", dir, "-o", folder, "--format", "frames", "--frames", "9")
		r := runPlaced(t.Context(), "export", "--data-dir", dir, "-o", folder, "--format", "frames", "--frames", "3")
		_, line, _ := strings.Cut(r.stdout, "to make a video: ")
		if out, err := exec.Command("sh", "-c", strings.TrimSpace(line)+" -v error -y").CombinedOutput(); err != nil {
			t.Fatalf("%s: %v, %s", line, err, out)
		}
		out, err := exec.Command("ffprobe", "-v", "error", "-count_frames", "-show_entries", "stream=width,height,nb_read_frames", "-of", "csv=p=0", "film.mp4").CombinedOutput()
		if got := strings.TrimSpace(string(out)); err != nil || got != "32,18,3" {
			t.Errorf("%s: width, height and pictures are %s, want 32,18,3; %v", folder, got, err)
		}
	}
}
