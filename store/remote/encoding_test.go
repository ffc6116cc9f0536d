package remote

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"strings"
	"testing"
)

// A reused encoder must still send whole streams: the other process may have no decoder that knows the types.
func TestEncodersAreReused(t *testing.T) {
	for _, key := range []string{"ann", strings.Repeat("long", 20_000), "", "bob"} {
		message := request{Method: methodRow, Key: key}
		var want bytes.Buffer
		if err := gob.NewEncoder(&want).Encode(&message); err != nil {
			t.Fatal(err)
		}
		if got := requests.encode(&message); !bytes.Equal(got, want.Bytes()) {
			t.Errorf("a key of %d bytes: got %d bytes that differ from the %d of a new encoder", len(key), len(got), want.Len())
		}
	}
}

// A reused decoder must not mix up two calls, whatever their sizes, and a broken message must not spoil the next one.
func TestDecodersAreReused(t *testing.T) {
	var earlier, earlierWant reply
	for _, size := range []int{1, 100, 200, 70_000, 3} {
		want := reply{Applied: size%2 == 0, Value: bytes.Repeat([]byte{byte(size)}, size)}
		encoded := replies.encode(&want)
		if types, value := cutTypes(encoded); len(types) == 0 || len(value) < size || len(value) > size+30 {
			t.Fatalf("a value of %d bytes was split into %d bytes of types and %d of value", size, len(types), len(value))
		}
		for _, cut := range []int{0, 1, len(encoded) / 2, len(encoded) - 1} {
			if replies.decode(encoded[:cut], new(reply)) == nil {
				t.Errorf("the first %d of %d bytes were decoded", cut, len(encoded))
			}
		}
		for range 2 {
			var got reply
			if err := replies.decode(encoded, &got); err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(earlier, earlierWant) {
				t.Fatalf("a value of %d bytes came back changed, or changed the one before: %v", size, err)
			}
			earlier, earlierWant = got, want
		}
	}
}
