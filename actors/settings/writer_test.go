package settings

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// writerFixture is a settings core on a store that answers when the test says so.
type writerFixture struct {
	t       *testing.T
	writer  *Writer
	store   *mem.Data
	answers []writerAnswer
}

type writerAnswer struct {
	record board.SettingsRecord
	err    error
}

func newWriterFixture(t *testing.T) *writerFixture {
	f := &writerFixture{t: t, store: mem.NewData()}
	rules := coretest.Rules(nil, nil)
	f.put(rules.Record, 1)
	f.writer = NewWriter(coretest.NodeA, rules, coretest.Random())
	return f
}

// put commits the next version directly to the store.
func (f *writerFixture) put(record board.SettingsRecord, attempt uint64) {
	f.t.Helper()
	value, err := store.EncodeSettings(record)
	if err != nil {
		f.t.Fatal(err)
	}
	c := &store.Commit{Partition: store.Settings(), Head: store.Head{Version: record.Version, Attempt: attempt}, Rows: []store.Row{{Value: value}}}
	if !f.store.Commit(c).Applied {
		f.t.Fatal("not applied")
	}
}

// send passes a message to the core and delivers its answers, which must be the last effects.
func (f *writerFixture) send(m Message) []Effect {
	f.t.Helper()
	effects := slices.Clone(f.writer.Receive(coretest.StartMs, m))
	answered := false
	for _, effect := range effects {
		e, ok := effect.(AnswerChange)
		if ok {
			e.Reply(e.Record, e.Err)
		} else if answered {
			f.t.Errorf("%T comes after an answer", effect)
		}
		answered = answered || ok
	}
	return effects
}

func (f *writerFixture) change(base uint64, change func(*board.Settings)) []Effect {
	next := *f.writer.rules.Settings()
	change(&next)
	return f.send(Change{Base: base, Next: next, By: "op", Why: "because", Reply: func(record board.SettingsRecord, err error) {
		f.answers = append(f.answers, writerAnswer{record, err})
	}})
}

func (f *writerFixture) apply(effects []Effect) []Effect {
	f.t.Helper()
	c := coretest.One[MakeCommit](f.t, effects).Commit
	return f.send(CommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)})
}

// read answers ReadVersions from the store.
func (f *writerFixture) read(effects []Effect) []Effect {
	f.t.Helper()
	var m VersionsRead
	for _, e := range f.store.Journal(store.Settings(), coretest.One[ReadVersions](f.t, effects).From) {
		record, err := store.DecodeSettings(e.Value)
		if err != nil {
			f.t.Fatal(err)
		}
		m.Records = append(m.Records, record)
	}
	return f.send(m)
}

func (f *writerFixture) answer(i int) writerAnswer {
	f.t.Helper()
	if len(f.answers) <= i {
		f.t.Fatalf("got %d answers, want at least %d", len(f.answers), i+1)
	}
	return f.answers[i]
}

func frozen(s *board.Settings) { s.Frozen = true }

func hello(s *board.Settings) { s.Announcement = "hello" }

// TestNewerSettingsSurviveAChange: a change keeps the settings that only a newer version of placed knows.
func TestNewerSettingsSurviveAChange(t *testing.T) {
	f := newWriterFixture(t)
	record := f.writer.rules.Record
	record.Version = 2
	value, err := store.EncodeSettings(record)
	if err != nil {
		t.Fatal(err)
	}
	newer := append([]byte(`{"gravity":{"g":9.81},`), value[1:]...)
	c := &store.Commit{Partition: store.Settings(), Head: store.Head{Version: 2, Attempt: 9}, Rows: []store.Row{{Value: newer}}}
	if !f.store.Commit(c).Applied {
		t.Fatal("not applied")
	}
	f.read(f.send(NewerExists{Version: 2}))
	for i, change := range []func(*board.Settings){
		frozen,
		func(s *board.Settings) { // as an older client sends all settings
			whole := board.DefaultSettings()
			whole.Announcement = "all"
			*s = whole
		},
	} {
		f.apply(f.change(uint64(2+i), change))
		if a := f.answer(i); a.err != nil {
			t.Fatal(a.err)
		}
	}
	for version, entry := range f.store.Journal(store.Settings(), 2) {
		if !strings.Contains(string(entry.Value), `"gravity":{"g":9.81}`) {
			t.Errorf("entry %d has lost the newer setting: %s", version, entry.Value)
		}
	}
	if last := f.answer(1).record; last.Version != 4 || last.Announcement != "all" || last.Frozen {
		t.Errorf("got %+v, want the second change as version 4", last)
	}
}

