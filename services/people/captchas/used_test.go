package captchas

import (
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

func wantFirst(t *testing.T, node *UsedTokens, token string, want bool) {
	t.Helper()
	first, err := node.MarkUsed(t.Context(), token)
	if first != want || err != nil {
		t.Errorf("the token %q: got %t and %v, want %t", token, first, err, want)
	}
}

// tokensOfOneRow returns different tokens that share a row.
func tokensOfOneRow(count int) (store.ClaimKey, []string) {
	shared, _ := locate("0")
	var tokens []string
	for n := 0; len(tokens) < count; n++ {
		token := strconv.Itoa(n)
		if row, _ := locate(token); row == shared {
			tokens = append(tokens, token)
		}
	}
	return shared, tokens
}

// onCommits returns a script that gives the first commits these outcomes.
func onCommits(outcomes ...mem.Outcome) mem.Script {
	return func(call mem.Call) mem.Outcome {
		if call.Op != mem.OpCommit || len(outcomes) == 0 {
			return mem.Normal()
		}
		next := outcomes[0]
		outcomes = outcomes[1:]
		return next
	}
}

// Several nodes get copies of several tokens at once, and all of them compete for one row.
func TestEachTokenPassesOnOneNode(t *testing.T) {
	const nodes = 4
	data := mem.NewData()
	_, tokens := tokensOfOneRow(8)
	passed := make([]atomic.Int64, len(tokens))
	var calls sync.WaitGroup
	for range nodes {
		node := NewUsedTokens(mem.NewShared(data))
		for i, token := range tokens {
			calls.Go(func() {
				first, err := node.MarkUsed(t.Context(), token)
				if err != nil {
					t.Error(err)
				}
				if first {
					passed[i].Add(1)
				}
			})
		}
	}
	calls.Wait()
	for i, token := range tokens {
		if got := passed[i].Load(); got != 1 {
			t.Errorf("the token %q has passed %d times, want once", token, got)
		}
	}
}

// Another node writes the same token between this node's read and its write, whose answer is then lost or not.
func TestSlowerNodeLoses(t *testing.T) {
	for _, outcome := range []mem.Outcome{mem.Normal(), mem.UnknownApplied(), mem.UnknownDropped()} {
		data := mem.NewData()
		slow, fast := mem.NewShared(data), NewUsedTokens(mem.NewShared(data))
		overtake := sync.OnceFunc(func() { wantFirst(t, fast, "token", true) })
		script := onCommits(outcome)
		slow.SetScript(func(call mem.Call) mem.Outcome {
			if call.Op == mem.OpCommit {
				overtake()
			}
			return script(call)
		})
		wantFirst(t, NewUsedTokens(slow), "token", false)
	}
}

// A visitor must not hear that their token was used before, when it was their own request that used it.
func TestUnknownOutcomeIsNoEarlierUse(t *testing.T) {
	for name, outcome := range map[string]mem.Outcome{
		"applied": mem.UnknownApplied(),
		"dropped": mem.UnknownDropped(),
		"late":    mem.AppliedLate(0),
	} {
		t.Run(name, func(t *testing.T) {
			st := mem.New()
			st.SetScript(onCommits(outcome))
			node := NewUsedTokens(st)
			wantFirst(t, node, "token", true)
			wantFirst(t, node, "token", false)
		})
	}
}

func TestFailingStoreIsAnError(t *testing.T) {
	lost := mem.UnknownDropped()
	for want, script := range map[error]mem.Script{
		store.ErrFull:    onCommits(mem.Refuse(store.ErrFull)),
		store.ErrUnknown: onCommits(lost, lost, lost),
		store.ErrClosed:  func(mem.Call) mem.Outcome { return mem.Refuse(store.ErrClosed) },
	} {
		st := mem.New()
		st.SetScript(script)
		first, err := NewUsedTokens(st).MarkUsed(t.Context(), "token")
		if first || !errors.Is(err, want) {
			t.Errorf("got %t and %v, want %v", first, err, want)
		}
	}
}

// A full row refuses nobody, and stays small enough for a restore. That of 0.4.0 writes 48 rows in one commit.
func TestFullRowEvictsItsOldestToken(t *testing.T) {
	st := mem.New()
	node := NewUsedTokens(st)
	row, tokens := tokensOfOneRow(usesPerRow + 1)
	for _, token := range tokens {
		wantFirst(t, node, token, true)
	}
	for _, token := range tokens[1:] {
		wantFirst(t, node, token, false)
	}
	wantFirst(t, node, tokens[0], true)
	value, err := row.Read(t.Context(), st)
	if err != nil || len(value) != usesPerRow*useBytes || 48*len(value) > store.CommitRowBytesMax {
		t.Errorf("the row has %d bytes: %v", len(value), err)
	}
}
