package ranking

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testlog"
)

// contest is an event with rankings. It is also the feed, the store and the groups of its Rankers.
type contest struct {
	*historytest.Event
	store.Store
	banned  map[board.UserID]int64
	follows map[board.UserID]board.GroupID
	epoch   uint64

	settings atomic.Pointer[board.SettingsRecord] // see contest.set
	groups   atomic.Pointer[[]score.Group]        // those that are shown
	closedMs atomic.Int64                         // of the last call of Groups

	off, handedOver, placing atomic.Bool
	frames, reads            atomic.Uint64 // reads counts the commits of blocks
	ends                     atomic.Uint64 // how often a reader went on to the end of a block's journal
	failAt                   atomic.Uint64 // the value of reads at which a read fails
	readTime                 atomic.Int64  // of each commit
	midRound                 chan func()   // runs after a Ranker has read the jobs, and before it reads the blocks
	log                      testlog.Buffer
}

// newContest must be called in a synctest bubble.
func newContest(t *testing.T) *contest {
	st := mem.New()
	c := &contest{Event: historytest.NewEvent(t, st), Store: st, banned: map[board.UserID]int64{}, midRound: make(chan func(), 1)}
	c.NowMs, c.follows = time.Now().UnixMilli(), map[board.UserID]board.GroupID{}
	c.settings.Store(&board.SettingsRecord{Settings: board.DefaultSettings()})
	c.show(nil)
	return c
}

// show chooses the groups that the rankings list.
func (c *contest) show(groups []score.Group) { c.groups.Store(&groups) }

// start starts a Ranker that saves nothing.
func (c *contest) start(ctx context.Context) *Ranker {
	r, stop := c.startIn("")
	context.AfterFunc(ctx, stop)
	return r
}

// startIn starts a Ranker with a cache folder.
func (c *contest) startIn(dir string) (r *Ranker, stop func()) {
	log := c.log.Logger()
	r = NewRanker(Config{Store: c, Feed: c, Groups: c, Epoch: c.epoch, CacheDir: dir, Log: log})
	stop = worker.NewGroup(log, nil).Start(r.Worker())
	c.T.Cleanup(stop)
	return r, stop
}

func (c *contest) Commit(ctx context.Context, commit *store.Commit) (store.Result, error) {
	return c.Store.Commit(ctx, commit)
}

func (c *contest) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range c.Store.Journal(ctx, p, from) {
			if p.Class == store.ClassBlock {
				time.Sleep(time.Duration(c.readTime.Load()))
				if c.reads.Add(1) == c.failAt.Load() {
					err = errors.New("no answer")
				}
			}
			if !yield(entry, err) || err != nil {
				return
			}
		}
		if p.Class == store.ClassBlock {
			c.ends.Add(1)
		}
	}
}

func (c *contest) RunsJobs() bool { return !c.handedOver.Load() }
func (c *contest) Loaded() bool   { return true }

func (c *contest) FrameNumber() uint64 {
	if c.placing.Load() {
		c.frames.Add(1)
	}
	return c.frames.Load()
}

func (c *contest) Settings() board.SettingsRecord {
	settings := *c.settings.Load()
	settings.RankingsOff = c.off.Load()
	return settings
}

func (c *contest) Groups(_ context.Context, closedMs int64) ([]score.Group, error) {
	c.closedMs.Store(closedMs)
	return *c.groups.Load(), nil
}

// followRecord is a record of the journal of groups.
type followRecord struct {
	AtMs    int64
	Follows map[board.UserID]board.GroupID
}

func (c *contest) follow(user board.UserID, id board.GroupID) {
	c.NowMs++
	c.follows[user] = id
	record := followRecord{c.NowMs, map[board.UserID]board.GroupID{user: id}}
	c.Writer.Commit(store.Groups(), store.Row{Value: must(json.Marshal(record))})
}

func (c *contest) EachFollow(
	ctx context.Context, from uint64, closedMs int64, visit func(uint64, int64, map[board.UserID]board.GroupID) error,
) error {
	for entry, err := range c.Store.Journal(ctx, store.Groups(), from) {
		var r followRecord
		if err = errors.Join(err, json.Unmarshal(entry.Value, &r)); err != nil || closedMs != 0 && r.AtMs > closedMs {
			return err
		}
		if err := visit(entry.Version, r.AtMs, r.Follows); err != nil {
			return err
		}
	}
	return nil
}

