package moderate

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
)

// picturesRequest is the body of POST /pictures. It is a POST only because thousands of names do not fit into a URL.
type picturesRequest struct {
	Users []string `json:"users"` // exact names or IDs
	selection
}

// postPictures answers with a picture of each user's own tiles. It changes nothing.
func (h *Removals) postPictures(w http.ResponseWriter, r *http.Request) error {
	var body picturesRequest
	if err := httpjson.Read(w, r, removalBytesMax, &body); err != nil {
		return err
	}
	extent, err := h.Extent.ClipToExtent(r.Context(), board.Everywhere())
	if err != nil {
		return err
	}
	removal := removalRequest{Users: body.Users, selection: body.selection} // the pictures are those of its people
	if err := removal.validate(extent); err != nil {
		return err
	}
	users, err := h.Users.ResolveExactPainters(r.Context(), body.Users)
	if err != nil {
		return err
	}
	pictures, err := h.Moderation.PicturesOf(r.Context(), users, removal.scope(extent).Rect, body.SinceMs, body.UntilMs)
	if err != nil {
		return removalProblem(err)
	}

	// The caller finds each person by the text that it has sent. A real ID may be an erased name.
	sentAs := map[board.UserID]string{}
	for i, user := range users {
		sentAs[user] = body.Users[i]
	}
	for i := range pictures {
		pictures[i].ID = board.UserID(sentAs[pictures[i].ID])
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), h.Names, namePicture, pictures))
}

func namePicture(n naming.Namer, picture *moderation.PersonPicture) { n.User(&picture.User) }
