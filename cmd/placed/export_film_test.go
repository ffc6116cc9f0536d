//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// probeVideo returns a video's codec, width, height, pixel format, colour space, frame rate and number of frames.
func probeVideo(t *testing.T, path string) string {
	t.Helper()
	const entries = "stream=codec_name,width,height,pix_fmt,color_space,r_frame_rate,nb_read_frames"
	probe := exec.Command("ffprobe", "-v", "error", "-count_frames", "-show_entries", entries, "-of", "csv=p=0", path)
	out, err := probe.CombinedOutput()
	if err != nil {
		t.Fatalf("ffprobe: %v, %s", err, out)
	}
	return strings.TrimSpace(string(out))
}

// When this fails, browsers and phones do not play a video, or show it with blurred tiles or wrong colours.
func TestVideos(t *testing.T) {
	const red, blue = 5, 13
	work := t.TempDir()
	t.Setenv("PLACED_DATA_DIR", filepath.Join(work, "data"))
	mustRun(t, "import", "--quiet", writeHistory(t, "1490979533000,ann,0,0,5", "1490979593000,bob,1,0,13"))
	for format, codec := range map[string]string{"mp4": "h264", "webm": "vp9"} {
		path := filepath.Join(work, `Ann's "100%" film: 1.`+format)
		mustRun(t, "export", "-o", path, "--frames", "3", "--fps", "25", "--rect", "0,0,31,17", "--scale", "1")
		if got, want := probeVideo(t, path), codec+",32,18,yuv420p,bt709,25/1,3"; got != want {
			t.Errorf("an odd size: got %s, want %s", got, want)
		}
		const scale, width, height = 8, 2048, 16
		mustRun(t, "export", "-o", path, "--frames", "2", "--rect", "0,0,256,2")
		decode := exec.Command("ffmpeg", "-v", "error", "-i", path, "-sws_flags", "neighbor",
			"-f", "rawvideo", "-pix_fmt", "rgb24", "-")
		frames, err := decode.Output()
		if err != nil || len(frames) != 2*3*width*height {
			t.Fatalf("%s: %d bytes, want two frames of %dx%d pixels: %v", format, len(frames), width, height, err)
		}
		last := frames[len(frames)/2:]
		for x, colour := range map[int]int{scale - 1: red, scale: blue, 2*scale - 1: blue, 2 * scale: 0} {
			want := board.DefaultPalette()[colour].RGB
			for channel, got := range last[3*x:][:3] {
				const lossMax = 16 // of 255
				if off := int(got) - int(uint8(want>>(16-8*channel))); off < -lossMax || off > lossMax {
					t.Errorf("%s: pixel %d is #%x, want #%06x", format, x, last[3*x:][:3], want)
				}
			}
		}
	}
}

// If ffmpeg fails, the operator must learn why, and keep the earlier film.
func TestFailingFFmpeg(t *testing.T) {
	dir, _ := importSmallBoard(t)
	work := t.TempDir()
	script := "#!/bin/sh\necho Unknown encoder >&2\nexit 1\n"
	if err := os.WriteFile(filepath.Join(work, "ffmpeg"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", work)
	path := writeText(t, filepath.Join(work, "a.mp4"), "earlier")
	r := runPlaced(t.Context(), "export", "--data-dir", dir, "-o", path)
	wantExit(t, r, 1, "ffmpeg has failed", "Unknown encoder")
	if got := readText(t, path); got != "earlier" {
		t.Errorf("the earlier film is now %q", got)
	}
}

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
		if got, want := probeVideo(t, "film.mp4"), "h264,32,18,yuv420p,bt709,10/1,3"; got != want {
			t.Errorf("%s: got %s, want %s", folder, got, want)
		}
	}
}