func (c *contest) BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error) {
	select {
	case f := <-c.midRound:
		f()
	default:
	}
	return historytest.BlockCounts(ctx, c.Store), nil
}

func (c *contest) ban(user board.UserID, untilMs int64) {
	ctx := c.T.Context()
	if err := store.IndexBans(ctx, c.Store, user); err != nil {
		c.T.Fatal(err)
	}
	c.banned[user] = untilMs
	c.writeBan(user)
}

// writeBan puts a user's ban into their row. storetest.Writer drops it with each placement.
func (c *contest) writeBan(user board.UserID) {
	row := must(store.ReadUserRow(c.T.Context(), c.Store, user))
	row.BannedUntilMs = c.banned[user]
	c.Writer.Commit(store.Shard(user.Shard()), store.Row{Key: string(user), Value: row.AppendTo(nil)})
}

// unconfirm makes a user's row look as if their last placement had not reached its block yet. Then no link leads to it.
func (c *contest) unconfirm(user board.UserID) {
	row := must(store.ReadUserRow(c.T.Context(), c.Store, user))
	last := must(journal.ReadCommit(c.T.Context(), c.Store, row.LastApplied)).Placements[0]
	row.Sequence, row.LastApplied = 0, last.UserPrevious
	c.Writer.Commit(store.Shard(user.Shard()), store.Row{Key: string(user), Value: row.AppendTo(nil)})
}

// wait lets the event's clock and the real one agree, at a time when the next request starts a round.
func (c *contest) wait() {
	time.Sleep(max(time.Until(time.UnixMilli(c.NowMs)), 0) + rankEvery + time.Millisecond)
	c.NowMs = time.Now().UnixMilli()
}

// naiveCounts recounts the layers after a time.
func (c *contest) naiveCounts(afterMs int64) (standing, placed map[string]int, tiles map[board.UserID][][2]int) {
	standing, placed, tiles = map[string]int{}, map[string]int{}, map[board.UserID][][2]int{}
	startMs := store.EventStartMs(c.Jobs, c.NowMs) // an event begins with an empty board
	public := slices.DeleteFunc(c.Public(), func(l historytest.Layer) bool { return l.AtMs < startMs })
	for i, l := range public {
		if l.User == "" || l.AtMs <= afterMs || c.banned[l.User] > c.NowMs {
			continue
		}
		placed[string(l.User)]++
		covers := func(later historytest.Layer) bool {
			return later.At == l.At && (later.User == "" || later.Colour != l.Colour)
		}
		if colourAfter(public[:i], l.At) != l.Colour && !slices.ContainsFunc(public[i+1:], covers) {
			standing[string(l.User)]++
			tiles[l.User] = append(tiles[l.User], [2]int{l.At.X, l.At.Y})
		}
	}
	return standing, placed, tiles
}

// colourAfter returns the colour that some layers give a tile.
func colourAfter(layers []historytest.Layer, at board.Point) (colour board.Colour) {
	for _, l := range layers {
		if l.At == at {
			colour = l.Colour
		}
	}
	return colour
}

func naiveScore(counts map[string]int, id string) board.Score {
	score := board.Score{Tiles: counts[id], Rank: min(counts[id], 1)}
	for _, n := range counts {
		if score.Tiles > 0 && n > score.Tiles {
			score.Rank++
		}
	}
	return score
}

func (c *contest) naiveGroups(players map[string]int) map[string]int {
	sums := map[string]int{}
	for user, id := range c.follows {
		if n := players[string(user)]; n > 0 && slices.Contains(*c.groups.Load(), score.Group{ID: id}) {
			sums[string(id)] += n
		}
	}
	return sums
}

func (c *contest) naiveLists(players, placed map[string]int) board.TopLists {
	ordered := func(counts map[string]int) []string {
		return slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	}
	lists, groups := board.TopLists{Players: []board.RankedPlayer{}, Groups: []board.RankedGroup{}}, c.naiveGroups(players)
	for _, user := range ordered(players) {
		lists.Players = append(lists.Players, board.RankedPlayer{
			User: board.UserID(user), Score: naiveScore(players, user), Placed: placed[user],
		})
	}
	for _, id := range ordered(groups) {
		lists.Groups = append(lists.Groups, board.RankedGroup{
			ID: board.GroupID(id), Score: naiveScore(groups, id), Placed: c.naiveGroups(placed)[id],
		})
	}
	return lists
}

