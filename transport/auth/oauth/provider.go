// Package oauth signs people in at Discord, GitHub, Google, Twitch, or any OpenID Connect or OAuth 2.0 provider.
// It uses the authorization code flow with PKCE, and returns nothing but a permanent ID and a proposed name.
// Begin reading at Provider.Begin.
//
// It keeps no state between Begin and Finish, so one node can finish what another began.
package oauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

const (
	// timeout bounds Begin and Finish.
	timeout = 10 * time.Second
	// callsMax is how many sign-ins talk to one provider at once. Others get a *BusyError.
	callsMax = 1024
	// responseBytesMax limits each response of a provider. A longer one fails the sign-in.
	responseBytesMax = 64 << 10
	// subjectBytesMax bounds a person's ID, as OpenID Connect does.
	subjectBytesMax = 255
)

// ErrIDToken says that an ID token failed a check: signature, issuer, audience, expiry or nonce.
var ErrIDToken = errors.New("invalid ID token")

// Attempt holds the values of one sign-in.
// Begin and Finish need the same ones, and all but RedirectURL must be unguessable.
type Attempt struct {
	RedirectURL string
	State       string
	Verifier    string // for PKCE, 43 to 128 characters
	Nonce       string
}

// Person is somebody who has signed in.
type Person struct {
	Account string // permanent, and unique across providers
	Name    string // unchecked, and may be empty
}

// Provider is a client of one identity provider. It is safe for concurrent use.
type Provider struct {
	cfg        Config
	client     *http.Client
	slots      chan struct{} // holds one value for each call that is under way
	transport  *pausingTransport
	discovered atomic.Pointer[discovery] // nil until discovery succeeds, and for plain OAuth 2.0
	authStyle  atomic.Int32              // the oauth2.AuthStyle of the first exchange that succeeded
}

