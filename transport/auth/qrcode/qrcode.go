// Package qrcode answers POST /api/v1/qr, so that the page can show links as QR codes without an encoder of its own.
// The route needs no sign-in, because a projector may have none.
package qrcode

import (
	"fmt"
	"net/http"

	"github.com/placed-board/placed/internal/qr"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// bodyBytesMax bounds the request's JSON, and textBytesMax the text in it.
	bodyBytesMax = 1024
	textBytesMax = 512
)

// Post answers with the code's size in modules, and an SVG path that draws it.
func Post(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Text string `json:"text"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	if len(body.Text) > textBytesMax {
		return problem.New(problem.TooLarge, fmt.Sprintf("send at most %d bytes of text", textBytesMax))
	}
	code, err := qr.New(body.Text)
	if err != nil {
		return problem.New(problem.BadRequest, err.Error())
	}
	return httpjson.Write(w, http.StatusOK, map[string]any{"size": code.Size(), "path": code.Path()})
}