// compare checks the top lists and a user's scores against a naive recount.
func (c *contest) compare(r *Ranker, user board.UserID) error {
	top, own := must(r.Top(c.T.Context())), must(r.Own(c.T.Context(), board.OwnRanksQuery{User: user, WithTiles: true}))
	group := *cmp.Or(own.Group, &board.GroupRanks{})
	for _, got := range []struct {
		afterMs       int64
		top           board.PeriodRankings
		player, group board.Scores
	}{{0, top.Event, own.Event, group.Event}, {c.NowMs - hourMs, top.Hour, own.Hour, group.Hour}} {
		standing, placed, _ := c.naiveCounts(got.afterMs)
		want := got
		want.top = board.PeriodRankings{
			Players: len(placed), Standing: c.naiveLists(standing, placed), Placed: c.naiveLists(placed, placed),
		}
		for _, n := range placed {
			want.top.Placements += n
		}
		want.player, want.group = board.Scores{Standing: naiveScore(standing, string(user)), Placed: naiveScore(placed, string(user))}, board.Scores{}
		for _, g := range *c.groups.Load() {
			if c.follows[user] == g.ID {
				want.group = board.Scores{Standing: naiveScore(c.naiveGroups(standing), string(g.ID)), Placed: naiveScore(c.naiveGroups(placed), string(g.ID))}
			}
		}
		if !reflect.DeepEqual(got, want) {
			return fmt.Errorf("for %s\ngot  %+v\nwant %+v", user, got, want)
		}
	}
	_, _, tiles := c.naiveCounts(0)
	byPosition := func(a, b [2]int) int { return slices.Compare(a[:], b[:]) }
	if got, want := slices.SortedFunc(slices.Values(own.Tiles), byPosition), slices.SortedFunc(slices.Values(tiles[user]), byPosition); !slices.Equal(got, want) {
		return fmt.Errorf("%s has the tiles %v, want %v", user, got, want)
	}
	return nil
}

// playRandomly lets people place and change groups, and moderators work.
func (c *contest) playRandomly(r *rand.Rand, people []board.UserID) {
	for range 1 + r.IntN(8) {
		c.NowMs += []int64{0, 0, 0, 0, hourMs / 7, hourMs / 3}[r.IntN(6)]
		user := people[r.IntN(len(people))]
		c.Paint(user, historytest.TilesOf(stage)[r.IntN(stage.Width*stage.Height)], board.Colour(r.IntN(4)))
		if c.writeBan(user); r.IntN(4) == 0 {
			c.unconfirm(user)
		}
	}
	if r.IntN(3) == 0 {
		c.ban(people[r.IntN(len(people))], []int64{0, 0, c.NowMs + hourMs, board.BannedForever}[r.IntN(4)])
	}
	c.follow(people[r.IntN(len(people))], []board.GroupID{"reds", "reds", "blues", "greens", ""}[r.IntN(5)])
	c.show([]score.Group{{ID: "reds"}, {ID: "blues"}, {ID: "greens"}}[r.IntN(2):])
	if r.IntN(30) == 0 {
		c.Run(store.Job{Clears: true, Rect: stage, EndsEvent: 1 + len(history.NewRule(c.Jobs).FinishedEvents())})
	}
	for range r.IntN(3) {
		c.runRandomJob(r, people)
	}
}

func (c *contest) runRandomJob(r *rand.Rand, people []board.UserID) {
	if j := c.RandomJob(r, people); j.Undoes == 0 || c.Jobs[j.Undoes-1].EndsEvent == 0 {
		c.Run(j)
	}
}

