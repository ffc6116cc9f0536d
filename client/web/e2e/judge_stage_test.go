//go:build integration && figures

package e2e

import (
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/testkit/scene"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/store/storetest"
)

// stagedScene is a scene on a real node, stopped at the moment of its report.
type stagedScene struct {
	scene.Outcome
	startMs int64                         // the scene's start in Unix milliseconds
	names   map[board.UserID]board.UserID // each person's name and ID on the node
	players map[board.UserID]*client.API  // signed in as each person
	api     *client.API
	admin   *client.Admin
}

// stageScene starts a node whose past is a scene, and sends the scene's reports.
func stageScene(t *testing.T, sc scene.Scene, seed uint64) *stagedScene {
	s := &stagedScene{Outcome: sc.Play(seed)}
	s.Changes = slices.DeleteFunc(s.Changes, func(c board.TileChange) bool { return c.AtMs > s.Report.AtMs })
	s.startMs = time.Now().UnixMilli() - s.Report.AtMs
	s.chooseNames(seed)
	node := newServer(t, time.Duration(s.CooldownMs)*time.Millisecond)
	s.writeBoard(t, node.data)
	node.mustStart(t)
	s.api = &client.API{URL: node.url}
	s.admin = &client.Admin{URL: node.admin, Token: node.adminToken(t), By: "e2e"}

	s.players = map[board.UserID]*client.API{}
	for person, name := range s.names {
		s.players[person] = &client.API{URL: node.url}
		if _, err := s.players[person].Login(t.Context(), string(name)); err != nil {
			t.Fatal(err)
		}
	}
	for _, report := range s.Reports {
		if err := s.players[report.Reporter].Report(t.Context(), report.About.Tile, report.Reason, ""); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// chooseNames gives people random names, which say nothing about their part in the scene.
func (s *stagedScene) chooseNames(seed uint64) {
	first := strings.Fields("Ada Ben Cleo Dev Eva Finn Gus Hana Ivo Jo Kai Lena Max Nia Omar Pia Raj Sara Tom Uma")
	last := strings.Fields("Berg Cruz Diaz Endo Fox Gray Holm Ito Khan Lund Moss Novak Park Rossi Shah Vega Wu")
	order := rand.New(rand.NewPCG(seed, 0)).Perm(len(first) * len(last))
	s.names = map[board.UserID]board.UserID{}
	for i, person := range slices.Sorted(maps.Keys(s.Networks)) {
		s.names[person] = board.UserID(first[order[i]%len(first)] + " " + last[order[i]/len(first)])
	}
	if s.RudelyNamed != "" {
		s.names[s.RudelyNamed] = "You are all idiots"
	}
}

// writeBoard writes the scene into a new data directory. An import would not count as players' own placements.
func (s *stagedScene) writeBoard(t *testing.T, dir string) {
	st, err := pebble.Open(pebble.DefaultConfig(backup.DataDir{Dir: dir}.Board()))
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	if _, err := actors.OpenMeta(t.Context(), st, s.startMs); err != nil {
		t.Fatal(err)
	}
	settings := board.SettingsRecord{Settings: board.DefaultSettings(), By: "placed", Why: "created", AtMs: s.startMs}
	settings.Version, settings.Title, settings.CooldownMs = 1, "Our board", s.CooldownMs
	settings.Width, settings.Height = s.Bounds.Width, s.Bounds.Height
	encoded, err := store.EncodeSettings(settings)
	if err != nil {
		t.Fatal(err)
	}
	writer := storetest.NewWriter(t, st)
	writer.Commit(store.Settings(), store.Row{Value: encoded})

	origins := networks.Open(t.Context(), networks.Config{Store: st, Log: slog.Default()})
	defer origins.Close()
	allNetworks := slices.Sorted(maps.Values(s.Networks))
	for _, change := range s.Changes {
		user, atMs := s.names[change.User], s.startMs+change.AtMs
		number := slices.Index(allNetworks, s.Networks[change.User])
		from := networks.Origin{Network: netip.MustParsePrefix(fmt.Sprintf("2001:db8:%x::/48", number))}
		origins.SignedIn(user, from)
		origins.Record(user, from, atMs)
		writer.Add(board.Placement{User: user, Colour: change.Colour, AtMs: atMs, SettingsVersion: 1}, change.Tile)
	}
	writer.WriteSnapshots()
}

// hostLink names a host, and returns the link that signs them in.
func (s *stagedScene) hostLink(t *testing.T) string {
	host, err := s.admin.SetRole(t.Context(), board.RoleRequest{Name: "Robin", Role: board.RoleHost})
	if err != nil {
		t.Fatal(err)
	}
	_, secret, _ := strings.Cut(host.Link, "#")
	return s.api.URL + "/#" + secret
}
