package ctl

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
)

// AdminTrust holds the --admin-ca flag, shared by all commands that call a running node.
type AdminTrust struct {
	AdminCA string `name:"admin-ca" type:"path" placeholder:"FILE" help:"PEM certificate to trust when --admin is https://. Use the node's --tls-cert, or its CA's certificate."`
}

// client returns an HTTP client that trusts the certificates in the file, or nil without one. The node's own certificate is trusted at any
// address: it seldom names localhost or the address that operators use.
func (f AdminTrust) client(host string) (*http.Client, error) {
	if f.AdminCA == "" {
		return nil, nil
	}
	content, err := textfile.ReadSecret(f.AdminCA)
	if err != nil {
		return nil, fmt.Errorf("--admin-ca: %w", err)
	}
	authorities, pinned := x509.NewCertPool(), [][]byte{}
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			authorities.AddCert(c)
			pinned = append(pinned, c.Raw)
		}
	}
	if len(pinned) == 0 {
		return nil, fmt.Errorf("--admin-ca %s: there is no certificate in it", f.AdminCA)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.TLSClientConfig = &tls.Config{
		InsecureSkipVerify: true, // VerifyConnection verifies the certificate
		VerifyConnection: func(c tls.ConnectionState) error {
			leaf := c.PeerCertificates[0]
			if slices.ContainsFunc(pinned, func(raw []byte) bool { return bytes.Equal(raw, leaf.Raw) }) {
				return nil
			}
			intermediates := x509.NewCertPool()
			for _, c := range c.PeerCertificates[1:] {
				intermediates.AddCert(c)
			}
			if _, err := leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: authorities, Intermediates: intermediates}); err != nil {
				return fmt.Errorf("the certificate of %s is not the one in --admin-ca %s, nor signed by it: %w", host, f.AdminCA, err)
			}
			return nil
		},
	}
	return &http.Client{Transport: transport}, nil
}

// NewAdmin returns a client of the operators' API at address. The token comes from PLACED_ADMIN_TOKEN, or else from dataDir.
func NewAdmin(address, dataDir, by string, trust AdminTrust) (*client.Admin, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, terminal.Usagef("--admin %q is not a URL: write it like http://localhost:8081", address)
	}
	httpClient, err := trust.client(u.Hostname())
	if err != nil {
		return nil, err
	}
	token := os.Getenv("PLACED_ADMIN_TOKEN")
	if token == "" {
		path := filepath.Join(dataDir, datadir.AdminTokenFile)
		content, err := textfile.ReadSecret(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, fmt.Errorf("no admin token: %s does not exist. Start placed first, set --data-dir to its data directory, or set PLACED_ADMIN_TOKEN. For the systemd service, run this as root", path)
		}
		if err != nil {
			return nil, fmt.Errorf("read the admin token: %w", err)
		}
		token = strings.TrimSpace(string(content))
	}
	return &client.Admin{URL: strings.TrimRight(address, "/"), Token: token, By: Operator(by), HTTPClient: httpClient}, nil
}

// Operator returns the name for the audit log: by, or else the user of this process.
func Operator(by string) string { return cmp.Or(by, os.Getenv("USER"), "operator") }