// meddle leaves the saved counts as they are, damages them, or puts older ones in their place. It returns all versions so far.
func meddle(r *rand.Rand, path string, versions [][]byte) [][]byte {
	saved, err := os.ReadFile(path)
	if err != nil {
		return versions
	}
	versions = append(versions, slices.Clone(saved))
	switch r.IntN(6) {
	case 0:
		saved[r.IntN(len(saved))] ^= 1 << r.IntN(8)
	case 1:
		saved = saved[:r.IntN(len(saved))]
	case 2, 3:
		saved = versions[r.IntN(len(versions))] // it may be that of another board
	}
	must(0, os.WriteFile(path, saved, 0o600))
	return versions
}

// Whatever people place and moderators take back, rankings equal a naive recount: on a node that has followed it all, and on one
// that starts with saved counts of any age and state. When this fails, a troll keeps a rank, or an honest player loses tiles.
func TestRankingsAgreeWithANaiveRecount(t *testing.T) {
	people := []board.UserID{"ann", "bob", "cyd", "dan", "anon-2aaaaaaaaaaaaaaa", "anon-aaaaaaaaaaaaaaa7"}
	var saved [][]byte
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			r, c, dir := rand.New(rand.NewPCG(seed, 2)), newContest(t), t.TempDir()
			running := c.start(t.Context())
			saved = saved[max(len(saved)-2, 0):]
			for step := range 20 {
				c.playRandomly(r, people)
				if r.IntN(2) == 0 { // first a round that may fail, or meet the writes of a job that it does not know
					c.wait()
					c.failAt.Store(c.reads.Load() + r.Uint64N(60))
					c.midRound <- func() { c.runRandomJob(r, people) }
					_, _ = running.Top(t.Context())
					c.failAt.Store(0)
					select {
					case <-c.midRound:
					default:
					}
				}
				c.wait()
				saved = meddle(r, filepath.Join(dir, "rankings"), saved)
				restarted, stop := c.startIn(dir)
				user := people[r.IntN(len(people))]
				err := errors.Join(c.compare(running, user), c.compare(restarted, user))
				synctest.Wait() // for the saving
				if stop(); err != nil {
					t.Fatalf("seed %d, step %d: %v\njobs: %+v", seed, step, err, c.Jobs)
				}
			}
		})
	}
}

// paintMany lets ann place in one block, and troll once in another.
func (c *contest) paintMany(count int) {
	for i := range count {
		c.Paint("ann", board.Point{X: i % 100, Y: 500}, 3)
	}
	c.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
}

// Finding the end of a journal costs Cassandra a serial read. With one for each block, a round takes over a second.
func TestRankerStopsAtWhatTheFeedHasSeen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newContest(t), t.TempDir()
		for range 2 { // the second Ranker starts from the first one's file
			r, stop := c.startIn(dir)
			for range 3 {
				c.paintMany(100)
				c.wait()
				if err := c.compare(r, "ann"); err != nil {
					t.Error(err)
				}
			}
			c.wait()
			stop()
		}
		if ends := c.ends.Load(); ends > 0 {
			t.Errorf("read to the end of a journal %d times", ends)
		}
	})
}

// A rollback of an area makes many blocks stale. A search for each journal's end would delay the corrected rankings.
func TestRecountStopsAtWhatIsCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		c.paintMany(10)
		r := c.start(t.Context())
		must(r.Top(t.Context()))
		c.Run(store.Job{Rect: board.Everywhere(), SinceMs: 1})
		c.wait()
		if err := c.compare(r, "troll"); err != nil {
			t.Error(err)
		}
		if ends := c.ends.Load(); ends > 0 {
			t.Errorf("read to the end of a journal %d times", ends)
		}
	})
}

// Rankings must not burden a board on which nobody looks at them, and the usual rollback must not make the node read everybody's work again.
func TestRankerReadsOnlyWhatItNeeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		c.paintMany(100)
		r := c.start(t.Context())
		readsOf := func(f func()) uint64 {
			c.wait()
			before := c.reads.Load()
			f()
			return c.reads.Load() - before
		}
		ask := func() {
			if err := c.compare(r, "ann"); err != nil {
				t.Error(err)
			}
		}
		if unasked, first, second := readsOf(func() { time.Sleep(time.Minute) }), readsOf(ask), readsOf(ask); unasked != 0 || first != 101 || second != 0 {
			t.Errorf("read %d commits before any request, %d for the first, and %d for the second", unasked, first, second)
		}
		c.Run(store.Job{Rect: board.Everywhere(), SinceMs: 1, Users: []board.UserID{"troll"}})
		if reads := readsOf(ask); reads > 10 {
			t.Errorf("read %d commits after the rollback of one placement", reads)
		}
		for name, stopped := range map[string]*atomic.Bool{"off": &c.off, "handed over": &c.handedOver} {
			stopped.Store(true)
			c.wait()
			if _, err := r.Top(t.Context()); !errors.Is(err, errNotCounting) {
				t.Errorf("%s: got %v", name, err)
			}
			stopped.Store(false)
			if reads := readsOf(ask); reads < 100 {
				t.Errorf("%s: the node has kept its counts: it read only %d commits", name, reads)
			}
		}
	})
}

