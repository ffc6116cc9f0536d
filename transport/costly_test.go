package transport

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/route"
)

// unmeteredReads lists the public reads that are not route.Costly, by the reason.
var unmeteredReads = map[string][]string{
	"a slowcache charges for what it computes": {
		"/api/v1/board.png", "/api/v1/heat.png", "/api/v1/directory", "/api/v1/preview.png",
		"/api/v1/previews/{x}/{y}/{zoom}", "/api/v1/groups/{group}/previews/{picture}", "/api/v1/past/{epoch}",
		"/api/v1/past/{epoch}/board", "/api/v1/past/{epoch}/board.png", "/api/v1/past/{epoch}/film",
	},
	"package page charges for the preview of a new link": {"/{$}"},
	"package eventstream charges for reading the past":   {"/api/v1/events"},
	"all visitors share a few cached answers or files": {
		"/api/v1/board", "/api/v1/overview.png", "/api/v1/rankings", "/api/v1/attachments/{kind}/{id}",
		"/api/v1/live/{epoch}/{second}", "/api/v1/groups/{group}", "/api/v1/groups/{group}/pictures/{picture}",
		"/archive/{$}", "/archive/{event}/{$}", "/archive/{event}/{file}", "/api/place/board-bitmap",
	},
	"it is cheap, and people need it to play": {
		"/api/v1/config", "/api/v1/manifest.webmanifest", "/api/v1/chunks/{col}/{row}", "/api/v1/ws",
		"/api/v1/sign-in", "/api/v1/me", "/api/v1/accounts/{provider}", "/api/v1/accounts/{provider}/back",
		"/api/place/time.json", "/api/me.json", "/place", "/place/{$}", "/place/embed", "/r/place", "/r/place/{$}",
		"/livez", "/readyz",
	},
}

// A new read without a budget may let one visitor take all processors.
func TestEveryPublicReadIsMeteredOrExcused(t *testing.T) {
	excused := map[string]bool{}
	for _, paths := range unmeteredReads {
		for _, path := range paths {
			excused[path] = true
		}
	}
	for _, r := range newHarness(t, nil, nil).publicMux.Routes {
		if r.Method != "GET" || r.Role >= route.Moderator || r.Costly {
			continue
		}
		if !excused[r.Path] {
			t.Errorf("%s has no budget: set Costly, or add it to unmeteredReads", r.Path)
		}
		delete(excused, r.Path)
	}
	for path := range excused {
		t.Errorf("remove %s from unmeteredReads", path)
	}
}

// slowReads is a fakeSystem whose costly reads take virtual time.
type slowReads struct {
	*fakeSystem
	fakeJournal
}

// How long slowReads takes.
const (
	slowTileTime  = 2 * time.Millisecond
	slowBoardTime = 100 * time.Millisecond // also of a heat map, and of a row of events
)

func (s *slowReads) Tile(ctx context.Context, p board.Point) (board.TileDetails, error) {
	time.Sleep(slowTileTime)
	return s.fakeSystem.Tile(ctx, p)
}

func (s *slowReads) EventRows(ctx context.Context, from uint64) ([][]board.HistoryItem, error) {
	time.Sleep(slowBoardTime)
	rows, err := s.fakeJournal.EventRows(ctx, from)
	return rows[:min(len(rows), 1)], err
}

func (s *slowReads) Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error) {
	time.Sleep(slowBoardTime)
	return s.fakeSystem.Heat(ctx, fromMs, toMs, area, shrink)
}

func (s *slowReads) BlocksAt(
	ctx context.Context, atMs int64, blocks []board.BlockID, visit func(board.BlockID, uint64, []board.PastChunk),
) error {
	time.Sleep(slowBoardTime)
	return s.fakeSystem.BlocksAt(ctx, atMs, blocks, visit)
}

const (
	greedyAddress = "192.0.2.1"
	otherAddress  = "192.0.2.2"
	proxyAddress  = "10.0.0.1"
	tilePath      = "/api/v1/tiles/1/1"
)

// bubbleWithSlowReads runs a test with the default limits and a trusted proxy. Each read uses a whole core.
func bubbleWithSlowReads(t *testing.T, run func(*testing.T, *bubbleServer, *slowReads)) {
	slow := &slowReads{}
	trustProxy := func(cfg *Config) {
		withHead(cfg)
		cfg.TrustedProxies = prefixes(proxyAddress + "/32")
	}
	withSlowReads := func(d *Deps) {
		slow.fakeSystem = d.Board.(*fakeSystem)
		slow.boardsDir = t.TempDir()
		d.Board, d.Past, d.Events = slow, slow, slow
		began := time.Now()
		d.ProcessorTime = func() time.Duration { return time.Since(began) }
	}
	bubbleWith(t, trustProxy, withSlowReads, func(t *testing.T, b *bubbleServer) { run(t, b, slow) })
}

// ask sends a GET from an address. Several goroutines may call it.
func (b *bubbleServer) ask(address, path string, header ...string) response {
	r := httptest.NewRequest(http.MethodGet, path, nil)
	r.RemoteAddr = address + ":1"
	r.Header.Set("Accept-Encoding", "gzip")
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Set(name, value)
	}
	w := httptest.NewRecorder()
	b.ServeHTTP(w, r)
	return response{w.Result(), w.Body.Bytes()}
}

func heatPath(minutes int) string { return fmt.Sprint("/api/v1/heat.png?minutes=", minutes) }

func pastBoardPath(second int) string {
	return fmt.Sprintf("/api/v1/past/%016x/board?at_ms=%d000", uint64(testEpoch), second)
}

