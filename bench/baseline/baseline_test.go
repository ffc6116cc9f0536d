package baseline

import (
	"os"
	"testing"
	"time"
)

// Arguments that make this test binary run as a helper process.
const (
	helperEcho = "helper-echo-server"
	helperSink = "helper-sink"
)

func TestMain(m *testing.M) {
	var err error
	switch {
	case len(os.Args) > 1 && os.Args[1] == helperEcho:
		err = ServeEcho(os.Stdin, os.Stdout, FixedAnswer(AnswerBytes))
	case len(os.Args) > 1 && os.Args[1] == helperSink:
		err = RunSink(os.Stdin, os.Stdout)
	default:
		os.Exit(m.Run())
	}
	if err != nil {
		println(err.Error())
		os.Exit(1)
	}
}

func TestEchoMeasuresRoundTrips(t *testing.T) {
	config := EchoConfig{
		Sessions: 20, PlaceBytes: PlaceBytes, AnswerBytes: AnswerBytes,
		Warmup: 50 * time.Millisecond, Duration: 250 * time.Millisecond,
	}
	result, err := Echo(t.Context(), config, helperEcho)
	if err != nil {
		t.Fatal(err)
	}
	if result.Latency.Count < 1 || result.Latency.P50 <= 0 {
		t.Fatalf("%d round trips with a median of %v", result.Latency.Count, result.Latency.P50)
	}
	if want := float64(result.Latency.Count) / 0.25; result.PerSecond != want {
		t.Errorf("%v round trips per second, want %v: the warm-up must not count", result.PerSecond, want)
	}
	config.AnswerBytes++
	if _, err := Echo(t.Context(), config, helperEcho); err == nil {
		t.Error("answers of the wrong size went unnoticed")
	}
}

func TestFsyncSamples(t *testing.T) {
	summary, err := Fsync(t.Context(), t.TempDir())
	if err != nil || summary.Count != fsyncSamples {
		t.Fatalf("%d samples, error %v; want %d", summary.Count, err, fsyncSamples)
	}
}

func TestBestStep(t *testing.T) {
	if _, ok := BestStep(nil); ok {
		t.Error("BestStep(nil) found a step")
	}
	best, ok := BestStep([]CassandraStep{{Concurrency: 1, PerSecond: 300}, {Concurrency: 8, PerSecond: 900}, {Concurrency: 64, PerSecond: 700}})
	if !ok || best.Concurrency != 8 {
		t.Errorf("got %+v, want concurrency 8", best)
	}
}

// With a measured time of one nanosecond, the loop meets what a long stall causes: the time is over
// before the first request.
func TestNoRunIsEmpty(t *testing.T) {
	config := EchoConfig{Sessions: 3, PlaceBytes: PlaceBytes, AnswerBytes: AnswerBytes, Duration: 1}
	echo, err := Echo(t.Context(), config, helperEcho)
	if err != nil || echo.Latency.Count != 3 {
		t.Errorf("got %d round trips and error %v, want one for each of 3 sessions", echo.Latency.Count, err)
	}
}
