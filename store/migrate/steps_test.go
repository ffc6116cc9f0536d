package migrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
)

var discard = slog.New(slog.DiscardHandler)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantFormat(t *testing.T, st store.Store, want int) {
	t.Helper()
	if got, err := Read(t.Context(), st); got != want || err != nil {
		t.Fatalf("the board has format %d (%v), want %d", got, err, want)
	}
}

func appendEvent(t *testing.T, st store.Store, value string) {
	t.Helper()
	head, err := st.Head(t.Context(), store.People())
	must(t, err)
	_, err = store.Append(t.Context(), st, store.People(), head.Version+1, []byte(value))
	must(t, err)
}

// sampleRows are the rows that the made-up step converts.
var sampleRows = []store.ClaimKey{
	{Partition: store.Claims(1), Key: "a"}, {Partition: store.Claims(1), Key: "b"}, {Partition: store.Claims(2), Key: "c"},
}

// fillOldBoard gives a store a board that has run, and that no release has migrated.
func fillOldBoard(t *testing.T, st store.Store) store.Store {
	t.Helper()
	must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}))
	_, err := store.Append(t.Context(), st, store.Settings(), 1, []byte("{}"))
	must(t, err)
	for _, row := range sampleRows {
		_, err := row.Update(t.Context(), st, nil, store.Insert([]byte("old "+row.Key)))
		must(t, err)
	}
	return st
}

// addStep adds a made-up format for the rest of the test, and returns its number.
func addStep(t *testing.T) int {
	original := steps
	t.Cleanup(func() { steps = original })
	convert := func(ctx context.Context, st store.Store) error {
		for _, row := range sampleRows {
			change := func(current []byte) []byte {
				if string(current) != "old "+row.Key {
					return nil
				}
				return []byte("new " + row.Key)
			}
			if _, err := row.Update(ctx, st, []byte("old "+row.Key), change); err != nil {
				return err
			}
		}
		return nil
	}
	steps = append(slices.Clone(steps), step{format: Newest() + 1, adds: "a test", convert: convert})
	return Newest()
}

func wantRows(t *testing.T, st store.Store, age string) {
	t.Helper()
	for _, row := range sampleRows {
		if value, err := row.Read(t.Context(), st); string(value) != age+" "+row.Key || err != nil {
			t.Fatalf("the row %s has %q (%v), want the %s form", row.Key, value, err, age)
		}
	}
}

// A step that is out of order would be skipped, and without a step for Previous no old board could be served.
func TestStepsAscend(t *testing.T) {
	for i := 1; i < len(steps); i++ {
		if steps[i].format != steps[i-1].format+1 {
			t.Errorf("format %d follows %d", steps[i].format, steps[i-1].format)
		}
	}
	if !slices.ContainsFunc(steps, func(s step) bool { return s.format == Previous }) {
		t.Errorf("no step leads to format %d", Previous)
	}
}

func TestReadUnderstandsEveryRelease(t *testing.T) {
	for want, events := range map[int][]string{
		0: {`{"kind":"claimed","names":["upgraded"],"level":9}`, `upgraded, but damaged`},
		1: {`{"kind":"upgraded","attempt":"a","ids":null,"at_ms":1}`},
		4: {`{"kind":"upgraded","level":4}`, `{"kind":"upgraded","level":2}`}, // a restore has appended the second
	} {
		st := mem.New()
		for _, value := range events {
			appendEvent(t, st, value)
		}
		wantFormat(t, st, want)
	}
}

