package sweep

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// keptBytesMax is how much of an answer stays in memory. The rest is only counted.
const keptBytesMax = 4 << 20

// answer is the outcome of a request or a command.
type answer struct {
	status     int           // the HTTP status, or the exit code
	body       []byte        // the start of the body, or the command's output
	bytes      int64         // as sent, so after compression
	retryAfter time.Duration // above 0 if the node has asked to try again
}

// String returns the status and the start of the body.
func (a answer) String() string { return fmt.Sprintf("%d %.300q", a.status, bytes.TrimSpace(a.body)) }

// newClient returns a client that leaves redirects and compressed bodies as they are.
func newClient() *http.Client {
	return &http.Client{
		Transport:     &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: joinsAtOnce},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// call sends an entry's request or runs its command, once.
func (s *session) call(ctx context.Context, e entry) (answer, error) {
	switch {
	case e.call == serve:
		return answer{}, s.startNode(ctx)
	case e.isCommand():
		return s.runCommand(ctx, e)
	}
	request, err := s.newRequest(ctx, e)
	if err != nil {
		return answer{}, err
	}
	response, err := s.client.Do(request)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	return readAnswer(response, e.until)
}

// newRequest builds an entry's request, for the listener that serves its path.
func (s *session) newRequest(ctx context.Context, e entry) (*http.Request, error) {
	call, callErr := s.values.expand(e.call, e.with)
	body, bodyErr := s.values.expand(e.body, e.with)
	token, tokenErr := s.values.expand(e.as, e.with)
	if err := errors.Join(callErr, bodyErr, tokenErr); err != nil {
		return nil, err
	}
	method, path, _ := strings.Cut(call, " ")
	origin := s.node.URL
	if strings.HasPrefix(path, "/admin/") || path == "/metrics" {
		origin, token = s.node.AdminURL, s.values["operator"]
	}
	request, err := http.NewRequestWithContext(ctx, method, origin+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Origin", origin)
	if e.until == "" {
		request.Header.Set("Accept-Encoding", "gzip")
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if strings.HasPrefix(body, "{") {
		request.Header.Set("Content-Type", "application/json")
	}
	for name, value := range e.headers {
		request.Header.Set(name, value)
	}
	return request, nil
}

// readAnswer reads a response to its end. If until is set, it reads only up to the first line with that text.
func readAnswer(response *http.Response, until string) (a answer, err error) {
	a.status = response.StatusCode
	switch {
	case a.status == http.StatusSwitchingProtocols:
		return a, nil
	case a.status == http.StatusTooManyRequests || a.status == http.StatusServiceUnavailable:
		if seconds, err := strconv.Atoi(response.Header.Get("Retry-After")); err == nil {
			a.retryAfter = max(time.Duration(seconds)*time.Second, pollEvery)
		}
	case a.status == http.StatusOK && until != "":
		a.bytes, err = readUntil(response.Body, until)
		return a, err
	}
	if a.body, err = io.ReadAll(io.LimitReader(response.Body, keptBytesMax)); err != nil {
		return a, err
	}
	rest, err := io.Copy(io.Discard, response.Body)
	a.bytes = int64(len(a.body)) + rest
	if err == nil && rest == 0 && response.Header.Get("Content-Encoding") == "gzip" {
		a.body, err = gunzip(a.body)
	}
	return a, err
}

// readUntil reads lines until one contains text, and returns how many bytes it has read.
func readUntil(stream io.Reader, text string) (read int64, err error) {
	lines := bufio.NewScanner(stream)
	for lines.Scan() {
		read += int64(len(lines.Bytes())) + 1
		if strings.Contains(lines.Text(), text) {
			return read, nil
		}
	}
	return read, fmt.Errorf("read the stream up to %q: %w", text, cmp.Or(lines.Err(), io.ErrUnexpectedEOF))
}

func gunzip(packed []byte) ([]byte, error) {
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(reader, keptBytesMax))
}

// runCommand runs an entry's command in the session's folder. It points placed ctl at the node.
func (s *session) runCommand(ctx context.Context, e entry) (a answer, err error) {
	args := strings.Fields(e.call)[1:]
	for i := range args {
		if args[i], err = s.values.expand(args[i], e.with); err != nil {
			return a, err
		}
	}
	if args[0] == "ctl" {
		args = append(args, "--admin", s.node.AdminURL, "--data-dir", s.node.DataDir, "--timeout", entryTimeout.String())
	}
	command := exec.CommandContext(ctx, s.Binary, args...)
	command.Dir = s.dir
	// A variable such as PLACED_ADMIN or PLACED_STORE could aim the command at a real board.
	command.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PLACED_") })
	a.body, err = command.CombinedOutput()
	if command.ProcessState == nil {
		return a, err
	}
	s.commandsCPU += command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	a.status, a.bytes = command.ProcessState.ExitCode(), int64(len(a.body))
	if a.status != 0 || e.writes == "" {
		return a, nil
	}
	a.bytes, err = diskSize(filepath.Join(s.dir, e.writes))
	return a, err
}

// diskSize returns the size of a file, or of all files in a folder, in bytes.
func diskSize(path string) (total int64, err error) {
	err = filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && !info.IsDir() {
			total += info.Size()
		}
		return err
	})
	return total, err
}
