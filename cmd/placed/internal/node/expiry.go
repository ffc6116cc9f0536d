package node

import (
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/internal/worker"
)

// This file warns before a certificate from the operator's files expires.

const (
	// expiryNotice is how long before its end a certificate gets a warning.
	// A short-lived one gets it for the last quarter of its life, because tools usually renew it when a third is left.
	expiryNotice = 30 * 24 * time.Hour
	// expiryLogEvery is how often the log repeats the warnings.
	expiryLogEvery = time.Hour
)

// certificateFile is a flag that names a file of certificates.
type certificateFile struct {
	flag   string
	advice string                     // what to do before one expires
	inUse  func() []*x509.Certificate // nil if the node does not use the flag
}

// certificateFiles are all such flags of a node.
type certificateFiles []certificateFile

// watchCertificates exports when the node's certificates expire.
func (c *Config) watchCertificates(member *join.Node, metrics prometheus.Registerer) certificateFiles {
	const renew = "renew it. The node uses the new file without a restart"
	var clusterChain, clusterAuthorities, cassandraChain, cassandraAuthority func() []*x509.Certificate
	if member != nil && member.Certificates != nil {
		clusterChain, clusterAuthorities = member.Certificates.Chain, member.Certificates.Authorities
	}
	if c.Store == storeCassandra {
		cassandraChain = followChain(c.Cassandra.CertFile, c.Cassandra.KeyFile)
		cassandraAuthority = lastAuthority(c.Cassandra.CAFile)
	}
	files := certificateFiles{
		{"tls-cert", renew, followChain(c.Server.CertFile, c.Server.KeyFile)},
		{"cluster-cert", renew, clusterChain},
		{"cluster-ca", "renew it, or remove it from the file if no node needs it", clusterAuthorities},
		{"cassandra-cert", renew, cassandraChain},
		{"cassandra-ca", "add the new authority to the file, and restart the node", cassandraAuthority},
	}
	for _, f := range files {
		metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_certificate_end_seconds", ConstLabels: prometheus.Labels{"flag": f.flag},
			Help: "When the first certificate in a flag's file expires, in Unix seconds; 0 without the flag.",
		}, f.endSeconds))
	}
	return files
}

// followChain returns the certificates of the last pair of files that matched, which are the ones in use.
// It returns nil if there are none.
func followChain(certFile, keyFile string) func() []*x509.Certificate {
	load := func() ([]*x509.Certificate, error) {
		_, chain, err := textfile.ReadChain(certFile, keyFile)
		return chain, err
	}
	ignore := func(error) {} // the code that uses the files reports their errors
	chain, err := reload.Open(load, ignore, certFile, keyFile)
	if err != nil {
		return nil
	}
	return chain.Get
}

// lastAuthority returns the authority of a file that expires last, as of now, or nil if there is none.
// The file may be a system's bundle, in which some have always expired.
func lastAuthority(file string) func() []*x509.Certificate {
	all, err := textfile.ReadCertificates(file)
	if err != nil {
		return nil
	}
	return func() []*x509.Certificate { return []*x509.Certificate{slices.MaxFunc(all, compareEnds)} }
}

func compareEnds(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

func (f certificateFile) endSeconds() float64 {
	if f.inUse == nil {
		return 0
	}
	return float64(slices.MinFunc(f.inUse(), compareEnds).NotAfter.Unix())
}

// warnings returns a sentence for each file with a certificate that expires soon, or has expired.
func (files certificateFiles) warnings() (warnings []string) {
	for _, f := range files {
		if f.inUse == nil {
			continue
		}
		first := slices.MinFunc(f.inUse(), compareEnds)
		left, verb := time.Until(first.NotAfter), "expires"
		if left > min(expiryNotice, first.NotAfter.Sub(first.NotBefore)/4) {
			continue
		}
		if left < 0 {
			verb = "expired"
		}
		end := first.NotAfter.UTC().Format("2006-01-02 at 15:04 UTC")
		warnings = append(warnings, fmt.Sprintf("a certificate of --%s %s on %s: %s", f.flag, verb, end, f.advice))
	}
	return warnings
}

// logWarnings returns the work of repeating the warnings in the log.
func (files certificateFiles) logWarnings(log *slog.Logger) worker.Worker {
	return worker.Worker{Name: "certificate-expiry", Every: expiryLogEvery, Round: func(context.Context) error {
		for _, warning := range files.warnings() {
			log.Warn(warning)
		}
		return nil
	}}
}
