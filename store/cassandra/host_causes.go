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

// causeOf says what an error reveals about the host that was asked.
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

func probeTimedOut(err error) bool {
	if code, answered := errorCode(err); answered {
		return code == gocql.ErrCodeReadTimeout || code == gocql.ErrCodeWriteTimeout
	}
	if errors.Is(err, gocql.ErrNoConnections) { // it failed at once, even if the attempt to connect had timed out
		return false
	}
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, gocql.ErrTimeoutNoResponse)
}
