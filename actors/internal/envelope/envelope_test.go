package envelope

import (
	"encoding/hex"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
)

var updateEnvelopes = flag.Bool("update-envelopes", false, "rewrite testdata/envelopes.txt")

// envelopeCases returns at least one message of each kind, by name.
func envelopeCases() map[string]any {
	tile := board.Point{X: 199, Y: 101}
	ref := user.SessionRef{Node: "10.0.0.1:7947", Session: 1<<63 | 5}
	chunk := tile.Block().Chunk(1)
	var narrow, wide board.Tiles
	narrow[7], wide[2499] = 15, 200
	pending := func(shard uint8, commit uint64, at board.Point) store.OutboxRecord {
		return store.OutboxRecord{
			Ticket: board.Ticket{Shard: shard, Commit: commit, Index: 3}, User: "ann", Turn: 9, Nonce: 1 << 60, At: at, Colour: 4,
			Kind: board.KindUser, AtMs: 1_700_000_000_000, SettingsVersion: 2, Node: 77, UserPrevious: board.CommitRef{Block: 1, Version: 5},
		}
	}
	return map[string]any{
		"place": user.Addressed{User: "ann", Message: user.PlaceTile{Request: board.PlaceRequest{User: "ann", Turn: 3, Nonce: 42, At: tile, Colour: 7}, ReplyTo: ref}},
		"place over budget": user.Addressed{User: "ann", Message: user.PlaceTile{
			Request: board.PlaceRequest{User: "ann", Turn: 2, Nonce: 3}, Facts: player.Facts{AddressWaitMs: 30_000},
		}},
		"place with facts": user.Addressed{User: "ann", Message: user.PlaceTile{
			Request: board.PlaceRequest{User: "ann", Turn: 1, Nonce: 42, At: tile, Colour: 7}, ReplyTo: ref,
			Facts: player.Facts{Role: board.RoleModerator, ArrivedMs: 1_700_000_000_000, WaitMs: 60_000, IDIsName: true},
		}},
		"place forwarded": user.Addressed{User: "ann", Message: user.PlaceTile{
			Request: board.PlaceRequest{User: "ann", At: board.Point{X: -1, Y: 1 << 31}}, ReplyTo: ref, NoForward: true,
		}},
		"register":          user.Addressed{User: "ann", Message: user.RegisterSession{User: "ann", Session: ref}},
		"forget":            user.Addressed{User: "ann", Message: user.ForgetSession{User: "ann", Session: ref, NoForward: true}},
		"ban":               user.Addressed{User: "ann", Message: user.SetBan{User: "ann", UntilMs: board.BannedForever, ReplyTo: ref, Note: &store.BanNote{By: "op", Why: "spam", AtMs: 5}}},
		"ban with a reason": user.Addressed{User: "ann", Message: user.SetBan{User: "ann", UntilMs: 9, ReplyTo: ref, Note: &store.BanNote{By: "op", Why: "spam", Reason: "Be kind.", AtMs: 5}}},
		"unban":             user.Addressed{User: "ann", Message: user.SetBan{User: "ann", ReplyTo: ref}},
		"answered": ToSession{To: 5, Message: subscriber.Answered{Session: 5, Outcome: board.PlaceOutcome{
			Verdict: board.VerdictAccepted, Turn: 3, Nonce: 42, At: tile, Colour: 7, Chunk: chunk, Sequence: 1 << 40, WaitMs: 300_000, NextTurn: 4,
		}}},
		"refused": ToSession{To: 5, Message: subscriber.Answered{Session: 5, Outcome: board.PlaceOutcome{
			Verdict: board.VerdictRefused, Code: board.CodeCooldown, At: tile, TrueColour: true, Colour: 200, WaitMs: -1,
		}}},
		"refused by a newer node": ToSession{To: 5, Message: subscriber.Answered{Session: 5, Outcome: board.PlaceOutcome{
			Verdict: board.VerdictRefused, Code: 200, At: tile, WaitMs: 9,
		}}},
		"status":            ToSession{To: 5, Message: subscriber.StatusChanged{Session: 5, Status: board.UserStatus{User: "ann", Turn: 4, WaitMs: 9, BannedUntil: 1}}},
		"status with turns": ToSession{To: 5, Message: subscriber.StatusChanged{Session: 5, Status: board.UserStatus{User: "ann", Turn: 4, Turns: board.Turns{Count: 100}}}},
		"answered with turns": ToSession{To: 5, Message: subscriber.Answered{Session: 5, Outcome: board.PlaceOutcome{
			Turn: 3, At: tile, WaitMs: 9, NextTurn: 4, Turns: board.Turns{NextMs: 9},
		}}},
		"charges": region.ApplyPlacements{Shard: 64, Block: tile.Block(), LowWater: 8, SettingsVersion: 2, From: "h:1", NoForward: true, Placements: []store.OutboxRecord{pending(64, 8, tile), pending(64, 9, tile)}},
		"placed": shard.PlacementsConfirmed{Shard: 5, Block: tile.Block(), Results: []shard.ConfirmedTicket{
			{Ticket: board.Ticket{Shard: 5, Commit: 8, Index: 1}, Sequence: 300, Version: 7}, {Ticket: board.Ticket{Shard: 5, Commit: 9}, BelowLowWater: true},
		}},
		"applied": PublishedBatches{Batches: []feed.PlacementsPublished{
			{Block: tile.Block(), Version: 3, Tiles: []region.PublishedTile{{Chunk: chunk, Tile: 2499, Colour: 3, Kind: board.KindUser, Sequence: 9, User: "ann"}}},
			{Block: 0, Version: 4, Tiles: []region.PublishedTile{{Kind: board.KindClear, Sequence: 1, User: "op"}}},
		}},
		"images": feed.BlockImages{Block: tile.Block(), Version: 3, Chunks: []region.ChunkImage{
			{Chunk: tile.Block().Chunk(0), Sequence: 9, Tiles: &narrow}, {Chunk: chunk, Sequence: 10, Tiles: &wide},
		}},
		"left": shard.Released{Shard: 64},
		"pull": region.GetImages{Block: tile.Block(), From: "h:1"},
		"commits": RecentCommits{Commits: []store.BlockEntry{
			{CommitRef: board.CommitRef{Block: 3, Version: 300}, Value: []byte("entry")},
		}},
		"clock probe": ClockProbe{SentMs: 5000},
		"clock reply": ClockReply{SentMs: 5000, WallMs: 1_700_000_000_000},
		"turn begun":  TurnBegun{To: 5, Nonce: 42, Turn: 3, PreviousMs: 1_700_000_000_000},
		"watchers":    WatcherShare{Count: 10_000_000},
		"node": NodeStatus{
			SettingsVersion: 3, Full: true, Online: 5, Sessions: 6, Regions: 7, BlocksLoaded: 8, Users: 9, Condition: 10,
			Ready: true, Shards: []ShardStatus{{Shard: 64, Version: 2, PendingWithOldSettings: 1}}, Blocks: []feed.BlockCount{{Block: tile.Block(), Placements: 1 << 33}},
		},
		"tile asked": TileRequest{At: tile, To: ref},
		"tile told":  TileReply{To: ref, Tile: region.TileState{OK: true, Colour: 3, Version: 9}},
		"job asked":  JobRequest{Job: board.Job{Kind: "clear", By: "op", Why: "test", Rect: board.Rect{X: 1, Y: 2, Width: 3, Height: 4}, AtMs: 5}, To: ref},
		"jobs told":  JobsReply{To: ref, Jobs: []board.Job{{ID: "1", Done: true}}, Failure: failureUnknown, Text: "lost"},
	}
}