func TestSettingsCompareAndSet(t *testing.T) {
	f := newWriterFixture(t)
	effects := f.change(1, frozen)
	if len(f.answers) != 0 {
		t.Fatal("answered before it is durable")
	}
	rules := coretest.One[Announce](t, f.apply(effects)).Rules
	if rules.Version() != 2 || !rules.Settings().Frozen || rules.Record.By != "op" || rules.Record.Why != "because" {
		t.Fatalf("announced %+v, want the freeze as version 2", rules.Record)
	}
	if turns, _ := rules.Throttle.Turns(board.LastTurn{Turn: 1, SettingsVersion: 2}, 0); turns.NextMs != rules.Settings().CooldownMs {
		t.Errorf("the announced throttle gives %+v, want the cooldown of version 2", turns)
	}
	if a := f.answer(0); a.err != nil || a.record.Version != 2 || a.record.AtMs != coretest.StartMs {
		t.Fatalf("got %+v, want version 2", a)
	}
	coretest.None[MakeCommit](t, f.change(1, hello))
	if a := f.answer(1); !errors.Is(a.err, board.ErrConflict) || a.record.Version != 2 {
		t.Fatalf("an old base: got %+v, want ErrConflict at version 2", a)
	}
	for i, bad := range []func(*board.Settings){
		func(s *board.Settings) { s.Width = 0 },
		func(s *board.Settings) { s.Palette = s.Palette[:3] },
		func(s *board.Settings) { s.RegionSize = 150 },
		func(s *board.Settings) { s.CooldownMs = board.CooldownMsMax + 1 },
	} {
		coretest.None[MakeCommit](t, f.change(2, bad))
		if a := f.answer(2 + i); a.err == nil || errors.Is(a.err, board.ErrConflict) {
			t.Errorf("invalid settings %d: got %+v, want a validation error", i, a)
		}
	}
	if f.store.Head(store.Settings()).Version != 2 {
		t.Error("a refused change was written")
	}
}

func TestSettingsQueue(t *testing.T) {
	f := newWriterFixture(t)
	effects := f.change(1, frozen)
	for i := range queueMax - 1 {
		coretest.None[MakeCommit](t, f.change(uint64(2+i), hello)) // one in flight
	}
	f.change(9, hello)
	if a := f.answer(0); !errors.Is(a.err, errBusy) {
		t.Fatalf("beyond %d changes: got %+v, want errBusy", queueMax, a)
	}
	for range queueMax {
		effects = f.apply(effects)
	}
	if v := f.store.Head(store.Settings()).Version; v != queueMax+1 || len(f.answers) != queueMax+1 {
		t.Errorf("version %d, %d answers; want queueMax+1 for both", v, len(f.answers))
	}
}

func TestSettingsLostConflict(t *testing.T) {
	f := newWriterFixture(t)
	effects := f.change(1, frozen)
	other := coretest.Rules(f.writer.rules, hello)
	f.put(other.Record, 77)
	coretest.One[ReadVersions](t, f.apply(effects))
	coretest.None[MakeCommit](t, f.change(2, frozen)) // no answer before the winning version is read
	if effects = f.send(VersionsRead{Failed: true}); len(coretest.Only[ReadVersions](effects)) != 1 {
		t.Fatalf("after a failed read: got %+v, want a retry", effects)
	}
	effects = f.read(effects)
	if a := f.answer(0); !errors.Is(a.err, board.ErrConflict) || a.record.Announcement != "hello" {
		t.Fatalf("the loser got %+v, want ErrConflict and the winning version", a)
	}
	if rules := coretest.One[Announce](t, effects).Rules; rules.Version() != 2 || rules.Settings().Announcement != "hello" {
		t.Fatalf("announced %+v, want the winning version", rules.Record)
	}
	if coretest.One[Announce](t, f.apply(effects)).Rules.Version() != 3 { // the one that waited has the right base
		t.Error("the next change is lost")
	}
	effects = f.send(VersionsRead{Records: []board.SettingsRecord{{Settings: board.Settings{Version: 4}}}})
	if coretest.One[ReadVersions](t, effects).From != 4 || f.writer.rules.Version() != 3 {
		t.Error("an unrequested VersionsRead was accepted")
	}
}

// A change counts as applied even if the store's answer was lost and another change followed.
func TestSettingsRecogniseOwnCommit(t *testing.T) {
	f := newWriterFixture(t)
	c := coretest.One[MakeCommit](t, f.change(1, frozen)).Commit
	f.store.Commit(c) // the answer is lost
	f.put(coretest.Rules(&partition.Rules{Record: f.writer.sealed}, hello).Record, 77)
	f.read(f.send(CommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)}))
	if a := f.answer(0); a.err != nil || a.record.Version != 2 || !a.record.Frozen {
		t.Fatalf("got %+v, want the freeze as version 2", a)
	}
	if f.writer.rules.Version() != 3 {
		t.Errorf("version %d, want 3", f.writer.rules.Version())
	}
}

// A base that is not known here yet was made on another node.
func TestWriterReadsNewerVersions(t *testing.T) {
	f := newWriterFixture(t)
	f.put(coretest.Rules(f.writer.rules, hello).Record, 77)
	effects := f.change(2, frozen)
	coretest.None[MakeCommit](t, effects)
	f.apply(f.read(effects))
	if a := f.answer(0); a.err != nil || a.record.Version != 3 {
		t.Fatalf("got %+v, want version 3", a)
	}
	f.read(f.change(9, frozen)) // there is no such version
	if a := f.answer(1); !errors.Is(a.err, board.ErrConflict) {
		t.Errorf("got %+v, want ErrConflict", a)
	}
}

func TestSettingsRecords(t *testing.T) {
	record := coretest.Rules(nil, frozen).Record
	b, err := store.EncodeSettings(record)
	if err != nil {
		t.Fatal(err)
	}
	if back, err := store.DecodeSettings(b); err != nil || !back.Frozen || back.Version != 1 || back.By != "op" || len(back.Palette) != 16 {
		t.Fatalf("decoded %+v: %v", back, err)
	}
	if _, err := store.DecodeSettings([]byte("{")); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("truncated record: got %v, want ErrCorrupt", err)
	}
	record.Why = strings.Repeat("x", store.CommitRowBytesMax)
	if _, err := store.EncodeSettings(record); err == nil {
		t.Error("a record too large for a commit was encoded")
	}
}
