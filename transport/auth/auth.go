package auth

import (
	"net/http"

	"github.com/placed-board/placed/transport/auth/accounts"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/auth/qrcode"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// bodyBytesMax bounds the JSON bodies of this package's routes.
const bodyBytesMax = 1024

// Authenticator holds the parts of this package, and lists their routes. All parts are safe for concurrent use.
type Authenticator struct {
	Identifier     *Identifier     // finds out who a request comes from
	Issuer         *Issuer         // hands out tokens
	Cookies        *Cookies        // sets and deletes cookies
	Newcomers      *Newcomers      // decides who may have a new identity
	Captcha        *captcha.Gate   // checks the captchas of newcomers
	Origins        *Origins        // records the networks that players come from
	Budgets        *limit.Budgets  // limits the tiles of those who have made their own identity
	RegistryErrors *RegistryErrors // turns the registry's errors into answers

	// The ways to sign in.
	Anonymous *AnonymousSignIn
	Names     *NameSignIn
	Links     *LinkSignIn
	Accounts  *accounts.Flow // leads a browser to a provider and back, and then calls accountSignIn

	accountSignIn *accountSignIn
	ownAccount    *ownAccount
	mode          Mode
	signer        *Signer
}

// shared has the parts that the ways to sign in build on. Their constructors take what they need from it.
type shared struct {
	signer         *Signer
	metrics        *metrics
	replaced       *replacedSet
	registryErrors *RegistryErrors
	nameRules      *nameRules
	claims         *claims
	identifier     *Identifier
	cookies        *Cookies
	browserBans    *browserBans
	origins        *Origins
	issuer         *Issuer
	captcha        *captcha.Gate
	newcomers      *Newcomers
}

func newShared(cfg Config, deps Deps) *shared {
	s := &shared{
		signer:   NewSigner(cfg.SessionKey, cfg.Mode),
		metrics:  newMetrics(deps.Metrics),
		replaced: newReplacedSet(),
		origins:  &Origins{clients: deps.Clients, networks: deps.Networks},
		captcha:  newCaptchaGate(cfg, deps),
	}
	s.registryErrors = &RegistryErrors{metrics: s.metrics, log: deps.Log}
	s.nameRules = newNameRules(cfg, deps, s.registryErrors)
	s.claims = newClaims(cfg, deps, s.signer, s.registryErrors)
	s.identifier = newIdentifier(cfg, deps, s.signer, s.nameRules, s.replaced, s.metrics)
	s.cookies = newCookies(cfg, deps, s.signer)
	s.browserBans = newBrowserBans(s.cookies, s.signer, s.identifier)
	s.issuer = newIssuer(cfg, s)
	s.newcomers = newNewcomers(cfg, deps, s)
	return s
}

// New returns an Authenticator and registers its metrics.
func New(cfg Config, deps Deps) *Authenticator {
	parts := newShared(cfg, deps)
	links := newLinkSignIn(cfg, deps, parts)
	accountSignIn := newAccountSignIn(cfg, deps, parts)
	return &Authenticator{
		Identifier:     parts.identifier,
		Issuer:         parts.issuer,
		Cookies:        parts.cookies,
		Newcomers:      parts.newcomers,
		Captcha:        parts.captcha,
		Origins:        parts.origins,
		Budgets:        limit.NewBudgets(deps.Clients, parts.identifier.Access),
		RegistryErrors: parts.registryErrors,

		Anonymous: newAnonymousSignIn(cfg, deps, parts),
		Names:     newNameSignIn(cfg, deps, parts),
		Links:     links,
		Accounts:  newAccountFlow(cfg, deps, parts, accountSignIn),

		accountSignIn: accountSignIn,
		ownAccount:    newOwnAccount(cfg, deps, parts, links),
		mode:          cfg.Mode,
		signer:        parts.signer,
	}
}

// Mode returns how people sign in.
func (a *Authenticator) Mode() Mode { return a.mode }

// Signer returns the signer of this board's tokens and personal links.
func (a *Authenticator) Signer() *Signer { return a.signer }

// Routes returns the routes for signing in and out.
func (a *Authenticator) Routes() []route.Route {
	var (
		postAnonymous   = a.Only(Open, a.Anonymous.postAnonymous)
		postSession     = a.Only(JWT, a.Issuer.signInHandler(signInToken, a.Identifier.byBearerJWT))
		postInvite      = a.onlyWithLinks(a.Issuer.signInHandler(signInInvite, a.Links.useLink))
		postReplaceLink = a.onlyWithLinks(a.ownAccount.postReplaceLink)
		getAccount      = a.Only(Accounts, a.Accounts.Begin)
		getAccountBack  = a.Only(Accounts, a.Accounts.Finish)
		postAccountName = a.Only(Accounts, a.Issuer.signInHandler(signInAccount, a.accountSignIn.chooseName))
	)
	return []route.Route{
		{Method: "POST", Path: "/api/v1/anonymous", Role: route.Stranger, Handle: postAnonymous},
		{Method: "POST", Path: "/api/v1/session", Role: route.Stranger, Handle: postSession},
		{Method: "POST", Path: "/api/v1/invite", Role: route.Stranger, Handle: postInvite},
		{Method: "POST", Path: "/api/v1/link", Role: route.Stranger, Handle: a.Links.postLink},
		{Method: "POST", Path: "/api/v1/link/replace", Role: route.Stranger, Handle: postReplaceLink},
		{Method: "POST", Path: "/api/v1/me/erase", Role: route.Stranger, Handle: a.ownAccount.postErase},
		{Method: "POST", Path: "/api/v1/projector", Role: route.Stranger, Handle: a.onlyWithLinks(a.postProjector)},
		{Method: "POST", Path: "/api/v1/qr", Role: route.Anyone, Costly: true, Handle: qrcode.Post},
		{Method: "GET", Path: "/api/v1/accounts/{provider}", Role: route.Stranger, Handle: getAccount},
		{Method: "GET", Path: "/api/v1/accounts/{provider}/back", Role: route.Stranger, Handle: getAccountBack},
		{Method: "POST", Path: "/api/v1/accounts/name", Role: route.Stranger, Handle: postAccountName},
		{Method: "POST", Path: "/api/logout", Role: route.Stranger, Handle: a.Issuer.postLogout},
	}
}

// Only returns the handler if the board has this sign-in mode. Otherwise it returns one that explains how to sign in.
func (a *Authenticator) Only(mode Mode, handler route.Handler) route.Handler {
	if a.mode != mode {
		return a.explainMode
	}
	return handler
}

// onlyWithLinks is Only for all modes that have personal links.
func (a *Authenticator) onlyWithLinks(handler route.Handler) route.Handler {
	if !a.mode.HasLinks() {
		return a.explainMode
	}
	return handler
}

var howToSignIn = map[Mode]string{
	Open:     "everybody takes a name or stays anonymous",
	JWT:      "send a token of the board's identity provider",
	Proxy:    "the proxy in front signs people in",
	Accounts: "sign in on the page; programs then use your personal link",
	Invite:   "everybody has a link of their own",
}

// explainMode refuses a way to sign in that this board does not offer.
func (a *Authenticator) explainMode(http.ResponseWriter, *http.Request) error {
	return problem.New(problem.Auth, howToSignIn[a.mode])
}
