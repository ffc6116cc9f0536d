package people

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/migrate"
)

func TestNodeStopsWhenTheBoardOutgrowsIt(t *testing.T) {
	core := mem.NewData()
	var outdated atomic.Bool
	s := openWith(t, Config{Store: mem.NewShared(core), Outdated: func() { outdated.Store(true) }})
	value := fmt.Appendf(nil, `{"kind":"upgraded","level":%d}`, migrate.Newest()+1)
	core.Commit(&store.Commit{Partition: store.People(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: value}}})
	eventually(t, "the node to notice", outdated.Load)
	if _, err := Open(t.Context(), s.cfg); !errors.Is(err, store.ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
}

// Old boards have no sign-in mode in their settings. A migration must neither lock an open one nor open a locked one.
func TestMigrationKeepsTheSignInOfAnOldBoard(t *testing.T) {
	const invite = `{"kind":"made","ids":["00000000000000aa"],"at_ms":1}`
	for want, laterEvent := range map[string]string{"open": "", "invite": invite} {
		st := mem.New()
		must(t, migrate.To(t.Context(), st, migrate.Newest()))
		if laterEvent != "" { // a restore has kept it from the replaced board
			_, err := store.Append(t.Context(), st, store.People(), st.Data().Head(store.People()).Version+1, []byte(laterEvent))
			must(t, err)
		}
		if got, err := StoredSignIn(t.Context(), st, &board.Settings{}); got != want || err != nil {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

// A copied event would make the target skip the step that converts its data.
func TestCarryLeavesTheFormatAlone(t *testing.T) {
	migrated, old := mem.New(), mem.New()
	must(t, migrate.To(t.Context(), migrated, migrate.Newest()))
	for _, st := range []store.Store{migrated, old} {
		must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}))
	}
	unreadable := func(err error) { t.Error(err) }
	_, err := carryEvents(t.Context(), migrated, old, unreadable)
	must(t, err)
	if format, err := migrate.Read(t.Context(), old); format != 0 || err != nil {
		t.Errorf("the target has the format %d (%v) without a migration", format, err)
	}
	if carried, err := carryEvents(t.Context(), old, migrated, unreadable); carried.SourceIsBehind || err != nil {
		t.Errorf("the target's own migration makes the source look outdated: %+v, %v", carried, err)
	}
}
