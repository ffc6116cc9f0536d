package score

import "math"

// pageLength is how many numbers share a page. Arrays grow page by page, so they are never copied as a whole.
const pageLength = 4096

// paged holds a value for each number. A value that was never set is zero.
type paged[T any] []*[pageLength]T

func (p paged[T]) get(n number) (value T) {
	if int(n/pageLength) < len(p) {
		value = p[n/pageLength][n%pageLength]
	}
	return value
}

func (p *paged[T]) set(n number, value T) {
	for int(n/pageLength) >= len(*p) {
		*p = append(*p, new([pageLength]T))
	}
	(*p)[n/pageLength][n%pageLength] = value
}

// largeCount is the smallest count that does not fit into counters.small.
const largeCount = math.MaxUint8

// counters holds a count for each number. Most players have few tiles, so a count usually takes one byte.
type counters struct {
	small paged[uint8] // largeCount here means that the count is in large
	large map[number]int32
}

func (c *counters) get(n number) int32 {
	if count := c.small.get(n); count < largeCount {
		return int32(count)
	}
	return c.large[n]
}

func (c *counters) set(n number, count int32) {
	if count >= largeCount {
		c.large[n] = count
	} else if c.small.get(n) == largeCount {
		delete(c.large, n)
	}
	c.small.set(n, uint8(min(count, largeCount)))
}
