package jwt

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"maps"
	"math/big"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

const (
	issuer   = "https://login.example.org"
	audience = "placed"
)

var (
	testNow    = time.Unix(2_000_000_000, 0)
	testSecret = []byte("a secret of the provider, 32 bytes or more")
	rsaKey     = sync.OnceValue(func() *rsa.PrivateKey {
		k, err := rsa.GenerateKey(rand.Reader, 2048)
		if err != nil {
			panic(err)
		}
		return k
	})
	edKey = sync.OnceValue(func() ed25519.PrivateKey {
		_, k, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			panic(err)
		}
		return k
	})
)

func validClaims() jwt.MapClaims {
	return jwt.MapClaims{
		"iss": issuer, "aud": audience, "sub": "Zoë", "exp": testNow.Add(time.Hour).Unix(), "iat": testNow.Add(-time.Minute).Unix(), "email": "z@example.org",
	}
}

func claimsWith(changes jwt.MapClaims) jwt.MapClaims {
	c := validClaims()
	maps.Copy(c, changes)
	for name, value := range c {
		if value == nil {
			delete(c, name)
		}
	}
	return c
}

func sign(t testing.TB, method jwt.SigningMethod, key any, claims jwt.MapClaims, header ...string) string {
	t.Helper()
	token := jwt.NewWithClaims(method, claims)
	for i := 0; i < len(header); i += 2 {
		token.Header[header[i]] = header[i+1]
	}
	text, err := token.SignedString(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func publicPEM(t testing.TB, public any) []byte {
	t.Helper()
	der, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})
}

func config(algorithm string) Config {
	cfg := DefaultConfig()
	cfg.Algorithm, cfg.Issuer, cfg.Audience = algorithm, issuer, audience
	return cfg
}

func verifier(t testing.TB, cfg Config) *JWT {
	t.Helper()
	v, err := NewJWT(cfg, func(error) {})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func withSecret() Config {
	cfg := config(HS256)
	cfg.Secret = testSecret
	return cfg
}

func withRSA(t testing.TB) Config {
	cfg := config(RS256)
	cfg.KeyFile = testfile.Temp(t, "rsa.pem", publicPEM(t, &rsaKey().PublicKey))
	return cfg
}

func withEd(t testing.TB) Config {
	cfg := config(EdDSA)
	cfg.KeyFile = testfile.Temp(t, "ed.pem", publicPEM(t, edKey().Public()))
	return cfg
}

func reasonOf(err error) Reason {
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		return refusal.Reason
	}
	return ""
}

// TestValidTokens covers every algorithm and key format.
func TestValidTokens(t *testing.T) {
	byClaim := withSecret()
	byClaim.Claim = "email"
	fromNotepad, keyFromNotepad := config(HS256), config(EdDSA) // Notepad writes a byte order mark
	fromNotepad.KeyFile = testfile.Temp(t, "secret.txt", []byte("\ufeff"+string(testSecret)+"\r\n"))
	keyFromNotepad.KeyFile = testfile.Temp(t, "ed.txt", []byte("\ufeff"+string(publicPEM(t, edKey().Public()))))
	for name, c := range map[string]struct {
		cfg    Config
		token  string
		user   string
		expiry time.Duration
	}{
		"HS256":           {withSecret(), sign(t, jwt.SigningMethodHS256, testSecret, validClaims()), "Zoë", time.Hour},
		"RS256":           {withRSA(t), sign(t, jwt.SigningMethodRS256, rsaKey(), validClaims()), "Zoë", time.Hour},
		"EdDSA":           {withEd(t), sign(t, jwt.SigningMethodEdDSA, edKey(), validClaims()), "Zoë", time.Hour},
		"Ed25519":         {withEd(t), sign(t, jwt.SigningMethodEdDSA, edKey(), validClaims(), "alg", "Ed25519"), "Zoë", time.Hour},
		"secret with BOM": {fromNotepad, sign(t, jwt.SigningMethodHS256, testSecret, validClaims()), "Zoë", time.Hour},
		"key with BOM":    {keyFromNotepad, sign(t, jwt.SigningMethodEdDSA, edKey(), validClaims()), "Zoë", time.Hour},
		"another claim":   {byClaim, sign(t, jwt.SigningMethodHS256, testSecret, validClaims()), "z@example.org", time.Hour},
		"one of many audiences": {
			withSecret(), sign(t, jwt.SigningMethodHS256, testSecret, claimsWith(jwt.MapClaims{"aud": []string{"other", audience}})), "Zoë", time.Hour,
		},
		"within the leeway": {
			withSecret(), sign(t, jwt.SigningMethodHS256, testSecret, claimsWith(jwt.MapClaims{"exp": testNow.Add(-20 * time.Second).Unix()})), "Zoë", -20 * time.Second,
		},
		"kid with a PEM key": {withEd(t), sign(t, jwt.SigningMethodEdDSA, edKey(), validClaims(), "kid", "7"), "Zoë", time.Hour},
	} {
		person, err := verifier(t, c.cfg).Verify(c.token, testNow)
		if err != nil || person.Name != c.user || !person.Expires.Equal(testNow.Add(c.expiry+c.cfg.Leeway)) {
			t.Errorf("%s: got %+v, %v; want %s, expiring in %v", name, person, err, c.user, c.expiry+c.cfg.Leeway)
		}
	}
}

