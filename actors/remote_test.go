package actors

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
)

// TestMalformedEnvelopesAreLogged floods a node with messages that do not decode. The log names the sender once a second.
func TestMalformedEnvelopesAreLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		a := newTestNet().start(t, "a:1", func(c *Config) {
			c.Logger = slog.New(slog.NewTextHandler(&log, nil)) // it writes one line at a time
		}).node
		const flood, seconds = 50, 3
		for range seconds {
			for range flood {
				a.Deliver("b:1", []byte("nonsense"))
			}
			<-time.After(node.FailureLogMs * time.Millisecond)
		}
		a.Stop(context.Background())
		<-time.After(10 * time.Second)
		synctest.Wait()
		if n := strings.Count(log.String(), "does not decode\" node=b:1 error="); n != seconds {
			t.Errorf("got %d log lines, want %d:\n%s", n, seconds, log.String())
		}
		if n := a.counter("placed_envelopes_total", "malformed"); n != flood*seconds {
			t.Errorf("counted %v malformed envelopes, want %d", n, flood*seconds)
		}
	})
}

// TestStaleStatusIsIgnored: a late status says that a shard is still loading, but this node owns it by now. The node must stay ready.
func TestStaleStatusIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newTestNet().start(t, "a:1", nil).node
		late := envelope.NodeStatus{Full: true}
		for shard := range board.Shards {
			late.Shards = append(late.Shards, envelope.ShardStatus{Shard: shard})
		}
		a.Deliver("b:1", envelope.Encode(late))
		if r := a.Readiness(); !r.Ready {
			t.Errorf("not ready: %v", r.Reasons)
		}
		a.Stop(context.Background())
		<-time.After(10 * time.Second)
	})
}
