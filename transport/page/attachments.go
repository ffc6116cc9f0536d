package page

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/logo"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// attachmentIcon is the logo in a square. It is not stored, and has the logo's ID.
const attachmentIcon board.Attachment = "icon"

var attachmentTypes = map[board.Attachment]string{
	board.AttachmentRules: "text/plain; charset=utf-8",
	board.AttachmentLinks: respond.JSON,
	board.AttachmentLogo:  respond.PNG,
	attachmentIcon:        respond.PNG,

	board.AttachmentBlockedWords: "text/plain; charset=utf-8",
}

// attachmentQueueMax is how many attachments may wait while one is read from the store. Further ones get 503.
const attachmentQueueMax = 8

type attachmentKey struct {
	kind board.Attachment
	id   string
}

// GetAttachment answers GET /api/v1/attachments/{kind}/{id} with the event's rules, links, logo or icon.
// It serves only the attachments of the current settings, so a removed logo gets 404.
// Only operators get the blocked words here.
func (a *API) GetAttachment(w http.ResponseWriter, r *http.Request) error {
	kind := board.Attachment(r.PathValue("kind"))
	id := r.PathValue("id")
	storedKind := kind
	if kind == attachmentIcon {
		storedKind = board.AttachmentLogo
	}
	settings := a.deps.Settings()
	isSecret := kind == board.AttachmentBlockedWords
	mayRead := !isSecret || route.CallerOf(r).Has(route.Operator)
	if !mayRead || id != settings.AttachmentID(storedKind) {
		return problem.New(problem.NotFound, "")
	}

	read := func(ctx context.Context) (slowcache.Response, error) {
		body, err := a.deps.Attachments.Read(ctx, storedKind, id)
		if err == nil && kind == attachmentIcon {
			body, err = logo.Icon(body)
		}
		return slowcache.Response{Body: body, Settled: true}, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	response, err := a.attachments.Get(ctx, attachmentKey{kind: kind, id: id}, read)
	if err != nil {
		return err
	}
	content := response.Content(attachmentTypes[kind])
	content.ETag = id
	cacheControl := respond.CacheUntilRemoved
	if isSecret {
		cacheControl = httpjson.CacheNone
	}
	w.Header().Set("Cache-Control", cacheControl)
	respond.Write(w, r, content)
	return nil
}