// unsigned returns a token with this alg and no signature.
func unsigned(t testing.TB, alg string) string {
	t.Helper()
	header := map[string]string{"alg": alg, "typ": "JWT"}
	return b64(marshal(t, header)) + "." + b64(marshal(t, validClaims())) + "."
}

// TestInvalidTokens checks the reason for each invalid token, and that no error reveals the token or the secret.
func TestInvalidTokens(t *testing.T) {
	withHS, withRS, withEdDSA := withSecret(), withRSA(t), withEd(t)
	publicKey := testfile.Read(t, withRS.KeyFile)
	hs := func(changes jwt.MapClaims) string {
		return sign(t, jwt.SigningMethodHS256, testSecret, claimsWith(changes))
	}
	other, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	ec, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	signed := hs(nil)
	for name, c := range map[string]struct {
		cfg    Config
		token  string
		reason Reason
	}{
		"empty":                    {withHS, "", ReasonMalformed},
		"garbage":                  {withHS, "a.b.c", ReasonMalformed},
		"two parts":                {withHS, "a.b", ReasonMalformed},
		"four parts":               {withHS, signed + ".x", ReasonMalformed},
		"not strict base64":        {withHS, signed + "=", ReasonMalformed},
		"huge":                     {withHS, hs(jwt.MapClaims{"x": strings.Repeat("x", TokenBytesMax)}), ReasonLong},
		"none":                     {withHS, unsigned(t, "none"), ReasonUnsigned},
		"None":                     {withRS, unsigned(t, "None"), ReasonUnsigned},
		"NONE":                     {withEdDSA, unsigned(t, "NONE"), ReasonUnsigned},
		"nOnE":                     {withEdDSA, unsigned(t, "nOnE"), ReasonUnsigned},
		"no algorithm":             {withHS, unsigned(t, ""), ReasonUnsigned},
		"signature cut off":        {withHS, signed[:strings.LastIndexByte(signed, '.')+1], ReasonForged},
		"the public key as secret": {withRS, sign(t, jwt.SigningMethodHS256, publicKey, validClaims()), ReasonAlgorithm},
		"another HMAC":             {withHS, sign(t, jwt.SigningMethodHS512, testSecret, validClaims()), ReasonAlgorithm},
		"another RSA":              {withRS, sign(t, jwt.SigningMethodPS256, rsaKey(), validClaims()), ReasonAlgorithm},
		"Ed25519 by another name":  {withRS, sign(t, jwt.SigningMethodEdDSA, edKey(), validClaims(), "alg", "Ed25519"), ReasonAlgorithm},
		"an elliptic curve":        {withEdDSA, sign(t, jwt.SigningMethodES256, ec, validClaims()), ReasonAlgorithm},
		"another key":              {withRS, sign(t, jwt.SigningMethodRS256, other, validClaims()), ReasonForged},
		"another secret":           {withHS, sign(t, jwt.SigningMethodHS256, []byte(strings.Repeat("y", 32)), validClaims()), ReasonForged},
		"critical extension":       {withHS, sign(t, jwt.SigningMethodHS256, testSecret, validClaims(), "crit", "b64"), ReasonForged},
		"expired":                  {withHS, hs(jwt.MapClaims{"exp": testNow.Add(-time.Minute).Unix()}), ReasonExpired},
		"no expiry":                {withHS, hs(jwt.MapClaims{"exp": nil}), ReasonClaims},
		"expiry as text":           {withHS, hs(jwt.MapClaims{"exp": "2100-01-01"}), ReasonClaims},
		"not yet":                  {withHS, hs(jwt.MapClaims{"nbf": testNow.Add(time.Minute).Unix()}), ReasonEarly},
		"issued in the future":     {withHS, hs(jwt.MapClaims{"iat": testNow.Add(time.Minute).Unix()}), ReasonEarly},
		"another issuer":           {withHS, hs(jwt.MapClaims{"iss": issuer + "/"}), ReasonIssuer},
		"no issuer":                {withHS, hs(jwt.MapClaims{"iss": nil}), ReasonClaims},
		"another audience":         {withHS, hs(jwt.MapClaims{"aud": "shop"}), ReasonAudience},
		"no audience":              {withHS, hs(jwt.MapClaims{"aud": nil}), ReasonClaims},
		"empty audience list":      {withHS, hs(jwt.MapClaims{"aud": []string{}}), ReasonClaims},
		"no name":                  {withHS, hs(jwt.MapClaims{"sub": nil}), ReasonClaims},
		"a number for a name":      {withHS, hs(jwt.MapClaims{"sub": 7}), ReasonClaims},
		"an empty name":            {withHS, hs(jwt.MapClaims{"sub": ""}), ReasonUser},
		"a name too long":          {withHS, hs(jwt.MapClaims{"sub": strings.Repeat("x", 49)}), ReasonUser},
		"a name with a line break": {withHS, hs(jwt.MapClaims{"sub": "a\nb"}), ReasonUser},
		"forged and expired":       {withHS, sign(t, jwt.SigningMethodHS256, []byte(strings.Repeat("y", 32)), claimsWith(jwt.MapClaims{"exp": 1})), ReasonForged},
		"an expiry of zero":        {withHS, hs(jwt.MapClaims{"exp": 0}), ReasonExpired},
		"huge negative expiry":     {withHS, hs(jwt.MapClaims{"exp": -1e300}), ReasonExpired},
	} {
		person, err := verifier(t, c.cfg).Verify(c.token, testNow)
		if reasonOf(err) != c.reason || person != (Person{}) {
			t.Errorf("%s: %+v, %v (%s), want %s", name, person, err, reasonOf(err), c.reason)
		}
		if err != nil && (err.Error() == "" || strings.Contains(err.Error(), string(testSecret)) || (c.token != "" && strings.Contains(err.Error(), c.token))) {
			t.Errorf("%s: the error says %q", name, err)
		}
	}
}

