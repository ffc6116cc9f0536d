package liveboard

import (
	"net/http"
	"strconv"
	"sync/atomic"

	"github.com/placed-board/placed/transport/live"
)

// openSecond returns the second that will hold the next changes. Call it before reading a part of the board: that part then has
// all changes before this second.
func (a *API) openSecond() int64 {
	_, open := a.deps.Feed.Seconds()
	return open
}

// currentSecond is the latest second in which a board body was seen to be current. It allocates only when that second changes.
type currentSecond struct{ latest atomic.Pointer[secondHeader] }

type secondHeader struct {
	second int64
	value  []string
}

func (c *currentSecond) set(second int64) {
	if h := c.latest.Load(); h == nil || h.second != second {
		c.latest.Store(&secondHeader{second, []string{strconv.FormatInt(second, 10)}})
	}
}

// addTo sets the header of an answer. Call set first.
func (c *currentSecond) addTo(h http.Header) { h[live.HeaderSecond] = c.latest.Load().value }
