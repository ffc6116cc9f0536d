package cassandra

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gocql/gocql"
)

// errNoSession is wrapped by the error of a session that did not open. The list of hosts completes its text.
var errNoSession = errors.New("cassandra: cannot use any of")

// explainOpenError says why a session did not open. The driver's error err names no address, and at most the cause for
// the last host. So explainOpenError lists the cause for each address, and adds err only if it says something new.
func (c *driverSession) explainOpenError(err error) string {
	causes := c.connectFailures()
	driverCause := c.cfg.explainConnectError(err)
	isListed := slices.ContainsFunc(causes, func(cause string) bool { return strings.HasSuffix(cause, driverCause) })
	if !isListed {
		causes = slices.Insert(causes, 0, driverCause)
	}
	return strings.Join(causes, "; ")
}

// connectFailures lists the addresses that cannot be reached, each with its cause.
func (c *driverSession) connectFailures() []string {
	var causes []string
	for address, err := range c.addresses.allFailures() {
		cause := c.cfg.explainConnectError(err)
		if !strings.Contains(cause, address) {
			cause = address + ": " + cause
		}
		causes = append(causes, cause)
	}
	slices.Sort(causes)
	return causes
}

// connectHints maps parts of the driver's error messages to advice. The driver has no typed errors for these.
var connectHints = []struct{ match, hint string }{
	{"authentication required", "give --cassandra-user and its password"},
	{"password are incorrect", "check --cassandra-user and its password"},
	{authReadFailedText, "too few replicas of system_auth answer: start the other Cassandra nodes"},
	{
		"does not look like a TLS handshake",
		"the host does not use TLS: omit --cassandra-tls and --cassandra-ca, or enable TLS there",
	},
	{"unknown authority", "the host's certificate is not signed by the authority in --cassandra-ca"},
	{"x509: certificate is valid for", "set --cassandra-server-name to the name in the host's certificate"},
	{"cannot validate certificate for", "set --cassandra-server-name to the name in the host's certificate"},
	{"certificate required", "the host asks for a certificate: give --cassandra-cert and --cassandra-key"},
	{"remote error: tls", "the host aborted the handshake: check --cassandra-cert and the host's log"},
}

// resetHint is the advice when a host closes a plaintext connection immediately.
const resetHint = "if the host requires TLS, give --cassandra-tls or --cassandra-ca"

// driverErrorPrefixes are in the order in which the driver nests its errors. So "gocql: " appears twice.
var driverErrorPrefixes = []string{
	"gocql: ", "unable to create session: ", "unable to connect to initial hosts: ", "gocql: ",
}

// explainConnectError strips the driver's prefixes from an error, and adds advice if it has any.
func (c *Config) explainConnectError(err error) string {
	text := oneLine(err.Error())
	for _, prefix := range driverErrorPrefixes {
		text = strings.TrimPrefix(text, prefix)
	}
	for _, h := range connectHints {
		if strings.Contains(text, h.match) {
			return text + ": " + h.hint
		}
	}
	closedByHost := strings.HasSuffix(text, "EOF") || strings.Contains(text, "reset by peer") ||
		strings.Contains(text, "forcibly closed") // the wording of Windows
	if closedByHost && !c.TLS {
		return text + ": " + resetHint
	}
	return text
}

// withHost adds the host's address to the error of a request. If no host had a connection, it adds the reasons.
func (c *driverSession) withHost(err error) error {
	if errors.Is(err, gocql.ErrNoConnections) {
		causes := strings.Join(c.connectFailures(), "; ")
		return fmt.Errorf("%w: %s", err, cmp.Or(causes, "connecting to "+addressesOf(c.hosts.all())))
	}
	if address, found := c.policy.hostThatFailedWith(err); found {
		return fmt.Errorf("host %s: %w", address, err)
	}
	return err
}

// withHostInOneLine is like withHost, but the error's text has no line breaks.
func (c *driverSession) withHostInOneLine(err error) error { return oneLineError{c.withHost(err)} }

// oneLineError wraps an error, and prints it in one line.
type oneLineError struct{ cause error }

func (e oneLineError) Error() string { return oneLine(e.cause.Error()) }

func (e oneLineError) Unwrap() error { return e.cause }

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
