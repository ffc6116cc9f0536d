package auth

import (
	"cmp"
	"fmt"
	"net/http"

	"github.com/placed-board/placed/internal/qr"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// qrBytesMax bounds the text of a QR code.
	qrBytesMax = 512
	// qrCost is how many requests a QR code counts as, for the limit of an address.
	qrCost = 50
)

// postQR answers POST /api/v1/qr, so that the page can show links as QR codes without an encoder of its own.
// It needs no sign-in, because a projector may have none.
func (a *Authenticator) postQR(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Text string `json:"text"`
	}
	if err := cmp.Or(a.deps.Clients.TakeCost(r, qrCost), httpjson.Read(w, r, bodyBytesMax, &body)); err != nil {
		return err
	}
	if len(body.Text) > qrBytesMax {
		return problem.New(problem.TooLarge, fmt.Sprintf("send at most %d bytes of text", qrBytesMax))
	}
	code, err := qr.New(body.Text)
	if err != nil {
		return problem.New(problem.BadRequest, err.Error())
	}
	return httpjson.Write(w, http.StatusOK, map[string]any{"size": code.Size(), "path": code.Path()})
}
