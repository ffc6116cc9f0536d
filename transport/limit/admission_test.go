package limit

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestAdmissionRefusesQuicklyAndAdvisesLongerWaitsIfTheOverloadLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		processors := make(chan struct{})
		a := NewAdmission(func() { <-processors })
		for range admittedPerRound {
			go a.Admit(t.Context())
		}
		synctest.Wait()
		wantRefusal := func(when string, want time.Duration) {
			t.Helper()
			start := time.Now()
			if got, admitted := a.Admit(t.Context()); admitted || got != want || time.Since(start) != admissionWaitMax {
				t.Errorf("%s: admitted %v after %v, retry after %v; want a refusal that advises %v", when, admitted, time.Since(start), got, want)
			}
		}

		for range spikeMax/admissionWaitMax + 1 {
			wantRefusal("during a spike", spikeRetry)
		}
		wantRefusal("after the spike", overloadRetry)
		time.Sleep(spikeMax)
		wantRefusal("in the next spike", spikeRetry)

		time.AfterFunc(admissionWaitMax/2, func() { close(processors) })
		if _, admitted := a.Admit(t.Context()); !admitted {
			t.Error("a waiting request was refused, although the processors caught up in time")
		}
	})
}

func TestAdmissionSlowsDownOnlyWhileAnOverloadLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rounds := 0
		a := NewAdmission(func() { rounds++ })
		wantRounds := func(when string, want int) {
			t.Helper()
			rounds = 0
			if _, admitted := a.Admit(t.Context()); !admitted || rounds != want {
				t.Errorf("%s: admitted %v after %d rounds, want %d rounds", when, admitted, rounds, want)
			}
		}

		wantRounds("before any refusal", 1)
		for a.refuse(time.Now()) == spikeRetry {
			wantRounds("during a spike", 1)
			time.Sleep(time.Second)
		}
		wantRounds("after the spike", overloadRounds)
		time.Sleep(spikeMax + time.Second)
		wantRounds("after the overload", 1)
	})
}
