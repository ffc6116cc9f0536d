package node

import (
	"errors"
	"net"
	"net/url"
	"os"
	"syscall"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// TestWindowsErrorsGetAdvice: Windows has its own numbers and words for the errors of sockets.
func TestWindowsErrorsGetAdvice(t *testing.T) {
	failure := func(number syscall.Errno) error { return &net.OpError{Err: os.NewSyscallError("socket", number)} }
	for want, err := range map[string]error{
		"Is another placed running?": ListenError("--listen", ":8080", failure(10048)),
		"does not have the address":  ListenError("--listen", ":8080", failure(10049)),
		"Is placed running?":         &url.Error{URL: "http://localhost:8081", Err: failure(10061)},
		"nobody listens at 127.0.0.1:9042": errors.New(
			"dial tcp 127.0.0.1:9042: connectex: No connection could be made because the target machine actively refused it."),
	} {
		wantContains(t, terminal.ErrorText(err), want)
	}
}
