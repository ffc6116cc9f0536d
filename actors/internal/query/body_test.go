package query

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/feed"
)

// A feed that lags by more than FeedTimeout answers only readers who have left. If nobody else got those answers,
// every visitor would be told that the board is loading.
func TestALateAnswerServesLaterReaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c bodyCache
		join := func(wantAsk bool) *bodyRequest {
			t.Helper()
			request, mustAsk := c.join()
			if mustAsk != wantAsk {
				t.Errorf("the reader must ask the feed: %v, want %v", mustAsk, wantAsk)
			}
			return request
		}
		answer := func(tick uint64) { c.finish(&cachedBody{PublishedBody: feed.PublishedBody{Tick: tick}}) }

		join(true)
		join(false)
		time.Sleep(FeedTimeout)
		later := join(true) // the feed may have crashed
		answer(1)           // to the first question
		<-later.answered
		answer(2) // to the second one, for which nobody waits any more
		if later.answer.Tick != 1 {
			t.Errorf("the later reader got the board of tick %d, want 1", later.answer.Tick)
		}

		select {
		case <-join(true).answered:
			t.Error("a new reader got an answer from before it came")
		default:
		}
	})
}
