package load

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// Timing of the doublers' connection churn.
const (
	churnPauseMax   = 250 * time.Millisecond // between two rounds of one user
	churnDropEvery  = 4                      // every nth round drops a long-lived connection
	churnDialWait   = 10 * time.Second
	sessionReadSize = 512 // bytes of a session's own read buffer
)

// quickBackoff brings a dropped connection back within a move or two.
var quickBackoff = client.Backoff{Base: 5 * time.Millisecond, Max: 50 * time.Millisecond}

// Sessions are the open connections of a storm's users.
type Sessions struct {
	urls     []string
	doublers []*doubler
	all      []*client.Session
}

// doubler is a user with several connections.
type doubler struct {
	user     int
	sessions []*client.Session
	draws    *measure.Draws
}

// SessionOptions say who the users are.
type SessionOptions struct {
	// Prefix starts every user's name. Storms on one board need different prefixes, or users inherit earlier turns.
	Prefix string
	// Token, if set, is used for all sessions instead of signing in.
	Token string
	// Tokens, if set, has the token of each user, who then does not sign in.
	Tokens []string
	// Balancer moves the sessions of a dead node to the others.
	Balancer Balancer
}

// OpenSessions signs every user in and opens its connections. Users are spread over the nodes of urls, and the connections of
// one user as well.
func OpenSessions(ctx context.Context, s *Storm, urls []string, o SessionOptions) (*Sessions, error) {
	plan := s.config.Plan
	open := &Sessions{urls: urls}
	sessions := make([][]*client.Session, plan.Users)
	err := measure.Parallel(plan.Users, dialersAtOnce, func(user int) error {
		connections := 1
		if user < plan.Doublers {
			connections = max(1, s.config.Connections)
		}
		for i := range connections {
			options := client.Options{Name: fmt.Sprintf("%s-%d", o.Prefix, user), ReadBufferBytes: sessionReadSize, Backoff: quickBackoff}
			if o.Token != "" {
				options.Name, options.Token = "", o.Token
			}
			if o.Tokens != nil {
				options.Name, options.Token = "", o.Tokens[user]
			}
			if len(sessions[user]) > 0 {
				options.Name, options.Token = "", sessions[user][0].Token()
			}
			o.Balancer.route(&options)
			connection, answered := s.Connect(user, nil)
			options.Hooks.OnPlaced = answered
			if i == 0 { // the protocol has clients resend on a new connection
				options.Hooks.OnHello = func(*wire.Hello) { s.players[user].resendOlder(0) }
			}
			options.Hooks.OnNotice = func(wire.Notice) { s.counts.notices.Add(1) }
			session, err := client.Dial(ctx, urls[(user+i)%len(urls)], options)
			if err != nil {
				return fmt.Errorf("user %d: %w", user, err)
			}
			s.Attach(user, connection, session)
			sessions[user] = append(sessions[user], session)
		}
		return nil
	})
	for user, list := range sessions {
		open.all = append(open.all, list...)
		if user < plan.Doublers && len(list) > 1 {
			open.doublers = append(open.doublers, &doubler{user: user, sessions: list, draws: plan.Draws(1<<32 + uint64(user))})
		}
	}
	if err != nil {
		open.Close()
		return nil, fmt.Errorf("open sessions: %w", err)
	}
	return open, nil
}

// Churn opens and closes extra connections of every doubler, and sometimes drops a long-lived one, until the context
// ends. It returns how many connections it opened, and how many it failed to open.
func (s *Sessions) Churn(ctx context.Context) (churned, failed int64) {
	var opened, failures atomic.Int64
	var workers sync.WaitGroup
	for _, d := range s.doublers {
		workers.Go(func() {
			for round := 1; Sleep(ctx, d.draws.Duration(churnPauseMax)) == nil; round++ {
				if round%churnDropEvery == 0 {
					// Never drop the first connection, which carries retries and their answers.
					d.sessions[1+int(d.draws.Uint64()%uint64(len(d.sessions)-1))].Drop()
					continue
				}
				switch err := dialAndClose(ctx, s.urls[round%len(s.urls)], d.sessions[0].Token()); {
				case err == nil:
					opened.Add(1)
				case ctx.Err() == nil:
					failures.Add(1)
				}
			}
		})
	}
	workers.Wait()
	return opened.Load(), failures.Load()
}

func dialAndClose(ctx context.Context, url, token string) error {
	ctx, cancel := context.WithTimeout(ctx, churnDialWait)
	defer cancel()
	session, err := client.Dial(ctx, url, client.Options{Token: token, ReadBufferBytes: sessionReadSize})
	if err != nil {
		return err
	}
	return session.Close()
}

// Sleep waits for d. If ctx ends first, it returns the context's error.
func Sleep(ctx context.Context, d time.Duration) error {
	return measure.TimerWait(ctx, time.Now().Add(d))
}

// Losses is how many connections ended other than by Close.
func (s *Sessions) Losses() uint64 {
	total := uint64(0)
	for _, session := range s.all {
		total += session.Stats().Losses
	}
	return total
}

// Close ends all sessions.
func (s *Sessions) Close() {
	_ = measure.Parallel(len(s.all), dialersAtOnce, func(i int) error { return s.all[i].Close() })
}
