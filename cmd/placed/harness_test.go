package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/test/kit/testwait"
)

// This file has the helpers that run placed inside the test process.

// TestMain runs the tests in a zone other than UTC, to expose accidental use of UTC. It removes the caller's PLACED_ variables, which
// placed would obey or warn about.
func TestMain(m *testing.M) {
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PLACED_") {
			_ = os.Unsetenv(name)
		}
	}
	zone, err := time.LoadLocation("Europe/Warsaw")
	if err != nil {
		panic(err)
	}
	time.Local = zone
	debug.SetGCPercent(400)      // each node's start makes much garbage
	_ = os.Setenv("GOGC", "400") // or a node would reset it
	code := m.Run()
	_ = cassandratest.RemoveShared()
	os.Exit(code)
}

// Time limits: for a condition to hold, and for one request. They only end a hang, so they allow for the race detector on a busy machine.
const (
	waitTimeout    = 3 * time.Minute
	requestTimeout = time.Minute
)

// testNode is a node that runs in this process.
type testNode struct {
	t              *testing.T
	dir            string
	stdout, stderr testlog.Buffer
	cancel         context.CancelFunc
	code           chan int
	board, admin   string // URLs, as printed
}

var printedURL = regexp.MustCompile(`https?://[^\s]+`)

// freePorts are the flags that let the kernel choose both ports, on loopback.
var freePorts = []string{"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"}

// startServe starts a node on free ports, and waits until it is ready.
func startServe(t *testing.T, flags ...string) *testNode {
	t.Helper()
	return startPlaced(t, slices.Concat(freePorts, flags)...)
}

// startPlaced starts a node and waits until it is ready. It uses a temporary data directory, unless one is named.
func startPlaced(t *testing.T, args ...string) *testNode {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	s := &testNode{t: t, dir: filepath.Join(t.TempDir(), "data"), cancel: cancel, code: make(chan int, 1)}
	if dir := os.Getenv("PLACED_DATA_DIR"); dir != "" {
		s.dir = dir
	} else if i := slices.Index(args, "--data-dir"); i >= 0 {
		s.dir = args[i+1]
	} else {
		args = append(args, "--data-dir", s.dir)
	}
	go func() { s.code <- run(ctx, args, &s.stdout, &s.stderr) }()
	t.Cleanup(func() {
		code := s.stop()
		if t.Failed() {
			t.Logf("placed at %s has ended with code %d. Its log:\n%s", s.admin, code, s.stderr.String())
		}
	})
	eventually(t, "placed to be ready", func() bool {
		select {
		case code := <-s.code:
			s.code <- code
			t.Fatalf("placed ended with code %d: %s", code, s.stderr.String())
		default:
		}
		out, _, hasAdminURL := strings.Cut(s.stdout.String(), "\n  sessions ") // this line follows the admin URL
		urls := printedURL.FindAllString(out, -1)
		if len(urls) < 2 || !hasAdminURL {
			return false
		}
		s.board, s.admin = urls[0], urls[len(urls)-1]
		return getStatus(s.board+"/readyz") == http.StatusOK
	})
	return s
}

// stop ends placed as a signal does, and returns its exit code.
func (s *testNode) stop() int {
	s.t.Helper()
	s.cancel()
	select {
	case code := <-s.code:
		s.code <- code
		return code
	case <-time.After(waitTimeout):
		s.t.Fatalf("placed did not stop within %v: %s", waitTimeout, s.stderr.String())
		return -1
	}
}

// ctl runs placed ctl against the node.
func (s *testNode) ctl(args ...string) result {
	common := []string{"ctl", "--admin", s.admin, "--data-dir", s.dir, "--timeout", waitTimeout.String()}
	return runPlaced(s.t.Context(), append(common, args...)...)
}

// mustCtl is like ctl, but stops the test if the command fails.
func (s *testNode) mustCtl(args ...string) result {
	s.t.Helper()
	r := s.ctl(args...)
	if r.code != 0 {
		s.t.Fatalf("ctl %v: got %+v, want exit code 0", args, r)
	}
	return r
}

// ctlJSON runs placed ctl and decodes its JSON into out. Unlike decode, it allows warnings.
func (s *testNode) ctlJSON(out any, args ...string) {
	s.t.Helper()
	r := s.mustCtl(append([]string{"-o", "json"}, args...)...)
	if err := json.Unmarshal([]byte(r.stdout), out); err != nil {
		s.t.Fatalf("ctl %v: %v in %s", args, err, r.stdout)
	}
}

// settings runs a subcommand of placed ctl settings, and returns the settings that it prints.
func (s *testNode) settings(args ...string) (record board.SettingsRecord) {
	s.t.Helper()
	decode(s.t, s.ctl(append([]string{"-o", "json", "settings"}, args...)...), &record)
	return record
}

// verify fails the test if placed ctl verify finds a violation.
func (s *testNode) verify() {
	s.t.Helper()
	var report board.VerifyReport
	r := s.ctl("-o", "json", "verify")
	r.stderr = "" // after a second, it prints its progress
	if decode(s.t, r, &report); report.Count != 0 {
		s.t.Errorf("verify: got %+v, want no violations", report)
	}
}

