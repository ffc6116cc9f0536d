package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// FindPainters is like Painters, with an end time, search, a network filter and paging. Nodes of 0.1.0 and 0.2.0 ignore these.
// It fails if the query has a colour or a joining time, and the node is too old to apply them.
func (a *Admin) FindPainters(ctx context.Context, q board.PaintersQuery) (board.Painters, error) {
	values := url.Values{"rect": {fmt.Sprintf("%d,%d,%d,%d", q.Rect.X, q.Rect.Y, q.Rect.Width, q.Rect.Height)}}
	if q.Colour != nil {
		values.Set("colour", fmt.Sprint(*q.Colour))
	}
	for name, number := range map[string]int64{
		"since": q.SinceMs, "until": q.UntilMs, "joined_since": q.JoinedSinceMs, "joined_until": q.JoinedUntilMs,
		"offset": int64(q.Offset), "limit": int64(q.Limit),
	} {
		if number != 0 {
			values.Set(name, fmt.Sprint(number))
		}
	}
	for name, text := range map[string]string{"q": q.Search, "network": q.Network} {
		if text != "" {
			values.Set(name, text)
		}
	}
	found, err := adminCall[board.Painters](ctx, a, http.MethodGet, "/admin/v1/painters?"+values.Encode(), nil)
	if err == nil && q.Narrows() && !found.Narrowed {
		return board.Painters{}, errors.New("this node cannot select painters by colour or joining time. Upgrade it first")
	}
	return found, err
}