func TestNewerBoardIsRefused(t *testing.T) {
	st := fillOldBoard(t, mem.New())
	appendEvent(t, st, fmt.Sprintf(`{"kind":"upgraded","level":%d}`, Newest()+1))
	if _, err := Start(t.Context(), Config{Store: st, Log: discard}); !errors.Is(err, store.ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
}

func TestToRunsEachStepOnce(t *testing.T) {
	next, data := addStep(t), mem.NewData()
	st := fillOldBoard(t, mem.NewShared(data))
	must(t, To(t.Context(), st, Previous))
	wantFormat(t, st, Previous)
	wantRows(t, st, "old")
	for _, format := range []int{next, next, Previous} {
		must(t, To(t.Context(), st, format))
		wantFormat(t, st, next)
	}
	wantRows(t, st, "new")
	if events := data.Head(store.People()).Version; events != uint64(len(steps)) {
		t.Errorf("%d steps have stored %d events", len(steps), events)
	}
}

// Nodes start together, while the store loses answers and applies commits late.
func TestNodesMigrateAtOnce(t *testing.T) {
	outcomes := []mem.Outcome{mem.Normal(), mem.UnknownApplied(), mem.UnknownDropped(), mem.AppliedLate(1)}
	for range 50 {
		synctest.Test(t, func(t *testing.T) {
			data := mem.NewData()
			var nodes sync.WaitGroup
			for range 3 {
				st := mem.NewShared(data)
				st.SetScript(func(c mem.Call) mem.Outcome {
					if c.Op != mem.OpCommit {
						return mem.Normal()
					}
					return outcomes[rand.IntN(len(outcomes))]
				})
				nodes.Go(func() {
					if err := To(t.Context(), st, Previous); err != nil {
						t.Error(err)
					}
				})
			}
			nodes.Wait()
			wantFormat(t, mem.NewShared(data), Previous)
		})
	}
}

// A node that went on would store records that the board's format does not allow.
func TestStartFailsIfTheFormatCannotBeStored(t *testing.T) {
	for want, outcome := range map[error]mem.Outcome{
		store.ErrFull: mem.Refuse(store.ErrFull), store.ErrUnknown: mem.UnknownDropped(),
	} {
		synctest.Test(t, func(t *testing.T) {
			st := mem.New()
			fillOldBoard(t, st)
			st.SetScript(func(c mem.Call) mem.Outcome {
				if c.Op == mem.OpCommit {
					return outcome
				}
				return mem.Normal()
			})
			if _, err := Start(t.Context(), Config{Store: st, Log: discard}); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		})
	}
}

func openOn(t *testing.T, disk vfs.FS) *pebble.Store {
	t.Helper()
	config := pebble.DefaultConfig("board")
	config.FS, config.Logger, config.MinFreeBytes = disk, discard, 0
	st, err := pebble.Open(config)
	must(t, err)
	t.Cleanup(func() { must(t, st.Close()) })
	return st
}

func TestNextStartFinishesAMigrationAfterAPowerCut(t *testing.T) {
	next, disk := addStep(t), vfs.NewCrashableMem()
	var mu sync.Mutex
	var isMigrating bool
	var cuts []*vfs.MemFS
	st := fillOldBoard(t, openOn(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if isMigrating && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			for _, percent := range []int{0, 100} {
				kept := vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: rand.New(rand.NewPCG(1, 2))}
				cuts = append(cuts, disk.CrashClone(kept))
			}
		}
		return nil
	}))))
	setMigrating := func(on bool) {
		mu.Lock()
		defer mu.Unlock()
		isMigrating = on
	}
	setMigrating(true)
	must(t, To(t.Context(), st, next))
	setMigrating(false)

	formats := map[int]bool{}
	for i, cut := range cuts {
		t.Run(fmt.Sprint("cut ", i), func(t *testing.T) {
			st := openOn(t, cut)
			format, err := Read(t.Context(), st)
			must(t, err)
			formats[format] = true
			_, err = Start(t.Context(), Config{Store: st, Log: discard})
			must(t, err)
			wantFormat(t, st, next)
			wantRows(t, st, "new")
		})
	}
	if !formats[0] || !formats[Previous] || !formats[next] {
		t.Errorf("the cuts have left only the formats %v", formats)
	}
}
