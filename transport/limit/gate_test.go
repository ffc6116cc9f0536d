package limit

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// fill takes free slots, and returns the functions that give them back.
func fill(t *testing.T, g *Gate, class Class, count int) (leaves []func()) {
	t.Helper()
	start := time.Now()
	for range count {
		leave, ok := g.Enter(t.Context(), class)
		if !ok || time.Since(start) > 0 {
			t.Fatalf("request %d got a slot: %v, after %v; want one at once", len(leaves), ok, time.Since(start))
		}
		leaves = append(leaves, leave)
	}
	return leaves
}

func TestGateServesPlacementsFirstAndStarvesNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		leaves := fill(t, &g, Placing, GateSlots)
		served := make(chan Class, 4*48)
		for _, class := range []Class{Other, Connecting, Staff, Placing} {
			for range 48 {
				go func() {
					if _, ok := g.Enter(t.Context(), class); ok {
						served <- class
					}
				}()
			}
			synctest.Wait()
		}
		serve := func(count int) (byClass [classCount]int) {
			for range count {
				leaves[0]()
				leaves = leaves[1:]
				byClass[<-served]++
			}
			return byClass
		}
		if got, want := serve(32), [...]int{16, 4, 8, 4}; got != want {
			t.Errorf("while all classes wait, got %v slots, want %v", got, want)
		}
		serve(64) // the last placements
		if got, want := serve(32), [...]int{0, 20, 8, 4}; got != want {
			t.Errorf("while no placement waits, got %v slots, want %v", got, want)
		}
	})
}

func TestGateServesEachClassInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		leaves := fill(t, &g, Placing, GateSlots)
		served := make(chan int)
		for n := range 3 {
			go func() {
				g.Enter(t.Context(), Other)
				served <- n
			}()
			synctest.Wait()
		}
		var order []int
		for _, leave := range leaves[:3] {
			leave()
			order = append(order, <-served)
		}
		if !slices.IsSorted(order) {
			t.Errorf("got the order %v, want the oldest request first", order)
		}
	})
}

func TestGateRefusesAfterAShortWaitAndAtOnceIfTheQueueIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		fill(t, &g, Placing, GateSlots) // the store has stalled, so nobody leaves
		start := time.Now()
		refusedAfter := make(chan time.Duration, GateQueueMax)
		for range GateQueueMax {
			go func() {
				if _, ok := g.Enter(t.Context(), Placing); !ok {
					refusedAfter <- time.Since(start)
				}
			}()
		}
		synctest.Wait()
		if _, ok := g.Enter(t.Context(), Placing); ok || time.Since(start) > 0 {
			t.Errorf("beyond the queue: got a slot: %v, after %v; want a refusal at once", ok, time.Since(start))
		}
		leavesEarly, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, ok := g.Enter(leavesEarly, Staff); ok || g.Waiting() != GateQueueMax {
			t.Errorf("a client that has left got a slot: %v, or still waits", ok)
		}
		for range GateQueueMax - GateSlots { // the others have got the slots that expired
			if after := <-refusedAfter; after != GateWaitMax {
				t.Fatalf("got a refusal after %v, want %v", after, GateWaitMax)
			}
		}
		time.Sleep(placingHoldMax)
		fill(t, &g, Placing, GateSlots) // no refusal has cost a slot
	})
}

func TestTheStaffAndViewersGetInWhilePlacementsAreStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		fill(t, &g, Placing, GateSlots)
		var requests sync.WaitGroup
		for range GateQueueMax {
			requests.Go(func() { g.Enter(t.Context(), Placing) })
		}
		synctest.Wait()
		for _, class := range []Class{Staff, Connecting, Other} {
			requests.Go(func() {
				if _, ok := g.Enter(t.Context(), class); !ok {
					t.Errorf("class %d was refused", class)
				}
			})
		}
		requests.Wait()
	})
}

func TestSlowRequestsDelayNoPlacementAndLoseTheirSlotsOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		leaves := fill(t, &g, Other, otherSlotsMax)
		start := time.Now()
		leave, ok := g.Enter(t.Context(), Other)
		if !ok || time.Since(start) != holdMax {
			t.Fatalf("got a slot: %v, after %v; want one after %v", ok, time.Since(start), holdMax)
		}
		synctest.Wait()
		for _, leave := range append(leaves, leave, leave) {
			leave()
		}
		fill(t, &g, Other, otherSlotsMax)
		fill(t, &g, Placing, GateSlots-otherSlotsMax)
		start = time.Now()
		if g.Enter(t.Context(), Placing); time.Since(start) == 0 {
			t.Error("the gate has gained a slot")
		}
	})
}
