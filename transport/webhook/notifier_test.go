package webhook

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testfile"
)

// long outlasts every grace period, and all retries of a message.
const long = startGrace + time.Minute

var (
	toJSON    = Source{Text: jsonList}
	toDiscord = Source{Text: discordURL}
	toSlack   = Source{Text: slackURL}
)

func TestEachChangeOfStateIsSentInOrder(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start("a", toJSON)
		for _, state := range [][2]bool{{true, true}, {false, false}, {false, false}, {true, true}, {true, false}, {true, false}, {false, false}} {
			w.setState(state[0], state[1]) // all between two polls
		}
		w.pass(time.Minute)
		got := w.want("board.paused", "board.resumed", "board.paused", "board.closed", "board.opened")
		for i := 1; i < len(got); i++ {
			if gap := got[i].at.Sub(got[i-1].at); gap < time.Second {
				t.Errorf("%v between two requests, but Slack allows one a second", gap)
			}
		}
		for i := range 100 {
			w.setState(i%2 == 0, false)
		}
		w.pass(time.Minute)
		if got := w.take(); len(got) != changesMax || !strings.Contains(got[len(got)-1].body, "board.opened") {
			t.Errorf("a flood of changes became %v", got)
		}
	})
}

func TestReceiversGetOnlyTheirKinds(t *testing.T) {
	for kind, want := range map[string][]string{
		"reports": {"a new report"}, "openings": {"opened"}, "closings": {"closed"}, "pauses": {"paused", "resumed"}, "nodes": {"not ready"},
	} {
		inWorld(t, func(t *testing.T, w *world) {
			w.start("a", Source{Text: fmt.Sprintf(`[{"url": %q, "events": [%q]}]`, slackURL, kind)})
			for _, state := range [][2]bool{{true, true}, {false, false}, {true, false}, {false, false}} {
				w.setState(state[0], state[1])
			}
			w.report("eve", "")
			w.setReady("a", false, long)
			w.want(want...)
		})
	}
}

func TestFloodOfReportsIsCombined(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start("a", toJSON)
		w.report("eve", "first")
		w.pass(pollEvery)
		w.want(`"url":"https://board.example/?desk=reports","count":1,"reports":[{"id":"0","x":9999,"y":9999,"painter":"eve","reason":"picture","text":"first"}]`)
		for range 400 {
			w.report("eve", "")
			w.pass(50 * time.Millisecond)
		}
		w.pass(long)
		var m message
		if err := json.Unmarshal([]byte(w.want(`"count":400`)[0].body), &m); err != nil || len(m.Data.Reports) != reportsListedMax {
			t.Errorf("got %+v, %v", m, err)
		}
	})
}

// A rollback closes a report, and its undo opens it again.
func TestReopenedReportIsNotRepeated(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start("a", toJSON)
		w.report("eve", "first")
		w.pass(long)
		w.want(`"count":1`)
		w.change(func() { w.reports[0].State = board.ReportSettled }, long)
		w.change(func() { w.reports[0].State = board.ReportOpen }, long)
		w.want()
	})
}

// checkDiscord and checkSlack judge the messages.
func TestPlayersTextStaysText(t *testing.T) {
	for _, text := range []string{
		"@everyone <@1> <@&2> <#3> <!channel> <!subteam^S1>", "`` ` **b** ```\n# big\n> quote ||x|| \\", "[a](https://evil.example) <https://evil.example|a> www.evil.example",
		"%s %!d", " ", "a\r\u2028\u202eb", strings.Repeat("😀", 1000), strings.Repeat("&.a", 1000),
	} {
		inWorld(t, func(t *testing.T, w *world) {
			w.settings[0].Title = fmt.Sprintf("%.*s", board.TitleCharsMax, text)
			w.start("a", Source{Text: discordURL + "\n" + slackURL})
			for range reportsListedMax + 2 {
				w.report(text, text)
			}
			w.pass(pollEvery)
			w.want("And 2 more.", "And 2 more.")
		})
	}
}

func TestNodesAndRestartsRepeatNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.report("eve", "older than the webhook")
		w.setState(true, true)
		w.pass(catchUp + time.Second)
		w.setState(true, true)
		a, b := w.start("a", toJSON), w.start("b", toJSON)
		w.setState(true, false)
		w.pass(time.Minute)
		w.report("eve", "")
		w.pass(time.Minute)
		w.want("board.closed", `"count":1`)

		w.setState(false, false)
		a.stop()
		w.want("board.opened") // just before the stop
		b.stop()
		w.setState(true, false)
		w.start("a", toJSON)
		w.pass(long)
		w.want("board.closed") // while no node ran
	})
}

