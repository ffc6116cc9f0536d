package transport

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/auth"
)

func TestConfigValidate(t *testing.T) {
	good := testConfig()
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*Config){
		"address":             func(c *Config) { c.Listen = "" },
		"admin token":         func(c *Config) { c.AdminToken = "short" },
		"session key":         func(c *Config) { c.SessionKey = nil },
		"origin":              func(c *Config) { c.AllowedOrigins = []string{"https://a.example/"} },
		"connections":         func(c *Config) { c.ConnectionsPerAddress = 0 },
		"messages per second": func(c *Config) { c.MessagesPerSecond = -1 },
		"ping after":          func(c *Config) { c.PingAfter = 0 },
		"dead after":          func(c *Config) { c.DeadAfter = c.PingAfter },
		"prefix":              func(c *Config) { c.Unlimited = []netip.Prefix{{}} },
		"drain":               func(c *Config) { c.DrainMove = -1 },
	} {
		cfg := testConfig()
		change(&cfg)
		err := cfg.Validate()
		if err == nil || !strings.Contains(err.Error(), strings.Fields(name)[0]) {
			t.Errorf("%s: %v", name, err)
		}
		if err != nil && (strings.Contains(err.Error(), testToken) || strings.Contains(err.Error(), string(testKey))) {
			t.Errorf("%s: a secret in the error", name)
		}
	}
	def := DefaultConfig()
	if err := def.Validate(); err == nil || strings.Count(err.Error(), "\n") != 1 {
		t.Errorf("the defaults lack the two secrets and nothing else: %v", err)
	}
}

// TestInvalidAuthConfig checks that incomplete sign-in configurations are rejected.
func TestInvalidAuthConfig(t *testing.T) {
	for wantText, change := range map[string]func(*Config){
		"unknown sign-in mode": func(c *Config) { c.Auth = "magic" },
		"no proxy is trusted":  func(c *Config) { c.Auth, c.AuthHeader = auth.Proxy, "Remote-User" },
		"valid header name":    func(c *Config) { c.Auth, c.AuthHeader = auth.Proxy, "Remote User" },
		"the sign-in URL":      func(c *Config) { c.SignInURL = "javascript:alert(1)" },
		"the public URL":       func(c *Config) { c.PublicURL = "board.example.org" },
		"an algorithm":         func(c *Config) { c.Auth = auth.JWT },
	} {
		cfg := testConfig()
		change(&cfg)
		if _, err := tryHarness(t, cfg, nil); err == nil || !strings.Contains(err.Error(), wantText) {
			t.Errorf("%s: %v", wantText, err)
		}
	}
}
