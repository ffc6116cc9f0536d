package webhook

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

// No error in this file quotes a value, because the operator may have put a secret URL into the wrong field.

const (
	// receiversMax is how many receivers a list may have. A longer list is refused.
	receiversMax = 16
	// The sizes of a signing key that Standard Webhooks allows. Others are refused.
	keyBytesMin, keyBytesMax = 24, 64
)

// The services, which decide the form of a message.
const (
	serviceDiscord = "discord"
	serviceSlack   = "slack"
	serviceJSON    = "json"
)

// The kinds of events that an operator can choose from.
const (
	kindReports  = "reports"
	kindOpenings = "openings"
	kindClosings = "closings"
	kindPauses   = "pauses" // and their ends
	kindNodes    = "nodes"
	kindBackups  = "backups"
)

var allKinds = []string{kindReports, kindOpenings, kindClosings, kindPauses, kindNodes, kindBackups}

func isUnknownKind(kind string) bool { return !slices.Contains(allKinds, kind) }

// Config describes one receiver. The webhooks file is a JSON list of these.
type Config struct {
	URL     string   `json:"url"`     // a secret
	Name    string   `json:"name"`    // for logs and metrics; default: the service and the position, such as discord-1
	Service string   `json:"service"` // discord, slack or json; default: by the URL
	Events  []string `json:"events"`  // default: all kinds
	Secret  string   `json:"secret"`  // for json: "whsec_" and the signing key in base64
}

// Receiver is a checked Config.
type Receiver struct {
	Name string

	service string
	url     *url.URL
	id      string // a hash of the URL, so it is the same on every node
	kinds   []string
	key     []byte
}

func (r *Receiver) wants(kind string) bool { return slices.Contains(r.kinds, kind) }

// Source says where the list of receivers is. At most one field is set.
type Source struct {
	File string
	Text string
}

// urlAsPath matches a URL, also after it was cleaned as a path.
var urlAsPath = regexp.MustCompile(`https?:[/\\]`)

// Load reads the receivers. The zero Source has none.
func (s Source) Load() ([]*Receiver, error) {
	switch {
	case s == Source{}:
		return nil, nil
	case s.File == "":
		return parse([]byte(s.Text))
	case s.Text != "":
		return nil, errors.New("list them in either --webhooks-file or PLACED_WEBHOOKS, not in both")
	case urlAsPath.MatchString(s.File):
		return nil, errors.New("--webhooks-file takes a file, because others on this machine can read flags: " +
			"put the URL into one, or into PLACED_WEBHOOKS")
	}
	if err := secretfile.Check(s.File, secretfile.Group); err != nil {
		return nil, fmt.Errorf("--webhooks-file: %w", err)
	}
	text, err := textfile.ReadFile(s.File)
	if err != nil {
		return nil, err
	}
	return parse(text)
}

// parse returns the receivers of a list. It contacts none of them.
func parse(text []byte) ([]*Receiver, error) {
	configs, err := decode(text)
	if err != nil {
		return nil, err
	}
	if len(configs) > receiversMax {
		return nil, fmt.Errorf("the list has %d webhooks: keep at most %d", len(configs), receiversMax)
	}
	var receivers []*Receiver
	for i, c := range configs {
		r, err := newReceiver(c, i+1)
		if err != nil {
			return nil, fmt.Errorf("webhook %d: %w", i+1, err)
		}
		clashes := func(other *Receiver) bool { return other.id == r.id || other.Name == r.Name }
		if same := slices.IndexFunc(receivers, clashes); same >= 0 {
			return nil, fmt.Errorf("webhook %d has the url or the name of webhook %d: give each its own", i+1, same+1)
		}
		receivers = append(receivers, r)
	}
	return receivers, nil
}

