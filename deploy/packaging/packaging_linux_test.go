//go:build integration

package packaging

import (
	"context"
	"debug/buildinfo"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testrequest"
)

const (
	module       = "github.com/placed-board/placed"
	commitDate   = "2026-01-01T00:00:00Z" // fixed, so the same source gets the same commit, and builds come from the cache
	readyTimeout = time.Minute            // for a new board to answer, on a busy machine
	stopTimeout  = time.Minute            // from SIGTERM to its exit
	commitDigits = 12                     // as many as the program prints
)

// run runs a command in dir, and returns what it printed.
func run(t *testing.T, dir string, env []string, name string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), name, args...)
	command.Dir, command.Env = dir, append(os.Environ(), env...)
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}

// repository commits the source as it is now to a new repository. It returns its git directory, and the commit.
func repository(t *testing.T) (dir, commit string) {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(t.TempDir(), "placed.git")
	env := []string{"GIT_CONFIG_GLOBAL=/dev/null", "GIT_DIR=" + dir, "GIT_WORK_TREE=" + root}
	env = append(env, "GIT_AUTHOR_DATE="+commitDate, "GIT_COMMITTER_DATE="+commitDate)
	run(t, root, env, "git", "init", "-q")
	run(t, root, env, "git", "add", "-A")
	run(t, root, env, "git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "-q", "-m", "source")
	return dir, run(t, root, env, "git", "rev-parse", "HEAD")
}

// versionNumber returns the version that the program and the packages must have, such as 1.2.3-dev.
func versionNumber(t *testing.T) string {
	t.Helper()
	return strings.TrimSpace(testfile.Text(t, "../../cmd/placed/VERSION"))
}

// TestPackages builds the packages of this machine, or all with PLACED_ALL_PACKAGES, and checks what is in them. Those that this
// machine can run have to serve a board.
func TestPackages(t *testing.T) {
	repo, commit := repository(t)
	number := versionNumber(t)
	source, out := filepath.Join(t.TempDir(), "source"), t.TempDir()
	run(t, out, nil, "git", "clone", "-q", repo, source)
	platforms := []string{"linux/" + runtime.GOARCH}
	build := append([]string{out}, platforms...)
	if os.Getenv("PLACED_ALL_PACKAGES") != "" {
		platforms = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64", "windows/arm64"}
		build = build[:1]
	}
	quick := []string{"DPKG_DEB_COMPRESSOR_LEVEL=1"} // the default level takes several seconds more
	run(t, out, quick, filepath.Join(source, "deploy/packaging/build"), build...)

	var files []string
	for _, platform := range platforms {
		system, arch, _ := strings.Cut(platform, "/")
		tarball := globOne(t, filepath.Join(out, "placed-v"+number+"-"+system+"-"+arch+".tar.gz"))
		files = append(files, filepath.Base(tarball))
		dir := t.TempDir()
		run(t, dir, nil, "tar", "--strip-components=1", "-xf", tarball)
		program := filepath.Join(dir, "placed")
		if system == "windows" {
			program += ".exe"
		}
		checkProgram(t, program, system, arch)
		globOne(t, filepath.Join(dir, "LICENSE"))
		if platform == "linux/"+runtime.GOARCH {
			checkVersion(t, program, commit[:commitDigits])
			serveBoard(t, program)
		}
		if system == "darwin" {
			run(t, dir, nil, "test", "-x", "Start a party.command")
		}
		if system == "windows" {
			zipFile, unzipped := strings.TrimSuffix(tarball, ".tar.gz")+".zip", t.TempDir()
			files = append(files, filepath.Base(zipFile))
			run(t, unzipped, nil, "unzip", "-q", zipFile)
			run(t, unzipped, nil, "diff", "-r", ".", dir)
			run(t, unzipped, nil, "grep", "-q", " party\r$", "Start a party.cmd")
		}
		if system != "linux" {
			continue
		}
		checkSharedFiles(t, filepath.Join(dir, "share"))
		debian := globOne(t, filepath.Join(out, "placed_"+strings.ReplaceAll(number, "-", "~")+"_"+arch+".deb"))
		files = append(files, filepath.Base(debian))
		checkDebian(t, debian, arch, commit)
	}
	sums := run(t, out, nil, "sha256sum", "--strict", "-c", "SHA256SUMS")
	slices.Sort(files)
	if want := strings.Join(files, ": OK\n") + ": OK"; sums != want {
		t.Errorf("SHA256SUMS has\n%s\nwant\n%s", sums, want)
	}
}

// globOne returns the only path that matches pattern.
func globOne(t *testing.T, pattern string) string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) != 1 {
		t.Fatalf("%s matches %q, %v", pattern, paths, err)
	}
	return paths[0]
}