// useUpBudget asks for new heat maps until one is refused. It returns the refusal, and the last path that was served.
func (b *bubbleServer) useUpBudget(t *testing.T, address string, header ...string) (refusal response, served string) {
	t.Helper()
	for minutes := 1; minutes < 1000; minutes++ {
		if res := b.ask(address, heatPath(minutes), header...); res.StatusCode != 200 {
			return res, heatPath(minutes - 1)
		}
	}
	t.Fatal("the budget has no end")
	return response{}, ""
}

func TestAGreedyAddressIsRefusedUntilItsBudgetRefills(t *testing.T) {
	bubbleWithSlowReads(t, func(t *testing.T, b *bubbleServer, _ *slowReads) {
		refusal, _ := b.useUpBudget(t, greedyAddress)
		wait := wantProblem(t, "a heat map", refusal, 429, "rate").RetryAfterMs
		for _, path := range []string{tilePath, tilePath + "/history", pastBoardPath(5), "/api/v1/previews/1/1/8"} {
			wantProblem(t, path, b.ask(greedyAddress, path), 429, "rate")
		}
		b.wantCount(5, "placed_turned_away_total", limit.Work)
		time.Sleep(time.Duration(wait+1) * time.Millisecond)
		wantStatus(t, "after the wait", b.ask(greedyAddress, heatPath(1000)), 200)
	})
}

func TestAnEmptyBudgetRefusesNothingElse(t *testing.T) {
	bubbleWithSlowReads(t, func(t *testing.T, b *bubbleServer, _ *slowReads) {
		moderator, err := b.people.Roles.Set(t.Context(), board.RoleRequest{Name: "Mod", Role: board.RoleModerator})
		if err != nil {
			t.Fatal(err)
		}
		wantStatus(t, "a past board", b.ask(otherAddress, pastBoardPath(5)), 200)
		_, cachedHeat := b.useUpBudget(t, proxyAddress, forwardedFrom(greedyAddress))
		for _, path := range []string{cachedHeat, pastBoardPath(5), "/", boardPath, "/api/v1/board.png", configPath} {
			wantStatus(t, "the cached "+path, b.ask(greedyAddress, path), 200)
		}
		wantStatus(t, "a live event stream", response{Response: b.openStream(t, greedyAddress, "").Response}, 200)
		wantStatus(t, "a player at the address", b.ask(greedyAddress, tilePath, b.bearer("ann")), 429)
		wantStatus(t, "a moderator at the address", b.ask(greedyAddress, tilePath, b.bearer(string(moderator.User))), 200)
		wantStatus(t, "another address", b.ask(otherAddress, tilePath), 200)
		wantStatus(t, "another client of the proxy", b.ask(proxyAddress, tilePath, forwardedFrom(otherAddress)), 200)
		for minutes := range 300 {
			wantStatus(t, "an unlimited address", b.ask("127.0.0.1", heatPath(1000+minutes)), 200)
		}
	})
}

// A link's preview is worth less than the page, so only the preview needs a budget.
func TestThePageOpensWithoutABudget(t *testing.T) {
	bubbleWithSlowReads(t, func(t *testing.T, b *bubbleServer, _ *slowReads) {
		b.useUpBudget(t, greedyAddress)
		for _, address := range []string{greedyAddress, otherAddress} {
			res := b.ask(address, "/?at=1,2", "Accept-Encoding: identity")
			wantStatus(t, address, res, 200)
			if got := strings.Contains(string(res.body), "og:image"); got != (address == otherAddress) {
				t.Errorf("%s: the page has a preview: %v", address, got)
			}
		}
	})
}

// A class drags the slider over all its stops, while the rest of the school looks at tiles.
func TestASchoolStaysWithinItsBudget(t *testing.T) {
	bubbleWithSlowReads(t, func(t *testing.T, b *bubbleServer, _ *slowReads) {
		const pupils, class, stops = 500, 30, 64
		var school sync.WaitGroup
		for pupil := range pupils {
			school.Go(func() {
				time.Sleep(time.Duration(pupil) * 20 * time.Millisecond)
				for range 12 {
					wantStatus(t, "a tile", b.ask(otherAddress, tilePath), 200)
					time.Sleep(10 * time.Second)
				}
			})
		}
		// Virtual time stands still while a goroutine waits for the cache's mutex. So the pupils take turns.
		for step := range stops {
			for pupil := range class {
				wantStatus(t, "a past board", b.ask(otherAddress, pastBoardPath(1+(2*pupil+step)%stops)), 200)
				time.Sleep(5 * time.Millisecond)
			}
		}
		school.Wait()
	})
}

// A program that reads a long past gets all of it, more slowly, and leaves a budget to the others at its address.
func TestAStreamInThePastIsSlowedDown(t *testing.T) {
	bubbleWithSlowReads(t, func(t *testing.T, b *bubbleServer, slow *slowReads) {
		const rows = 400
		slow.rows = slices.Repeat([][]board.HistoryItem{{placedBy("bob", 1)}}, rows)
		slow.rows = append(slow.rows, []board.HistoryItem{placedBy("ann", 1)})
		began := time.Now()
		stream := b.openStream(t, greedyAddress, "?user=ann&after="+eventID("2-0"))
		for line := ""; !strings.HasPrefix(line, "data:"); {
			var err error
			if line, err = stream.text.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
			wantStatus(t, "a tile meanwhile", b.ask(greedyAddress, tilePath), 200)
		}
		if took := time.Since(began); took < 2*rows*slowBoardTime {
			t.Errorf("the past took %v of virtual time, so it was not slowed down", took)
		}
		b.useUpBudget(t, greedyAddress)
		if got := b.openStream(t, greedyAddress, "?after="+eventID("2-1")).StatusCode; got != 429 {
			t.Errorf("another stream in the past, without a budget: got %d, want 429", got)
		}
		b.streams.Close()
		time.Sleep(time.Second) // a read may be under way
		synctest.Wait()
	})
}