// A start reads only what is new, unless the board was replaced. A job costs only the placements and tiles that it touches.
func TestRankerDoesNotReadTheHistoryAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const old = 4 * commitsPerMark
		c, dir := newContest(t), t.TempDir()
		c.Paint("troll", board.Point{X: 1, Y: 501}, 15)
		c.Paint("troll", board.Point{X: 2, Y: 501}, 15)
		c.paintMany(old)
		c.NowMs += 2 * history.ClockMarginMs
		c.Paint("bob", board.Point{X: 3, Y: 501}, 15)
		c.WriteSnapshots()
		r, stop := c.startIn(dir)
		restart := func() {
			stop()
			r, stop = c.startIn(dir)
		}
		var bobMs int64
		for _, step := range []struct {
			name        string
			do          func()
			least, most uint64
		}{
			{"first count", func() { bobMs = c.NowMs }, old, 2 * old},
			{"restart", restart, 0, 10},
			{"rollback of a user", func() { c.Run(store.Job{Rect: board.Everywhere(), SinceMs: 1, Users: []board.UserID{"troll"}}) }, 0, 30},
			{"restart with counts from before the first job", restart, 0, 30},
			{"undo", func() { c.Run(store.Job{Undoes: 1, Rect: board.Everywhere()}) }, 0, 30},
			{"rollback of an area", func() { c.Run(store.Job{Rect: board.Rect{X: 50, Y: 500, Width: 1, Height: 2}, SinceMs: 1}) }, 0, 50},
			{"rollback of a period", func() { c.Run(store.Job{Rect: board.Rect{Y: 500, Width: 10, Height: 2}, SinceMs: bobMs}) }, 0, 50},
			{"restart after the jobs", restart, 0, 100},
			{"nobody asks for a while", func() { c.paintMany(100); c.wait(); time.Sleep(2 * keepUpEvery) }, 0, 0},
			{"another epoch", func() { c.epoch++; restart() }, old, 2 * old},
		} {
			step.do()
			before := c.reads.Load()
			c.wait()
			err := c.compare(r, "ann")
			synctest.Wait() // for the saving
			if reads := c.reads.Load() - before; err != nil || reads < step.least || reads > step.most {
				t.Errorf("%s: read %d commits, want %d to %d: %v", step.name, reads, step.least, step.most, err)
			}
		}
	})
}

// Nobody paints after an event. If a failed save were not retried, the next start would count the whole event again.
func TestFailedSaveIsRetriedOnAnIdleBoard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		c.Paint("ann", board.Point{}, 3)
		dir := filepath.Join(t.TempDir(), "cache")
		must(0, os.WriteFile(dir, nil, 0o600)) // a file in place of the folder makes saving fail
		r, _ := c.startIn(dir)
		must(0, c.compare(r, "ann"))
		synctest.Wait() // for the saving
		must(0, os.Remove(dir))
		file := newTallyFile(Config{Store: c, CacheDir: dir})

		c.wait()
		must(0, c.compare(r, "ann"))
		synctest.Wait()
		if file.exists() {
			t.Error("the next round has retried the save without a pause")
		}

		time.Sleep(2 * keepUpEvery)
		synctest.Wait()
		if !file.exists() {
			t.Error("the save was not retried")
		}
	})
}

