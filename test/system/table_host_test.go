//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

const (
	// The host has planned two changes. The first is due during the fault, and the second long after the test.
	planDueSoon, planDueLater = 20 * time.Second, 30 * time.Minute
	plannedAnnouncement       = "planned"

	trollName                = "troll"
	trollColour board.Colour = 5
)

// The three things that the host hides.
const (
	privateBoard = "the private board"
	removedGroup = "the removed group"
	clearedTiles = "the cleared tiles"
)

// trollArea is where the troll paints. It has as many tiles as the founder of a group needs.
var trollArea = board.Rect{X: 0, Y: 240, Width: 5, Height: 1}

// host is the host of a cell's event. During the fault, the host deals with a troll, and makes the board private.
type host struct {
	*site
	troll       *client.Session
	group       board.GroupID // founded by the troll
	planDue     time.Time
	readTimeout time.Duration        // of one request; a change may take twice as long
	hiddenAt    map[string]time.Time // when a node confirmed that it hides each thing
	strangerAt  atomic.Int64         // when a stranger's websocket last got a tile, in Unix milliseconds
}

// prepareEvent lets the troll paint, seats a stranger at every node, and stores the plans.
func prepareEvent(s *site) *host {
	h := &host{site: s, troll: s.witness.connect(client.Options{Name: trollName})}
	h.readTimeout, h.hiddenAt = probeTimeout, map[string]time.Time{}
	for x := range trollArea.Width {
		s.must(s.placeAs(s.t.Context(), h.troll, board.Point{X: x, Y: trollArea.Y}, trollColour))
	}
	h.insist("found a group", func(ctx context.Context) error {
		group, err := h.troll.HTTP().FoundGroup(ctx, "Trolls")
		h.group = group.ID
		return err
	})
	hooks := client.Hooks{OnSection: func(client.FrameInfo, *wire.Section) { h.strangerAt.Store(time.Now().UnixMilli()) }}
	for _, n := range s.cluster.nodes {
		n.connectAsGiven(client.Options{Whole: true, Hooks: hooks})
		eventually(s.t, waitTimeout, "the node to show all that will be hidden", func() bool {
			<-time.After(scrapePause)
			return len(h.exposed(s.t.Context(), n)) == 3
		})
	}
	h.planDue = time.Now().Add(planDueSoon)
	h.change(client.SettingsChange{
		Patch: &client.SettingsPatch{CooldownMs: new(tableCooldown.Milliseconds())},
		PlanAdd: []client.PlannedChange{
			{AtMs: h.planDue.UnixMilli(), Patch: client.SettingsPatch{Announcement: new(plannedAnnouncement)}},
			{AtMs: time.Now().Add(planDueLater).UnixMilli(), Patch: client.SettingsPatch{Frozen: new(true)}},
		},
	})
	return h
}

// insist repeats a request until it succeeds, as a person would.
func (h *host) insist(what string, request func(context.Context) error) {
	h.t.Helper()
	why := poll(waitTimeout, func() string {
		ctx, cancel := context.WithTimeout(h.t.Context(), 2*h.readTimeout)
		defer cancel()
		if err := request(ctx); err != nil {
			<-time.After(probeEvery)
			return err.Error()
		}
		return ""
	})
	if why != "" {
		h.storm.violated("I10", "nobody can %s: %s", what, why)
		h.t.FailNow()
	}
}

func (h *host) change(change client.SettingsChange) {
	h.insist("change the settings", func(ctx context.Context) error { return changeOn(ctx, h.witness, change) })
}

func changeOn(ctx context.Context, n *node, change client.SettingsChange) error {
	current, err := n.admin().Settings(ctx)
	if err != nil {
		return err
	}
	change.Base, change.Why = current.Version, "fault table"
	_, err = n.admin().Change(ctx, change)
	return err
}

func (h *host) setPrivate(private bool) {
	h.change(client.SettingsChange{Patch: &client.SettingsPatch{Private: &private}})
}