// checkProgram checks that a program is for that platform, and needs no C library.
func checkProgram(t *testing.T, program, system, arch string) {
	t.Helper()
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	built := map[string]string{}
	for _, s := range info.Settings {
		built[s.Key] = s.Value
	}
	if info.Path != module+"/cmd/placed" || built["GOOS"] != system || built["GOARCH"] != arch || built["CGO_ENABLED"] != "0" {
		t.Errorf("%s is %s, built with %v", program, info.Path, built)
	}
}

// checkDebian installs a Debian package below a folder, checks it, and removes it. If this machine can run the program, it serves a board.
func checkDebian(t *testing.T, debian, arch, commit string) {
	t.Helper()
	root := t.TempDir()
	dpkg := func(action, what string) {
		run(t, root, nil, "dpkg", "--root="+root, "--log=/dev/null", "--force-not-root,script-chrootless,architecture,bad-path", action, what)
	}
	dpkg("--install", debian)
	if got := run(t, root, nil, "dpkg-deb", "-f", debian, "Architecture"); got != arch {
		t.Errorf("%s is for %s", debian, got)
	}
	checkDebianOrder(t, run(t, root, nil, "dpkg-deb", "-f", debian, "Version"))
	program := filepath.Join(root, "usr/bin/placed")
	checkProgram(t, program, "linux", arch)
	for _, completion := range []string{"bash-completion/completions/placed", "zsh/vendor-completions/_placed", "fish/vendor_completions.d/placed.fish"} {
		globOne(t, filepath.Join(root, "usr/share", completion))
	}
	checkSharedFiles(t, filepath.Join(root, "usr/share/placed"))
	text := testfile.Read(t, filepath.Join(root, "usr/lib/systemd/system/placed.service"))
	unit := string(text)
	if !strings.Contains(unit, "\nExecStart=/usr/bin/placed serve ") {
		t.Errorf("the unit does not start the program of the package:\n%s", unit)
	}
	if analyze, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Log("systemd-analyze is not installed: skipping its check")
	} else {
		path := testfile.Temp(t, "placed.service", strings.ReplaceAll(unit, "/usr/bin/placed", program))
		if out := run(t, root, nil, analyze, "verify", path); strings.Contains(out, "placed.service:") {
			t.Errorf("systemd-analyze verify: %s", out)
		}
	}
	if arch == runtime.GOARCH {
		checkVersion(t, program, commit[:commitDigits])
		serveBoard(t, program)
	}
	dpkg("--remove", "placed:"+arch)
	if _, err := os.Stat(program); err == nil {
		t.Error("the program is still there after its package was removed")
	}
}

// sharedPath matches a path in the manual at which the packages install a file or folder.
var sharedPath = regexp.MustCompile(`/usr/share/placed/([\w./-]*\w)`)

// checkSharedFiles checks that dir has the repository's files for operators, and every path that the manual names.
func checkSharedFiles(t *testing.T, dir string) {
	t.Helper()
	for _, source := range []string{
		"docs/proxy", "docs/cache", "deploy/cassandra", "deploy/grafana", "deploy/prometheus/alerts.yml",
	} {
		_, name, _ := strings.Cut(source, "/")
		run(t, "../..", nil, "diff", "-r", source, filepath.Join(dir, name))
	}
	manual := run(t, "../../docs", nil, "sh", "-c", "cat *.md")
	named := sharedPath.FindAllStringSubmatch(manual, -1)
	if len(named) == 0 {
		t.Error("the manual names no file in /usr/share/placed")
	}
	for _, match := range named {
		globOne(t, filepath.Join(dir, match[1]))
	}
}

