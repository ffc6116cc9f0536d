package preview

import (
	"cmp"
	"fmt"
	"html"
	"net/http"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
)

// tagsFormat takes the title, the link and the address of the picture.
const tagsFormat = `<meta property="og:type" content="website">
<meta property="og:title" content="%s">
<meta property="og:description" content="One board, everybody paints on it, one tile at a time.">
<meta property="og:url" content="%s">
<meta property="og:image" content="%s">
<meta name="twitter:card" content="summary_large_image">
`

// TitleOf returns the event's title, or else the program's name.
func TitleOf(settings *board.Settings) string { return cmp.Or(settings.Title, "placed") }

// Tags returns the Open Graph tags for the link that r follows.
// They describe the group in its query, or else the spot, or else the whole board.
func (a *API) Tags(r *http.Request, settings *board.Settings) string {
	query := r.URL.Query()
	spotText := query.Get("at")
	groupID := board.GroupID(query.Get("group"))

	title := TitleOf(settings)
	imagePath := wholeBoardImagePath(settings)
	group := a.visibleGroup(groupID, settings)
	at, zoom, isSpot := parseSpot(spotText)
	switch {
	case group.Name != "":
		title = fmt.Sprintf("%s on %s", group.Name, title)
		if len(group.Templates) > 0 {
			newest := group.Templates[len(group.Templates)-1]
			imagePath = fmt.Sprintf("/api/v1/groups/%s/previews/%s", groupID, newest.Picture)
		}
	case isSpot && settings.Shown().Contains(at):
		title = fmt.Sprintf("(%d, %d) on %s", at.X, at.Y, title)
		imagePath = fmt.Sprintf("/api/v1/previews/%d/%d/%d", at.X, at.Y, zoom)
	}

	pageURL := a.deps.PageURL(r)
	link := pageURL + linkPath(spotText, groupID)
	return fmt.Sprintf(tagsFormat,
		html.EscapeString(title), html.EscapeString(link), html.EscapeString(pageURL+imagePath))
}

// wholeBoardImagePath returns the path of the picture for a link to the whole board.
// That is the overview (the board's usual small picture), unless it is too small or has parts that are not open yet.
func wholeBoardImagePath(settings *board.Settings) string {
	shrink := picture.WholeBoard(settings, picture.OverviewPixelsMax).Shrink
	tooSmall := settings.Width/shrink < widthMin || settings.Height/shrink < heightMin
	if tooSmall || settings.Shown() != settings.Bounds() {
		return "/api/v1/preview.png"
	}
	return "/api/v1/overview.png"
}

// visibleGroup returns a group, or the zero Group if visitors cannot see it.
func (a *API) visibleGroup(id board.GroupID, settings *board.Settings) board.Group {
	if !id.Valid() || settings.GroupsOff {
		return board.Group{}
	}
	return a.deps.Groups.Known(id)
}

// linkPath returns the path and query of a link, with only those parameters that are well-formed.
// It keeps a group that this node does not know yet.
func linkPath(spotText string, group board.GroupID) string {
	var query []string
	if spotPattern.MatchString(spotText) {
		query = append(query, "at="+spotText)
	}
	if group.Valid() {
		query = append(query, "group="+string(group))
	}
	if len(query) == 0 {
		return "/"
	}
	return "/?" + strings.Join(query, "&")
}
