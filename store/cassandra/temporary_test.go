package cassandra

import (
	"fmt"
	"net"
	"testing"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
)

// codeError is an answer of Cassandra.
type codeError int

func (e codeError) Code() int       { return int(e) }
func (e codeError) Message() string { return e.Error() }
func (e codeError) Error() string   { return fmt.Sprintf("code %x", int(e)) }

// A restore stops for a temporary error, and goes on after any other.
func TestIsTemporary(t *testing.T) {
	for err, want := range map[error]bool{
		codeError(gocql.ErrCodeUnavailable):  true,
		codeError(gocql.ErrCodeReadTimeout):  true,
		gocql.ErrNoConnections:               true,
		net.ErrClosed:                        true,
		errNoSession:                         true,
		codeError(gocql.ErrCodeUnauthorized): false,
		codeError(gocql.ErrCodeInvalid):      false,
		codeError(gocql.ErrCodeReadFailure):  false,
		store.ErrCorrupt:                     false,
		store.ErrNotFound:                    false,
	} {
		if got := IsTemporary(oneLineError{err}); got != want {
			t.Errorf("%v: got %t, want %t", err, got, want)
		}
	}
}

// A node waits for a busy Cassandra for ever. With a wrong address or password, it must exit and say so.
func TestIsBusy(t *testing.T) {
	for err, want := range map[error]bool{
		codeError(gocql.ErrCodeUnavailable):  true,
		codeError(gocql.ErrCodeWriteTimeout): true,
		gocql.ErrTimeoutNoResponse:           true,
		errNoSession:                         false,
		codeError(gocql.ErrCodeCredentials):  false,
		codeError(gocql.ErrCodeUnauthorized): false,
		codeError(gocql.ErrCodeInvalid):      false,
	} {
		if got := IsBusy(oneLineError{err}); got != want {
			t.Errorf("%v: got %t, want %t", err, got, want)
		}
	}
}
