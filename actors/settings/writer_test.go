package settings

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// writerRig is a settings core on a store that answers when the test says so.
type writerRig struct {
	t       *testing.T
	writer  *Writer
	store   *mem.Core
	answers []writerAnswer
}

type writerAnswer struct {
	record board.SettingsRecord
	err    error
}

func newWriterRig(t *testing.T) *writerRig {
	r := &writerRig{t: t, store: mem.NewCore()}
	rules := coretest.Rules(nil, nil)
	r.put(rules.Record, 1)
	r.writer = NewWriter(coretest.NodeA, rules, coretest.Random())
	return r
}

// put commits the next version directly to the store.
func (r *writerRig) put(record board.SettingsRecord, attempt uint64) {
	r.t.Helper()
	value, err := store.EncodeSettings(record)
	if err != nil {
		r.t.Fatal(err)
	}
	c := &store.Commit{Partition: store.Settings(), Head: store.Head{Version: record.Version, Attempt: attempt}, Rows: []store.Row{{Value: value}}}
	if !r.store.Commit(c).Applied {
		r.t.Fatal("not applied")
	}
}

// send passes a message to the core and delivers its answers, which must be the last effects.
func (r *writerRig) send(m Message) []Effect {
	r.t.Helper()
	effects := slices.Clone(r.writer.Receive(coretest.StartMs, m))
	answered := false
	for _, effect := range effects {
		e, ok := effect.(AnswerChange)
		if ok {
			e.Reply(e.Record, e.Err)
		} else if answered {
			r.t.Errorf("%T comes after an answer", effect)
		}
		answered = answered || ok
	}
	return effects
}

func (r *writerRig) change(base uint64, change func(*board.Settings)) []Effect {
	next := *r.writer.rules.Settings()
	change(&next)
	return r.send(Change{Base: base, Next: next, By: "op", Why: "because", Reply: func(record board.SettingsRecord, err error) {
		r.answers = append(r.answers, writerAnswer{record, err})
	}})
}

func (r *writerRig) apply(effects []Effect) []Effect {
	r.t.Helper()
	c := coretest.One[MakeCommit](r.t, effects).Commit
	return r.send(CommitDone{Attempt: c.Head.Attempt, Result: r.store.Commit(c)})
}

// read answers ReadVersions from the store.
func (r *writerRig) read(effects []Effect) []Effect {
	r.t.Helper()
	var m VersionsRead
	for _, e := range r.store.Journal(store.Settings(), coretest.One[ReadVersions](r.t, effects).From) {
		record, err := store.DecodeSettings(e.Value)
		if err != nil {
			r.t.Fatal(err)
		}
		m.Records = append(m.Records, record)
	}
	return r.send(m)
}

func (r *writerRig) answer(i int) writerAnswer {
	r.t.Helper()
	if len(r.answers) <= i {
		r.t.Fatalf("got %d answers, want at least %d", len(r.answers), i+1)
	}
	return r.answers[i]
}

func frozen(s *board.Settings) { s.Frozen = true }

func hello(s *board.Settings) { s.Announcement = "hello" }

// TestNewerSettingsSurviveAChange: a change keeps the settings that only a newer version of placed knows.
func TestNewerSettingsSurviveAChange(t *testing.T) {
	r := newWriterRig(t)
	record := r.writer.rules.Record
	record.Version = 2
	value, err := store.EncodeSettings(record)
	if err != nil {
		t.Fatal(err)
	}
	newer := append([]byte(`{"gravity":{"g":9.81},`), value[1:]...)
	c := &store.Commit{Partition: store.Settings(), Head: store.Head{Version: 2, Attempt: 9}, Rows: []store.Row{{Value: newer}}}
	if !r.store.Commit(c).Applied {
		t.Fatal("not applied")
	}
	r.read(r.send(NewerExists{Version: 2}))
	for i, change := range []func(*board.Settings){
		frozen,
		func(s *board.Settings) { // as an older client sends all settings
			whole := board.DefaultSettings()
			whole.Announcement = "all"
			*s = whole
		},
	} {
		r.apply(r.change(uint64(2+i), change))
		if a := r.answer(i); a.err != nil {
			t.Fatal(a.err)
		}
	}
	for version, entry := range r.store.Journal(store.Settings(), 2) {
		if !strings.Contains(string(entry.Value), `"gravity":{"g":9.81}`) {
			t.Errorf("entry %d has lost the newer setting: %s", version, entry.Value)
		}
	}
	if last := r.answer(1).record; last.Version != 4 || last.Announcement != "all" || last.Frozen {
		t.Errorf("got %+v, want the second change as version 4", last)
	}
}

