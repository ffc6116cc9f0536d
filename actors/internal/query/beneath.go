package query

import (
	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

// beneathMax is how many searches a beneathCache remembers. One more evicts the least recently used.
const beneathMax = 4096

// beneathCache remembers the public placement that lies beneath a tile's hidden ones. It is safe for concurrent use.
// After a rollback, everybody looks at the contested tiles, and each search may read 200 commits.
type beneathCache struct {
	found *lru.Cache[beneathKey, *board.Placement]
}

// beneathKey has all that a search depends on, because the history before a cursor never changes.
type beneathKey struct {
	tile board.Point
	from board.HistoryCursor
	rule int // its version
}

func newBeneathCache() *beneathCache {
	found, _ := lru.New[beneathKey, *board.Placement](beneathMax) // only a size below 1 fails
	return &beneathCache{found: found}
}

// find returns a tile's newest public placement from a cursor on, or nil if history.Rule.PublicPage finds none.
// pages is the tile's history. The caller must not change the result.
func (c *beneathCache) find(
	rule *history.Rule, tile board.Point, pages history.Pages, from board.HistoryCursor,
) (*board.Placement, error) {
	key := beneathKey{tile: tile, from: from, rule: rule.Version()}
	if public, ok := c.found.Get(key); ok {
		return public, nil
	}
	page, _, err := rule.PublicPage(pages, from, 1)
	if err != nil {
		return nil, err
	}
	var public *board.Placement
	if len(page) > 0 {
		public = &page[0]
	}
	c.found.Add(key, public)
	return public, nil
}
