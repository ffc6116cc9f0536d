package oauth

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testprovider"
)

const month = 30 * 24 * time.Hour

func startPresets(t *testing.T) (remote *testprovider.Provider, discord, twitch *Provider) {
	t.Helper()
	remote = testprovider.Start(t)
	providers, err := Parse(remote.StandIn(t))
	if err != nil {
		t.Fatal(err)
	}
	return remote, providers[0], providers[1]
}

// The account ID is that of an oidc entry for Twitch, so people keep their names when the operator changes to the preset.
func TestTwitch(t *testing.T) {
	remote, _, twitch := startPresets(t)
	if got, err := signIn(t.Context(), t, remote, twitch); err != nil || got != (Person{Account: "https://id.twitch.tv/oauth2 7", Name: "Ann"}) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestDiscordRequirements(t *testing.T) {
	remote, discord, _ := startPresets(t)
	if want := []string{"identify", "guilds.members.read"}; !slices.Equal(discord.scopes(), want) {
		t.Errorf("asks for the scopes %q, want %q", discord.scopes(), want)
	}
	member, young := testprovider.DiscordID(month+time.Hour), testprovider.DiscordID(month-time.Hour)
	pending, guest := testprovider.DiscordID(2*month), testprovider.DiscordID(3*month)
	remote.Join(member, false, 1)
	remote.Join(young, false, 0)
	remote.Join(pending, true, 0)
	remote.Join(guest, false, 16)
	for id, want := range map[string]string{
		member: "", young: "less than 30 days old", pending: "not a member", guest: "not a member", "7": "not a member", "x": "read the age",
	} {
		address, _ := discord.Begin(t.Context(), attempt)
		got, err := discord.Finish(t.Context(), attempt, remote.Agree(t, address, id, "Ann").Query().Get("code"))
		if (got.Account != "") != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %+v, %v; want the error %q", id, got, err, want)
		}
	}
}

// An outage must neither let strangers in, nor tell members that they are none.
func TestUnclearMembershipIsAFailure(t *testing.T) {
	remote, discord, _ := startPresets(t)
	answer := func(status int, body string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			io.WriteString(w, body)
		}
	}
	for i, fault := range []http.HandlerFunc{
		testprovider.Down, testprovider.Nonsense, answer(200, `{}`), answer(401, `{"code": 0}`), answer(404, `{"code": 0}`), answer(404, `<html>`),
		answer(429, `{"retry_after": 5}`), answer(502, ``),
	} {
		remote.SetFault(testprovider.Fault{Path: testprovider.DiscordMember, Answer: fault})
		if got, err := signIn(t.Context(), t, remote, discord); err == nil || errors.Is(err, ErrNotMember) {
			t.Errorf("case %d: got %+v, %v", i, got, err)
		}
	}
}

func TestBadRequirementsSayWhatToDo(t *testing.T) {
	for fields, want := range map[string]string{
		`"twitch", "min_account_age_days": 1`:            "only for the provider discord",
		`"github", "server_id": "123456789012345678"`:    "only for the provider discord",
		`"discord", "min_account_age_days": -1`:          "0 to 3650",
		`"discord", "min_account_age_days": 86400`:       "0 to 3650",
		`"discord", "min_account_age_days": "30d"`:       "min_account_age_days",
		`"discord", "server_id": 123456789012345678`:     "double quotes",
		`"discord", "server_id": "https://discord.gg/x"`: "Copy Server ID",
	} {
		if _, err := Parse([]byte(`[{"client_id": "a", "client_secret": "b", "provider": ` + fields + `}]`)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fields, err, want)
		}
	}
}

// An operator rehearses Discord's requirements against a stand-in. Its people are never those of the real Discord.
func TestDiscordTakesAStandIn(t *testing.T) {
	remote := testprovider.Start(t)
	providers, err := Parse(remote.DiscordAtOwnAddress())
	if err != nil {
		t.Fatal(err)
	}
	discord := providers[0]
	member, young := testprovider.DiscordID(2*month), testprovider.DiscordID(time.Hour)
	remote.Join(member, false, 0)
	remote.Join(young, false, 0)
	signInAs := func(id string) (Person, error) {
		address, _ := discord.Begin(t.Context(), attempt)
		if !strings.HasPrefix(address, remote.URL+"/") {
			t.Fatalf("the browser is sent to %s", address)
		}
		return discord.Finish(t.Context(), attempt, remote.Agree(t, address, id, "Ann").Query().Get("code"))
	}

	want := Person{Account: remote.URL + "/api/v10/users/@me#id " + member, Name: "Ann"}
	if got, err := signInAs(member); err != nil || got != want {
		t.Errorf("a member: got %+v, %v; want %+v", got, err, want)
	}
	if _, err := signInAs(young); !errors.As(err, new(*TooNewError)) {
		t.Errorf("a new account: got %v", err)
	}
	if _, err := signInAs(testprovider.DiscordID(3 * month)); !errors.Is(err, ErrNotMember) {
		t.Errorf("an outsider: got %v", err)
	}
}

// Every preset takes a stand-in, but only a whole one, at an address that is safe for secrets.
func TestAddressesOfStandIns(t *testing.T) {
	urls := func(at string) string {
		return fmt.Sprintf(`"auth_url": "%[1]s/a", "token_url": "%[1]s/t", "user_url": "%[1]s/u"`, at)
	}
	const issuer = `"issuer": "http://localhost:9000"`
	for _, c := range []struct{ provider, fields, account, err string }{
		{"discord", urls("http://localhost:9000"), "http://localhost:9000/u#id 7", ""},
		{"github", urls("https://trial.example"), "https://trial.example/u#id 7", ""},
		{"google", issuer, "http://localhost:9000 7", ""},
		{"twitch", issuer, "http://localhost:9000 7", ""},
		{"discord", urls("http://trial.example"), "", "must begin with https://"},
		{"discord", `"user_url": "http://localhost:9000/u"`, "", "give all of"},
		{"discord", issuer, "", "discord has no issuer"},
		{"google", urls("http://localhost:9000"), "", "give issuer"},
	} {
		text := fmt.Sprintf(`[{"provider": %q, "client_id": "a", "client_secret": "b", %s}]`, c.provider, c.fields)
		providers, err := Parse([]byte(text))
		if (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: got %v, want the error %q", text, err, c.err)
		}
		if err != nil {
			continue
		}
		if got, _ := providers[0].person("7", nil); got.Account != c.account {
			t.Errorf("%s: got the account %q, want %q", text, got.Account, c.account)
		}
	}
}
