package jwt

import (
	"bytes"
	"cmp"
	"crypto"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/go-jose/go-jose/v4"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

var errPrivateKey = errors.New("a private key: give its public half, and keep this one with the provider")

// key is one key of the provider: []byte for HS256, *rsa.PublicKey, or ed25519.PublicKey.
type key struct {
	id    string // "" when it has none
	value any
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
		if k.E%2 == 0 {
			return fmt.Errorf("an RSA key with the even exponent %d", k.E)
		}
		if c.Algorithm == RS256 && k.N.BitLen() >= rsaBitsMin {
			return nil
		}
		if c.Algorithm == RS256 {
			return fmt.Errorf("an RSA key of %d bits, at least %d are needed", k.N.BitLen(), rsaBitsMin)
		}
	case *rsa.PrivateKey, ed25519.PrivateKey:
		return errPrivateKey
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

// isAlgorithm reports whether a token's or a key's "alg" names the algorithm.
// RFC 9864 calls EdDSA with Ed25519 keys "Ed25519".
func (c *Config) isAlgorithm(alg string) bool {
	return alg == c.Algorithm || c.Algorithm == EdDSA && alg == "Ed25519"
}

// loadSet reads a JSON Web Key Set, or a single key. It skips the keys that it cannot use, and fails only if none
// remains (RFC 7517, section 5). It decodes them one by one, so that a malformed key does not spoil the others.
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
	var faults []error
	for i, text := range set.Keys {
		k, err := c.parseJWK(text)
		if err != nil {
			faults = append(faults, fmt.Errorf("key %d: %w", i+1, err))
			continue
		}
		keys = append(keys, k)
	}
	if len(keys) == 0 {
		none := fmt.Errorf("none of its %d keys can verify %s signatures", len(set.Keys), c.Algorithm)
		return nil, errors.Join(none, errors.Join(faults...))
	}
	if c.Algorithm == HS256 {
		return keys, secretfile.Check(c.JWKSFile, secretfile.Group)
	}
	return keys, nil
}

// parseJWK reads one JSON Web Key. It fails unless the key is for signatures of the configured algorithm.
func (c *Config) parseJWK(text []byte) (key, error) {
	var jwk jose.JSONWebKey
	var allowed struct { // jose ignores this field
		Operations []string `json:"key_ops"`
	}
	if err := cmp.Or(json.Unmarshal(text, &jwk), json.Unmarshal(text, &allowed)); err != nil {
		return key{}, err
	}
	rightAlgorithm := jwk.Algorithm == "" || c.isAlgorithm(jwk.Algorithm)
	forSignatures := jwk.Use == "" || jwk.Use == "sig"
	mayVerify := allowed.Operations == nil || slices.Contains(allowed.Operations, "verify")
	if !rightAlgorithm || !forSignatures || !mayVerify {
		return key{}, errors.New("its alg, use or key_ops names another purpose")
	}
	return key{id: jwk.KeyID, value: jwk.Key}, c.checkKey(jwk.Key)
}