// login signs a player in by name.
func (s *testNode) login(name string) *client.API {
	s.t.Helper()
	api := &client.API{URL: s.board}
	if _, err := api.Login(s.t.Context(), name); err != nil {
		s.t.Fatal(err)
	}
	return api
}

// dialSession opens a session, which lasts until the test ends.
func dialSession(t *testing.T, url string, options client.Options) *client.Session {
	t.Helper()
	session, err := client.Dial(t.Context(), url, options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { session.Close() })
	return session
}

// statusClient skips certificate checks, because it sends nothing secret.
var statusClient = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

// getStatus returns the status of a GET request, or 0 if it fails.
func getStatus(url string) int {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	response, _, _ := testrequest.Try(ctx, statusClient, http.MethodGet, url, "")
	if response == nil {
		return 0
	}
	return response.StatusCode
}

var eventually = testwait.Within(waitTimeout)

// result is the outcome of one command line.
type result struct {
	code           int
	stdout, stderr string
}

// runPlaced runs a command line in this process.
func runPlaced(ctx context.Context, args ...string) result {
	var out, errs testlog.Buffer
	if len(args) == 0 || !slices.Contains([]string{"ctl", "backup", "restore", "export", "import"}, args[0]) {
		return result{run(ctx, args, &out, &errs), out.String(), errs.String()}
	}
	s := terminal.NewStreams(&out, &errs)
	parser, release := borrowParser(ctx, s)
	defer release()
	return result{parseAndRun(parser, args, s), out.String(), errs.String()}
}

// idleParsers are reused, because building a parser takes longer than most commands do.
var idleParsers = make(chan *kong.Kong, 4)

// borrowParser is like newParser. Nothing may use the parsed flags after release.
func borrowParser(ctx context.Context, s *terminal.Streams) (parser *kong.Kong, release func()) {
	var err error
	select {
	case parser = <-idleParsers:
		parser.Stdout, parser.Stderr = s.Out, s.Err
		err = errors.Join(kong.BindTo(ctx, (*context.Context)(nil)).Apply(parser), kong.Bind(s).Apply(parser))
	default:
		parser, err = newParser(ctx, s)
	}
	if err != nil {
		panic(err)
	}
	return parser, func() {
		parsed := parser.Model.Target.Addr().Interface().(*commands)
		*parsed = commands{Serve: serve.Command{Build: parsed.Serve.Build}} // Build is no flag, and must stay
		_ = kong.Visit(parser.Model, func(visited kong.Visitable, next kong.Next) error {
			switch v := visited.(type) {
			case *kong.Node:
				v.Active = false
			case *kong.Value:
				v.Active, v.Set = false, false
			}
			return next(nil)
		})
		select {
		case idleParsers <- parser:
		default:
		}
	}
}

// mustRun is like runPlaced, but stops the test if the command fails.
func mustRun(t *testing.T, args ...string) {
	t.Helper()
	if r := runPlaced(t.Context(), args...); r.code != 0 {
		t.Fatalf("%v: got %+v, want exit code 0", args, r)
	}
}

// isOneLine reports whether text is exactly one line with words in it.
func isOneLine(text string) bool {
	return len(strings.TrimSpace(text)) > 10 && strings.Count(text, "\n") == 1 && strings.HasSuffix(text, "\n")
}

// canceled returns a cancelled context, so a command that is wrongly accepted ends immediately.
func canceled(t *testing.T) context.Context {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	return ctx
}

// decode checks that a command succeeded without warnings, and decodes its JSON strictly.
func decode(t *testing.T, r result, into any) {
	t.Helper()
	if r.code != 0 || r.stderr != "" {
		t.Fatalf("code %d, stderr %q", r.code, r.stderr)
	}
	decoder := json.NewDecoder(strings.NewReader(r.stdout))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		t.Fatalf("%v in %q", err, r.stdout)
	}
}

// failsWith checks that a command exited with code 1 and a one-line error that contains the words.
func failsWith(t *testing.T, r result, words ...string) {
	t.Helper()
	wantExit(t, r, 1, words...)
}

// wantExit is like failsWith, for any exit code.
func wantExit(t *testing.T, r result, code int, words ...string) {
	t.Helper()
	if r.code != code || r.stdout != "" || !isOneLine(r.stderr) {
		t.Errorf("got %+v, want exit code %d and one line on stderr", r, code)
	}
	wantContains(t, r.stderr, words...)
}

func wantContains(t *testing.T, got string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(got, word) {
			t.Errorf("got %q, want it to contain %q", got, word)
		}
	}
}

// statusOf returns the HTTP status in a client's error, or 0.
func statusOf(err error) int {
	if p, ok := errors.AsType[*client.Problem](err); ok {
		return p.Status
	}
	return 0
}

var (
	writeText = testfile.Write[string]
	tempFile  = testfile.Temp[string]
	readText  = testfile.Text
)

// place sends a placement until it is on the board.
func place(t testing.TB, api *client.API, r client.PostRequest) {
	t.Helper()
	key := rand.Text()
	eventually(t, "the placement to reach the board", func() bool {
		o, err := api.PostPlacement(t.Context(), key, r)
		if err != nil {
			t.Fatalf("%+v: %v", r, err)
		}
		return o.Verdict == "accepted" // a slow node answers "charged" first
	})
}