func TestOnlyAFailedSaveWarnsAndOnlyOnce(t *testing.T) {
	for _, want := range []int{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			c := newContest(t)
			c.Paint("ann", board.Point{}, 3)
			dir := filepath.Join(t.TempDir(), "cache")
			if want > 0 {
				must(0, os.WriteFile(dir, nil, 0o600)) // a file in place of the folder makes saving fail
			}
			r, _ := c.startIn(dir)
			must(0, c.compare(r, "ann"))
			time.Sleep(3 * keepUpEvery) // for several retries
			synctest.Wait()
			if got := c.log.Count("cannot save the rankings"); got != want {
				t.Errorf("got %d warnings, want %d", got, want)
			}
		})
	}
}

// A store that was set back keeps its epoch, and its journals may grow to the same lengths again.
func TestSavedCountsOfAnotherHistoryAreNotUsed(t *testing.T) {
	dir := t.TempDir()
	for _, user := range []board.UserID{"ann", "bob"} {
		synctest.Test(t, func(t *testing.T) {
			c := newContest(t)
			c.Paint(user, board.Point{}, 3)
			r, _ := c.startIn(dir)
			if err := c.compare(r, user); err != nil {
				t.Error(err)
			}
			synctest.Wait() // for the saving
		})
	}
}

// The first clear has no record on ann's tile. The last job begins in the middle of a round, which must not count its writes.
func TestRankerFollowsJobsThatAreHardToSee(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, at := newContest(t), board.Point{X: stage.X, Y: stage.Y}
		r := c.start(t.Context())
		for i, step := range []func(){
			func() { c.Paint("bob", at, 3); c.Paint("ann", at, 0); c.NowMs += 2 * history.ClockMarginMs },
			func() { c.Run(store.Job{Clears: true, Rect: stage}) },
			func() { c.Run(store.Job{Rect: stage, SinceMs: c.Jobs[0].AtMs}) },
			func() {
				c.midRound <- func() { c.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"ann"}}) }
			},
		} {
			step()
			c.wait()
			if err := c.compare(r, "ann"); err != nil {
				t.Errorf("step %d: %v", i, err)
			}
		}
	})
}

// Saved counts are older than a removal. The node must answer "loading" until it has applied that, however long it takes.
func TestSavedCountsNeverShowWhatWasRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := newContest(t), t.TempDir()
		for x := range 5 {
			c.Paint("troll", board.Point{X: x * board.BlockSize}, 3)
		}
		r, stop := c.startIn(dir)
		must(r.Top(t.Context()))
		synctest.Wait()
		stop()
		c.Run(store.Job{Rect: board.Everywhere(), SinceMs: 1, Users: []board.UserID{"troll"}})
		c.readTime.Store(int64(recountSlice / 2))
		r, _ = c.startIn(dir)
		top := must(r.Top(t.Context()))
		for top.Loading {
			top = must(r.Top(t.Context()))
		}
		if top.Event.Placements != 0 {
			t.Errorf("got %+v", top.Event)
		}
	})
}

// A long rebuild answers "loading" instead of wrong numbers, and leaves half of the store's time to players while they place.
func TestRankerRebuildsInTheBackground(t *testing.T) {
	for placing, want := range map[bool]uint64{false: 1000, true: 500} {
		synctest.Test(t, func(t *testing.T) {
			c := newContest(t)
			c.paintMany(1500)
			c.wait()
			c.readTime.Store(int64(time.Millisecond))
			c.placing.Store(placing)
			r := c.start(t.Context())
			if top, reads := must(r.Top(t.Context())), c.reads.Load(); !top.Loading || reads < want-10 || reads > want+10 {
				t.Errorf("placing %v: got %+v after %d reads, want it to be loading after %d", placing, top, reads, want)
			}
			time.Sleep(3 * time.Second)
			if top := must(r.Top(t.Context())); top.Loading || top.Event.Placements != 1501 {
				t.Errorf("placing %v: got %+v", placing, top)
			}
		})
	}
}