func b64(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

func rsaJWK(k *rsa.PublicKey, id string) map[string]string {
	return map[string]string{"kty": "RSA", "kid": id, "n": b64(k.N.Bytes()), "e": b64(big.NewInt(int64(k.E)).Bytes())}
}

func edJWK(k ed25519.PublicKey, id string) map[string]string {
	return map[string]string{"kty": "OKP", "crv": "Ed25519", "kid": id, "x": b64(k)}
}

func keySet(t testing.TB, keys ...map[string]string) []byte {
	t.Helper()
	return marshal(t, map[string]any{"keys": keys})
}

func marshal(t testing.TB, v any) []byte {
	t.Helper()
	return testjson.Encode(t, v)
}

// TestKeySet selects keys by ID, skips keys for other purposes, and rotates the set. A half-written file changes nothing.
func TestKeySet(t *testing.T) {
	second, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	encryption := rsaJWK(&second.PublicKey, "enc")
	encryption["use"] = "enc"
	cfg := config(RS256)
	cfg.JWKSFile = testfile.Temp(t, "jwks.json", keySet(t, rsaJWK(&rsaKey().PublicKey, "one"), edJWK(edKey().Public().(ed25519.PublicKey), "ed"), encryption))
	reloads := make(chan error, 8)
	v, err := NewJWT(cfg, func(err error) { reloads <- err })
	if err != nil {
		t.Fatal(err)
	}
	first := func(header ...string) string {
		return sign(t, jwt.SigningMethodRS256, rsaKey(), validClaims(), header...)
	}
	rotated := sign(t, jwt.SigningMethodRS256, second, validClaims(), "kid", "two")
	check := func(what, token string, want Reason) {
		t.Helper()
		if _, err := v.Verify(token, testNow); reasonOf(err) != want {
			t.Errorf("%s: %v, want %q", what, err, want)
		}
	}
	check("by id", first("kid", "one"), "")
	check("without an id", first(), "")
	check("by a wrong id", first("kid", "ed"), ReasonForged)
	check("by the key for encryption", sign(t, jwt.SigningMethodRS256, second, validClaims(), "kid", "enc"), ReasonForged)
	check("before the rotation", rotated, ReasonForged)

	whole := keySet(t, rsaJWK(&second.PublicKey, "two"))
	replace := func(content []byte) {
		t.Helper()
		testfile.Write(t, cfg.JWKSFile, content)
	}
	awaitReload := func(failed bool) {
		t.Helper()
		deadline := time.NewTimer(10 * time.Second)
		defer deadline.Stop()
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for {
			_, _ = v.Verify(rotated, testNow) // Verify triggers the reload
			select {
			case err := <-reloads:
				if (err != nil) != failed {
					t.Fatalf("reload returned %v, want failure: %v", err, failed)
				}
				return
			case <-tick.C:
			case <-deadline.C:
				t.Fatal("the change was not seen")
			}
		}
	}
	replace(whole[:len(whole)/2])
	awaitReload(true)
	check("after half a file", first("kid", "one"), "")
	replace(whole)
	awaitReload(false)
	check("after the rotation", rotated, "")
	check("the old key", first("kid", "one"), ReasonForged)
}

// TestUnusualKeys: an unusable key does not affect the others in its set. Tokens that name it are refused.
func TestUnusualKeys(t *testing.T) {
	ed := edJWK(edKey().Public().(ed25519.PublicKey), "good")
	entry := func(changes string) string {
		var k map[string]any
		if err := errors.Join(json.Unmarshal(marshal(t, ed), &k), json.Unmarshal([]byte(changes), &k)); err != nil {
			t.Fatal(err)
		}
		return string(marshal(t, k))
	}
	good := entry(`{}`)
	token := func(header ...string) string {
		return sign(t, jwt.SigningMethodEdDSA, edKey(), claimsWith(nil), header...)
	}
	for name, c := range map[string]struct{ content, wantErr string }{
		"named by RFC 9864":        {`{"keys":[` + entry(`{"alg":"Ed25519"}`) + `]}`, ""},
		"named EdDSA":              {`{"keys":[` + entry(`{"alg":"EdDSA","use":"sig","key_ops":["verify"]}`) + `]}`, ""},
		"alone, without a set":     {good, ""},
		"behind a byte order mark": {"\ufeff" + `{"keys":[` + good + `]}`, ""},
		"beside a truncated key":   {`{"keys":[` + entry(`{"kid":"odd","x":"AAAA"}`) + `,` + good + `]}`, "known here"},
		"beside a private one":     {`{"keys":[` + entry(`{"kid":"odd","d":"AAAA"}`) + `,` + good + `]}`, "known here"},
		"beside one with a number": {`{"keys":[` + entry(`{"kid":"odd","use":7}`) + `,` + good + `]}`, "known here"},
		"beside one of a new kind": {`{"keys":[{"kty":"AKP","kid":"odd","alg":"ML-DSA-44","pub":"AA"},` + good + `]}`, "known here"},
		"beside one to encrypt":    {`{"keys":[` + entry(`{"kid":"odd","key_ops":["encrypt"]}`) + `,` + good + `]}`, "known here"},
		"beside non-objects":       {`{"keys":["odd",null,` + good + `]}`, "known here"},
		"beside another curve":     {`{"keys":[{"kty":"OKP","kid":"odd","crv":"Ed448","x":"AA"},` + good + `]}`, "known here"},
	} {
		cfg := config(EdDSA)
		cfg.JWKSFile = testfile.Temp(t, "jwks.json", []byte(c.content))
		v, err := NewJWT(cfg, nil)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		for _, header := range [][]string{nil, {"kid", "good"}} {
			if _, err := v.Verify(token(header...), testNow); err != nil {
				t.Errorf("%s: a token with %q: %v", name, header, err)
			}
		}
		if _, err := v.Verify(token("kid", "odd"), testNow); c.wantErr != "" && (reasonOf(err) != ReasonForged || !strings.Contains(err.Error(), c.wantErr)) {
			t.Errorf("%s: a token of the odd key: %v, want %q", name, err, c.wantErr)
		}
	}
}

// TestInvalidKeys: NewJWT rejects keys that are malformed, weak, private or of the wrong type.
func TestInvalidKeys(t *testing.T) {
	small, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Skip("this Go makes no RSA keys so small")
	}
	private, err := x509.MarshalPKCS8PrivateKey(edKey())
	if err != nil {
		t.Fatal(err)
	}
	pub := publicPEM(t, &rsaKey().PublicKey)
	leaked := edJWK(edKey().Public().(ed25519.PublicKey), "x")
	leaked["d"] = b64(edKey().Seed())
	for name, c := range map[string]struct {
		algorithm, set string
		content        []byte
		wantErr        string
	}{
		"not PEM":            {RS256, "", []byte("hello"), "PEM"},
		"empty":              {EdDSA, "", nil, "PEM"},
		"small RSA":          {RS256, "", publicPEM(t, &small.PublicKey), "1024 bits"},
		"an RSA key":         {EdDSA, "", pub, "EdDSA"},
		"a private key":      {EdDSA, "", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), "private"},
		"a public secret":    {HS256, "", pub, "PEM"},
		"a short secret":     {HS256, "", []byte("secret\n"), "at least 32"},
		"large":              {RS256, "", make([]byte, keyFileBytesMax+1), "larger"},
		"no JSON":            {RS256, "set", []byte("{"), "Key Set"},
		"no keys":            {RS256, "set", []byte("{}"), "none of its 0 keys"},
		"keys of others":     {RS256, "set", keySet(t, edJWK(edKey().Public().(ed25519.PublicKey), "x")), "none of its 1 keys"},
		"a leaked key":       {EdDSA, "set", keySet(t, leaked), "private"},
		"a cut key":          {EdDSA, "set", keySet(t, edJWK(edKey().Public().(ed25519.PublicKey)[:31], "x")), "wrong length"},
		"an even exponent":   {RS256, "set", keySet(t, map[string]string{"kty": "RSA", "n": b64(rsaKey().N.Bytes()), "e": "Ag"}), "exponent 2"},
		"small RSA of a set": {RS256, "set", keySet(t, rsaJWK(&small.PublicKey, "s")), "1024 bits"},
		"a short oct":        {HS256, "set", keySet(t, map[string]string{"kty": "oct", "k": b64([]byte("short"))}), "at least 32"},
	} {
		cfg := config(c.algorithm)
		path := testfile.Temp(t, "keys", c.content)
		if c.set != "" {
			cfg.JWKSFile = path
		} else {
			cfg.KeyFile = path
		}
		if _, err := NewJWT(cfg, nil); err == nil || !strings.Contains(err.Error(), c.wantErr) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v, want %q and the path", name, err, c.wantErr)
		}
	}
	readable := config(HS256)
	readable.KeyFile = testfile.Temp(t, "secret", testSecret)
	if err := os.Chmod(readable.KeyFile, 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := NewJWT(readable, nil); err == nil || !strings.Contains(err.Error(), "read by everybody") {
		t.Errorf("a secret that everybody may read: %v", err)
	}
}

