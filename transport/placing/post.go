package placing

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// placementRequest is the body of POST /api/v1/placements. X, Y and Colour are required. A zero Turn means the user's next turn.
type placementRequest struct {
	X      *int   `json:"x"`
	Y      *int   `json:"y"`
	Colour *int   `json:"colour"`
	Turn   uint64 `json:"turn"`
}

// Response is the answer to a placement that is or will be on the board.
type Response struct {
	Verdict  string `json:"verdict"` // "accepted": on the board; "charged": durable, on the board in a moment
	X        int    `json:"x"`
	Y        int    `json:"y"`
	Colour   int    `json:"colour"`
	Turn     uint64 `json:"turn"`
	Nonce    string `json:"nonce"`         // 16 hexadecimal digits: the key, its hash, or a random number
	Col      *int   `json:"col,omitempty"` // accepted: the chunk
	Row      *int   `json:"row,omitempty"`
	Sequence uint64 `json:"sequence,omitempty"` // accepted: in the chunk
	WaitMs   int64  `json:"wait_ms"`            // until the user's next placement may be accepted
	NextTurn uint64 `json:"next_turn,omitempty"`

	Turns board.Turns `json:"turns,omitzero"` // only on a board that saves turns
}

const headerKey = "Idempotency-Key"

// A larger request body or Idempotency-Key is refused.
const (
	placementBytesMax = 1024
	keyBytesMax       = 128
)

// PostPlacement answers POST /api/v1/placements: 200 if accepted, 202 if pending ("charged"), or a problem.
// The Idempotency-Key is the placement's nonce. Without one, each request is a new placement.
// A retry with the same key is safe until the user's next placement, or always if it names a turn.
func (a *API) PostPlacement(w http.ResponseWriter, r *http.Request) error {
	who := auth.IdentityOf(r)
	request, err := readPlacement(w, r, who.User)
	if err != nil {
		return err
	}
	if a.deps.RefusesPlacements() {
		return problem.Refusal(board.CodeDraining, 0)
	}
	if waitMs := a.deps.Auth.Newcomers.WaitMs(who, time.Now()); waitMs > 0 {
		return problem.Refusal(board.CodeCooldown, waitMs)
	}
	onTurn := a.deps.Auth.Origins.RecordPlacement(who, a.deps.Auth.Origins.Of(r))
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	outcome := a.deps.Placer.PlaceWithCallback(ctx, request, onTurn)
	if outcome.Verdict == board.VerdictRefused && outcome.Code == board.CodeBanned {
		return a.bannedProblem(ctx, who.User, outcome)
	}
	err = writeOutcome(w, outcome)
	if p, ok := errors.AsType[*problem.Problem](err); ok && p.Code == problem.PlacementUnknown && r.Header.Values(headerKey) == nil {
		p.Detail = fmt.Sprintf("you sent no key, so use %s: %016x", headerKey, request.Nonce)
	}
	return err
}

// bannedProblem refuses a banned user's placement. It adds the ban's end and reason if they can be read.
func (a *API) bannedProblem(ctx context.Context, user board.UserID, o board.PlaceOutcome) error {
	p := refusedProblem(o)
	if status, err := a.deps.Placer.UserStatus(ctx, user); err == nil {
		p.BannedUntilMs, p.Reason = status.BannedUntil, status.BanReason
	}
	return p
}

// readPlacement reads the request. The user comes from the sign-in, never from the body.
func readPlacement(w http.ResponseWriter, r *http.Request, user board.UserID) (board.PlaceRequest, error) {
	nonce, ok := nonceOf(r.Header.Values(headerKey))
	if !ok {
		return board.PlaceRequest{}, problem.New(problem.Key, "")
	}
	var body placementRequest
	if err := httpjson.Read(w, r, placementBytesMax, &body); err != nil {
		return board.PlaceRequest{}, err
	}
	if body.X == nil || body.Y == nil || body.Colour == nil {
		return board.PlaceRequest{}, problem.New(problem.BadRequest, "x, y and colour are needed")
	}
	if *body.Colour < 0 || *body.Colour >= board.PaletteMax {
		return board.PlaceRequest{}, problem.Refusal(board.CodeColour, 0)
	}
	return board.PlaceRequest{
		User: user, Turn: body.Turn, Nonce: nonce, At: board.Point{X: *body.X, Y: *body.Y}, Colour: board.Colour(*body.Colour),
	}, nil
}

// nonceOf converts an idempotency key to a nonce.
// A key of 16 hexadecimal digits is the nonce itself, so a websocket placement can be retried over HTTP.
// Other keys give the first 64 bits of their SHA-256. Without a key, the nonce is random.
func nonceOf(keys []string) (uint64, bool) {
	if len(keys) == 0 {
		return rand.Uint64(), true
	}
	if len(keys) != 1 || len(keys[0]) < 1 || len(keys[0]) > keyBytesMax {
		return 0, false
	}
	key := keys[0]
	for i := range len(key) {
		if key[i] < 0x20 || key[i] > 0x7e {
			return 0, false
		}
	}
	if len(key) == 16 {
		if n, err := strconv.ParseUint(key, 16, 64); err == nil {
			return n, true
		}
	}
	sum := sha256.Sum256([]byte(key))
	return binary.BigEndian.Uint64(sum[:]), true
}

func writeOutcome(w http.ResponseWriter, o board.PlaceOutcome) error {
	switch o.Verdict {
	case board.VerdictAccepted, board.VerdictCharged:
		response := Response{
			Verdict: o.Verdict.String(), X: o.At.X, Y: o.At.Y, Colour: int(o.Colour), Turn: o.Turn,
			Nonce: fmt.Sprintf("%016x", o.Nonce), WaitMs: o.WaitMs, NextTurn: o.NextTurn, Turns: o.Turns,
		}
		status := http.StatusAccepted
		if o.Verdict == board.VerdictAccepted {
			col, row := o.Chunk.Col(), o.Chunk.Row()
			response.Col, response.Row, response.Sequence = &col, &row, o.Sequence
			status = http.StatusOK
		}
		return httpjson.Write(w, status, response)
	case board.VerdictRefused:
		return refusedProblem(o)
	default: // board.VerdictUnknown
		p := problem.New(problem.PlacementUnknown, "")
		p.RetryAfterMs = max(o.WaitMs, problem.RetryMsDefault)
		return p
	}
}

// refusedProblem returns the problem of a placement that was refused.
func refusedProblem(o board.PlaceOutcome) *problem.Problem {
	p := problem.Refusal(o.Code, o.WaitMs)
	p.NextTurn = o.NextTurn
	if o.TrueColour { // o.Colour is the tile's current colour
		p.TrueColour = &o.Colour
	}
	return p
}