// The replaced board may have sent what the backup has no claim for: its last reports, and the changes on its plan.
func TestRestoreRepeatsNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.report("eve", "")
		w.settings[0].Plan = []board.PlannedChange{{AtMs: time.Now().UnixMilli()}}
		w.pass(time.Minute)
		w.restoredMs = time.Now().UnixMilli()
		w.start("a", toJSON)
		w.setState(true, false) // as planned
		w.pass(long)
		w.want()
		w.setState(false, false)
		w.report("eve", "")
		w.pass(long)
		w.want("board.opened", `"count":1`)
	})
}

func TestNotReady(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a", toJSON)
		w.setReady("a", false, startGrace-time.Second)
		w.setReady("a", true, time.Minute)
		w.setReady("a", false, notReadyGrace-2*time.Second)
		w.setReady("a", true, time.Minute)
		w.change(func() { w.reason = "draining" }, 0)
		w.setReady("a", false, long)
		w.setReady("a", true, time.Minute)
		w.want()

		w.change(func() { w.reason, w.storeDown = "store: down", true }, 0)
		w.setState(true, false)
		w.report("eve", "")
		w.setReady("a", false, long)
		w.want(`"node":"a","reasons":["store: down"]`)
		w.change(func() { w.storeDown = false }, 0)
		w.setReady("a", true, time.Minute)
		w.want("node.ready", "board.closed", "reports.created")

		w.setReady("a", false, long)
		a.stop()
		a = w.start("a", toJSON)
		w.setReady("a", false, long)
		w.setReady("a", true, time.Minute)
		a.stop()
		w.start("a", toJSON)
		w.pass(time.Minute)
		w.want("node.not_ready", "node.ready")
	})
}

// A failing backup is announced once, and so is its recovery. A restart in between adds no message.
func TestBackupAlarm(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		set := func(b board.BackupStatus) { w.change(func() { w.backup = &b }, long) }
		a := w.start("a", toJSON)
		set(board.BackupStatus{Copied: true, Error: "one attempt failed"})
		w.want()
		set(board.BackupStatus{Copied: true, Failing: true, Error: "down"})
		w.want(`"node":"a","reasons":["down"]`)
		a.stop()
		set(board.BackupStatus{})
		w.start("a", toJSON)
		w.pass(time.Minute)
		set(board.BackupStatus{Failing: true})
		w.want()
		set(board.BackupStatus{Copied: true})
		set(board.BackupStatus{Copied: true, Failing: true})
		w.want("backup.recovered", "backup.failing")
	})
}

func TestOthersAnnounceADeadNode(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start("a", toDiscord)
		w.start("b", toDiscord)
		c := w.start("c", toDiscord)
		w.join("d") // has no notifier, so it cannot sign off
		w.pass(time.Minute)
		c.stop()
		w.remove("d", notReadyGrace/2)
		w.join("d")
		w.pass(long)
		w.start("c", toDiscord)
		w.pass(time.Minute)
		w.want()

		w.remove("d", long)
		w.want("node `d` is not ready")
		w.join("d")
		w.pass(long)
		w.want("node `d` is ready again")
	})
}