func TestValidate(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"algorithm": func(c *Config) { c.Algorithm = "" },
		"none of":   func(c *Config) { c.Algorithm = "none" },
		"exactly":   func(c *Config) { c.KeyFile = "x" },
		"not 0":     func(c *Config) { c.Secret = nil },
		"at least":  func(c *Config) { c.Secret = []byte("short") },
		"is for":    func(c *Config) { c.Algorithm = RS256 },
		"issuer":    func(c *Config) { c.Issuer = "" },
		"audience":  func(c *Config) { c.Audience = "" },
		"claim":     func(c *Config) { c.Claim = "" },
		"leeway":    func(c *Config) { c.Leeway = -1 },
	} {
		cfg := withSecret()
		change(&cfg)
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), name) || strings.Contains(err.Error(), string(testSecret)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzVerify(f *testing.F) {
	v := verifier(f, withSecret())
	good := sign(f, jwt.SigningMethodHS256, testSecret, validClaims())
	f.Add(good)
	f.Add(good[:len(good)-9] + "\r" + good[len(good)-9:])
	f.Add("a.b.c")
	f.Fuzz(func(t *testing.T, token string) {
		if person, err := v.Verify(token, testNow); err == nil && token != good {
			t.Fatalf("a forged token was accepted as %+v", person)
		} else if err != nil && reasonOf(err) == "" {
			t.Fatalf("got %v, want a *Refusal", err)
		}
	})
}
