package baseline

import (
	"context"
	"fmt"
	"runtime"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	rawBacklog       = 4096
	rawAcceptSeconds = 20
)

// RawFanout is the cheapest way to send one frame to many sockets: a loop of non-blocking sends on bare file descriptors.
// It is not safe for concurrent use.
type RawFanout struct {
	listener int
	address  string
	conns    []int
}

// listenRaw listens on a free port of 127.0.0.1.
func listenRaw() (*RawFanout, error) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("raw fan-out: %w", err)
	}
	f := &RawFanout{listener: fd}
	if err := f.listen(); err != nil {
		f.Close()
		return nil, fmt.Errorf("raw fan-out: listen: %w", err)
	}
	return f, nil
}

func (f *RawFanout) listen() error {
	fd := f.listener
	if err := unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Sec: rawAcceptSeconds}); err != nil {
		return err
	}
	if err := unix.Bind(fd, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return err
	}
	if err := unix.Listen(fd, rawBacklog); err != nil {
		return err
	}
	name, err := unix.Getsockname(fd)
	if err != nil {
		return err
	}
	f.address = fmt.Sprintf("127.0.0.1:%d", name.(*unix.SockaddrInet4).Port)
	return nil
}

// Accept accepts the given number of connections.
func (f *RawFanout) Accept(connections int) error {
	for range connections {
		fd, err := accept(f.listener)
		if err != nil {
			return fmt.Errorf("raw fan-out: accept connection %d: %w", len(f.conns), err)
		}
		f.conns = append(f.conns, fd)
		if err := unix.SetsockoptInt(fd, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1); err != nil {
			return fmt.Errorf("raw fan-out: %w", err)
		}
	}
	return nil
}

// accept accepts one connection. It retries after signals, because the kernel does not restart a call that has a timeout.
func accept(listener int) (fd int, err error) {
	for {
		if fd, _, err = unix.Accept4(listener, unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC); err != unix.EINTR {
			return fd, err
		}
	}
}

// Burst sends the frame to every connection once, without waiting for any.
func (f *RawFanout) Burst(frame []byte) BurstResult {
	runtime.LockOSThread() // so that the thread's CPU time is this loop's alone
	defer runtime.UnlockOSThread()
	var result BurstResult
	before := threadCPU()
	for _, fd := range f.conns {
		// A raw system call bypasses the Go scheduler, which would otherwise hand off the processor during this loop.
		n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(frame))), uintptr(len(frame)),
			unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
		if errno == 0 && int(n) == len(frame) {
			result.Sent++
		} else {
			result.Refused++
		}
	}
	result.CPU = threadCPU() - before
	runtime.KeepAlive(frame)
	return result
}

func threadCPU() time.Duration {
	var now unix.Timespec
	// The clock exists on every Linux; getrusage would lag behind by a scheduler tick.
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now)
	return time.Duration(now.Nano())
}

// Close closes all sockets.
func (f *RawFanout) Close() {
	for _, fd := range append(f.conns, f.listener) {
		_ = unix.Close(fd)
	}
	f.listener, f.conns = -1, nil
}

// OpenRawFanout listens, starts the sinks and accepts all their connections.
func OpenRawFanout(ctx context.Context, connections int, sinkArgs ...string) (*RawFanout, *Sinks, error) {
	fanout, err := listenRaw()
	if err != nil {
		return nil, nil, err
	}
	accepted := make(chan error, 1)
	go func() { accepted <- fanout.Accept(connections) }()
	sinks, err := OpenSinks(ctx, SinkConfig{Addresses: []string{fanout.address}, Connections: connections}, sinkArgs...)
	acceptErr := <-accepted
	if err == nil {
		err = acceptErr
	}
	if err != nil {
		if sinks != nil {
			_ = sinks.Close()
		}
		fanout.Close()
		return nil, nil, fmt.Errorf("raw fan-out: %w", err)
	}
	return fanout, sinks, nil
}
