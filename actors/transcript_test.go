package actors

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/wire"
)

var update = flag.Bool("update", false, "rewrite the output in testdata/transcripts")

// TestTranscripts replays the files in testdata/transcripts on the real shells and cores. A line that begins with "> " is a command, the
// indented lines after it are what happened, and the rest explains. To accept a change of the output, run:
//
//	go test ./actors -run TestTranscripts -update
func TestTranscripts(t *testing.T) {
	paths, err := filepath.Glob("testdata/transcripts/*.txt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("found no transcripts: %v", err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			want := testfile.Read(t, path)
			got := newStage(t).replay(string(want))
			if *update {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
			} else if got != string(want) {
				t.Errorf("the actors behave differently. Run with -update and read the difference. They now give:\n%s", got)
			}
		})
	}
}

const outputIndent = "    "

// replay returns a transcript with fresh output.
func (s *stage) replay(transcript string) string {
	for line := range strings.Lines(transcript) {
		if !strings.HasPrefix(line, outputIndent) {
			s.out.WriteString(line)
		}
		if command, ok := strings.CutPrefix(line, "> "); ok {
			s.execute(strings.TrimSpace(command))
			s.runUntilIdle()
		}
	}
	return s.out.String()
}

// execute carries out one command.
func (s *stage) execute(command string) {
	var name, other, text string
	var place wire.Place
	is := func(format string, values ...any) bool {
		n, err := fmt.Sscanf(command+" .", format+" .", values...)
		return err == nil && n == len(values)
	}
	switch {
	case is("start %s with owner %s", &name, &other):
		s.start(name, other)
	case is("tell %s that the owner is %s", &name, &other):
		s.node(name).owner = other
		s.node(name).sys.Member.ViewChanged()
	case is("%s connects to %s", &name, &other):
		s.connect(board.UserID(name), s.node(other))
	case is("%s places (%d, %d) with turn %d and nonce %d", &name, &place.X, &place.Y, &place.Turn, &place.Nonce):
		place.Colour = 5
		s.sessions[name].node.sys.Sessions.ReceivePlace(s.sessions[name].id, &place, player.Sender{})
	case is("crash %s at %s", &name, &text):
		s.crashAt[name] = text
	case is("wait %s", &text):
		d, err := time.ParseDuration(text)
		if err != nil {
			s.t.Fatal(err)
		}
		s.wait(d)
	case command == "stall the store":
		s.stalled = true
	case command == "resume the store":
		s.stalled = false
	case command == "show the store":
		s.showStore()
	default:
		s.t.Fatalf("unknown command %q", command)
	}
}

func (s *stage) printf(format string, a ...any) { fmt.Fprintf(&s.out, outputIndent+format+"\n", a...) }

// describe describes a message to an actor. It returns "" for what would only distract, such as ticks and slots.
func describe(message any) string {
	switch m := message.(type) {
	case user.Addressed:
		return describe(m.Message)
	case user.PlaceTile:
		return fmt.Sprintf("PlaceTile: turn %d, nonce %d", m.Request.Turn, m.Request.Nonce)
	case user.RowLoaded:
		if m.Cached {
			return fmt.Sprintf("RowLoaded: the last turn was %d, says the shard's memory", m.Row.Turn)
		}
		if m.AwaitsBlock {
			return fmt.Sprintf("RowLoaded: the last turn was %d, and is still in the outbox", m.Row.Turn)
		}
		return fmt.Sprintf("RowLoaded: the last turn was %d", m.Row.Turn)
	case user.RequestPlacement:
		return fmt.Sprintf("RequestPlacement: turn %d", m.Turn)
	case user.PlacementRecorded:
		return fmt.Sprintf("PlacementRecorded: turn %d", m.Row.Turn)
	case region.ApplyPlacements:
		return "ApplyPlacements: " + outboxText(m.Placements)
	case shard.PlacementsConfirmed:
		return fmt.Sprintf("PlacementsConfirmed: %s has sequence %d", ticketText(m.Results[0].Ticket), m.Results[0].Sequence)
	case user.PlacementApplied:
		return fmt.Sprintf("PlacementApplied: turn %d", m.Turn)
	case user.Reload:
		return "Reload: forget the row, because another node may change it"
	case shard.Released:
		return "Released: the other node does not use this shard"
	}
	return ""
}

// describeToClient does the same for what a client receives.
func describeToClient(message wire.ServerMessage) string {
	switch m := message.(type) {
	case *wire.Placed:
		if m.Verdict == board.VerdictRefused {
			return fmt.Sprintf("refused (%v): nonce %d", m.Code, m.Nonce)
		}
		return fmt.Sprintf("%v: nonce %d", m.Verdict, m.Nonce)
	case *wire.Frame:
		return "a frame with the new tile"
	default:
		return ""
	}
}

// ticketText leaves out the shard and the position in the commit. All transcripts have one user, so these never change.
func ticketText(t board.Ticket) string { return fmt.Sprint("ticket ", t.Commit) }

func outboxText(records []store.OutboxRecord) string {
	var texts []string
	for _, r := range records {
		texts = append(texts, fmt.Sprintf("%s at (%d, %d)", ticketText(r.Ticket), r.At.X, r.At.Y))
	}
	return cmp.Or(strings.Join(texts, ", "), "nothing")
}

// describeCommit says what a commit of a shard or block writes.
func (s *stage) describeCommit(c *store.Commit) string {
	if c.Partition.Class == store.ClassShard {
		return fmt.Sprintf("shard version %d, with %s in the outbox", c.Head.Version, s.outboxIn(c.Partition, c.Head))
	}
	commit, err := store.DecodeBlockCommit(c.Rows[0].Value)
	if err != nil {
		s.t.Fatal(err)
	}
	return fmt.Sprintf("block version %d, with %s", c.Head.Version, ticketText(commit.Placements[0].Ticket))
}

func (s *stage) outboxIn(shard store.Partition, head store.Head) string {
	state, err := store.DecodeShardState(int(shard.Index), head.State)
	if err != nil {
		s.t.Fatal(err)
	}
	return outboxText(state.Outbox)
}

// showStore prints the outbox of ada's shard and the journal of the first block.
func (s *stage) showStore() {
	shard := store.Shard(adasShard)
	s.printf("outbox:  %s", s.outboxIn(shard, s.stored.Head(shard)))
	var entries []string
	for commit, err := range store.Commits(s.t.Context(), mem.NewShared(s.stored), 0, 1) {
		if err != nil {
			s.t.Fatal(err)
		}
		for _, p := range commit.Placements {
			entries = append(entries, fmt.Sprintf("%s's turn %d at (%d, %d)", p.User, p.Turn, p.Point().X, p.Point().Y))
		}
	}
	s.printf("journal: %s", cmp.Or(strings.Join(entries, ", "), "nothing"))
}
