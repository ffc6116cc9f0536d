//go:build integration && unix

package system

import (
	"context"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// privacyJudge checks that an overload does not expose what the host hides.
type privacyJudge struct {
	*sharedSite
	shown     map[string]*lastSeen      // by the thing that the host hides
	strangers map[*node]*client.Session // not signed in, and connected while the board was public
}

func newPrivacyJudge(s *sharedSite) *privacyJudge {
	j := &privacyJudge{
		sharedSite: s,
		shown:      map[string]*lastSeen{privateBoard: {}, removedGroup: {}, clearedTiles: {}},
		strangers:  map[*node]*client.Session{},
	}
	for _, n := range s.cluster.nodes {
		stranger := n.connectAsGiven(client.Options{Whole: true, Mirror: true})
		isLive := func() bool { return stranger.State() == client.StateLive }
		eventually(s.t, waitTimeout, "a stranger to have the board", isLive)
		j.strangers[n] = stranger
	}
	return j
}

func (j *privacyJudge) probe(ctx context.Context, n *node) {
	asked := time.Now() // a slow answer may have been right when the node made it
	for _, thing := range j.exposed(ctx, n) {
		j.shown[thing].record(asked, "%s showed it", n.url)
	}
	load.Sleep(ctx, probeEvery)
}

// check gives the verdict, once the probes have stopped. It returns the longest time for which a hidden thing showed.
func (j *privacyJudge) check() (longest time.Duration) {
	j.shown[privateBoard].record(time.UnixMilli(j.strangerAt.Load()), "a stranger's websocket got a tile")
	for thing, seen := range j.shown {
		after := seen.at.Sub(j.hiddenAt[thing])
		longest = max(longest, after)
		if after > ruleAppliesAfter {
			j.storm.violated("I11", "%v after the host hid %s, %s", after, thing, seen.what)
		}
	}
	var leaked []int
	for _, n := range j.cluster.nodes {
		tiles := j.privateTilesOf(j.strangers[n])
		leaked = append(leaked, tiles)
		if n == j.stoodStill && tiles > 0 {
			j.storm.violated("I11", "%s stood still, and then sent a stranger %d private tiles", n.url, tiles)
		}
	}
	confirmed := func(thing string) float64 { return j.hiddenAt[thing].Sub(j.faultAt).Seconds() }
	j.note("The host had made the board private after %.1f s, and had ordered all removals after %.1f s. "+
		"Private tiles that strangers got, by node: %v.", confirmed(privateBoard), confirmed(clearedTiles), leaked)
	return longest
}

// privateTilesOf counts the placements in a stranger's mirror that were sent after the board had become private.
func (j *privacyJudge) privateTilesOf(stranger *client.Session) (tiles int) {
	rec := j.storm.recorder
	privateFrom := j.hiddenAt[privateBoard].Sub(rec.began)
	known := 0
	j.must(stranger.View(func(m *client.Mirror) {
		for _, p := range rec.All {
			sequence, _ := m.Chunk(p.At.Chunk(), new(board.Tiles))
			if !p.Accepted() || p.Sequence > sequence {
				continue
			}
			known++
			if p.Sent > privateFrom {
				tiles++
			}
		}
	}))
	if known == 0 {
		j.t.Error("the stranger's mirror lacks even the public tiles, so it proves nothing")
	}
	return tiles
}