// checkDebianOrder checks that apt upgrades to a package of this version, and from a build between releases to the release.
func checkDebianOrder(t *testing.T, version string) {
	t.Helper()
	const unnumbered = "0.0.0~20261227000000~0123456789ab" // the form of the versions of packages up to 0.3.0
	run(t, ".", nil, "dpkg", "--compare-versions", version, "gt", unnumbered)
	if release, between := strings.CutSuffix(versionNumber(t), "-dev"); between {
		run(t, ".", nil, "dpkg", "--compare-versions", version, "lt", release)
	}
}

// TestGoInstall installs the program with go install, from a local repository that stands in for the public one.
func TestGoInstall(t *testing.T) {
	repo, commit := repository(t)
	dir := t.TempDir()
	downloaded := "file://" + filepath.Join(run(t, ".", nil, "go", "env", "GOMODCACHE"), "cache/download")
	env := []string{
		"GOBIN=" + dir, "GOMODCACHE=" + filepath.Join(dir, "modules"), "GOFLAGS=-trimpath -modcacherw " + os.Getenv("GOFLAGS"), "CGO_ENABLED=0",
		"GOPROXY=" + downloaded, "GOPRIVATE=" + module, "GOSUMDB=off", // go.sum has vouched for the other modules
		"GIT_CONFIG_COUNT=1", "GIT_CONFIG_KEY_0=url.file://" + repo + ".insteadOf", "GIT_CONFIG_VALUE_0=https://" + module,
	}
	run(t, dir, env, "go", "install", module+"/cmd/placed@"+commit)
	checkVersion(t, filepath.Join(dir, "placed"), commit[:commitDigits])
	serveBoard(t, filepath.Join(dir, "placed"))
}

// checkVersion checks that a program prints its version, with the commit unless that is "".
func checkVersion(t *testing.T, program, commit string) {
	t.Helper()
	want := "placed v" + versionNumber(t)
	if commit != "" {
		want += "+" + commit
	}
	if got := run(t, ".", nil, program, "version"); got != want {
		t.Errorf("%s is %q, want %q", program, got, want)
	}
}

// serveBoard starts an installed program on an empty folder. It opens the page, places a tile, and stops the program.
func serveBoard(t *testing.T, program string) {
	t.Helper()
	dir := t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), readyTimeout)
	defer cancel()
	command := exec.Command(program,
		"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--data-dir", filepath.Join(dir, "data"))
	command.Dir = dir
	node := testprocess.Start(t, command, syscall.SIGKILL)
	boardURL, err := node.AwaitOutput(ctx, readyTimeout, `board\s+(http://\S+)\n`)
	if err != nil {
		t.Fatal(err)
	}
	useBoard(t, ctx, boardURL[1])
	if err := node.Stop(stopTimeout); err != nil {
		t.Error(err)
	}
}

// useBoard fetches the page with all files that it names, and places a tile.
func useBoard(t *testing.T, ctx context.Context, url string) {
	t.Helper()
	page := get(t, ctx, url+"/")
	assets := regexp.MustCompile(`(?:href|src)="(assets/[^"]+)"`).FindAllStringSubmatch(page, -1)
	if len(assets) == 0 {
		t.Errorf("the page names no files:\n%s", page)
	}
	for _, asset := range assets {
		get(t, ctx, url+"/"+asset[1])
	}
	session, err := client.Dial(ctx, url, client.Options{Anonymous: true})
	if err != nil {
		t.Error(err)
		return
	}
	defer session.Close()
	if _, err := session.Place(ctx, board.Point{X: 3, Y: 4}, 5); err != nil {
		t.Errorf("place a tile: %v", err)
	}
}

// get returns a response body, which must not be empty.
func get(t *testing.T, ctx context.Context, url string) string {
	t.Helper()
	response, body, err := testrequest.Try(ctx, http.DefaultClient, http.MethodGet, url, "")
	if err != nil || response.StatusCode != http.StatusOK || len(body) == 0 {
		t.Errorf("GET %s: %v, %d bytes, %v", url, response, len(body), err)
	}
	return string(body)
}
