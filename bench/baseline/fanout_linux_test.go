package baseline

import (
	"testing"
)

func TestFanoutDeliversEveryFrame(t *testing.T) {
	result, err := Fanout(t.Context(), FanoutConfig{Connections: 30, FrameBytes: 100, Bursts: 2}, helperSink)
	if err != nil {
		t.Fatal(err)
	}
	if len(result.NsPerDelivery) != 2 || result.NsPerDelivery[0] <= 0 || result.Refused != 0 {
		t.Errorf("got %+v, want two timed bursts and no refusal", result)
	}
}

func TestBurstCountsFullSockets(t *testing.T) {
	fanout, sinks, err := OpenRawFanout(t.Context(), 2, helperSink)
	if err != nil {
		t.Fatal(err)
	}
	defer fanout.Close()
	defer sinks.Close()
	if err := sinks.StopReading(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	frame := make([]byte, 1<<20)
	for range 64 { // 64 MiB fill the buffers of a socket that nobody reads
		if result := fanout.Burst(frame); result.Refused > 0 {
			return
		}
	}
	t.Fatal("a socket that nobody reads took 64 MiB")
}
