package page

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"regexp"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/logo"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/preview"
	"github.com/placed-board/placed/transport/problem"
)

// This file puts the event's title and icon into the index and the manifest.

// iconPath returns the address of a logo's icon, relative to the page.
func iconPath(logoID string) string { return "api/v1/attachments/icon/" + logoID }

// The parts of the index that the event replaces.
var (
	titleTag    = regexp.MustCompile(`<title>.*</title>`)
	manifestURL = regexp.MustCompile(`"[^"]*/manifest\.webmanifest"`)
	// iconURL matches the address of icon-192.png, and that of icon.svg with the attribute "type" that follows it.
	iconURL = regexp.MustCompile(`"[^"]*/icon(\.svg" type="[^"]*|-192\.png)"`)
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

// GetManifest answers GET /api/v1/manifest.webmanifest with the page's manifest, with the event's title and icon.
// It starts from the static manifest in assets/<hash>/. Both are two folders below the page, so relative URLs
// of the page work in both.
func (a *API) GetManifest(w http.ResponseWriter, _ *http.Request) error {
	const pageFolder = "../../"
	manifest := map[string]any{}
	if static, ok := a.bundle.files["manifest.webmanifest"]; ok {
		if err := json.Unmarshal(static.body, &manifest); err != nil {
			return problem.Bug(err)
		}
	}
	settings := a.deps.Settings().Settings
	title := preview.TitleOf(&settings)
	manifest["name"] = title
	manifest["short_name"] = title

	// The page's own icons lie beside the static manifest, so they need their folder here.
	icons, _ := manifest["icons"].([]any)
	for _, item := range icons {
		if icon, ok := item.(map[string]any); ok {
			icon["src"] = fmt.Sprintf("%sassets/%s/%s", pageFolder, a.bundle.hash, icon["src"])
		}
	}
	if settings.LogoID != "" {
		eventIcon := map[string]string{
			"src":   pageFolder + iconPath(settings.LogoID),
			"sizes": fmt.Sprintf("%dx%d", logo.IconSide, logo.IconSide),
			"type":  respond.PNG,
		}
		manifest["icons"] = []map[string]string{eventIcon}
	}
	return httpjson.WriteCached(w, http.StatusOK, a.CacheUnhashed(), manifest)
}