func TestSettingsCompareAndSet(t *testing.T) {
	r := newWriterRig(t)
	effects := r.change(1, frozen)
	if len(r.answers) != 0 {
		t.Fatal("answered before it is durable")
	}
	rules := coretest.One[Announce](t, r.apply(effects)).Rules
	if rules.Version() != 2 || !rules.Settings().Frozen || rules.Record.By != "op" || rules.Record.Why != "because" || rules.Cooldowns.Newest() != 2 {
		t.Fatalf("announced %+v, want the freeze as version 2", rules.Record)
	}
	if a := r.answer(0); a.err != nil || a.record.Version != 2 || a.record.AtMs != coretest.StartMs {
		t.Fatalf("got %+v, want version 2", a)
	}
	coretest.None[MakeCommit](t, r.change(1, hello))
	if a := r.answer(1); !errors.Is(a.err, board.ErrConflict) || a.record.Version != 2 {
		t.Fatalf("an old base: got %+v, want ErrConflict at version 2", a)
	}
	for i, bad := range []func(*board.Settings){
		func(s *board.Settings) { s.Width = 0 },
		func(s *board.Settings) { s.Palette = s.Palette[:3] },
		func(s *board.Settings) { s.RegionSize = 150 },
		func(s *board.Settings) { s.CooldownMs = board.CooldownMsMax + 1 },
	} {
		coretest.None[MakeCommit](t, r.change(2, bad))
		if a := r.answer(2 + i); a.err == nil || errors.Is(a.err, board.ErrConflict) {
			t.Errorf("invalid settings %d: got %+v, want a validation error", i, a)
		}
	}
	if r.store.Head(store.Settings()).Version != 2 {
		t.Error("a refused change was written")
	}
}

func TestSettingsQueue(t *testing.T) {
	r := newWriterRig(t)
	effects := r.change(1, frozen)
	for i := range queueMax - 1 {
		coretest.None[MakeCommit](t, r.change(uint64(2+i), hello)) // one in flight
	}
	r.change(9, hello)
	if a := r.answer(0); !errors.Is(a.err, errBusy) {
		t.Fatalf("beyond %d changes: got %+v, want errBusy", queueMax, a)
	}
	for range queueMax {
		effects = r.apply(effects)
	}
	if v := r.store.Head(store.Settings()).Version; v != queueMax+1 || len(r.answers) != queueMax+1 {
		t.Errorf("version %d, %d answers; want queueMax+1 for both", v, len(r.answers))
	}
}

func TestSettingsLostConflict(t *testing.T) {
	r := newWriterRig(t)
	effects := r.change(1, frozen)
	other := coretest.Rules(r.writer.rules, hello)
	r.put(other.Record, 77)
	coretest.One[ReadVersions](t, r.apply(effects))
	coretest.None[MakeCommit](t, r.change(2, frozen)) // no answer before the winning version is read
	if effects = r.send(VersionsRead{Failed: true}); len(coretest.Only[ReadVersions](effects)) != 1 {
		t.Fatalf("after a failed read: got %+v, want a retry", effects)
	}
	effects = r.read(effects)
	if a := r.answer(0); !errors.Is(a.err, board.ErrConflict) || a.record.Announcement != "hello" {
		t.Fatalf("the loser got %+v, want ErrConflict and the winning version", a)
	}
	if rules := coretest.One[Announce](t, effects).Rules; rules.Version() != 2 || rules.Settings().Announcement != "hello" {
		t.Fatalf("announced %+v, want the winning version", rules.Record)
	}
	if coretest.One[Announce](t, r.apply(effects)).Rules.Version() != 3 { // the one that waited has the right base
		t.Error("the next change is lost")
	}
	if e := r.send(VersionsRead{Records: []board.SettingsRecord{{Settings: board.Settings{Version: 4}}}}); len(e) != 0 || r.writer.rules.Version() != 3 {
		t.Error("an unrequested VersionsRead was accepted")
	}
}

// A change counts as applied even if the store's answer was lost and another change followed.
func TestSettingsRecogniseOwnCommit(t *testing.T) {
	r := newWriterRig(t)
	c := coretest.One[MakeCommit](t, r.change(1, frozen)).Commit
	r.store.Commit(c) // the answer is lost
	r.put(coretest.Rules(&partition.Rules{Record: r.writer.sealed}, hello).Record, 77)
	r.read(r.send(CommitDone{Attempt: c.Head.Attempt, Result: r.store.Commit(c)}))
	if a := r.answer(0); a.err != nil || a.record.Version != 2 || !a.record.Frozen {
		t.Fatalf("got %+v, want the freeze as version 2", a)
	}
	if r.writer.rules.Version() != 3 {
		t.Errorf("version %d, want 3", r.writer.rules.Version())
	}
}

// A base that is not known here yet was made on another node.
func TestSettingsReadsNewerOnes(t *testing.T) {
	r := newWriterRig(t)
	r.put(coretest.Rules(r.writer.rules, hello).Record, 77)
	effects := r.change(2, frozen)
	coretest.None[MakeCommit](t, effects)
	r.apply(r.read(effects))
	if a := r.answer(0); a.err != nil || a.record.Version != 3 {
		t.Fatalf("got %+v, want version 3", a)
	}
	r.read(r.change(9, frozen)) // there is no such version
	if a := r.answer(1); !errors.Is(a.err, board.ErrConflict) {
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
