//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// TestSavedFilesAreDurable: a power cut cannot lose a backup or an export that placed has reported as written.
// The test reads the system calls of the real program with strace.
func TestSavedFilesAreDurable(t *testing.T) {
	program, err := testprogram.Placed(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	dataDir := filepath.Join(t.TempDir(), "data")
	history := writeHistory(t, "1490979533000,ann,1,2,5", "1490979593000,bob,2,2,7")
	mustRun(t, "import", "--data-dir", dataDir, "--quiet", "--width", "10", "--height", "10", history)

	const replaced = "write TEMP, fsync TEMP, rename TEMP, fsync ."
	for _, c := range []struct {
		name   string
		script string // runs in the empty folder $OUT
		faults string // flags that make strace fail some calls; -P also hides the calls on other paths
		want   string
		fails  bool
	}{
		{name: "backup", script: `placed backup "$OUT/a.tar"`, want: replaced},
		{name: "csv", script: `placed export -o "$OUT/a.csv.gz"`, want: replaced},
		{name: "png", script: `placed export -o "$OUT/a.png"`, want: replaced},
		{name: "gif", script: `placed export -o "$OUT/a.gif"`, want: replaced},
		{name: "redirected backup", script: `placed backup - >a`, want: "write a, fsync a, fsync ."},
		{name: "redirected export", script: `placed export >a`, want: "write a, fsync a, fsync ."},
		{name: "pipe", script: `placed export -o /dev/stdout --format csv`},
		{
			name:   "symbolic link",
			script: `mkdir a && ln -s a/b link.csv && placed export -o link.csv`,
			want:   "write a/b, fsync a/b, fsync a",
		},
		{
			name:   "frames in new folders",
			script: `placed export -o "$OUT/a/b" --format frames --frames 2`,
			want: "mkdir a, mkdir a/b, fsync a, fsync ., " +
				"write a/b/frame-000001.png, fsync a/b/frame-000001.png, fsync a/b, " +
				"write a/b/frame-000002.png, fsync a/b/frame-000002.png, fsync a/b",
		},
		{
			name:   "a share that cannot sync a folder",
			script: `placed backup "$OUT/a.tar"`,
			faults: `-P "$OUT" -e inject=fsync:error=EINVAL`,
			want:   "fsync .",
		},
		{
			name:   "a broken disk",
			script: `placed backup "$OUT/a.tar"`,
			faults: `-P "$OUT" -e inject=fsync:error=EIO`,
			want:   "fsync .",
			fails:  true,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			outDir, err := filepath.EvalSymlinks(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			trace := filepath.Join(t.TempDir(), "trace")
			strace := `strace -f -y -s 0 -o "$TRACE" -e 'trace=write,fsync,/^rename,/^mkdir' ` + c.faults
			definePlaced := `placed() { ` + strace + ` "$PROGRAM" "$@" --data-dir "$DATA"; }; `
			shell := exec.CommandContext(t.Context(), "sh", "-c", definePlaced+c.script)
			shell.Dir = outDir
			shell.Env = append(os.Environ(), "PROGRAM="+program, "DATA="+dataDir, "OUT="+outDir, "TRACE="+trace)
			output, err := shell.CombinedOutput()
			if (err != nil) != c.fails {
				t.Fatalf("got the error %v, want a failure: %v\n%s", err, c.fails, output)
			}
			if got := callsBelow(outDir, testfile.Text(t, trace)); got != c.want {
				t.Errorf("got the calls\n%s\nwant\n%s", got, c.want)
			}
		})
	}
}

// tracedCall matches the name and the first path of a call in strace's output, as in these lines:
//
//	17 fsync(3</a/b>) = 0
//	17 mkdirat(AT_FDCWD</a>, "/a/b", 0755) = 0
var tracedCall = regexp.MustCompile(`(write|fsync|rename|mkdir)\w*\((?:\d+<|[^"\n]*")([^>"]+)`)

// callsBelow lists the traced calls on dir and its content, without repetitions. It shows hidden files as TEMP.
func callsBelow(dir, trace string) string {
	var calls []string
	for _, match := range tracedCall.FindAllStringSubmatch(trace, -1) {
		path, err := filepath.Rel(dir, match[2])
		if err != nil || !filepath.IsLocal(path) {
			continue
		}
		if path != "." && strings.HasPrefix(path, ".") {
			path = "TEMP"
		}
		calls = append(calls, match[1]+" "+path)
	}
	return strings.Join(slices.Compact(calls), ", ")
}
