package transport

import (
	"context"
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/test/kit/apptest"
	"github.com/placed-board/placed/transport/place2017"
)

// startReal is start on the actors and services of apptest. services may change their configuration.
func startReal(t testing.TB, change func(*Config), services func(*app.Config)) *harness {
	t.Helper()
	return startOn(t, apptest.Start(t, nil, services), change, nil)
}

// startOn is startWith on a node.
func startOn(t testing.TB, n *apptest.Node, change func(*Config), with func(*Deps)) *harness {
	t.Helper()
	system := n.Actors
	h := startWith(t, change, func(d *Deps) {
		d.Sessions, d.Placer, d.Board, d.History, d.Events = system.Sessions, system.Sessions, system.Reader, system.Reader, system.Reader
		d.Admin, d.ClusterInfo = n.Config.Operator.(operations), system.Operator
		d.Names, d.Networks, d.Groups, d.Moderation = n.People, n.Networks, n.Groups, n.Moderation
		d.Captchas = n.Captchas
		d.Past, d.Rankings, d.Archive, d.Workers = n.Past, n.Rankings, n.Archive, n.Workers
		d.ParsePalette = func([]byte) ([]board.PaletteEntry, error) { return board.DefaultPalette(), nil }
		d.API2017 = func(host *Host2017) (API2017, error) {
			cfg2017 := place2017.DefaultConfig()
			cfg2017.Key = testKey
			return place2017.New(cfg2017, place2017.Deps{
				Host: host, Board: system.Reader, Watcher: system.Reader, Placer: system.Sessions, Clearer: system.Operator, Registry: d.Metrics,
			})
		}
		if with != nil {
			with(d)
		}
	})
	h.fake, h.system, h.people = nil, system, n.People
	return h
}

// paint places a tile on real actors, and waits until the board shows it.
func (h *harness) paint(user board.UserID, x, y int) {
	h.t.Helper()
	at := board.Point{X: x, Y: y}
	outcome := h.system.Sessions.Place(h.t.Context(), board.PlaceRequest{User: user, Nonce: rand.Uint64(), At: at, Colour: 5}, player.Sender{})
	if outcome.Verdict != board.VerdictAccepted && outcome.Verdict != board.VerdictCharged {
		h.t.Fatalf("%s cannot place: %+v", user, outcome)
	}
	eventually(h.t, "the tile to show", func() bool {
		image, ok := h.system.Reader.Chunk(h.t.Context(), at.Chunk())
		return ok && image.Tiles != nil && image.Tiles[at.Tile()] == 5
	})
}

// settings returns the newest settings. A node applies a change just after it has answered, so with real actors it waits for that.
func (h *harness) settings() board.SettingsRecord {
	h.t.Helper()
	if h.system != nil {
		versions := uint64(len(adminGet[[]board.SettingsRecord](h, "/admin/v1/settings/history")))
		eventually(h.t, "the newest settings", func() bool { return h.deps.Board.Settings().Version == versions })
	}
	return h.deps.Board.Settings()
}

func (h *harness) jobs() []board.Job { return adminGet[[]board.Job](h, "/admin/v1/jobs") }
func (h *harness) bans() []board.Ban { return adminGet[[]board.Ban](h, "/admin/v1/bans") }

func adminGet[T any](h *harness, path string) (v T) {
	h.t.Helper()
	decodeOK(h.t, h.admin("GET", path, ""), &v)
	return v
}

// failingOperations makes changes of settings and bans fail.
type failingOperations struct {
	operations
	err error
}

func (f failingOperations) Ban(context.Context, board.Ban) error { return f.err }

func (f failingOperations) ChangeSettings(context.Context, uint64, board.Settings, string, string) (board.SettingsRecord, error) {
	return board.SettingsRecord{}, f.err
}

func failWith(err error) func(*app.Config) {
	return func(c *app.Config) { c.Operator = failingOperations{c.Operator.(operations), err} }
}
