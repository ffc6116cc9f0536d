package page

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"regexp"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/logo"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/problem"
)

// This file serves the event's rules, links and logo, and puts its title and icon into the page.

// attachmentIcon is the logo in a square. It is not stored, and has the logo's ID.
const attachmentIcon board.Attachment = "icon"

var attachmentTypes = map[board.Attachment]string{
	board.AttachmentRules: "text/plain; charset=utf-8", board.AttachmentLinks: "application/json", board.AttachmentLogo: "image/png", attachmentIcon: "image/png",
}

// attachmentQueueMax is how many attachments may wait while one is read from the store. Requests for further ones get 503.
const attachmentQueueMax = 8

// GetAttachment answers GET /api/v1/attachments/{kind}/{id}. It serves only the current settings' attachments, so a removed logo gets 404.
func (a *API) GetAttachment(w http.ResponseWriter, r *http.Request) error {
	kind, id := board.Attachment(r.PathValue("kind")), r.PathValue("id")
	stored := kind
	if kind == attachmentIcon {
		stored = board.AttachmentLogo
	}
	if settings := a.deps.Settings(); id != settings.AttachmentID(stored) {
		return problem.New(problem.NotFound, "")
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	entry, err := a.attachmentCache.Get(ctx, slowcache.Key{What: string(kind) + "/" + id}, func(ctx context.Context) (slowcache.Response, error) {
		file, err := a.deps.Attachments.Read(ctx, stored, id)
		if err == nil && kind == attachmentIcon {
			file, err = logo.Icon(file)
		}
		return slowcache.Response{Body: file, Settled: true}, err
	})
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", respond.CacheForever)
	respond.Negotiated(w, r, attachmentTypes[kind], id, entry.Body, entry.Gzip)
	return nil
}

// iconPath returns the address of a logo's icon, relative to the page.
func iconPath(logoID string) string { return "api/v1/attachments/icon/" + logoID }

// The parts of the index that the event replaces.
var (
	titleTag    = regexp.MustCompile(`<title>.*</title>`)
	manifestURL = regexp.MustCompile(`"[^"]*/manifest\.webmanifest"`)
	iconURL     = regexp.MustCompile(`"[^"]*/icon(\.svg" type="[^"]*|-192\.png)"`)
)

// withEvent returns the head of the index with the event's title and icon.
func withEvent(head []byte, title, logoID string) []byte {
	if title != "" {
		head = titleTag.ReplaceAllLiteral(head, []byte("<title>"+html.EscapeString(title)+"</title>"))
	}
	if logoID != "" {
		head = iconURL.ReplaceAllLiteral(head, []byte(`"`+html.EscapeString(iconPath(logoID))+`"`))
	}
	if title != "" || logoID != "" {
		head = manifestURL.ReplaceAllLiteral(head, []byte(`"api/v1/manifest.webmanifest"`))
	}
	return head
}

// GetManifest answers GET /api/v1/manifest.webmanifest: the page's manifest with the event's title and icon.
// Like the static manifest, it is two folders below the page, so the same relative URLs work in both.
func (a *API) GetManifest(w http.ResponseWriter, _ *http.Request) error {
	const root = "../../"
	manifest := map[string]any{}
	if plain, ok := a.page.files["manifest.webmanifest"]; ok {
		if err := json.Unmarshal(plain.body, &manifest); err != nil {
			return problem.Bug(err)
		}
	}
	settings := a.deps.Settings().Settings
	manifest["name"], manifest["short_name"] = preview.TitleOf(&settings), preview.TitleOf(&settings)
	icons, _ := manifest["icons"].([]any)
	for _, icon := range icons {
		if icon, ok := icon.(map[string]any); ok {
			icon["src"] = fmt.Sprintf("%sassets/%s/%s", root, a.page.hash, icon["src"])
		}
	}
	if settings.LogoID != "" {
		manifest["icons"] = []map[string]string{{"src": root + iconPath(settings.LogoID), "sizes": fmt.Sprintf("%dx%[1]d", logo.IconSide), "type": "image/png"}}
	}
	return httpjson.WriteCached(w, http.StatusOK, a.CacheUnhashed(), manifest)
}
