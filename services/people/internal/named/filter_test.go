package named

import (
	"encoding/hex"
	"math/rand/v2"
	"testing"
)

// A missing user would lose their name, and each wrong one costs reads.
func TestFilterOfAMillionUsers(t *testing.T) {
	const users, probes = 1_000_000, 100_000
	f, random := new(filter), rand.NewPCG(1, 2)
	for range users {
		f.add(hash(random.Uint64()))
	}
	wrong, again := 0, rand.NewPCG(1, 2)
	for range probes {
		if !f.mayHave(hash(again.Uint64())) {
			t.Fatal("a user is missing")
		}
		if f.mayHave(hash(random.Uint64())) {
			wrong++
		}
	}
	if wrong > probes/10_000 {
		t.Errorf("the filter has %d of %d strangers", wrong, probes)
	}
}

// Nodes of different releases read each other's entries.
func TestEntriesKeepTheirFormat(t *testing.T) {
	const want = "ba7816bf8f01cfea" // the beginning of the SHA-256 of "abc"
	if got := hex.EncodeToString(encodeEntry([]*hash{new(hashOf("abc"))})); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
