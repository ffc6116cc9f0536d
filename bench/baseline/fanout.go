package baseline

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

// fanoutEvery is the time between two bursts: the tick of placed.
const fanoutEvery = 100 * time.Millisecond

// BurstResult is one frame sent to every connection.
type BurstResult struct {
	Sent    int           // connections that took the whole frame
	Refused int           // connections whose buffer was full or that had ended
	CPU     time.Duration // of the loop's thread, the kernel's part included
}

// PerDelivery is the CPU time of one delivery, in nanoseconds.
func (b BurstResult) PerDelivery() float64 {
	if b.Sent == 0 {
		return 0
	}
	return float64(b.CPU) / float64(b.Sent)
}

// FanoutConfig describes a series of bursts.
type FanoutConfig struct {
	Connections int
	FrameBytes  int
	Bursts      int           // not counting one warm-up burst
	Every       time.Duration // between bursts; at least fanoutEvery
}

// FanoutResult is a series of bursts.
type FanoutResult struct {
	NsPerDelivery []float64 // CPU time, one value per burst
	Refused       int       // sends that found a full buffer
}

// Fanout repeatedly sends one frame to many raw sockets. The receivers are copies of this binary, started with sinkArgs. It fails if
// they miss a byte.
func Fanout(ctx context.Context, config FanoutConfig, sinkArgs ...string) (FanoutResult, error) {
	fanout, sinks, err := OpenRawFanout(ctx, config.Connections, sinkArgs...)
	if err != nil {
		return FanoutResult{}, err
	}
	defer sinks.Close()
	defer fanout.Close()
	return runBursts(ctx, config, fanout, sinks)
}

// runBursts runs the bursts over sockets that are open already.
func runBursts(ctx context.Context, config FanoutConfig, fanout *RawFanout, sinks *Sinks) (FanoutResult, error) {
	var result FanoutResult
	frame := make([]byte, config.FrameBytes)
	before, err := sinks.Stats(ctx)
	if err != nil {
		return result, err
	}
	want := before.Bytes
	for burst := range config.Bursts + 1 {
		next := time.Now().Add(max(fanoutEvery, config.Every))
		sent := fanout.Burst(frame)
		want += int64(sent.Sent) * int64(len(frame))
		arriveCtx, cancel := context.WithTimeout(ctx, deliveryTimeout)
		err := sinks.awaitBytes(arriveCtx, want)
		cancel()
		if err != nil {
			return result, fmt.Errorf("burst %d: %w", burst, err)
		}
		if burst > 0 {
			result.NsPerDelivery = append(result.NsPerDelivery, sent.PerDelivery())
			result.Refused += sent.Refused
		}
		if err := measure.TimerWait(ctx, next); err != nil {
			return result, err
		}
	}
	return result, nil
}

const deliveryTimeout = 20 * time.Second
