package serve

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
)

// accessFlags configure sign-in, TLS and proxies.
type accessFlags struct {
	Auth         string        `default:"" enum:"open,invite,accounts,jwt,proxy," placeholder:"MODE" help:"How players sign in, such as open or invite. The mode is stored for all nodes and later starts (default: the board's last mode; open for a new board). open: choose a name or stay anonymous; invite: personal links (placed ctl invite); accounts: Discord, GitHub, Google, Twitch or another provider; jwt: tokens from an identity provider; proxy: a header from a trusted proxy."`
	Private      *bool         `help:"Show the board only to people who are signed in. This is stored for all nodes and later starts; --private=false ends it, unless a host has chosen it."`
	AccountsFile string        `type:"path" help:"With --auth=accounts: the providers as JSON, which PLACED_ACCOUNTS may hold instead. Reloaded when it changes."`
	JWTAlg       string        `default:"" enum:"HS256,RS256,EdDSA,Ed25519," help:"With --auth=jwt: the signing algorithm to accept. It is HS256, RS256 or EdDSA (also called Ed25519)."`
	JWTKeyFile   string        `type:"path" help:"With --auth=jwt: the provider's public key or certificate, PEM. For HS256, the secret, which PLACED_JWT_SECRET may hold instead. Reloaded when it changes."`
	JWKSFile     string        `type:"path" help:"With --auth=jwt: the provider's JSON Web Key Set. Reloaded when it changes."`
	JWTIssuer    string        `help:"With --auth=jwt: the required value of a token's iss claim."`
	JWTAudience  string        `help:"With --auth=jwt: the value that a token's aud claim must equal or contain."`
	JWTClaim     string        `default:"sub" help:"With --auth=jwt: the claim with the user's name."`
	JWTCookie    string        `help:"With --auth=jwt: the name of a cookie on this site that holds the provider's token."`
	AuthHeader   string        `default:"X-Forwarded-User" help:"With --auth=proxy: the header in which a trusted proxy names the user."`
	AuthRecheck  time.Duration `default:"10m" help:"With --auth=proxy: the longest time before a page must reconnect through the proxy. A signed-out user can keep placing until then."`
	PublicURL    string        `name:"public-url" help:"The page's URL, such as https://board.example.org. Used in links and for account providers."`
	SignInURL    string        `name:"sign-in-url" help:"With --auth=jwt or proxy: the URL to which the page sends people to sign in."`

	captchaFlags

	TLSCert        string         `type:"path" help:"PEM certificate chain for both listeners; reloaded when it changes. The operators' listener also accepts plain HTTP."`
	TLSKey         string         `type:"path" help:"Private key for --tls-cert, PEM."`
	TrustedProxies []trustedProxy `placeholder:"ADDRESS,..." help:"Addresses of caches and proxies whose X-Forwarded-For header is trusted. cloudflare and fastly stand for the addresses of these CDNs."`

	DrainNotice time.Duration `default:"0s" help:"How long a stopping node keeps accepting connections while /readyz fails, so that load balancers notice first."`
}

// apply copies the flags to config and checks their files, before anything is written.
// Without a mode, the node takes the board's when it starts.
func (f *accessFlags) apply(config *transport.Config, mode string) (err error) {
	if config.Captcha, err = f.captchaConfig(); err != nil {
		return err
	}
	config.AuthHeader, config.JWTCookie = f.AuthHeader, f.JWTCookie
	config.AuthRecheck, config.SignInURL, config.PublicURL = f.AuthRecheck, f.SignInURL, f.PublicURL
	config.CertFile, config.KeyFile = f.TLSCert, f.TLSKey
	config.TrustedProxies, config.DrainNotice = proxyPrefixes(f.TrustedProxies), f.DrainNotice
	if mode != "" {
		if err := f.applyAuth(config, mode); err != nil {
			return err
		}
	}
	if f.TLSCert == "" || f.TLSKey == "" {
		return nil // Validate reports if only one is set
	}
	if _, err := textfile.ReadKeyPair(f.TLSCert, f.TLSKey); err != nil {
		return fmt.Errorf("--tls-cert %s with --tls-key %s: %w", f.TLSCert, f.TLSKey, err)
	}
	return nil
}

// applyAuth configures a sign-in mode from its flags. An error names the missing flags.
func (f *accessFlags) applyAuth(config *transport.Config, mode string) error {
	defaults := transport.DefaultConfig()
	config.JWT, config.Accounts = defaults.JWT, defaults.Accounts // config may have had another mode
	config.Auth = auth.Mode(mode)
	if config.Auth == auth.Proxy && slices.ContainsFunc(f.TrustedProxies, trustedProxy.isCDN) {
		return terminal.Usagef("with --auth=proxy, any customer of a trusted CDN could name users: list only your own proxy in --trusted-proxies")
	}
	if err := f.applyAccounts(config); err != nil {
		return err
	}
	if config.Auth != auth.JWT {
		if f.JWTAlg+f.JWTKeyFile+f.JWKSFile+f.JWTIssuer+f.JWTAudience+f.JWTCookie != "" {
			return terminal.Usagef("the flags --jwt-... are for --auth=jwt, and this is --auth=%s", mode)
		}
		return nil
	}
	var missing []string
	for _, flag := range []struct{ name, value string }{
		{"--jwt-alg", f.JWTAlg},
		{"--jwt-key-file or --jwks-file", f.JWTKeyFile + f.JWKSFile + os.Getenv("PLACED_JWT_SECRET")},
		{"--jwt-issuer", f.JWTIssuer},
		{"--jwt-audience", f.JWTAudience},
	} {
		if flag.value == "" {
			missing = append(missing, flag.name)
		}
	}
	if len(missing) > 0 {
		return terminal.Usagef("--auth=jwt also needs %s", strings.Join(missing, ", "))
	}
	config.JWT = jwt.DefaultConfig()
	config.JWT.Algorithm, config.JWT.KeyFile, config.JWT.JWKSFile = f.JWTAlg, f.JWTKeyFile, f.JWKSFile
	config.JWT.Issuer, config.JWT.Audience, config.JWT.Claim = f.JWTIssuer, f.JWTAudience, f.JWTClaim
	if f.JWTAlg == "Ed25519" {
		config.JWT.Algorithm = jwt.EdDSA
	}
	config.JWT.Secret = []byte(os.Getenv("PLACED_JWT_SECRET"))
	if err := config.JWT.Validate(); err != nil {
		return terminal.Usagef("--auth=jwt: %w", err)
	}
	if _, err := jwt.NewJWT(config.JWT, nil); err != nil {
		return fmt.Errorf("--auth=jwt: %w", err)
	}
	return nil
}

// applyAccounts sets the account providers, and checks their list.
func (f *accessFlags) applyAccounts(config *transport.Config) error {
	if config.Auth != auth.Accounts {
		if f.AccountsFile != "" {
			return terminal.Usagef("--accounts-file is for --auth=accounts, and this is --auth=%s", config.Auth)
		}
		return nil
	}
	config.Accounts = oauth.Source{File: f.AccountsFile, Text: os.Getenv("PLACED_ACCOUNTS")}
	if _, err := config.Accounts.Load(); err != nil {
		return terminal.Usagef("%s: %w", cmp.Or(f.AccountsFile, "--auth=accounts"), err)
	}
	return nil
}
