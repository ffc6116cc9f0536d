package cassandra

import (
	"errors"
	"io"
	"net"
	"slices"
	"strings"

	"github.com/gocql/gocql"
)

// temporaryCodes are Cassandra's answers while hosts are down, starting or busy.
var temporaryCodes = []int{
	gocql.ErrCodeUnavailable, gocql.ErrCodeOverloaded, gocql.ErrCodeBootstrapping,
	gocql.ErrCodeReadTimeout, gocql.ErrCodeWriteTimeout, gocql.ErrCodeCASWriteUnknown,
}

// unreachableErrors mean that the driver has no working connection to Cassandra.
var unreachableErrors = []error{
	errNoSession, io.EOF, io.ErrUnexpectedEOF,
	gocql.ErrConnectionClosed, gocql.ErrNoConnections, gocql.ErrNoConnectionsStarted,
}

// IsTemporary reports whether Open or a read has failed because Cassandra was unreachable, busy or without a quorum.
// It is also true for any session that did not open, even because of a wrong address or password.
// It is false for a missing permission, a missing table and damaged data.
func IsTemporary(err error) bool {
	_, isNetwork := errors.AsType[net.Error](err)
	isUnreachable := slices.ContainsFunc(unreachableErrors, func(target error) bool { return errors.Is(err, target) })
	return isNetwork || isUnreachable || IsBusy(err)
}

// IsBusy reports whether Cassandra has accepted the connection, but has not carried out a request in time, or lacks a
// quorum. Unlike IsTemporary, it is false for a wrong address or password.
func IsBusy(err error) bool {
	if code, answered := errorCode(err); answered {
		return slices.Contains(temporaryCodes, code)
	}
	return errors.Is(err, gocql.ErrTimeoutNoResponse) || errors.Is(err, gocql.ErrNoStreams)
}

// authReadFailedText begins Cassandra's message if it cannot read a password or a permission from system_auth.
const authReadFailedText = "Unable to perform auth"

// errorCode returns the code of the error with which Cassandra has answered. answered is false for all other errors.
//
// One code is corrected. If Cassandra cannot read system_auth, it answers as if the password were wrong or a
// permission were missing. Only its message names the real cause, and errorCode returns the code of that cause.
func errorCode(err error) (code int, answered bool) {
	if err == nil {
		return 0, false
	}
	_, cause, _ := strings.Cut(err.Error(), authReadFailedText)
	switch {
	case strings.Contains(cause, "Cannot achieve consistency level"):
		return gocql.ErrCodeUnavailable, true
	case strings.Contains(cause, "Operation timed out"):
		return gocql.ErrCodeReadTimeout, true
	}
	answer, answered := errors.AsType[gocql.RequestError](err)
	if !answered {
		return 0, false
	}
	return answer.Code(), true
}