func answering(status int, body string, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(header); i += 2 {
			w.Header().Set(header[i], header[i+1])
		}
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func hanging(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func (n node) counted(name, result string) float64 {
	registry := prometheus.NewRegistry()
	registry.MustRegister(n.metrics.messages.WithLabelValues(name, result))
	families, _ := registry.Gather()
	return families[0].GetMetric()[0].GetCounter().GetValue()
}

func TestFailingReceivers(t *testing.T) {
	for _, c := range []struct {
		source   Source
		answer   http.HandlerFunc
		attempts int
		warning  string
		gone     bool
	}{
		{toJSON, hanging, 5, "did not answer within 15s", false},
		{toJSON, answering(503, ""), 5, "answered 503", false},
		{toJSON, answering(404, "Cannot POST /"+token), 5, "answered 404", false},
		{toJSON, answering(307, "", "Location", "https://bot.example/"+token+"/"), 1, "redirects are not followed", false},
		{toJSON, answering(410, ""), 1, "no longer exists", true},
		{toDiscord, answering(429, ""), 5, "too many requests", false},
		{toDiscord, answering(400, `{"code": 220001}`), 1, "code 220001", false},
		{toDiscord, answering(404, `{"code": 10015}`), 1, "no longer exists", true},
		{toSlack, answering(410, "channel_is_archived"), 1, "(channel_is_archived), so its channel is archived", false},
	} {
		inWorld(t, func(t *testing.T, w *world) {
			w.answer = c.answer
			n := w.start("a", c.source)
			w.setState(true, false)
			w.pass(long)
			got, warnings, name := w.take(), strings.Join(n.Warnings(), ""), (*n.watchers.Load())[0].receiver.Name
			if len(got) != c.attempts || !strings.Contains(warnings, c.warning) || strings.Contains(warnings, token) || !strings.Contains(w.log.String(), c.warning) {
				t.Fatalf("%q: %d attempts, the warning %q, the log %s", c.warning, len(got), warnings, w.log.String())
			}
			if got[0].header.Get("Webhook-Id") != got[len(got)-1].header.Get("Webhook-Id") {
				t.Errorf("%q: a retry has another ID", c.warning)
			}
			if n.counted(name, resultDropped) != 1 || n.counted(name, resultRetried) != float64(c.attempts-1) {
				t.Errorf("%q: wrong counts", c.warning)
			}
			w.change(func() { w.answer = nil }, 0)
			w.setState(false, false)
			w.pass(time.Minute)
			if got := w.take(); (len(got) == 0) != c.gone || (len(n.Warnings()) == 1) != c.gone {
				t.Errorf("%q: afterwards %d requests, and the warnings %q", c.warning, len(got), n.Warnings())
			}
		})
	}
}

func TestAskedWaitsAreKept(t *testing.T) {
	for _, c := range []struct {
		answer http.HandlerFunc
		want   time.Duration
	}{
		{answering(429, "", "Retry-After", "1337"), 1337 * time.Second},
		{answering(503, "", "Retry-After", "Sat, 01 Jan 2000 00:10:01 GMT"), 10 * time.Minute}, // synctest's clock begins at midnight
		{answering(429, "", "Retry-After", "1e300"), retryAfterMax},
		{answering(429, "", "Retry-After", "NaN"), retryPauses[0]},
		{answering(200, "", "X-RateLimit-Remaining", "0", "X-RateLimit-Reset-After", "7.5"), 7500 * time.Millisecond},
		{answering(200, "", "X-RateLimit-Remaining", "4", "X-RateLimit-Reset-After", "7.5"), requestGap},
	} {
		inWorld(t, func(t *testing.T, w *world) {
			w.answer = c.answer
			w.start("a", toDiscord)
			w.setState(true, false)
			w.setState(false, false)
			w.pass(c.want + 2*pollEvery)
			if got := w.take(); got[1].at.Sub(got[0].at) != c.want {
				t.Errorf("waited %v, want %v", got[1].at.Sub(got[0].at), c.want)
			}
		})
	}
}

func TestDeadReceiverDelaysNobody(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.answer = func(rw http.ResponseWriter, r *http.Request) {
			if r.URL.Host == "discord.com" {
				hanging(rw, r)
			}
		}
		n := w.start("a", Source{Text: discordURL + " " + slackURL})
		w.setState(true, false)
		w.pass(pollEvery)
		w.want("closed", "closed")
		w.setState(false, false)
		w.pass(pollEvery)
		w.want("opened")
		before := time.Now()
		if n.stop(); time.Since(before) > flushTimeout {
			t.Errorf("the node stopped after %v", time.Since(before))
		}
	})
}

func TestFileIsReloaded(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		file := filepath.Join(w.dir, "webhooks")
		write := func(text string) {
			testfile.Write(t, file, text)
			w.pass(time.Minute)
		}
		write(discordURL)
		w.start("a", Source{File: file})
		write("[" + slackURL)
		w.setState(true, false)
		w.pass(time.Minute)
		w.want("content")
		write(discordURL + " " + slackURL)
		w.want("blocks") // Discord has had it
		if !strings.Contains(w.log.String(), "the old list stays") {
			t.Errorf("the log has no warning: %s", w.log.String())
		}
	})
}
