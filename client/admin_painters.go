package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// FindPainters is like Painters, with all the filters of a query, and with paging.
func (a *Admin) FindPainters(ctx context.Context, q board.PaintersQuery) (board.Painters, error) {
	values := url.Values{"rect": {board.FormatRect(q.Rect)}}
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
	return adminCall[board.Painters](ctx, a, http.MethodGet, "/admin/v1/painters?"+values.Encode(), nil)
}
