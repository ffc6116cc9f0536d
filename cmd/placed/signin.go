package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/accounts"
	"github.com/placed-board/placed/internal/identity"
	"github.com/placed-board/placed/invites"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// publicFlags are about who people are and how they reach the node.
type publicFlags struct {
	Auth         string        `default:"" enum:"open,invite,accounts,jwt,proxy," help:"How people sign in, on all nodes and from now on (default: as when the board was last served; a new one is open). open: everybody takes a name or stays anonymous; invite: by a link of their own (placed ctl invite); accounts: at Discord, GitHub, Google or another provider; jwt: by tokens of an identity provider; proxy: a proxy in front names them."`
	AccountsFile string        `type:"path" help:"With --auth=accounts: the providers as JSON, which PLACED_ACCOUNTS may hold instead. Reloaded when it changes."`
	JWTAlg       string        `default:"" enum:"HS256,RS256,EdDSA,Ed25519," help:"The one algorithm of the tokens: HS256, RS256 or EdDSA, which is also called Ed25519."`
	JWTKeyFile   string        `type:"path" help:"Public key or certificate of the provider, PEM; of HS256 the secret, which PLACED_JWT_SECRET may hold instead. Read anew when it changes."`
	JWKSFile     string        `type:"path" help:"JSON Web Key Set of the provider. Read anew when it changes."`
	JWTIssuer    string        `help:"What the tokens' iss must be."`
	JWTAudience  string        `help:"What their aud must be or hold."`
	JWTClaim     string        `default:"sub" help:"The claim with the user's name."`
	JWTCookie    string        `help:"A cookie of the provider on this site that holds the token."`
	AuthHeader   string        `default:"X-Forwarded-User" help:"The header in which a trusted proxy names the user."`
	AuthRecheck  time.Duration `default:"10m" help:"With --auth=proxy: how long a page stays connected before the proxy has to name its user again. Whoever is signed out there can place for so long."`
	PublicURL    string        `name:"public-url" help:"Where people find the page, as https://board.example.org: for links, and for account providers."`
	SignInURL    string        `name:"sign-in-url" help:"Where people sign in, with jwt and proxy: the page sends them there."`

	TLSCert        string      `type:"path" help:"Certificate of both listeners with its chain, PEM; read anew when it changes. The operators' listener takes plain HTTP as well."`
	TLSKey         string      `type:"path" help:"Its key, PEM."`
	TrustedProxies []addresses `placeholder:"ADDRESS,..." help:"Addresses of caches and proxies in front, whose X-Forwarded-For tells the true address of a client."`

	DrainNotice time.Duration `default:"0s" help:"How long a node that stops still takes connections while /readyz fails, so that a balancer notices first."`
}

// apply puts the flags into the public server's settings. Files are looked at now, before anything is written. Without --auth the board says
// later how people sign in (settleAuth).
func (f *publicFlags) apply(config *transport.Config) error {
	config.AuthHeader, config.JWTCookie = f.AuthHeader, f.JWTCookie
	config.AuthRecheck, config.SignInURL, config.PublicURL = f.AuthRecheck, f.SignInURL, f.PublicURL
	config.CertFile, config.KeyFile = f.TLSCert, f.TLSKey
	config.TrustedProxies, config.DrainNotice = prefixes(f.TrustedProxies), f.DrainNotice
	if f.Auth != "" {
		if err := f.applyAuth(config, f.Auth); err != nil {
			return err
		}
	}
	if f.TLSCert == "" || f.TLSKey == "" {
		return nil // Validate tells of one without the other
	}
	if _, err := tls.LoadX509KeyPair(f.TLSCert, f.TLSKey); err != nil {
		return fmt.Errorf("--tls-cert %s with --tls-key %s: %w", f.TLSCert, f.TLSKey, err)
	}
	return nil
}

