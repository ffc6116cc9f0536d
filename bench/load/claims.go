package load

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// Bounds of a claim. Reaching one fails the run.
const (
	requestTimeout = time.Minute
	busyAttempts   = 200 // of one request, while the answer is busy
	busyDelay      = 100 * time.Millisecond
)

// NamesMax is how many different names PlayerName has.
const NamesMax = 1_000_000_000

// PlayerName returns the name of the nth player: 12 letters, such as "Fesopuhadibe". No two names look alike, because no two of their letters do.
func PlayerName(n int) string {
	const (
		consonants, vowels = "bdfghkpstz", "aeiou"
		// spread shares no factor with the number of six-syllable words. So it shuffles them, and the store gets its keys in no order.
		spread = 9_656_781_073
	)
	var name [12]byte
	digits := uint64(n+1) * spread
	for i := range name {
		letters := [...]string{consonants, vowels}[i%2]
		name[i] = letters[digits%uint64(len(letters))]
		digits /= uint64(len(letters))
	}
	name[0] -= 'a' - 'A'
	return string(name[:])
}

// Claims describes a run of players who each sign in anonymously and then claim a name, as the page does.
type Claims struct {
	Addresses   []string      // host:port of the nodes; the connections are spread over them
	Connections int           // each carries one claim at a time
	First       int           // number of the first player; see PlayerName
	Count       int           // the run ends after so many players
	Duration    time.Duration // if above 0, no claim begins later
	Rate        float64       // claims per second; 0 for as many as possible
	// OnClaimed, if set, gets each player's number and token. Several goroutines call it.
	OnClaimed func(player int, token string)
}

// Claimed is the result of a run of claims. Its players are numbered without gaps.
type Claimed struct {
	Names int
	Busy  int           // requests that were answered with busy, and sent again
	Took  time.Duration // until the last answer
}

// PerSecond returns the rate of claims.
func (c Claimed) PerSecond() float64 { return float64(c.Names) / max(c.Took, 1).Seconds() }

// Run claims the names. Any refusal other than busy ends it with an error. Its memory does not depend on the number of players.
func (c Claims) Run(ctx context.Context) (Claimed, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	run := &claimsRun{Claims: c, start: time.Now()}
	var workers sync.WaitGroup
	for i := range c.Connections {
		workers.Go(func() {
			if err := run.work(ctx, c.Addresses[i%len(c.Addresses)]); err != nil {
				fail(err)
			}
		})
	}
	workers.Wait()
	return Claimed{Names: int(run.names.Load()), Busy: int(run.busy.Load()), Took: time.Since(run.start)}, context.Cause(ctx)
}

// claimsRun is what the connections of a run share.
type claimsRun struct {
	Claims
	start              time.Time
	begun, names, busy atomic.Int64
}

// work claims names on one connection until the run ends.
func (r *claimsRun) work(ctx context.Context, address string) error {
	b, err := dialBrowser(ctx, address)
	if err != nil {
		return err
	}
	defer b.close()
	defer func() { r.busy.Add(b.busy) }()
	for r.Duration == 0 || time.Since(r.start) < r.Duration {
		n := int(r.begun.Add(1)) - 1
		if n >= r.Count {
			break
		}
		if r.Rate > 0 {
			due := r.start.Add(time.Duration(float64(n) / r.Rate * float64(time.Second)))
			if err := measure.TimerWait(ctx, due); err != nil {
				return err
			}
		}
		token, err := b.claim(ctx, PlayerName(r.First+n))
		if err != nil {
			return fmt.Errorf("player %d: %w", r.First+n+1, err)
		}
		r.names.Add(1)
		if r.OnClaimed != nil {
			r.OnClaimed(r.First+n, token)
		}
	}
	return nil
}

// CheckTaken has a stranger claim a name at host:port. It returns an error unless the node answers that the name is taken.
func CheckTaken(ctx context.Context, address, name string) error {
	b, err := dialBrowser(ctx, address)
	if err != nil {
		return err
	}
	defer b.close()
	_, err = b.claim(ctx, name)
	if err == nil {
		return fmt.Errorf("a stranger got the name %s", name)
	}
	if problem, ok := errors.AsType[*client.Problem](err); ok && problem.Code == "name_taken" {
		return nil
	}
	return err
}

// browser is a keep-alive connection whose requests have an Origin header. Without one, a node takes a loopback client for a load test, and
// lets it use names without claiming them. A browser writes its own requests, because http.Client would take processor time from the node.
type browser struct {
	address string
	conn    net.Conn
	reader  *bufio.Reader
	buffer  bytes.Buffer // the request, then the body of its answer
	busy    int64        // answers that were busy
	unwatch func() bool
}

// dialBrowser connects to host:port. The connection closes when ctx ends.
func dialBrowser(ctx context.Context, address string) (*browser, error) {
	conn, err := (&net.Dialer{Timeout: requestTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &browser{address: address, conn: conn, reader: bufio.NewReader(conn), unwatch: context.AfterFunc(ctx, func() { _ = conn.Close() })}, nil
}

func (b *browser) close() {
	b.unwatch()
	_ = b.conn.Close()
}

// claim signs in as a new visitor, claims the name, and returns the owner's token.
func (b *browser) claim(ctx context.Context, name string) (string, error) {
	in, err := b.signIn(ctx, "/api/v1/anonymous", "")
	if err == nil {
		in, err = b.signIn(ctx, "/api/login/"+name, in.Token)
	}
	if err == nil && string(in.User) != name {
		err = fmt.Errorf("the node gave the name %q", in.User)
	}
	if err != nil {
		return "", fmt.Errorf("claim %s: %w", name, err)
	}
	return in.Token, nil
}

// signIn is post, retried while the answer is busy. A node whose queue took too long answers outcome_unknown, which counts as busy.
func (b *browser) signIn(ctx context.Context, path, token string) (client.SignedIn, error) {
	for attempt := 1; ; attempt++ {
		in, err := b.post(path, token)
		if problem, ok := errors.AsType[*client.Problem](err); !ok || problem.Code != "busy" && problem.Code != "outcome_unknown" || attempt == busyAttempts {
			return in, err
		}
		b.busy++
		if err := measure.TimerWait(ctx, time.Now().Add(busyDelay)); err != nil {
			return in, err
		}
	}
}

// post sends one sign-in request. A refusal is a *client.Problem.
func (b *browser) post(path, token string) (in client.SignedIn, _ error) {
	b.buffer.Reset()
	fmt.Fprintf(&b.buffer, "POST %s HTTP/1.1\r\nHost: %s\r\nOrigin: http://%[2]s\r\nContent-Length: 0\r\n", path, b.address)
	if token != "" {
		fmt.Fprintf(&b.buffer, "Authorization: Bearer %s\r\n", token)
	}
	b.buffer.WriteString("\r\n")
	if err := b.conn.SetDeadline(time.Now().Add(requestTimeout)); err != nil {
		return in, err
	}
	if _, err := b.buffer.WriteTo(b.conn); err != nil {
		return in, err
	}
	response, err := http.ReadResponse(b.reader, nil)
	if err != nil {
		return in, err
	}
	defer response.Body.Close()
	if _, err := b.buffer.ReadFrom(response.Body); err != nil {
		return in, err
	}
	if response.StatusCode == http.StatusOK {
		err := json.Unmarshal(b.buffer.Bytes(), &in)
		return in, err
	}
	problem := &client.Problem{Status: response.StatusCode, Title: response.Status}
	_ = json.Unmarshal(b.buffer.Bytes(), problem) // any other body leaves the status as the title
	return in, problem
}
