package cassandra

import (
	"context"
	"crypto/tls"
	"errors"

	"github.com/gocql/gocql"
)

// Values of store.AvoidedHost.Cause.
const (
	causeSilent      = "does not answer"
	causeCutOff      = "cannot reach the other Cassandra nodes"
	causeSlow        = "is slow"
	causeOverloaded  = "is overloaded"
	causeCertificate = "has a certificate that placed cannot verify"
	causeClock       = "has a wrong clock"
	causeErrors      = "answers with errors"
)

// causeOf returns the cause for which a host is blamed if a request to it fails with err.
func causeOf(err error) string {
	if errors.Is(err, errWrongClock) {
		return causeClock
	}
	if _, refused := errors.AsType[*tls.CertificateVerificationError](err); refused {
		return causeCertificate
	}
	code, answered := errorCode(err)
	if !answered {
		return causeSilent
	}
	switch code {
	case gocql.ErrCodeUnavailable, gocql.ErrCodeReadTimeout, gocql.ErrCodeWriteTimeout:
		return causeCutOff
	case gocql.ErrCodeOverloaded:
		return causeOverloaded
	}
	return causeErrors
}

// probeTimedOut reports whether a probe failed because placed, the driver or Cassandra stopped waiting.
func probeTimedOut(err error) bool {
	if code, answered := errorCode(err); answered {
		return code == gocql.ErrCodeReadTimeout || code == gocql.ErrCodeWriteTimeout
	}
	// Without a connection, the probe failed at once. But its error may also wrap the timeout of an earlier dial.
	if errors.Is(err, gocql.ErrNoConnections) {
		return false
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, gocql.ErrTimeoutNoResponse)
}
