package textfile

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

// ReadKeyPair is like tls.LoadX509KeyPair, but also reads files that have a byte order mark.
func ReadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := ReadSecret(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := ReadSecret(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	// Package pem skips a malformed block. A chain that lost a certificate would fail only later, in some browsers.
	if err == nil && len(pair.Certificate) < bytes.Count(cert, []byte("-----BEGIN CERTIFICATE-----")) {
		const format = "%s has a malformed certificate: begin a line with each -----BEGIN, and indent nothing"
		return tls.Certificate{}, fmt.Errorf(format, certFile)
	}
	return pair, err
}

// ReadChain is ReadKeyPair, and also returns the certificates of certFile.
func ReadChain(certFile, keyFile string) (pair tls.Certificate, chain []*x509.Certificate, err error) {
	if pair, err = ReadKeyPair(certFile, keyFile); err != nil {
		return pair, nil, err
	}
	if chain, err = x509.ParseCertificates(bytes.Join(pair.Certificate, nil)); err != nil {
		return pair, nil, fmt.Errorf("%s: %w", certFile, err)
	}
	return pair, chain, nil
}

// ReadCertificates returns the certificates of a file of authorities, at least one. Like x509.CertPool, it skips what it cannot parse.
func ReadCertificates(path string) (certificates []*x509.Certificate, err error) {
	text, err := ReadSecret(path)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			certificates = append(certificates, c)
		}
	}
	if len(certificates) == 0 {
		return nil, fmt.Errorf("%s holds no certificate in PEM", path)
	}
	return certificates, nil
}