func newProvider(c Config) *Provider {
	bounded := boundedTransport{tlsOnly: strings.HasPrefix(c.Issuer, "https:"), userAgent: c.userAgent}
	transport := &pausingTransport{next: bounded, kind: c.Provider}
	client := &http.Client{
		Timeout:       timeout,
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return &Provider{cfg: c, client: client, slots: make(chan struct{}, callsMax), transport: transport}
}

// AdmitsAnybody reports whether any stranger can get an account that signs in. That holds for the public services,
// unless a Discord server limits it. A provider of the kind oidc or oauth2 counts as the operator's own.
func (p *Provider) AdmitsAnybody() bool {
	return p.cfg.Provider != "oidc" && p.cfg.Provider != "oauth2" && p.cfg.ServerID == ""
}

// ID returns the provider's name in URLs.
func (p *Provider) ID() string { return p.cfg.ID }

// Title returns the provider's name for people.
func (p *Provider) Title() string { return p.cfg.Title }

// Wait returns how long a sign-in should wait before it calls Finish. It is 0 if the provider is not busy.
func (p *Provider) Wait() time.Duration {
	if len(p.slots) == cap(p.slots) {
		return max(p.transport.remaining(), pauseMin)
	}
	return max(p.transport.remaining(), 0)
}

// Begin returns the address of the provider's sign-in page.
func (p *Provider) Begin(ctx context.Context, a Attempt) (address string, err error) {
	err = p.call(ctx, a, func(_ context.Context, flow *oauth2.Config) error {
		options := []oauth2.AuthCodeOption{oauth2.S256ChallengeOption(a.Verifier)}
		if d := p.discovered.Load(); d != nil {
			options = append(options, oidc.Nonce(a.Nonce))
			if d.lacksProfile() && d.ClaimsParameter { // the other way to ask for a name
				options = append(options, oauth2.SetAuthURLParam("claims", `{"id_token":{"preferred_username":null}}`))
			}
		}
		address = flow.AuthCodeURL(a.State, options...)
		return nil
	})
	return address, err
}

// Finish exchanges the code that the browser brought back, and returns who signed in.
// It discards the provider's tokens.
// If the person does not meet the operator's requirements, the error is ErrNotMember or a *TooNewError.
// If their own rate limit is used up, it is ErrPersonLimited.
// After a *BusyError, call it again later. The code may have been used or have expired by then; see IsCodeRefused.
func (p *Provider) Finish(ctx context.Context, a Attempt, code string) (person Person, err error) {
	err = p.call(ctx, a, func(ctx context.Context, flow *oauth2.Config) error {
		token, err := p.exchange(ctx, flow, code, a.Verifier)
		switch {
		case err != nil:
			return fmt.Errorf("exchange the code: %w", err)
		case p.cfg.Issuer != "":
			person, err = p.fromIDToken(ctx, token, a.Nonce)
		default:
			person, err = p.fromUserURL(ctx, token)
		}
		return err
	})
	return person, err
}

// IsCodeRefused reports whether Finish failed because the provider would not exchange the code.
// It does not look for "invalid_grant", because GitHub and Twitch use other words.
func IsCodeRefused(err error) bool {
	refusal, ok := errors.AsType[*oauth2.RetrieveError](err)
	return ok && refusal.Response.StatusCode < http.StatusInternalServerError
}

// exchange trades a code for tokens.
// While it is unknown where the provider expects the client's secret, it tries a header and then the body.
// Package oauth2 would do that after any error, even a rate limit, and report only the second one.
func (p *Provider) exchange(ctx context.Context, flow *oauth2.Config, code, verifier string) (*oauth2.Token, error) {
	try := func(style oauth2.AuthStyle) (*oauth2.Token, error) {
		flow.Endpoint.AuthStyle = style
		token, err := flow.Exchange(ctx, code, oauth2.VerifierOption(verifier))
		if err == nil {
			p.authStyle.Store(int32(style))
		}
		return token, err
	}
	learned := oauth2.AuthStyle(p.authStyle.Load())
	known := cmp.Or(p.cfg.authStyle, flow.Endpoint.AuthStyle, learned)
	if known != oauth2.AuthStyleAutoDetect {
		return try(known)
	}
	token, err := try(oauth2.AuthStyleInHeader)
	refusal, refused := errors.AsType[*oauth2.RetrieveError](err)
	// A bad code, a rate limit or a server error (429 and above) says nothing about where the secret belongs.
	mayWantBody := refused && refusal.ErrorCode != "invalid_grant" &&
		refusal.Response.StatusCode < http.StatusTooManyRequests
	if !mayWantBody {
		return token, err
	}
	token, bodyErr := try(oauth2.AuthStyleInParams)
	if bodyErr != nil {
		return nil, fmt.Errorf("%.120s; with the secret in the body: %w", err, bodyErr)
	}
	return token, nil
}

// call runs f with the provider's endpoints, within timeout and callsMax.
func (p *Provider) call(ctx context.Context, a Attempt, f func(context.Context, *oauth2.Config) error) error {
	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, p.client), timeout)
	defer cancel()
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	default:
		return &BusyError{Wait: pauseMin, Reason: "too many sign-ins at once"}
	}
	endpoint, err := p.endpoint(ctx)
	if err != nil {
		return err
	}
	return f(ctx, &oauth2.Config{
		ClientID:     p.cfg.ClientID,
		ClientSecret: p.cfg.ClientSecret,
		Scopes:       p.scopes(),
		Endpoint:     endpoint,
		RedirectURL:  a.RedirectURL,
	})
}

// endpoint returns the provider's addresses.
// Each sign-in repeats the discovery until it succeeds, so a node starts while its provider is down.
func (p *Provider) endpoint(ctx context.Context) (oauth2.Endpoint, error) {
	if p.cfg.Issuer == "" {
		return oauth2.Endpoint{AuthURL: p.cfg.AuthURL, TokenURL: p.cfg.TokenURL}, nil
	}
	if p.discovered.Load() == nil {
		found, err := discover(ctx, p.cfg.Issuer)
		if err != nil {
			return oauth2.Endpoint{}, err
		}
		p.discovered.Store(found)
	}
	d := p.discovered.Load()
	endpoint := d.provider.Endpoint()
	endpoint.AuthStyle = d.authStyle()
	return endpoint, nil
}

// scopes returns the scopes to ask for. An OpenID Connect provider sends no ID token without "openid".
func (p *Provider) scopes() []string {
	d := p.discovered.Load()
	switch {
	case d == nil || slices.Contains(p.cfg.Scopes, "openid"):
		return p.cfg.Scopes
	case p.cfg.Scopes == nil && !d.lacksProfile():
		return []string{"openid", "profile"}
	}
	return append([]string{"openid"}, p.cfg.Scopes...)
}

// check returns an error if discovery fails, or shows that nobody can sign in.
func (p *Provider) check() error {
	if p.cfg.Issuer == "" {
		return nil
	}
	_, err := discover(oidc.ClientContext(context.Background(), p.client), p.cfg.Issuer) // the client has a timeout
	return err
}
