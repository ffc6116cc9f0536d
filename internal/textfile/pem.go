package textfile

import (
	"bytes"
	"crypto/tls"
	"errors"
	"fmt"
	"regexp"
)

var (
	lineBreak = regexp.MustCompile(`(\r\n?|\n|^)[ \t\x{feff}]*`)
	encrypted = regexp.MustCompile(`BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED`)
)

// CleanPEM removes what would make package pem skip a block silently: indentation, old Mac line ends, and what joining files leaves
// between blocks.
func CleanPEM(text []byte) []byte {
	text = bytes.ReplaceAll(text, []byte("----------BEGIN"), []byte("-----\n-----BEGIN"))
	return lineBreak.ReplaceAll(text, []byte("\n"))
}

// ReadPEM returns the text of a file of certificates or keys, ready for package pem.
func ReadPEM(path string) ([]byte, error) {
	text, err := ReadSecret(path)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(text, []byte("\x30\x82")) {
		return nil, fmt.Errorf("%s is in a binary format (DER or PKCS #12): convert it to PEM with openssl", path)
	}
	return CleanPEM(text), nil
}

// ReadKeyPair is like tls.LoadX509KeyPair, but reads the files with ReadPEM.
func ReadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, err := ReadPEM(certFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := ReadPEM(keyFile)
	if err != nil {
		return tls.Certificate{}, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	if err != nil && encrypted.Match(key) {
		err = errors.New("the key has a password: remove it with openssl pkey")
	}
	return pair, err
}
