// Package page serves the board's web page: its index, its files, and the event's title, logo and rules.
// It also redirects browsers whose link is damaged, or who have to sign in first.
//
// The index is index.html. A stranger is a visitor of a private board who is not signed in.
//
// Begin with API.GetIndex.
package page

import (
	"io/fs"
	"net/http"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
)

// Deps are the dependencies of an API.
type Deps struct {
	Web          fs.FS // index.html and its assets. Without it, the index is a short plain text
	Anonymous    *auth.AnonymousSignIn
	Cookies      *auth.Cookies
	Captcha      *captcha.Gate
	Attachments  *attachment.Store
	Meter        *limit.Meter
	FileRequests prometheus.Counter // counts the requests that GetFile answers

	Settings func() board.SettingsRecord
	// MaySeeBoard is false for a visitor of a private board who is not signed in.
	MaySeeBoard func(http.ResponseWriter, *http.Request) bool
	// Poll reports whether pages should poll the live feed instead of opening a websocket.
	Poll func() bool
	// PreviewTags returns the Open Graph tags for the link that a request follows.
	PreviewTags func(*http.Request, *board.Settings) string

	BasePath      string        // the prefix of all public paths, such as "/board"; may be empty
	EmbedOrigins  []string      // the sites that may show the page in a frame
	CaptchaOrigin string        // where the captcha's script and frame come from
	SignInInFront bool          // a proxy or an identity provider signs people in when they ask for the index
	Timeout       time.Duration // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps        Deps
	bundle      *bundle
	policy      string // the Content-Security-Policy, before policyFor completes it
	indexes     *lru.Cache[indexKey, *file]
	attachments *slowcache.Cache[attachmentKey]
}

// New reads the page's files, and returns an API.
func New(deps Deps) (*API, error) {
	files, err := readBundle(deps.Web)
	if err != nil {
		return nil, err
	}
	indexes, _ := lru.New[indexKey, *file](indexesMax) // only a size below 1 fails
	return &API{
		deps:        deps,
		bundle:      files,
		policy:      newPolicy(files.scriptHashes, deps.EmbedOrigins),
		indexes:     indexes,
		attachments: slowcache.New[attachmentKey](slowcache.Config{QueueMax: attachmentQueueMax}),
	}, nil
}
