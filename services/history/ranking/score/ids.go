package score

import (
	"bytes"
	"encoding/base32"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/placed-board/placed/services/people/names"
)

// number stands for a player or a group, from 1 on.
type number uint32

// nobody is the author of clears and stamps, and the group of players who follow none.
const nobody number = 0

const (
	// tableCount is the number of hash tables for IDs. Each grows by itself, so growing takes only milliseconds.
	tableCount = 256
	// slotsMin is the size of the smallest hash table.
	slotsMin = 4
	// keyBytes is the size of the buffers for one ID. A longer ID costs an allocation.
	keyBytes = 64
)

// A key is the form in which an ID is kept. Its first byte says what follows.
const (
	plainKey     = 0 // the ID itself
	generatedKey = 1 // the random bytes of a generated ID such as "anon-4fpc…", which take half the space
)

var (
	hashSeed = maphash.MakeSeed()
	// generatedDigits is the encoding of the random bytes in a generated ID.
	generatedDigits = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567").WithPadding(base32.NoPadding)
)

// appendKey appends the key of an ID.
func appendKey(b []byte, id string) []byte {
	digits, hasPrefix := strings.CutPrefix(id, names.AnonymousPrefix)
	if hasPrefix && len(digits) == generatedDigits.EncodedLen(names.GeneratedIDBytes) {
		var random [names.GeneratedIDBytes]byte
		n, err := generatedDigits.Decode(random[:], []byte(digits))
		if err == nil && n == len(random) {
			b = append(b, generatedKey)
			return append(b, random[:]...)
		}
	}
	b = append(b, plainKey)
	return append(b, id...)
}

// appendID appends the ID of a key.
func appendID(b, key []byte) []byte {
	if key[0] == plainKey {
		return append(b, key[1:]...)
	}
	b = append(b, names.AnonymousPrefix...)
	return generatedDigits.AppendEncode(b, key[1:])
}

// ids gives players or groups their numbers, and translates in both directions.
// A generated ID takes about 22 bytes here. A map of strings would take three times as much.
type ids struct {
	count  int
	pages  []idPage              // from numbers to keys
	tables [tableCount]hashTable // from keys to numbers
}

// idPage holds the keys of up to pageLength numbers. Its fields are exported for saving.
type idPage struct {
	Keys []byte   // one after the other
	Ends []uint32 // where each key ends
}

// hashTable uses linear probing. It is at most three quarters full, and its length is a power of two.
type hashTable struct {
	slots []number // nobody marks a free one
	used  int
}

// slot returns the slot at an index, which wraps around at the end of the table.
func (t *hashTable) slot(index int) *number { return &t.slots[index&(len(t.slots)-1)] }

// overfull reports whether this many entries would fill more than three quarters of this many slots.
func overfull(entries, slots int) bool { return 4*entries > 3*slots }

func (s *ids) key(n number) []byte {
	page := &s.pages[(n-1)/pageLength]
	i := (n - 1) % pageLength
	if i == 0 {
		return page.Keys[:page.Ends[0]]
	}
	return page.Keys[page.Ends[i-1]:page.Ends[i]]
}

func (s *ids) id(n number) string { return string(appendID(nil, s.key(n))) }

// compare orders two numbers by their IDs.
func (s *ids) compare(a, b number) int {
	var bufferA, bufferB [keyBytes]byte
	idA := appendID(bufferA[:0], s.key(a))
	idB := appendID(bufferB[:0], s.key(b))
	return bytes.Compare(idA, idB)
}

// locate returns the hash table of a key, and the index at which the search in it begins.
// The low bits of the hash choose the table, and its highest 31 bits the index.
func (s *ids) locate(key []byte) (table *hashTable, start int) {
	hash := maphash.Bytes(hashSeed, key)
	return &s.tables[hash%tableCount], int(hash >> 33)
}

// find returns the number of an ID, or nobody.
func (s *ids) find(id string) number {
	var buffer [keyBytes]byte
	key := appendKey(buffer[:0], id)
	table, start := s.locate(key)
	if table.used == 0 {
		return nobody
	}
	for i := start; ; i++ {
		n := *table.slot(i)
		if n == nobody || bytes.Equal(s.key(n), key) {
			return n
		}
	}
}

// add returns the number of an ID. An unknown ID gets the next number.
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
	if len(page.Ends) == pageLength { // the page is full, so free its unused capacity
		page.Keys = slices.Clone(page.Keys)
		page.Ends = slices.Clone(page.Ends)
	}
	s.count++
	s.insert(number(s.count))
	return number(s.count)
}

// insert adds a number to its hash table.
func (s *ids) insert(n number) {
	table, i := s.locate(s.key(n))
	if overfull(table.used+1, len(table.slots)) {
		s.grow(table)
	}
	for *table.slot(i) != nobody {
		i++
	}
	*table.slot(i) = n
	table.used++
}

// grow doubles the size of a hash table.
func (s *ids) grow(table *hashTable) {
	old := table.slots
	*table = hashTable{slots: make([]number, max(2*len(old), slotsMin))}
	for _, n := range old {
		if n != nobody {
			s.insert(n)
		}
	}
}

// load numbers the IDs of saved pages. s must be empty.
func (s *ids) load(pages []idPage) {
	s.pages = pages
	// The tables begin near their final size. Growing step by step would take twice as long.
	fullPages := len(pages) - 1
	entriesPerTable := fullPages * pageLength / tableCount
	slots := slotsMin
	for overfull(entriesPerTable, slots) {
		slots *= 2
	}
	for i := range s.tables {
		s.tables[i].slots = make([]number, slots)
	}
	for _, page := range pages {
		for range page.Ends {
			s.count++
			s.insert(number(s.count))
		}
	}
}
