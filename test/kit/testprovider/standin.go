package testprovider

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	discordHost  = "discord.com"
	discordPage  = "https://discord.com/oauth2/authorize"
	discordAPI   = "/api/v10"
	twitchHost   = "id.twitch.tv"
	twitchIssuer = "https://id.twitch.tv/oauth2"
)

// DiscordServer is the ID of the only server at the stand-in for Discord.
const DiscordServer = "123456789012345678"

// DiscordMember is the path at which a node asks about membership.
const DiscordMember = "/api/v10/users/@me/guilds/" + DiscordServer + "/member"

// StandIn sends all HTTPS requests of http.DefaultTransport to this provider until the test ends, so none reaches a real service. The provider
// answers as the documents of Discord and Twitch describe. Of a Fault, only Path and Answer apply. The test must not be parallel.
//
// StandIn returns an accounts file with both. Discord requires an age of 30 days and membership of DiscordServer.
func (p *Provider) StandIn(t testing.TB) []byte {
	original := http.DefaultTransport
	http.DefaultTransport = toLoopback{next: original, address: strings.TrimPrefix(p.URL, "http://")}
	t.Cleanup(func() { http.DefaultTransport = original })
	return fmt.Appendf(nil, `[{"provider": "discord", "client_id": %[1]q, "client_secret": %[2]q, "min_account_age_days": 30, "server_id": %[3]q},
		{"provider": "twitch", "client_id": %[1]q, "client_secret": %[2]q}]`, clientID, clientSecret, DiscordServer)
}

// DiscordAtOwnAddress returns an accounts file in which this provider stands in for Discord, as in a rehearsal.
// It has the same requirements as the file of StandIn.
func (p *Provider) DiscordAtOwnAddress() []byte {
	return fmt.Appendf(nil, `[{"provider": "discord", "client_id": %[1]q, "client_secret": %[2]q,
		"min_account_age_days": 30, "server_id": %[3]q,
		"auth_url": "%[4]s/authorize", "token_url": "%[4]s%[5]s/oauth2/token", "user_url": "%[4]s%[5]s/users/@me"}]`,
		clientID, clientSecret, DiscordServer, p.URL, discordAPI)
}

type toLoopback struct {
	next    http.RoundTripper
	address string
}

// RoundTrip implements http.RoundTripper.
func (t toLoopback) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme == "https" {
		r = r.Clone(r.Context())
		r.Host, r.URL.Scheme, r.URL.Host = r.URL.Host, "http", t.address
	}
	return t.next.RoundTrip(r)
}

// DiscordID returns the ID of a Discord account of this age.
func DiscordID(age time.Duration) string {
	sinceEpoch := time.Since(time.Date(2015, 1, 1, 0, 0, 0, 0, time.UTC)) - age
	return strconv.FormatInt(sinceEpoch.Milliseconds()<<22, 10)
}

// Join makes a Discord account a member of DiscordServer.
func (p *Provider) Join(id string, pending bool, flags int) {
	p.members.Store(id, object{"roles": []string{}, "pending": pending, "flags": flags})
}

type object = map[string]any

func (p *Provider) serveStandIn(w http.ResponseWriter, r *http.Request) {
	if fault := p.fault.Load(); r.URL.Path == fault.Path {
		fault.Answer(w, r)
		return
	}
	answer := p.answerAsDiscord
	if r.Host == twitchHost {
		answer = p.answerAsTwitch
	}
	status, body := answer(r)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(body)
}

// redeem returns the grant of a request for tokens. Neither service promises to check PKCE.
func (p *Provider) redeem(r *http.Request, secretInBody bool) (grant, bool) {
	stored, _ := p.codes.LoadAndDelete(r.PostFormValue("code"))
	g, ok := stored.(grant)
	return g, ok && isClient(r, &Fault{PostOnly: secretInBody}) && r.PostFormValue("redirect_uri") == g.request.Get("redirect_uri")
}

func (p *Provider) answerAsDiscord(r *http.Request) (status int, body any) {
	stored, _ := p.grants.Load(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	g, _ := stored.(grant)
	scopes := strings.Fields(g.request.Get("scope"))
	switch {
	case !strings.HasPrefix(r.UserAgent(), "DiscordBot ("):
		return http.StatusForbidden, object{"message": "blocked"}
	case r.URL.Path == "/api/v10/oauth2/token":
		g, ok := p.redeem(r, false)
		if !ok {
			return http.StatusBadRequest, object{"error": "invalid_grant"}
		}
		access := rand.Text()
		p.grants.Store(access, g)
		return http.StatusOK, object{"token_type": "Bearer", "access_token": access, "scope": g.request.Get("scope")}
	case r.URL.Path == "/api/v10/users/@me" && slices.Contains(scopes, "identify"):
		return http.StatusOK, object{"id": g.id, "username": "user", "global_name": g.name}
	case r.URL.Path == DiscordMember && slices.Contains(scopes, "guilds.members.read"):
		if member, ok := p.members.Load(g.id); ok {
			return http.StatusOK, member
		}
		return http.StatusNotFound, object{"message": "Unknown Guild", "code": 10004}
	}
	return http.StatusUnauthorized, object{"message": "401: Unauthorized", "code": 0}
}

var twitchKey = sync.OnceValue(func() *rsa.PrivateKey {
	key, _ := rsa.GenerateKey(rand.Reader, 2048)
	return key
})

// answerAsTwitch wants the client's secret in the body, knows only the scope "openid", lists the scopes as an array, and sends a name only if
// the claims parameter asks for it.
func (p *Provider) answerAsTwitch(r *http.Request) (status int, body any) {
	switch strings.TrimPrefix(r.URL.Path, "/oauth2") {
	case Discovery:
		return http.StatusOK, object{
			"issuer": twitchIssuer, "authorization_endpoint": twitchIssuer + "/authorize", "token_endpoint": twitchIssuer + Token, "jwks_uri": twitchIssuer + Keys,
			"id_token_signing_alg_values_supported": []string{"RS256"}, "token_endpoint_auth_methods_supported": []string{"client_secret_post"},
			"scopes_supported": []string{"openid"}, "claims_parameter_supported": true,
		}
	case Keys:
		return http.StatusOK, object{"keys": []object{{"kty": "RSA", "alg": "RS256", "e": "AQAB", "n": encode(twitchKey().N.Bytes())}}}
	}
	g, ok := p.redeem(r, true)
	if !ok || g.request.Get("scope") != "openid" {
		return http.StatusBadRequest, object{"status": 400, "message": "invalid request"}
	}
	claims := object{"iss": twitchIssuer, "aud": clientID, "exp": time.Now().Add(time.Hour).Unix(), "nonce": g.request.Get("nonce"), "sub": g.id}
	var asked map[string]object
	json.Unmarshal([]byte(g.request.Get("claims")), &asked)
	if _, ok := asked["id_token"]["preferred_username"]; ok {
		claims["preferred_username"] = g.name
	}
	payload, _ := json.Marshal(claims)
	signed := encode([]byte(`{"alg":"RS256"}`)) + "." + encode(payload)
	hash := sha256.Sum256([]byte(signed))
	signature, _ := rsa.SignPKCS1v15(nil, twitchKey(), crypto.SHA256, hash[:])
	return http.StatusOK, object{"token_type": "bearer", "access_token": rand.Text(), "scope": []string{"openid"}, "id_token": signed + "." + encode(signature)}
}
