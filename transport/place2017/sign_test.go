package place2017

import (
	"testing"
	"time"
)

// A signature is valid for an hour, and only with its key. A modhash is valid only for its user.
func TestSignature(t *testing.T) {
	api := &API{cfg: Config{Key: make([]byte, KeyBytesMin)}, deps: Deps{Host: authHost{auth: "open"}}}
	now := time.Unix(1_490_979_533, 0)
	m := api.signURL(now)
	for _, c := range []struct {
		after time.Duration
		want  string
	}{{0, ""}, {urlTTL - time.Second, ""}, {urlTTL, reasonExpired}, {24 * time.Hour, reasonExpired}} {
		if got := api.checkURL(m, now.Add(c.after)); got != c.want {
			t.Errorf("after %v: %q, want %q", c.after, got, c.want)
		}
	}
	other := &API{cfg: Config{Key: append(make([]byte, KeyBytesMin), 1)}, deps: api.deps}
	if other.checkURL(m, now) != reasonSignature || other.validModhash("ann", api.Modhash("ann")) || !api.validModhash("ann", api.Modhash("ann")) ||
		api.validModhash("bob", api.Modhash("ann")) || api.validModhash("ann", "") || len(api.Modhash("ann")) != 50 {
		t.Error("a signature of another kind, key or user was accepted")
	}
}

// authHost is a Host that implements only Auth.
type authHost struct {
	Host
	auth string
}

func (h authHost) Auth() string { return h.auth }

// A modhash is valid only in the sign-in mode that issued it. The modhash for open sign-in is unchanged.
func TestModhashDependsOnSignInMode(t *testing.T) {
	given := map[string]string{}
	for _, auth := range []string{"open", "invite", "jwt", "proxy"} {
		api := &API{cfg: Config{Key: make([]byte, KeyBytesMin)}, deps: Deps{Host: authHost{auth: auth}}}
		modhash := api.Modhash("ann")
		if before := given[modhash]; before != "" || !api.validModhash("ann", modhash) {
			t.Errorf("the modhash with --auth=%s is that with --auth=%s, or is invalid", auth, before)
		}
		given[modhash] = auth
	}
	if given["83e6ea71665cfaa62872ae07f8ca2c93bc6c6d57fe66def7a7"] != "open" {
		t.Errorf("the modhash of open sign-in has changed: %v", given)
	}
}
