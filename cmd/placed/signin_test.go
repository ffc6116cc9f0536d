package main

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestTLSFromEndToEnd plays over TLS: the Go client signs in, mirrors the board and places a tile, which another one sees.
func TestTLSFromEndToEnd(t *testing.T) {
	pair := testcert.Written(t, t.TempDir())
	s := startServe(t, "--width", "100", "--height", "100", "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile)
	ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
	defer cancel()
	dial := func(name string) *client.Session {
		t.Helper()
		session, err := client.Dial(ctx, s.board, client.Options{Name: name, Whole: true, Mirror: true, TLS: pair.Trust()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = session.Close() })
		return session
	}
	ann, bob := dial("ann"), dial("bob")
	at := board.Point{X: 3, Y: 4}
	if outcome, err := ann.Place(ctx, at, 5); err != nil || outcome.Verdict == board.VerdictRefused {
		t.Fatalf("got %+v, %v; want the tile placed", outcome, err)
	}
	eventually(t, "bob to see the tile", func() bool { colour, known := bob.Tile(at); return known && colour == 5 })
	if _, err := client.Dial(ctx, s.board, client.Options{}); err == nil || !strings.Contains(err.Error(), "certificate") {
		t.Errorf("untrusted certificate: got %v, want a certificate error", err)
	}
}

// TestTLSFilesAreChecked: an incomplete pair or invalid files are reported before anything is written.
func TestTLSFilesAreChecked(t *testing.T) {
	dir := t.TempDir()
	pair := testcert.Written(t, dir)
	cert, key := pair.CertFile, pair.KeyFile
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"--tls-cert", cert}, 2, "both a certificate and a key"},
		{[]string{"--tls-key", key}, 2, "both a certificate and a key"},
		{[]string{"--tls-cert", key, "--tls-key", cert}, 1, "cert.pem"},
		{[]string{"--tls-cert", filepath.Join(dir, "none.pem"), "--tls-key", key}, 1, "none.pem"},
	} {
		r := runPlaced(t.Context(), append([]string{"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--data-dir", filepath.Join(dir, "data")}, c.args...)...)
		wantExit(t, r, c.code, c.want)
	}
	if _, err := os.Stat(filepath.Join(dir, "data")); err == nil {
		t.Error("the data directory was created")
	}
}

// TestJWTFlags: missing flags, misplaced secrets and invalid keys are reported in one line.
func TestJWTFlags(t *testing.T) {
	dir := t.TempDir()
	pair := testcert.Written(t, dir)
	cert, key := pair.CertFile, pair.KeyFile
	required := []string{"--auth", "jwt", "--jwt-issuer", "i", "--jwt-audience", "a"}
	for _, c := range []struct {
		args   []string
		secret string
		code   int
		want   string
	}{
		{[]string{"--auth", "jwt"}, "", 2, "issuer"},
		{[]string{"--auth", "magic"}, "", 2, "--auth"},
		{append([]string{"--jwt-alg", "none"}, required...), "", 2, "--jwt-alg"},
		{append([]string{"--jwt-alg", "HS256"}, required...), "", 2, "needs --jwt-key-file or --jwks-file"},
		{append([]string{"--jwt-alg", "HS256"}, required...), "short", 2, "at least 32"},
		{append([]string{"--jwt-alg", "RS256"}, required...), "a secret of at least thirty-two bytes", 2, "public key"},
		{append([]string{"--jwt-alg", "EdDSA", "--jwt-key-file", filepath.Join(dir, "none.pem")}, required...), "", 1, "none.pem"},
		{append([]string{"--jwt-alg", "EdDSA", "--jwt-key-file", key}, required...), "", 1, "private"},
		{append([]string{"--jwt-alg", "Ed25519", "--jwt-key-file", key}, required...), "", 1, "private"},
		{append([]string{"--jwt-alg", "RS256", "--jwt-key-file", cert}, required...), "", 1, "RS256"},
		{[]string{"--jwt-issuer", "i"}, "", 2, "--auth=jwt"},
		{[]string{"--auth", "proxy"}, "", 2, "--trusted-proxies"},
		{[]string{"--auth", "proxy", "--trusted-proxies", "10.0.0.1", "--auth-header", "a b"}, "", 2, "header"},
	} {
		t.Setenv("PLACED_JWT_SECRET", c.secret)
		r := runPlaced(t.Context(), append([]string{"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--data-dir", filepath.Join(dir, "data")}, c.args...)...)
		if r.code != c.code || !strings.Contains(r.stderr, c.want) || !isOneLine(r.stderr) || (c.secret != "" && strings.Contains(r.stderr, c.secret)) {
			t.Errorf("%v: code %d, %s", c.args, r.code, r.stderr)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "data")); err == nil {
		t.Error("the data directory was created")
	}
}

// TestJWTFromEndToEnd signs in with a provider's token through the Go client and places a tile.
// A token signed with another key is refused.
func TestJWTFromEndToEnd(t *testing.T) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	keyFile := testfile.Temp(t, "provider.pem", pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}))
	s := startServe(t, "--width", "100", "--height", "100", "--store", "mem", "--auth", "jwt",
		"--jwt-alg", "EdDSA", "--jwt-key-file", keyFile, "--jwt-issuer", "https://login.example.org", "--jwt-audience", "placed", "--jwt-claim", "preferred_username")
	token := func(key ed25519.PrivateKey) string {
		text, err := jwt.NewWithClaims(jwt.SigningMethodEdDSA, jwt.MapClaims{
			"iss": "https://login.example.org", "aud": []string{"placed"}, "preferred_username": "ada", "exp": time.Now().Add(time.Hour).Unix(),
		}).SignedString(key)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
	defer cancel()
	session, err := client.Dial(ctx, s.board, client.Options{Token: token(private), Whole: true, Mirror: true})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	if outcome, err := session.Place(ctx, board.Point{X: 1, Y: 2}, 3); err != nil || outcome.Verdict == board.VerdictRefused || session.User() != "ada" {
		t.Errorf("%q: %+v %v", session.User(), outcome, err)
	}
	_, otherKey, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.Dial(ctx, s.board, client.Options{Token: token(otherKey)}); err == nil || !strings.Contains(err.Error(), "identity provider") {
		t.Errorf("token signed with another key: got %v, want a refusal", err)
	}
}