// applyAuth sets how people sign in, with the flags for that way. An error names the flags that are missing.
func (f *publicFlags) applyAuth(config *transport.Config, mode string) error {
	config.Auth = auth.Mode(mode)
	if err := f.applyAccounts(config); err != nil {
		return err
	}
	if config.Auth != auth.JWT {
		if f.JWTAlg+f.JWTKeyFile+f.JWKSFile+f.JWTIssuer+f.JWTAudience+f.JWTCookie != "" {
			return usageError{fmt.Errorf("the flags --jwt-... are for --auth=jwt, and this is --auth=%s", mode)}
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
		return usageError{fmt.Errorf("--auth=jwt also needs %s", strings.Join(missing, ", "))}
	}
	config.JWT = identity.DefaultConfig()
	config.JWT.Algorithm, config.JWT.KeyFile, config.JWT.JWKSFile = f.JWTAlg, f.JWTKeyFile, f.JWKSFile
	config.JWT.Issuer, config.JWT.Audience, config.JWT.Claim = f.JWTIssuer, f.JWTAudience, f.JWTClaim
	if f.JWTAlg == "Ed25519" {
		config.JWT.Algorithm = identity.EdDSA
	}
	config.JWT.Secret = []byte(os.Getenv("PLACED_JWT_SECRET"))
	if err := config.JWT.Validate(); err != nil {
		return usageError{fmt.Errorf("--auth=jwt: %w", err)}
	}
	if _, err := identity.NewJWT(config.JWT, nil); err != nil {
		return fmt.Errorf("--auth=jwt: %w", err)
	}
	return nil
}

// applyAccounts sets the account providers, and checks their list.
func (f *publicFlags) applyAccounts(config *transport.Config) error {
	if config.Auth != auth.Accounts {
		if f.AccountsFile != "" {
			return usageError{fmt.Errorf("--accounts-file is for --auth=accounts, and this is --auth=%s", config.Auth)}
		}
		return nil
	}
	config.Accounts = accounts.Source{File: f.AccountsFile, Text: os.Getenv("PLACED_ACCOUNTS")}
	if _, err := config.Accounts.Load(); err != nil {
		return usageError{fmt.Errorf("%s: %w", cmp.Or(f.AccountsFile, "--auth=accounts"), err)}
	}
	return nil
}

// openSignIn sets how people sign in, and opens the book of names. The returned function closes the book.
func (f *publicFlags) openSignIn(ctx context.Context, k *maintenance, node actors.Node, config *transport.Config, deps *transport.Deps) (func(), error) {
	nothing := func() {}
	if err := f.settleAuth(ctx, k, config); err != nil {
		return nothing, err
	}
	book, err := invites.Open(ctx, invites.Config{
		SignIn: string(config.Auth), Store: k.store, Owner: store.Owner{Address: node.Address, Incarnation: node.Incarnation}, Log: k.log,
		Epoch: k.system.Epoch(),
	})
	if err != nil {
		return nothing, err
	}
	deps.Invites = book
	return book.Close, nil
}

const (
	// authTimeout bounds how long a start waits until the settings hold how people sign in.
	authTimeout = 10 * time.Second
	// authLookEvery is how often a node looks whether another one was started with another --auth.
	authLookEvery = time.Second
)

// settleAuth sets how people sign in: as --auth says, or else as when the board was last served. The settings of the board record a
// change for other nodes and later starts. Starting an old board as before makes no new version of its settings.
func (f *publicFlags) settleAuth(ctx context.Context, k *maintenance, config *transport.Config) error {
	ctx, cancel := context.WithTimeout(ctx, authTimeout)
	defer cancel()
	for {
		settings := k.system.Settings()
		kept, err := keptAuth(ctx, settings.Settings, k.store)
		if err != nil {
			return err
		}
		mode := f.Auth
		if mode == "" {
			mode = kept
			if err := errors.Join(f.applyAuth(config, mode), config.Validate()); err != nil {
				return usageError{fmt.Errorf("this board was last served with --auth=%s: %w; or choose another way to sign in with --auth", mode, err)}
			}
		}
		if mode == kept {
			break
		}
		next := settings.Settings
		next.SignIn = mode
		_, err = k.system.ChangeSettings(ctx, settings.Version, next, operator(""), "started with --auth="+mode)
		if errors.Is(err, board.ErrConflict) {
			continue // the newest settings decide
		}
		if err != nil {
			return fmt.Errorf("change how people sign in to %s: %w", mode, err)
		}
	}
	f.Auth = "" // the flag counts once: if the node restarts by itself, the settings decide
	return nil
}

// keptAuth returns the board's sign-in mode. Boards from before this setting existed have the mode in which their book began.
func keptAuth(ctx context.Context, settings board.Settings, st store.Store) (string, error) {
	if settings.SignIn != "" {
		return settings.SignIn, nil
	}
	mode, err := invites.FirstSignIn(ctx, st)
	return cmp.Or(mode, string(auth.Open)), err
}

// followAuth restarts the node after another node was started with another --auth. A node that lacks the flags for the new way logs an
// error and goes on as before.
func (f *publicFlags) followAuth(ctx context.Context, k *maintenance, config transport.Config) {
	ticker := time.NewTicker(authLookEvery)
	defer ticker.Stop()
	served := string(config.Auth)
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		mode := k.system.Settings().SignIn
		if mode == "" || mode == served {
			continue
		}
		if err := errors.Join(f.applyAuth(&config, mode), config.Validate()); err != nil {
			k.log.Error("people sign in to this board in another way now, and this node lacks the flags for it: start it again with them", "auth", mode, "err", err)
			served = mode // say it once
			continue
		}
		k.log.Info("people sign in to this board in another way now: the node restarts", "auth", mode)
		k.startAnew()
		return
	}
}

// scheme returns how the public listener's addresses begin.
func (f *publicFlags) scheme() string {
	if f.TLSCert != "" {
		return "https://"
	}
	return "http://"
}
