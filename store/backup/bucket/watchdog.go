package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"
)

const (
	// folderStallTimeout ends a call to a folder that makes no progress for this long.
	folderStallTimeout = 30 * time.Second
	// folderCallsMax bounds the calls to a folder that run or hang, and so their threads. Further calls wait and fail.
	folderCallsMax = 32
)

// watchdog runs calls to a file system on their own goroutines, so that the callers can give up.
// Nothing can interrupt such a call, and a share whose server is off may never answer.
type watchdog struct {
	stall   time.Duration
	stalled error         // the error after stall
	slots   chan struct{} // has an element for each call that has not returned
}

func newWatchdog(root string) *watchdog {
	return &watchdog{
		stall:   folderStallTimeout,
		stalled: fmt.Errorf("%s does not answer in time. Check its disk, or the share's server and network", root),
		slots:   make(chan struct{}, folderCallsMax),
	}
}

// ended returns the error of a context that has ended. After a deadline, it also names the folder.
func (w *watchdog) ended(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("%w (%w)", w.stalled, ctx.Err())
	}
	return ctx.Err()
}

// start runs call on a goroutine, once there is a free slot.
func (w *watchdog) start(ctx context.Context, call func()) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	select {
	case w.slots <- struct{}{}:
	case <-time.After(w.stall):
		return w.stalled
	case <-ctx.Done():
		return w.ended(ctx)
	}
	go func() {
		defer func() { <-w.slots }()
		call()
	}()
	return nil
}

// watchedCall calls progress after each step. When its context ends, nobody waits for it any more.
type watchedCall[T any] func(ctx context.Context, progress func()) (T, error)

// watch returns the result of call. It gives up when ctx ends, or when call has not reported progress for too long.
func watch[T any](ctx context.Context, w *watchdog, call watchedCall[T]) (T, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var result, none T
	done, moved := make(chan error, 1), make(chan struct{}, 1)
	progress := func() {
		select {
		case moved <- struct{}{}:
		default:
		}
	}
	err := w.start(ctx, func() {
		var err error
		result, err = call(ctx, progress)
		done <- err
	})
	for err == nil {
		select {
		case err := <-done:
			return result, err
		case <-moved:
		case <-time.After(w.stall):
			err = w.stalled
		case <-ctx.Done():
			err = w.ended(ctx)
		}
	}
	return none, err
}

// stream returns a reader of what call writes. A Read gives up when ctx ends, or when it has waited for too long.
func (w *watchdog) stream(ctx context.Context, call func(io.Writer) error) (io.ReadCloser, error) {
	reader, writer := io.Pipe()
	stop := context.AfterFunc(ctx, func() { writer.CloseWithError(w.ended(ctx)) })
	err := w.start(ctx, func() {
		defer stop()
		writer.CloseWithError(call(writer))
	})
	if err != nil {
		stop()
		return nil, err
	}
	return watchedPipe{reader, writer, w}, nil
}

// watchedPipe is the result of watchdog.stream.
type watchedPipe struct {
	io.ReadCloser
	writer   *io.PipeWriter
	watchdog *watchdog
}

// Read implements io.Reader.
func (r watchedPipe) Read(p []byte) (int, error) {
	timer := time.AfterFunc(r.watchdog.stall, func() { r.writer.CloseWithError(r.watchdog.stalled) })
	defer timer.Stop()
	return r.ReadCloser.Read(p)
}

// lentReader lends a caller's reader to a call that may outlive the caller.
type lentReader struct {
	mu     sync.Mutex
	source io.Reader // nil after takeBack
}

// Read implements io.Reader.
func (r *lentReader) Read(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.source == nil {
		return 0, context.Canceled
	}
	return r.source.Read(p)
}

// takeBack waits for the current Read, and makes all later ones fail.
func (r *lentReader) takeBack() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.source = nil
}
