package oauth

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"

	"golang.org/x/oauth2"
)

// Config describes one provider. The accounts file is a JSON list of these.
type Config struct {
	Provider     string   `json:"provider"` // discord, github, google, twitch, oidc or oauth2
	ID           string   `json:"id"`       // names it in URLs; default: Provider
	Title        string   `json:"title"`    // shown on its button
	ClientID     string   `json:"client_id"`
	ClientSecret string   `json:"client_secret"`
	Scopes       []string `json:"scopes"`

	// For discord. Each sign-in checks them.
	MinAccountAgeDays int    `json:"min_account_age_days"`
	ServerID          string `json:"server_id"` // only members of this server may sign in

	// For oidc. With google and twitch, it names a stand-in for a rehearsal.
	Issuer string `json:"issuer"`

	// For oauth2. UserURL answers with a JSON object about the person.
	// With discord and github, the three addresses name a stand-in for a rehearsal.
	AuthURL    string   `json:"auth_url"`
	TokenURL   string   `json:"token_url"`
	UserURL    string   `json:"user_url"`
	IDField    string   `json:"id_field"`    // holds an ID that never passes to another person; default: id
	NameFields []string `json:"name_fields"` // the first that is not empty proposes the name

	// Only presets set these.
	authStyle oauth2.AuthStyle // where the client's secret goes; zero if that is not known
	userAgent string
}

// userAgent describes this client to providers: its home, and the version of this package's requests.
const userAgent = "(https://github.com/placed-board/placed, 1)"

// presets hold the defaults of each kind of provider. None asks for a mail address.
// Provider.scopes has the scopes of OpenID Connect.
var presets = map[string]Config{
	"discord": {
		Title:      "Discord",
		Scopes:     []string{"identify"},
		NameFields: []string{"global_name", "username"},
		AuthURL:    "https://discord.com/oauth2/authorize",
		TokenURL:   "https://discord.com/api/v10/oauth2/token",
		UserURL:    "https://discord.com/api/v10/users/@me",
		authStyle:  oauth2.AuthStyleInHeader,
		userAgent:  "DiscordBot " + userAgent, // Discord may block other forms
	},
	"github": {
		Title:      "GitHub",
		NameFields: []string{"login"},
		AuthURL:    "https://github.com/login/oauth/authorize",
		TokenURL:   "https://github.com/login/oauth/access_token",
		UserURL:    "https://api.github.com/user",
		authStyle:  oauth2.AuthStyleInParams,
	},
	"google": {
		Title:      "Google",
		Issuer:     "https://accounts.google.com",
		NameFields: []string{"given_name", "name"},
		authStyle:  oauth2.AuthStyleInParams,
	},
	"twitch": {
		Title:      "Twitch",
		Issuer:     "https://id.twitch.tv/oauth2",
		NameFields: []string{"preferred_username"},
		authStyle:  oauth2.AuthStyleInParams,
	},
	"oidc":   {NameFields: []string{"preferred_username", "name"}},
	"oauth2": {NameFields: []string{"username", "name"}},
}

var validID = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

// Parse returns the providers of an accounts file. It contacts none of them.
func Parse(text []byte) ([]*Provider, error) {
	var configs []Config
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&configs)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field == "server_id" {
		return nil, errors.New("put server_id in double quotes")
	}
	if err != nil {
		const example = `[{"provider": "discord", "client_id": "...", "client_secret": "..."}]`
		return nil, fmt.Errorf("invalid JSON: %w; write a JSON list like %s", err, example)
	}
	if len(configs) == 0 {
		return nil, errors.New("the list is empty: add a provider")
	}
	var providers []*Provider
	for i, c := range configs {
		if err := c.complete(); err != nil {
			return nil, fmt.Errorf("provider %d: %w", i+1, err)
		}
		if slices.ContainsFunc(providers, func(p *Provider) bool { return p.ID() == c.ID }) {
			return nil, fmt.Errorf("provider %d: the id %q is used twice: give each provider its own", i+1, c.ID)
		}
		providers = append(providers, newProvider(c))
	}
	return providers, nil
}

// complete fills in the defaults and checks the result.
func (c *Config) complete() error {
	preset, ok := presets[c.Provider]
	c.ID = cmp.Or(c.ID, c.Provider)
	isOpenID := c.Provider == "oidc" || preset.Issuer != ""
	hasURLs := c.AuthURL+c.TokenURL+c.UserURL != ""
	switch {
	case !ok:
		return fmt.Errorf("%q is unknown: choose discord, github, google, twitch, oidc or oauth2", c.Provider)
	case c.ClientID == "" || c.ClientSecret == "":
		return errors.New("copy client_id and client_secret from the provider")
	case !validID.MatchString(c.ID):
		return fmt.Errorf("the id %q must be 1 to 32 lower-case letters, digits or hyphens", c.ID)
	case !isOpenID && c.Issuer != "":
		return fmt.Errorf("%s has no issuer: give auth_url, token_url and user_url", c.Provider)
	case isOpenID && hasURLs:
		return fmt.Errorf("%s has no auth_url, token_url or user_url: give issuer", c.Provider)
	case hasURLs && (c.AuthURL == "" || c.TokenURL == "" || c.UserURL == ""):
		// Otherwise a stand-in could receive the tokens of real people.
		return errors.New("give all of auth_url, token_url and user_url")
	case c.Provider != "oauth2" && c.IDField != "":
		return errors.New("id_field is only for the provider oauth2")
	}
	c.applyPreset(preset)
	if err := c.completeRequirements(); err != nil {
		return err
	}
	if isOpenID {
		return CheckURL("issuer", c.Issuer)
	}
	return cmp.Or(CheckURL("auth_url", c.AuthURL), CheckURL("token_url", c.TokenURL), CheckURL("user_url", c.UserURL))
}

// applyPreset fills in the fields that the accounts file leaves out.
func (c *Config) applyPreset(preset Config) {
	c.Title = cmp.Or(c.Title, preset.Title, c.ID)
	c.Issuer = cmp.Or(c.Issuer, preset.Issuer)
	c.IDField = cmp.Or(c.IDField, "id")
	c.AuthURL = cmp.Or(c.AuthURL, preset.AuthURL)
	c.TokenURL = cmp.Or(c.TokenURL, preset.TokenURL)
	c.UserURL = cmp.Or(c.UserURL, preset.UserURL)
	c.authStyle = preset.authStyle
	c.userAgent = cmp.Or(preset.userAgent, "placed "+userAgent)
	if c.Scopes == nil {
		c.Scopes = preset.Scopes
	}
	if c.NameFields == nil {
		c.NameFields = preset.NameFields
	}
}

// CheckURL returns an error unless it is safe to send secrets to the address. what names the address in the error.
func CheckURL(what, address string) error {
	if isSafeForSecrets(address) {
		return nil
	}
	return fmt.Errorf("%s must begin with https://, or with http://localhost for a trial, but is %.200q", what, address)
}

// isSafeForSecrets reports whether an address uses https, or http to this machine.
func isSafeForSecrets(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Host == "" {
		return false
	}
	ip, _ := netip.ParseAddr(u.Hostname())
	isLocal := ip.IsLoopback() || u.Hostname() == "localhost"
	return u.Scheme == "https" || u.Scheme == "http" && isLocal
}
