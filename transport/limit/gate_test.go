package limit

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// fill takes all slots, and returns the functions that give them back.
func fill(t *testing.T, g *Gate, class Class) (leaves []func()) {
	t.Helper()
	start := time.Now()
	for range GateSlots {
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
		leaves := fill(t, &g, Placing)
		served := make(chan Class, 3*100)
		for _, class := range []Class{Other, Staff, Placing} {
			for range 100 {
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
		if got, want := serve(80), [...]int{60, 10, 10}; got != want {
			t.Errorf("while all classes wait, got %v slots, want %v", got, want)
		}
		serve(56) // the last placements
		if got, want := serve(80), [...]int{0, 70, 10}; got != want {
			t.Errorf("while no placement waits, got %v slots, want %v", got, want)
		}
	})
}

func TestGateServesEachClassInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		leaves := fill(t, &g, Placing)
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
		leaves := fill(t, &g, Placing)
		wantRefusal := func(ctx context.Context, class Class, after time.Duration) {
			start := time.Now()
			if _, ok := g.Enter(ctx, class); ok || time.Since(start) != after {
				t.Errorf("class %d got a slot: %v, after %v; want a refusal after %v", class, ok, time.Since(start), after)
			}
		}
		for range GateQueueMax {
			go wantRefusal(t.Context(), Placing, GateWaitMax)
		}
		synctest.Wait()
		wantRefusal(t.Context(), Placing, 0)

		leavesEarly, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		wantRefusal(leavesEarly, Staff, time.Millisecond)
		wantRefusal(t.Context(), Staff, GateWaitMax) // the placements have not filled its queue
		if n := g.Waiting(); n != 0 {
			t.Errorf("%d refused requests still wait", n)
		}

		for _, leave := range leaves {
			leave()
		}
		fill(t, &g, Placing) // no refusal has cost a slot
	})
}

func TestSlowRequestsLoseTheirSlotsOnlyOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var g Gate
		slow := fill(t, &g, Other)
		start := time.Now()
		leave, ok := g.Enter(t.Context(), Other)
		if !ok || time.Since(start) != holdMax {
			t.Fatalf("got a slot: %v, after %v; want one after %v", ok, time.Since(start), holdMax)
		}
		synctest.Wait()
		for _, leave := range append(slow, leave) {
			leave()
		}
		fill(t, &g, Placing)
		if _, ok := g.Enter(t.Context(), Placing); ok {
			t.Error("the gate has gained a slot")
		}
	})
}
