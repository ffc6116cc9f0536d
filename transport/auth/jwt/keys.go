package jwt

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

var errPrivateKey = errors.New("a private key: give its public half, and keep this one with the provider")

// key is one key of the provider: []byte for HS256, *rsa.PublicKey, or ed25519.PublicKey.
type key struct {
	id    string // "" when it has none
	value any
	err   error // why a key of a set cannot be used; nil for all others
}

// loadKeys reads the configured keys; there is at least one, and each fits the algorithm.
func (c *Config) loadKeys() ([]key, error) {
	var keys []key
	var err error
	var path string
	switch {
	case c.JWKSFile != "":
		path = c.JWKSFile
		keys, err = c.loadSet()
	case c.KeyFile != "":
		path = c.KeyFile
		keys, err = c.loadKey()
	default:
		return []key{{value: c.Secret}}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("jwt: keys of %s in %s: %w", c.Algorithm, path, err)
	}
	return keys, nil
}

// loadKey reads the file of one key.
func (c *Config) loadKey() ([]key, error) {
	content, err := readKeyFile(c.KeyFile)
	if err != nil {
		return nil, err
	}
	if c.Algorithm == HS256 {
		secret := bytes.TrimSpace(content)
		if bytes.HasPrefix(secret, []byte("-----BEGIN")) {
			return nil, errors.New("a PEM file cannot be the secret: anybody who knows the public key could sign")
		}
		if err := c.checkKey(secret); err != nil {
			return nil, err
		}
		return []key{{value: secret}}, secretfile.Check(c.KeyFile, secretfile.Group)
	}
	public, err := parsePublic(content)
	if err != nil {
		return nil, err
	}
	if err := c.checkKey(public); err != nil {
		return nil, err
	}
	return []key{{value: public}}, nil
}

// readKeyFile reads a file of at most keyFileBytesMax bytes.
func readKeyFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	content, err := io.ReadAll(io.LimitReader(f, keyFileBytesMax+1))
	if err == nil && len(content) > keyFileBytesMax {
		err = fmt.Errorf("larger than %d bytes", keyFileBytesMax)
	}
	if err != nil {
		return nil, err
	}
	return textfile.DecodeBOM(content)
}

// parsePublic reads a public key, or that of a certificate.
func parsePublic(content []byte) (crypto.PublicKey, error) {
	block, _ := pem.Decode(content)
	if block == nil {
		return nil, errors.New("no PEM block")
	}
	switch block.Type {
	case "PUBLIC KEY":
		return x509.ParsePKIXPublicKey(block.Bytes)
	case "RSA PUBLIC KEY":
		return x509.ParsePKCS1PublicKey(block.Bytes)
	case "CERTIFICATE":
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		return cert.PublicKey, nil
	case "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY":
		return nil, errPrivateKey
	}
	return nil, fmt.Errorf("a PEM block of type %q, want PUBLIC KEY or CERTIFICATE", block.Type)
}

// checkKey checks the kind and the strength of a key.
func (c *Config) checkKey(public any) error {
	switch k := public.(type) {
	case *rsa.PublicKey:
		if c.Algorithm == RS256 && k.N.BitLen() >= rsaBitsMin {
			return nil
		}
		if c.Algorithm == RS256 {
			return fmt.Errorf("an RSA key of %d bits, at least %d are needed", k.N.BitLen(), rsaBitsMin)
		}
	case ed25519.PublicKey:
		if c.Algorithm == EdDSA {
			return nil
		}
	case []byte:
		if c.Algorithm == HS256 && len(k) >= SecretBytesMin {
			return nil
		}
		if c.Algorithm == HS256 {
			return fmt.Errorf("a secret of %d bytes, at least %d are needed", len(k), SecretBytesMin)
		}
	}
	return fmt.Errorf("a key of type %T is not for %s", public, c.Algorithm)
}

// jwk is one entry of a JSON Web Key Set.
type jwk struct {
	Kty    string   `json:"kty"`
	Kid    string   `json:"kid"`
	Use    string   `json:"use"`
	Alg    string   `json:"alg"`
	KeyOps []string `json:"key_ops"`
	Crv    string   `json:"crv"`
	N      string   `json:"n"`
	E      string   `json:"e"`
	X      string   `json:"x"`
	K      string   `json:"k"`
	D      string   `json:"d"` // private: must not be there
}

