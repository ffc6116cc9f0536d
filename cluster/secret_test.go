package cluster

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testport"
)

var ourSecret, theirSecret = Secret(bytes.Repeat([]byte{1}, 32)), Secret(bytes.Repeat([]byte{2}, 32))

// TestSecretSurvivesPasting: shells, editors and chats add to a secret, and it still works.
func TestSecretSurvivesPasting(t *testing.T) {
	for _, want := range []Secret{ourSecret, Secret(bytes.Repeat([]byte{0xab}, 48))} { // a session key can be longer
		text := want.Text()
		for _, pasted := range []string{
			text, " \t" + text + "\r\n", "\ufeff" + text, `"` + text + `"`, "'" + text + "'", "“" + text + "”", "`" + text + "`", strings.ToUpper(text),
			text[:40] + "\r\n  " + text[40:], "export PLACED_JOIN_SECRET=" + text, "PLACED_JOIN_SECRET=" + text + " placed --edge-of 10.0.0.1:7947\n# a note\n",
		} {
			if got, err := ParseSecret(pasted); !bytes.Equal(got, want) {
				t.Errorf("%q: got %x, %v", pasted, got, err)
			}
		}
	}
}

// TestDamagedSecrets: an operator learns that the copy is bad, before the node blames the network or the other node.
func TestDamagedSecrets(t *testing.T) {
	text := ourSecret.Text()
	cases := map[string]string{
		"": "not a join secret", text[3:]: "beginning is cut off", hex.EncodeToString(ourSecret): "not a join secret",
		text + "0": "mistyped", strings.Replace(text, "0", "O", 1): "mistyped", Secret("short").Text(): "cut short",
		text[:50] + " placed --edge-of 10.0.0.1:7947 --listen :8080 --public-url=https://board.example.org": "cut short",
	}
	for i := len(secretPrefix); i < len(text); i++ {
		cases[text[:i]] = "cut short"
		if text[i] != 'f' {
			cases[text[:i]+"f"+text[i+1:]] = "mistyped"
		}
	}
	for pasted, want := range cases {
		if _, err := ParseSecret(pasted); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "0101") {
			t.Errorf("%q: got %v, want an error with %q and without the secret", pasted, err, want)
		}
	}
}

// TestDerivedKeysNeverChange: secrets stay valid after an upgrade, and nodes of different releases derive the same keys.
func TestDerivedKeysNeverChange(t *testing.T) {
	for got, want := range map[string]string{
		ourSecret.Text(): "placed1_010101010101010101010101010101010101010101010101010101010101010172cd6e84",
		hex.EncodeToString(ourSecret.GossipKey()):   "4c339e9de5ec4e89deb759ef874855913d6e134c2cedbcd7a518ac24a2d3f0fe",
		hex.EncodeToString(ourSecret.derive("tls")): "57808b5419c88c099f554a392f1af80dc163c17ae9d07f242b5a577a3ff8b3f2",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func secretTLS(t *testing.T, s Secret) *TLS {
	t.Helper()
	tls, err := s.TLS()
	if err != nil {
		t.Fatal(err)
	}
	return tls
}

// TestOnlyTheSecretAdmits: a node with another secret learns that at once, gets no reply to a call, and disturbs nobody.
func TestOnlyTheSecretAdmits(t *testing.T) {
	with := func(s Secret, join ...string) func(*Config) {
		return func(c *Config) {
			c.Keys, c.KeysFixed, c.TLS, c.Join = [][]byte{s.GossipKey()}, true, secretTLS(t, s), join
			c.Calls = map[string]Handler{"key": func(context.Context, []byte) ([]byte, error) { return []byte("private"), nil }}
		}
	}
	a, stray := startWith(t, with(ourSecret)), startWith(t, with(theirSecret))
	b := startWith(t, with(ourSecret, a.GossipAddress(), stray.GossipAddress())) // one wrong node does not keep it out
	for what, address := range map[string]string{"another secret": a.GossipAddress(), "no secret": startNode(t).GossipAddress()} {
		n := startWith(t, with(theirSecret, address))
		if err := n.Join(address); !errors.Is(err, ErrOtherSecret) || !n.LockedOut() || b.LockedOut() {
			t.Errorf("joining a node with %s: got %v; locked out: %v, and the member: %v", what, err, n.LockedOut(), b.LockedOut())
		}
	}
	eventually(t, "the refusal to be listed", func() bool {
		refused := a.Refused()
		return len(refused) == 1 && errors.Is(refused[0].Err, ErrOtherSecret)
	})
	if refused := b.Refused(); len(refused) > 0 {
		t.Errorf("nobody has tried to join this node, but it lists %v", refused)
	}
	call := func(tls *TLS) ([]byte, error) {
		client, err := NewClient(a.Address(), tls)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		return client.Call(t.Context(), "key", nil)
	}
	if reply, err := call(secretTLS(t, ourSecret)); string(reply) != "private" {
		t.Errorf("a call with the secret: got %q, %v", reply, err)
	}
	wrong := secretTLS(t, theirSecret)
	if _, err := call(wrong); !errors.Is(err, ErrOtherSecret) {
		t.Errorf("a call with another secret: got %v", err)
	}
	wrong.check = a.config.TLS.check // it accepts the node, so it is the node that must refuse
	if reply, err := call(wrong); err == nil {
		t.Errorf("a caller with another secret got %q", reply)
	}
	awaitView(t, a, b)
	exchange(t, a, b)
}

// TestOtherProgramsAreNoRefusedNodes: a port scan or a misdirected health check raises no alert about a machine.
func TestOtherProgramsAreNoRefusedNodes(t *testing.T) {
	a := startWith(t, func(c *Config) {
		c.Keys, c.KeysFixed, c.TLS = [][]byte{ourSecret.GossipKey()}, true, secretTLS(t, ourSecret)
	})
	for _, address := range []string{a.GossipAddress(), a.Address()} {
		for _, greeting := range []string{"", "\r\n\r\n", "GET / HTTP/1.0\r\n\r\n"} {
			conn := testport.Dial(t, address).(*net.TCPConn)
			if _, err := io.WriteString(conn, greeting); err != nil {
				t.Fatal(err)
			}
			_ = conn.CloseWrite()
			_, _ = io.Copy(io.Discard, conn) // the node closes the connection after it has judged it
		}
	}
	if refused := a.Refused(); len(refused) > 0 {
		t.Errorf("the node lists %v", refused)
	}
}
