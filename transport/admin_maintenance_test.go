package transport

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// fakeMaintenance writes a made-up archive, and records resets. The tests of cmd/placed make real backups.
type fakeMaintenance struct {
	archive    []byte
	errBefore  error // returned instead of the archive
	errHalfway error // returned after the archive
	resets     chan string
}

func (f *fakeMaintenance) Backup(_ context.Context, w io.Writer, _ bool) error {
	if f.errBefore != nil {
		return f.errBefore
	}
	_, err := w.Write(append([]byte("tar"), f.archive...))
	return cmp.Or(err, f.errHalfway)
}

func (f *fakeMaintenance) Reset(_ context.Context, by, why string) error {
	if f.resets != nil {
		f.resets <- by + " " + why
	}
	return nil
}

func startMaintaining(t *testing.T, m *fakeMaintenance) *harness {
	return startWith(t, nil, func(d *Deps) { d.Maintenance = m })
}

// verifyFunc replaces the method Verify.
type verifyFunc struct {
	operations
	verify func(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error)
}

func (v verifyFunc) Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
	return v.verify(ctx, progress)
}

// TestBackupStream: an archive is complete or the response is aborted. A store without backups refuses before the first byte.
func TestBackupStream(t *testing.T) {
	archive := bytes.Repeat([]byte("archive "), 100_000)
	h := startMaintaining(t, &fakeMaintenance{archive: archive})
	answer, b, err := h.download("POST", "/admin/v1/backup?by=zoe")
	if err != nil || answer.StatusCode != http.StatusOK || !bytes.HasSuffix(b, archive) || answer.Header.Get("Content-Type") != "application/x-tar" {
		t.Fatalf("%v, %d of %d bytes, %v", answer.Status, len(b), len(archive), err)
	}
	if !strings.Contains(h.logs.String(), "backed up") || !strings.Contains(h.logs.String(), "by=zoe") {
		t.Errorf("the backup is not logged: %s", h.logs.String())
	}
	h = startMaintaining(t, &fakeMaintenance{archive: archive, errHalfway: errors.New("the disk is gone")})
	if _, b, err := h.download("POST", "/admin/v1/backup?by=zoe"); err == nil {
		t.Errorf("a backup that failed halfway ended without an error after %d bytes", len(b))
	}
	h = startMaintaining(t, &fakeMaintenance{errBefore: fmt.Errorf("%w: kept in memory", board.ErrRefused)})
	if answer, b, err := h.download("POST", "/admin/v1/backup?by=zoe"); err != nil || answer.StatusCode != http.StatusConflict || !bytes.Contains(b, []byte("kept in memory")) {
		t.Errorf("a store without backups: %v %s, %v", answer.Status, b, err)
	}
}

// TestReset: a reset needs the current epoch, so repeating the request does nothing.
func TestReset(t *testing.T) {
	resets := make(chan string, 4)
	h := startMaintaining(t, &fakeMaintenance{resets: resets})
	epoch := fmt.Sprintf("%016x", h.fake.Epoch())
	for _, c := range []struct {
		body   string
		status int
	}{
		{`{"epoch":"0000000000000000","why":"x"}`, http.StatusConflict},
		{`{"why":"x"}`, http.StatusConflict},
		{`{"epoch":"` + epoch + `","by":"` + strings.Repeat("n", 49) + `"}`, http.StatusBadRequest},
		{`{"epoch":"` + epoch + `","by":"zoe","why":"again"}`, http.StatusAccepted},
	} {
		if answer := h.admin("POST", "/admin/v1/reset", c.body); answer.StatusCode != c.status {
			t.Errorf("%s: %d %s, want %d", c.body, answer.StatusCode, answer.body, c.status)
		}
	}
	if len(resets) != 1 || <-resets != "zoe again" {
		t.Error("want one reset, by zoe, with the reason again")
	}
}

// TestVerify streams the progress of a verify that outlasts the request timeout.
func TestVerify(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.RequestTimeout = 20 * time.Millisecond }, func(t *testing.T, h *harness) {
		begun, proceed := make(chan struct{}), make(chan struct{})
		h.fake.operations = verifyFunc{verify: func(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
			progress(1, 3)
			progress(2, 3) // dropped by the progress rate limit
			close(begun)
			<-proceed
			wait := time.NewTimer(100 * time.Millisecond) // longer than the request timeout
			defer wait.Stop()
			select {
			case <-ctx.Done():
				return board.VerifyReport{}, ctx.Err()
			case <-wait.C:
			}
			progress(3, 3)
			return board.VerifyReport{Blocks: 3, Violations: []board.Violation{}}, nil
		}}
		done := make(chan response)
		go func() { done <- h.admin("POST", "/admin/v1/verify", "") }()
		<-begun
		wantProblem(t, "a second one", h.admin("POST", "/admin/v1/verify", ""), 409, problem.Running)
		close(proceed)
		res := <-done
		lines := strings.Split(strings.TrimSpace(string(res.body)), "\n")
		if res.StatusCode != 200 || res.Header.Get("Content-Type") != "application/x-ndjson" || len(lines) != 3 || lines[0] != `{"done":1,"total":3}` ||
			lines[1] != `{"done":3,"total":3}` || !strings.HasPrefix(lines[2], `{"report":{"blocks":3,`) {
			t.Errorf("unexpected response: %d %q", res.StatusCode, lines)
		}

		h.fake.operations = verifyFunc{verify: func(context.Context, func(done, total int)) (board.VerifyReport, error) {
			return board.VerifyReport{}, errors.New("block 7 cannot be read")
		}}
		res = h.admin("POST", "/admin/v1/verify", "")
		var line operate.VerifyLine
		if p := httpjson.DecodeStrict(res.body, &line); p != nil || line.Report != nil || !strings.Contains(line.Error, "block 7") {
			t.Errorf("got %s", res.body)
		}
	})
}

// TestVerifyEndsWithItsClient has the client leave in the middle, and the server close.
func TestVerifyEndsWithItsClient(t *testing.T) {
	for name, leave := range map[string]func(h *harness, cancel func()){
		"the client leaves": func(_ *harness, cancel func()) { cancel() },
		"the server closes": func(h *harness, _ func()) { h.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, nil)
			ended := make(chan struct{})
			h.fake.operations = verifyFunc{verify: func(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
				progress(1, 2)
				<-ctx.Done()
				close(ended)
				return board.VerifyReport{}, ctx.Err()
			}}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			req, err := http.NewRequestWithContext(ctx, "POST", h.adminURL+"/admin/v1/verify", nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer "+testToken)
			res, err := testClient.Do(req)
			if err != nil || res.StatusCode != 200 {
				t.Fatal(res, err)
			}
			defer res.Body.Close()
			leave(h, cancel)
			select {
			case <-ended:
			case <-time.After(10 * time.Second):
				t.Fatal("verify was not cancelled")
			}
		})
	}
}
