package oauth

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// tenantMark stands for the tenant in the issuer of a Microsoft Entra endpoint that serves many tenants.
const tenantMark = "{tenantid}"

// discovery is what an OpenID Connect provider publishes about itself.
type discovery struct {
	provider *oidc.Provider

	Issuer          string   `json:"issuer"`
	Algorithms      []string `json:"id_token_signing_alg_values_supported"`
	AuthMethods     []string `json:"token_endpoint_auth_methods_supported"`
	Scopes          []string `json:"scopes_supported"`
	ClaimsParameter bool     `json:"claims_parameter_supported"`
}

// discover fetches the issuer's discovery document, and checks that people can sign in there.
func discover(ctx context.Context, issuer string) (*discovery, error) {
	ctx = oidc.InsecureIssuerURLContext(ctx, issuer) // check compares the issuers instead
	provider, err := oidc.NewProvider(ctx, issuer)
	d := &discovery{provider: provider}
	if err == nil {
		err = provider.Claims(d)
	}
	if err == nil {
		err = d.check(issuer)
	}
	if err != nil {
		return nil, fmt.Errorf("discover %s: %w", issuer, err)
	}
	return d, nil
}

// check returns an error that says what to change, unless people can sign in at this issuer.
func (d *discovery) check(issuer string) error {
	before, after, manyTenants := strings.Cut(d.Issuer, tenantMark)
	isTenant := manyTenants && strings.HasPrefix(issuer, before) && strings.HasSuffix(issuer, after)
	if d.Issuer != issuer && !isTenant {
		return fmt.Errorf("the provider goes by another address: "+
			"if it is the right one, set issuer to %.200q", d.Issuer)
	}
	hasPublicKey := func(algorithm string) bool { return algorithm != "none" && !strings.HasPrefix(algorithm, "HS") }
	if len(d.Algorithms) > 0 && !slices.ContainsFunc(d.Algorithms, hasPublicKey) {
		return errors.New("the provider signs ID tokens without a public key: " +
			"choose a signing key or RS256 in its settings")
	}
	endpoint := d.provider.Endpoint()
	return cmp.Or(
		CheckURL("authorization_endpoint", endpoint.AuthURL),
		CheckURL("token_endpoint", endpoint.TokenURL),
	)
}

// authStyle returns where the provider expects the client's secret.
// If it offers both places, each client may be registered for only one. Then the result is oauth2.AuthStyleAutoDetect.
func (d *discovery) authStyle() oauth2.AuthStyle {
	header := slices.Contains(d.AuthMethods, "client_secret_basic")
	body := slices.Contains(d.AuthMethods, "client_secret_post")
	switch {
	case header && !body:
		return oauth2.AuthStyleInHeader
	case body && !header:
		return oauth2.AuthStyleInParams
	}
	return oauth2.AuthStyleAutoDetect
}

// lacksProfile reports whether the provider lists its scopes, and "profile" is not among them.
// Twitch refuses a request for that scope.
func (d *discovery) lacksProfile() bool {
	return len(d.Scopes) > 0 && !slices.Contains(d.Scopes, "profile")
}

// verify checks an ID token. It also returns the issuer within which the token's subject is unique.
func (d *discovery) verify(ctx context.Context, clientID, raw string) (id *oidc.IDToken, issuer string, err error) {
	manyTenants := strings.Contains(d.Issuer, tenantMark)
	id, err = d.provider.Verifier(&oidc.Config{ClientID: clientID, SkipIssuerCheck: manyTenants}).Verify(ctx, raw)
	if err != nil || !manyTenants {
		return id, d.Issuer, err
	}
	var claims struct {
		Tenant string `json:"tid"`
	}
	err = id.Claims(&claims)
	tenantIssuer := strings.Replace(d.Issuer, tenantMark, claims.Tenant, 1)
	if err != nil || claims.Tenant == "" || id.Issuer != tenantIssuer {
		return nil, "", fmt.Errorf("the issuer %q is not that of the tenant %q", id.Issuer, claims.Tenant)
	}
	return id, id.Issuer, nil
}