// TestEnvelopes pins the bytes: another build of the same version has to understand them.
func TestEnvelopes(t *testing.T) {
	file := filepath.Join("testdata", "envelopes.txt")
	cases := envelopeCases()
	if *updateEnvelopes {
		var out strings.Builder
		for _, name := range slices.Sorted(maps.Keys(cases)) {
			fmt.Fprintf(&out, "%s: %x\n", name, Encode(cases[name]))
		}
		if err := os.WriteFile(file, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	golden := testfile.Read(t, file)
	kinds := map[byte]bool{}
	for line := range strings.Lines(string(golden)) {
		name, text, _ := strings.Cut(strings.TrimSpace(line), ": ")
		want, ok := cases[name]
		if !ok {
			t.Errorf("golden envelope %q has no test case", name)
			continue
		}
		delete(cases, name)
		if got := hex.EncodeToString(Encode(want)); got != text {
			t.Errorf("%s:\n %s, golden\n %s", name, got, text)
		}
		b, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}
		kinds[b[1]] = true
		back, err := Decode(b)
		if err != nil || !reflect.DeepEqual(back, want) {
			t.Errorf("%s: decoded\n %+v, %v, want\n %+v", name, back, err, want)
		}
		for n := range b { // every truncation is refused
			if _, err := Decode(b[:n]); err == nil {
				t.Errorf("%s: the first %d bytes decode", name, n)
			}
		}
	}
	if len(cases) > 0 || len(kinds) != int(kindPlaceTileOverBudget) {
		t.Errorf("the golden file lacks %d cases, and covers %d of %d kinds", len(cases), len(kinds), kindPlaceTileOverBudget)
	}
}

// A node of the previous release puts its clock into the unused field. Its status must still decode.
func TestUnusedFieldOfAStatusIsSkipped(t *testing.T) {
	b, err := hex.DecodeString("010c0380a0abfef9620105060708090a01014002010181028080808020")
	if err != nil {
		t.Fatal(err)
	}
	got, err := Decode(b)
	if want := envelopeCases()["node"]; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

// TestInvalidEnvelopes checks that decoding rejects another version, an unknown kind, trailing bytes and placements of another block.
func TestInvalidEnvelopes(t *testing.T) {
	good := Encode(region.GetImages{Block: 1, From: "h:1"})
	other := envelopeCases()["charges"].(region.ApplyPlacements)
	other.Block = 0
	for what, b := range map[string][]byte{
		"nothing": nil, "another version": append([]byte{Version + 1}, good[1:]...), "an unknown kind": {Version, 200, 1},
		"trailing bytes": append(good, 0), "placements of another block": Encode(other),
	} {
		if m, err := Decode(b); err == nil {
			t.Errorf("%s: decoded %+v, want an error", what, m)
		}
	}
}

func FuzzEnvelope(f *testing.F) {
	for _, m := range envelopeCases() {
		f.Add(Encode(m))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Decode(b)
		if err != nil {
			return
		}
		back, err := Decode(Encode(m))
		if err != nil || !reflect.DeepEqual(back, m) {
			t.Fatalf("%+v became %+v, %v", m, back, err)
		}
	})
}
