package cassandra

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/test/kit/testfile"
)

func TestUnreachableHost(t *testing.T) {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	cfg := DefaultConfig()
	cfg.Hosts = []string{l.Addr().String()}
	cfg.Timeout = timeoutMin
	_, err = Open(t.Context(), cfg) // the host accepts the connection but never replies
	wantErrorLine(t, err, cfg.Hosts[0])
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	cfg.Timeout = timeoutMax
	if _, err := Open(ctx, cfg); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("Open with a deadline: got %v, want DeadlineExceeded", err)
	}
	l.Close()
	_, err = Open(t.Context(), cfg)
	wantErrorLine(t, err, cfg.Hosts[0], "refused")
}

func TestInvalidConfig(t *testing.T) {
	ok := DefaultConfig()
	if err := ok.Validate(); err != nil {
		t.Fatalf("the default: %v", err)
	}
	for _, c := range []struct {
		wantText string
		set      func(*Config)
	}{
		{"no hosts", func(c *Config) { c.Hosts = nil }},
		{"host name is empty", func(c *Config) { c.Hosts = []string{"a", ""} }},
		{"Amazon Keyspaces", func(c *Config) { c.Hosts = []string{"cassandra.eu-west-1.amazonaws.com:9142"} }},
		{"Amazon Keyspaces", func(c *Config) { c.Hosts = []string{"cassandra-fips.us-east-1.api.aws"} }},
		{"keyspace", func(c *Config) { c.Keyspace = "" }},
		{"keyspace", func(c *Config) { c.Keyspace = "Board; DROP" }},
		{"keyspace", func(c *Config) { c.Keyspace = "a23456789012345678901234567890123456789012345678x" }},
		{`replication "-1"`, func(c *Config) { c.Replication = "-1" }},
		{`replication "10"`, func(c *Config) { c.Replication = "10" }},
		{`replication "many"`, func(c *Config) { c.Replication = "many" }},
		{`replication "east:"`, func(c *Config) { c.Replication = "east:" }},
		{`replication ":3"`, func(c *Config) { c.Replication = ":3" }},
		{`replication "east:3,east:2"`, func(c *Config) { c.Replication = "east:3,east:2" }},
		{"name the data centre", func(c *Config) { c.Replication = "3,west:2" }},
		{"0 slots", func(c *Config) { c.Slots = 0 }},
		{"257 slots", func(c *Config) { c.Slots = 257 }},
		{"timeout 0s", func(c *Config) { c.Timeout = 0 }},
		{"timeout 1h", func(c *Config) { c.Timeout = time.Hour }},
		{`consistency "ONE"`, func(c *Config) { c.Consistency = "ONE" }},
		{`serial consistency "QUORUM"`, func(c *Config) { c.SerialConsistency = "QUORUM" }},
		{"password without", func(c *Config) { c.Password = "secret" }},
		{"must be given together", func(c *Config) { c.TLS, c.TLSCertFile = true, "cert" }},
		{"TLS is off", func(c *Config) { c.TLSCertFile, c.TLSKeyFile = "cert", "key" }},
	} {
		cfg := DefaultConfig()
		c.set(&cfg)
		wantErrorLine(t, cfg.Validate(), c.wantText)
		if _, err := Open(t.Context(), cfg); err == nil {
			t.Errorf("%s: opened", c.wantText)
		}
	}
}

// With two data centres, a QUORUM read can miss a name that was written with LOCAL_QUORUM.
func TestWritesOverlapPlainReads(t *testing.T) {
	for _, c := range []struct {
		serial, given string
		want          gocql.Consistency
	}{
		{"LOCAL_SERIAL", "LOCAL_QUORUM", gocql.LocalQuorum},
		{"SERIAL", "LOCAL_QUORUM", gocql.Quorum},
		{"SERIAL", "EACH_QUORUM", gocql.EachQuorum},
	} {
		cfg := DefaultConfig()
		cfg.SerialConsistency, cfg.Consistency = c.serial, c.given
		cluster := cfg.driverConfig("")
		if cluster.Consistency != c.want {
			t.Errorf("%s with %s: writes use %v, want %v", c.serial, c.given, cluster.Consistency, c.want)
		}
	}
}

func TestTLSFilesMustHoldCertificates(t *testing.T) {
	cfg := DefaultConfig()
	cfg.TLS, cfg.TLSCAFile = true, filepath.Join(t.TempDir(), "ca.pem")
	testfile.Write(t, cfg.TLSCAFile, "no certificate")
	_, err := Open(t.Context(), cfg)
	wantErrorLine(t, err)
}

// wantErrorLine checks that err is one line that contains all parts.
func wantErrorLine(t testing.TB, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatalf("no error, want one with %q", parts)
	}
	for _, p := range append(parts, "cassandra: ") {
		if !strings.Contains(err.Error(), p) {
			t.Errorf("%q does not contain %q", err, p)
		}
	}
	if strings.Contains(err.Error(), "\n") {
		t.Errorf("more than one line: %q", err)
	}
}