// act makes the board private, removes the troll's group and tiles, and bans the troll.
func (h *host) act() {
	admin := h.witness.admin()
	h.setPrivate(true)
	h.hiddenAt[privateBoard] = time.Now()
	h.insist("remove a group", func(ctx context.Context) error {
		if groups, err := admin.Groups(ctx, ""); err == nil && len(groups) == 0 {
			return nil // an attempt that timed out has worked
		}
		return admin.RemoveGroup(ctx, h.group, "fault table")
	})
	h.hiddenAt[removedGroup] = time.Now()
	h.insist("clear tiles", func(ctx context.Context) error {
		_, err := admin.Clear(ctx, trollArea, "fault table")
		return err
	})
	h.hiddenAt[clearedTiles] = time.Now()
	h.insist("ban", func(ctx context.Context) error {
		_, err := admin.Ban(ctx, trollName, board.BannedForever, "fault table")
		return err
	})
}

// exposed returns which of the three things that the host hides a node shows.
func (h *host) exposed(ctx context.Context, n *node) (shown []string) {
	get := func(path string, lines ...string) *httpResult {
		ctx, cancel := context.WithTimeout(ctx, h.readTimeout)
		defer cancel()
		result, err := tryRequest(ctx, http.DefaultClient, http.MethodGet, n.url+path, "", lines...)
		if err != nil || result.status != http.StatusOK {
			return nil
		}
		return result
	}
	member := "Authorization: Bearer " + h.storm.users[0].first.Token()
	if get("/api/v1/board") != nil {
		shown = append(shown, privateBoard)
	}
	if get(fmt.Sprint("/api/v1/groups/", h.group), member) != nil {
		shown = append(shown, removedGroup)
	}
	if result := get("/api/v1/board", member); result != nil {
		body, err := wire.DecodeBoard(result.body)
		h.must(err)
		chunk := chunksOf(h.t, body)[board.Point{X: trollArea.X, Y: trollArea.Y}.Chunk()]
		if chunk != nil && slices.Contains(chunk.Tiles[:], trollColour) {
			shown = append(shown, clearedTiles)
		}
	}
	return shown
}

// useFaultyNode tries a change on the faulty node. The node may refuse it, but must not store a wrong time.
func (h *host) useFaultyNode() {
	if h.faulty == nil {
		return
	}
	ctx, cancel := context.WithTimeout(h.t.Context(), probeTimeout)
	defer cancel()
	_ = changeOn(ctx, h.faulty, client.SettingsChange{Patch: &client.SettingsPatch{Title: new("from the faulty node")}})
	if readFile(h.t, h.clockFile) == "0s" {
		return
	}
	// The file shifts only the actors' clock, so the services' times would not show the error.
	if _, err := h.faulty.admin().CreateInvites(ctx, 0, []string{"guest"}, 0, "fault table"); err == nil {
		h.storm.violated("I10", "a node with a wrong clock has stored an invite")
	}
}

// checkBan checks that the troll cannot place.
func (h *host) checkBan() {
	ctx, cancel := context.WithTimeout(h.t.Context(), tileWithin)
	defer cancel()
	outcome, err := h.troll.Place(ctx, board.Point{X: trollArea.X, Y: trollArea.Y}, trollColour)
	if outcome.Code != board.CodeBanned {
		h.storm.violated("I10", "the banned player got %+v, %v", outcome, err)
	}
}

// checkStoredTimes checks that only the first plan has run, on time, and that all stored times lie within the trial.
func (h *host) checkStoredTimes(j *journals) {
	isWrong := func(atMs int64) bool { return atMs < h.began.UnixMilli() || atMs > time.Now().UnixMilli() }
	plansRun := 0
	for _, r := range j.settings {
		if isWrong(r.AtMs) {
			h.storm.violated("I10", "the settings %q have the time %v", r.Why, time.UnixMilli(r.AtMs))
		}
		if !strings.HasPrefix(r.Why, "planned as") {
			continue
		}
		plansRun++
		latestMs := max(h.planDue.UnixMilli(), h.downUntil.UnixMilli()) + tileWithin.Milliseconds()
		if lateMs := r.AtMs - h.planDue.UnixMilli(); lateMs < 0 || r.AtMs > latestMs {
			h.storm.violated("I10", "a plan ran %d ms after the first was due", lateMs)
		}
	}
	if plansRun != 1 {
		h.storm.violated("I10", "%d plans have run, want 1", plansRun)
	}
	for _, p := range j.placements {
		if isWrong(p.AtMs) {
			h.storm.violated("I10", "a placement of %s has the time %v", p.User, time.UnixMilli(p.AtMs))
		}
	}
}