// decode reads a JSON list, or bare URLs with white space between them.
func decode(text []byte) (configs []Config, _ error) {
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("http")) {
		for address := range strings.FieldsSeq(string(text)) {
			configs = append(configs, Config{URL: address})
		}
		return configs, nil
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(&configs)
	switch {
	case err == nil && decoder.More():
		err = errors.New("text follows the list")
	case err == nil:
		return configs, nil
	case urlAsPath.MatchString(err.Error()):
		err = errors.New("a URL is the name of a field")
	}
	const example = `[{"url": "https://...", "events": ["reports"]}]`
	return nil, fmt.Errorf("invalid JSON: %w; write a JSON list like %s", err, example)
}

var validName = regexp.MustCompile(`^[a-z0-9-]{1,32}$`)

func newReceiver(c Config, position int) (*Receiver, error) {
	u, err := url.Parse(c.URL)
	if err != nil || u.Hostname() == "" || u.Scheme != "https" && u.Scheme != "http" {
		return nil, errors.New("url must be a whole address that begins with https:// or http://")
	}
	recognised, err := serviceOf(u)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(c.URL))
	r := &Receiver{
		service: cmp.Or(c.Service, recognised, serviceJSON),
		url:     u,
		id:      hex.EncodeToString(sum[:8]),
		kinds:   c.Events,
	}
	r.Name = cmp.Or(c.Name, fmt.Sprintf("%s-%d", r.service, position))
	if r.kinds == nil {
		r.kinds = allKinds
	}
	r.key, err = base64.StdEncoding.DecodeString(strings.TrimPrefix(c.Secret, "whsec_"))
	switch {
	case r.service != serviceDiscord && r.service != serviceSlack && r.service != serviceJSON:
		return nil, errors.New("service must be discord, slack or json")
	case recognised != "" && r.service != recognised:
		return nil, fmt.Errorf("the url belongs to %s: leave out service", recognised)
	case !validName.MatchString(r.Name):
		return nil, errors.New("name must be 1 to 32 lower-case letters, digits or hyphens")
	case len(r.kinds) == 0 || slices.ContainsFunc(r.kinds, isUnknownKind):
		return nil, fmt.Errorf("events must list one or more of %s", strings.Join(allKinds, ", "))
	case r.service != serviceJSON && c.Secret != "":
		return nil, fmt.Errorf("%s checks no signature: leave out secret", r.service)
	case r.service == serviceJSON && (err != nil || len(r.key) < keyBytesMin || len(r.key) > keyBytesMax):
		return nil, fmt.Errorf(`this url gets signed JSON, so its entry needs a "secret" of %d to %d bytes in base64. `+
			"Make one with: echo whsec_$(openssl rand -base64 32)", keyBytesMin, keyBytesMax)
	}
	if r.service == serviceDiscord {
		query := u.Query()
		query.Set("wait", "true") // otherwise Discord reports no error for a message that it did not save
		u.RawQuery = query.Encode()
	}
	return r, nil
}

// knownServices has the hosts of each service, and the paths of its webhooks.
var knownServices = []struct {
	service    string
	host, path *regexp.Regexp
	advice     string
}{
	{
		service: serviceDiscord,
		host:    regexp.MustCompile(`(?i)^(\w+\.)?discord(app)?\.com$`),
		path:    regexp.MustCompile(`^/api(/v\d+)?/webhooks/\d+/[\w-]+$`),
		advice:  "in the channel's settings, choose Integrations, Webhooks, Copy Webhook URL",
	},
	{
		service: serviceSlack,
		host:    regexp.MustCompile(`(?i)^([\w-]+\.)?slack(-gov)?\.com$`),
		path:    regexp.MustCompile(`^/services/\w+/\w+/\w+$`),
		advice:  "copy the URL under Incoming Webhooks in your Slack app's settings",
	},
}

// serviceOf returns the service to which a URL belongs, or "".
func serviceOf(u *url.URL) (string, error) {
	for _, known := range knownServices {
		if !known.host.MatchString(u.Hostname()) {
			continue
		}
		if u.Scheme != "https" || !known.path.MatchString(u.Path) {
			const format = "the url belongs to %s, but is not that of a webhook: %s"
			return "", fmt.Errorf(format, known.service, known.advice)
		}
		return known.service, nil
	}
	return "", nil
}
