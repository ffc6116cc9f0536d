package contract

import (
	"context"
	"iter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// These are the Go names that the manual and its examples show. If this file does not compile, people's bots do not
// compile either. So bring the name back, and leave this file as it is.

// A painter uses these.
var (
	_ func(context.Context, string, client.Options) (*client.Session, error) = client.Dial

	_ = client.Options{Token: "", TokenFile: "", Mirror: true}
	_ = board.Point{X: int(0), Y: int(0)}
	_ = board.Colour(0)
	_ = board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeCooldown, WaitMs: int64(0)}

	_ bool   = board.CodeCooldown.Transient()
	_ string = board.CodeCooldown.Refusal().Sentence

	_ interface {
		Place(context.Context, board.Point, board.Colour) (board.PlaceOutcome, error)
		Close() error
	} = (*client.Session)(nil)
)

// A listener uses these.
var (
	_ interface {
		Events(context.Context, client.EventOptions) iter.Seq2[client.Event, error]
	} = &client.API{URL: ""}

	_ = func(e client.Event) []any { return []any{e.User, e.Colour, e.X, e.Y} }
)

// Options.Mirror is of no use without these, which fill the copy of the board and read it.
var (
	_ = client.Options{Whole: true}

	_ interface {
		Tile(board.Point) (board.Colour, bool)
	} = (*client.Session)(nil)
)