// ktyOf is the type of key that an algorithm takes.
var ktyOf = map[string]string{HS256: "oct", RS256: "RSA", EdDSA: "OKP"}

// isAlgorithm reports whether a token's or a key's "alg" names the algorithm.
// RFC 9864 calls EdDSA with Ed25519 keys "Ed25519".
func (c *Config) isAlgorithm(alg string) bool {
	return alg == c.Algorithm || c.Algorithm == EdDSA && alg == "Ed25519"
}

// isSigningKey reports whether the key is for signatures of the configured algorithm.
func (c *Config) isSigningKey(k *jwk) bool {
	rightType := k.Kty == ktyOf[c.Algorithm] && (k.Kty != "OKP" || k.Crv == "Ed25519")
	rightAlgorithm := k.Alg == "" || c.isAlgorithm(k.Alg)
	forSignatures := k.Use == "" || k.Use == "sig"
	mayVerify := k.KeyOps == nil || slices.Contains(k.KeyOps, "verify")
	return rightType && rightAlgorithm && forSignatures && mayVerify
}

// loadSet reads a JSON Web Key Set, or a single key. It skips keys for other purposes or algorithms.
// An unusable key is an error only if no usable one remains (RFC 7517, section 5).
// Tokens that name such a key are refused with the reason.
func (c *Config) loadSet() ([]key, error) {
	content, err := readKeyFile(c.JWKSFile)
	if err != nil {
		return nil, err
	}
	var set struct {
		Keys []json.RawMessage `json:"keys"`
		Kty  any               `json:"kty"` // of a single key
	}
	if err := json.Unmarshal(content, &set); err != nil {
		return nil, fmt.Errorf("not a JSON Web Key Set: %w", err)
	}
	if set.Keys == nil && set.Kty != nil {
		set.Keys = []json.RawMessage{content}
	}
	if len(set.Keys) > keysMax {
		return nil, fmt.Errorf("%d keys, at most %d", len(set.Keys), keysMax)
	}
	var keys []key
	var firstErr error // of the first key that cannot be used
	usable := 0
	for i, text := range set.Keys {
		var k jwk
		err := json.Unmarshal(text, &k)
		if !c.isSigningKey(&k) { // also after an error: Unmarshal has read what it could
			continue
		}
		found := key{id: k.Kid}
		if err == nil {
			found.value, err = k.value()
		}
		if err == nil {
			err = c.checkKey(found.value)
		}
		if err != nil {
			found.err = fmt.Errorf("key %d (kid %q): %w", i+1, k.Kid, err)
			firstErr = cmp.Or(firstErr, found.err)
		} else {
			usable++
		}
		keys = append(keys, found)
	}
	if usable == 0 {
		return nil, cmp.Or(firstErr, fmt.Errorf("none of its %d keys is for %s signatures", len(set.Keys), c.Algorithm))
	}
	if c.Algorithm == HS256 {
		return keys, secretfile.Check(c.JWKSFile, secretfile.Group)
	}
	return keys, nil
}

// value decodes the key.
func (k *jwk) value() (any, error) {
	if k.D != "" {
		return nil, errPrivateKey
	}
	decode := func(name, text string) ([]byte, error) {
		b, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(text, "="))
		if err != nil || len(b) == 0 {
			return nil, fmt.Errorf("%s is missing or not base64url", name)
		}
		return b, nil
	}
	switch k.Kty {
	case "oct":
		return decode("k", k.K)
	case "OKP":
		x, err := decode("x", k.X)
		if err == nil && len(x) != ed25519.PublicKeySize {
			err = fmt.Errorf("x has %d bytes, want %d", len(x), ed25519.PublicKeySize)
		}
		return ed25519.PublicKey(x), err
	}
	// An RSA key has the modulus n and the exponent e.
	const exponentBytesMax = 4
	n, err := decode("n", k.N)
	if err != nil {
		return nil, err
	}
	e, err := decode("e", k.E)
	if err != nil || len(e) > exponentBytesMax {
		return nil, errors.New("e is missing or not a valid exponent")
	}
	exponent := int(new(big.Int).SetBytes(e).Int64())
	if exponent < 3 || exponent%2 == 0 {
		return nil, fmt.Errorf("exponent %d", exponent)
	}
	return &rsa.PublicKey{N: new(big.Int).SetBytes(n), E: exponent}, nil
}
