package people

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// openBesideOlderNode starts a service in a cluster that has a node of level 0.
func openBesideOlderNode(t *testing.T, core *mem.Data) *Service {
	gate := &feature.Gate{}
	gate.SetMembers([]feature.Node{{Address: "old:1"}})
	return openWith(t, Config{Store: mem.NewShared(core), SignIn: "open", Gate: gate})
}

// Whoever gets a name during an upgrade must be the same user on the older nodes.
func TestVersion020CanReadNamesOfAnUpgrade(t *testing.T) {
	ctx, core := t.Context(), mem.NewData()
	s := openBesideOlderNode(t, core)
	ann := board.Claim{ID: "00000000000000aa", Name: "Ann"}
	if first, retry := claim(t, s, ann, nil), claim(t, s, ann, nil); first.ID != ann.ID || retry != first {
		t.Errorf("got %+v, and %+v in a retry", first, retry)
	}
	claim(t, s, board.Claim{ID: ann.ID, Name: "Second"}, board.ErrRefused)
	claim(t, s, board.Claim{Name: "Ann"}, board.ErrNameTaken)
	claim(t, s, board.Claim{Name: "ANN"}, board.ErrNameSimilar)
	for range 2 {
		claim(t, s, board.Claim{Name: "bot", Password: "hash"}, nil)
		claim(t, s, board.Claim{Name: "Acc", Account: "oidc 1"}, nil)
	}
	makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Gus"}})
	guest, errGuest := s.Links.Use(ctx, makeInvites(t, s, board.InviteRequest{Count: 1})[0].ID, "anon-1", "Ida")
	host, errHost := s.Roles.UseHostLink(ctx, "00000000000000bb", "Ann", "Ann")
	_, errRole := s.Roles.Set(ctx, board.RoleRequest{Name: "Mo", Role: board.RoleModerator})
	if err := errors.Join(errGuest, errHost, errRole); err != nil || guest.User != "Ida" || host.User != "Ann" {
		t.Fatalf("got %+v and %+v: %v", guest, host, err)
	}

	long := board.UserID(strings.Repeat("語", 20))
	claim(t, s, board.Claim{Name: long}, feature.ErrWaiting)
	if _, err := s.Invites.Create(ctx, board.InviteRequest{Count: 1, Names: []board.UserID{long}}); !errors.Is(err, feature.ErrWaiting) {
		t.Errorf("an invite with a long name: %v", err)
	}
	for entry := range s.cfg.Store.Journal(ctx, store.People(), 1) {
		var e struct {
			Kind  string
			Users []string
		}
		err := json.Unmarshal(entry.Value, &e)
		if err != nil || !slices.Contains([]string{"claimed", "made", "taken", "hosted"}, e.Kind) || len(e.Users) > 0 {
			t.Errorf("0.2.0 would misread %s", entry.Value)
		}
	}
}

// One node still sees an older node, and another does not. So claims in the journal race with the first rows.
func TestNoNameIsGivenTwiceWhileTheLevelRises(t *testing.T) {
	for round := range 30 {
		synctest.Test(t, func(t *testing.T) {
			core := mem.NewData()
			nodes := []*Service{openBesideOlderNode(t, core), openInMode(t, core, "open")}
			var owners [4]atomic.Int64
			var wg sync.WaitGroup
			for i := range 2 * len(owners) {
				wg.Go(func() {
					time.Sleep(time.Duration(i * round % 3))
					name := board.UserID([]string{"ann", "ANN"}[i%2] + fmt.Sprint(i/2+2))
					if _, err := nodes[i%2].Names.Claim(t.Context(), board.Claim{Name: name}); err == nil {
						owners[i/2].Add(1)
					} else if !errors.Is(err, board.ErrNameTaken) {
						t.Error(err)
					}
				})
			}
			wg.Wait()
			for i := range owners {
				if n := owners[i].Load(); n != 1 {
					t.Errorf("name %d has %d owners", i, n)
				}
			}
		})
	}
}

func TestNodeStopsWhenTheBoardOutgrowsIt(t *testing.T) {
	core := mem.NewData()
	var outdated atomic.Bool
	s := openWith(t, Config{Store: mem.NewShared(core), Outdated: func() { outdated.Store(true) }})
	value := fmt.Appendf(nil, `{"kind":"upgraded","level":%d}`, feature.Level()+1)
	core.Commit(&store.Commit{Partition: store.People(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: value}}})
	eventually(t, "the node to notice", outdated.Load)
	if _, err := Open(t.Context(), s.cfg); !errors.Is(err, store.ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
	if err := CheckLevel(t.Context(), s.cfg.Store); !errors.Is(err, store.ErrFormat) {
		t.Errorf("before the start: got %v, want ErrFormat", err)
	}
}

// An edge cannot change the format number of its owner's directory.
func TestOwnerExcludesOldReleasesForItsEdge(t *testing.T) {
	core := mem.NewData()
	var excluded atomic.Bool
	openWith(t, Config{Store: mem.NewShared(core), SignIn: "open", ExcludeOldReleases: func(context.Context) error {
		excluded.Store(true)
		return nil
	}})
	claim(t, openInMode(t, core, "open"), board.Claim{Name: "Ann"}, nil)
	eventually(t, "the owner to notice", excluded.Load)
}