// People wait for rankings that are loading. Pauses would double that wait, and on an overloaded node the Ranker would never catch up.
func TestRankerCatchesUpWithoutPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		r := c.start(t.Context())
		must(r.Top(t.Context()))
		c.readTime.Store(int64(time.Millisecond))
		c.placing.Store(true)
		for idle, want := range map[time.Duration]uint64{rankExpiry: 1000, 0: 500} {
			c.paintMany(1500)
			c.wait()
			time.Sleep(idle)
			c.reads.Store(0)
			if top, reads := must(r.Top(t.Context())), c.reads.Load(); top.Loading != (idle > 0) || reads < want-10 || reads > want+10 {
				t.Errorf("idle for %v: loading is %v after %d reads, want %d reads", idle, top.Loading, reads, want)
			}
			time.Sleep(3 * time.Second)
		}

		c.paintMany(1500)
		for c.reads.Store(0); c.reads.Load() == 0; {
			time.Sleep(10 * time.Millisecond)
		}
		if time.Sleep(time.Second); c.reads.Load() > 520 {
			t.Errorf("a round that nobody has asked for made %d reads in a second, want 500", c.reads.Load())
		}
		time.Sleep(3 * time.Second)
	})
}

// Nobody has asked for a long time, and the node needs a while to catch up. The closing page must not show the old numbers as final.
func TestRankerDoesNotServeOldCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		r := c.start(t.Context())
		must(r.Top(t.Context()))
		c.paintMany(20)
		c.readTime.Store(int64(rankWait / 10))
		time.Sleep(rankExpiry + 1)
		if own := must(r.Own(t.Context(), board.OwnRanksQuery{User: "ann"})); !own.Loading {
			t.Errorf("got %+v", own)
		}
		time.Sleep(2 * rankWait)
	})
}

// A board that began with an imported picture must not have a winner called "picture", nor may an imported moderator win.
func TestImportedPicturesAndAreasCountForNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newContest(t)
		for x, user := range []board.UserID{board.PictureUser, "veteran"} {
			c.Add(board.Placement{User: user, Kind: board.KindImport, Colour: 3, AtMs: 5}, board.Point{X: x})
		}
		c.Add(board.Placement{User: "troll", Kind: board.KindImport, Colour: 3, AtMs: 5}, board.Point{X: 2})
		c.Add(board.Placement{User: "staff", Kind: board.KindImport, Nonce: history.ImportedArea | 7, Colour: 1, AtMs: 6}, board.Point{X: 2})
		got := must(c.start(t.Context()).Top(t.Context())).Event
		if usersOf(got.Standing) != "veteran" || usersOf(got.Placed) != "troll veteran" || got.Placements != 2 {
			t.Errorf("got %+v", got)
		}
	})
}

// A copier earns a tile only if the artist's placement is taken back, because the tile then owes its colour to the copier.
func TestRepeatingAColourTakesNoTile(t *testing.T) {
	at := board.Point{X: stage.X, Y: stage.Y}
	rollBack := func(c *contest, user board.UserID) {
		c.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{user}})
	}
	for name, test := range map[string]struct {
		between, after func(*contest)
		event, hour    string // who has the tile
	}{
		"at once":            {event: "artist", hour: "artist"},
		"hours later":        {between: func(c *contest) { c.NowMs += 2 * hourMs }, event: "artist"},
		"as a repair":        {between: func(c *contest) { c.Paint("troll", at, 1) }, event: "copier", hour: "copier"},
		"artist rolled back": {after: func(c *contest) { rollBack(c, "artist") }, event: "copier", hour: "copier"},
		"copier rolled back": {after: func(c *contest) { rollBack(c, "copier") }, event: "artist", hour: "artist"},
		"after a clear that had skipped the tile": {event: "copier", hour: "copier", between: func(c *contest) {
			c.Paint("troll", at, 0)
			c.Run(store.Job{Clears: true, Rect: stage})
			rollBack(c, "troll")
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newContest(t)
			if c.Paint("artist", at, 5); test.between != nil {
				test.between(c)
			}
			if c.Paint("copier", at, 5); test.after != nil {
				test.after(c)
			}
			c.wait()
			top := must(c.start(t.Context()).Top(t.Context()))
			if event, hour := usersOf(top.Event.Standing), usersOf(top.Hour.Standing); event != test.event || hour != test.hour {
				t.Errorf("%s: the tile stands for %q, and in the last hour for %q", name, event, hour)
			}
		})
	}
}

func usersOf(lists board.TopLists) string {
	var users []string
	for _, p := range lists.Players {
		users = append(users, string(p.User))
	}
	return strings.Join(users, " ")
}
