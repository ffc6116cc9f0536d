package score

import (
	"bytes"
	"encoding/base32"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/names"
)

// number stands for a player or a group, from 1 on.
type number uint32

// nobody is the author of clears and stamps, and the group of players who follow none.
const nobody number = 0

const (
	// pageLength is how many numbers share a page. Arrays grow page by page, so they are never copied as a whole.
	pageLength = 4096
	// indexParts is the number of hash tables for IDs. Each grows by itself, so growing takes only milliseconds.
	indexParts = 256
	// keyBytes is the size of the buffers for one ID. A longer ID costs an allocation.
	keyBytes = 64
)

// A key is the form in which an ID is kept. Its first byte says what follows.
const (
	plainKey     = 0 // the ID
	generatedKey = 1 // the random bytes of a generated ID, which are half as long
)

var (
	seed            = maphash.MakeSeed()
	generatedDigits = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
)

// appendKey appends the key of an ID.
func appendKey(b []byte, id string) []byte {
	digits, generated := strings.CutPrefix(id, names.AnonymousPrefix)
	if generated && len(digits) == generatedDigits.EncodedLen(names.GeneratedIDBytes) {
		var random [names.GeneratedIDBytes]byte
		if n, err := generatedDigits.Decode(random[:], []byte(digits)); err == nil && n == len(random) {
			return append(append(b, generatedKey), random[:]...)
		}
	}
	return append(append(b, plainKey), id...)
}

// appendID appends the ID of a key.
func appendID(b, key []byte) []byte {
	if key[0] == plainKey {
		return append(b, key[1:]...)
	}
	return generatedDigits.AppendEncode(append(b, names.AnonymousPrefix...), key[1:])
}

// ids numbers players or groups. A generated ID takes about 22 bytes; a map of strings would take three times as much.
type ids struct {
	count int
	pages []idPage
	index [indexParts]indexPart
}

// idPage holds the keys of up to pageLength numbers.
type idPage struct {
	Keys []byte   // one after the other
	Ends []uint32 // where each key ends
}

// indexPart is a hash table with linear probing. It is at most three quarters full, and its length is a power of two.
type indexPart struct {
	slots []number
	used  int
}

func (s *ids) key(n number) []byte {
	page, i := &s.pages[(n-1)/pageLength], (n-1)%pageLength
	if i == 0 {
		return page.Keys[:page.Ends[0]]
	}
	return page.Keys[page.Ends[i-1]:page.Ends[i]]
}

func (s *ids) id(n number) string { return string(appendID(nil, s.key(n))) }

// compare orders two numbers by their IDs.
func (s *ids) compare(a, b number) int {
	var first, second [keyBytes]byte
	return bytes.Compare(appendID(first[:0], s.key(a)), appendID(second[:0], s.key(b)))
}

// locate returns the hash table of a key, and where the search in it begins.
func (s *ids) locate(key []byte) (part *indexPart, start int) {
	hash := maphash.Bytes(seed, key)
	return &s.index[hash%indexParts], int(hash >> 33)
}

// find returns the number of an ID, or nobody.
func (s *ids) find(id string) number {
	var buffer [keyBytes]byte
	key := appendKey(buffer[:0], id)
	part, i := s.locate(key)
	for ; part.used > 0; i++ {
		if n := part.slots[i&(len(part.slots)-1)]; n == nobody || bytes.Equal(s.key(n), key) {
			return n
		}
	}
	return nobody
}

// add returns the number of an ID, which is new if it had none.
func (s *ids) add(id string) number {
	if n := s.find(id); n != nobody {
		return n
	}
	if s.count%pageLength == 0 {
		s.pages = append(s.pages, idPage{})
	}
	page := &s.pages[len(s.pages)-1]
	page.Keys = appendKey(page.Keys, id)
	page.Ends = append(page.Ends, uint32(len(page.Keys)))
	if len(page.Ends) == pageLength {
		*page = idPage{slices.Clone(page.Keys), slices.Clone(page.Ends)} // frees the unused capacity
	}
	s.count++
	s.insert(number(s.count))
	return number(s.count)
}

// insert adds a new number to the index.
func (s *ids) insert(n number) {
	part, i := s.locate(s.key(n))
	if 4*(part.used+1) > 3*len(part.slots) {
		old := part.slots
		*part = indexPart{slots: make([]number, max(2*len(old), 4))}
		for _, other := range old {
			if other != nobody {
				s.insert(other)
			}
		}
	}
	mask := len(part.slots) - 1
	for part.slots[i&mask] != nobody {
		i++
	}
	part.slots[i&mask] = n
	part.used++
}

// load numbers the IDs of saved pages. s must be empty.
func (s *ids) load(pages []idPage) {
	s.pages = pages
	slots := 4
	for 3*slots < 4*(len(pages)-1)*pageLength/indexParts {
		slots *= 2
	}
	for i := range s.index {
		s.index[i].slots = make([]number, slots) // growing step by step would take twice as long
	}
	for _, page := range pages {
		for range page.Ends {
			s.count++
			s.insert(number(s.count))
		}
	}
}
