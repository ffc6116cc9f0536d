package remote

import (
	"bytes"
	"reflect"
	"testing"
)

// A reused decoder must not mix up two calls, whatever their sizes, and a broken message must not spoil the next one.
func TestDecodersAreReused(t *testing.T) {
	var earlier, earlierWant reply
	for _, size := range []int{1, 100, 200, 70_000, 3} {
		want := reply{Applied: size%2 == 0, Value: bytes.Repeat([]byte{byte(size)}, size)}
		encoded := encode(&want)
		if types, value := cutTypes(encoded); len(types) == 0 || len(value) < size || len(value) > size+30 {
			t.Fatalf("a value of %d bytes was split into %d bytes of types and %d of value", size, len(types), len(value))
		}
		for _, cut := range []int{0, 1, len(encoded) / 2, len(encoded) - 1} {
			if decode(encoded[:cut], new(reply)) == nil {
				t.Errorf("the first %d of %d bytes were decoded", cut, len(encoded))
			}
		}
		for range 2 {
			var got reply
			if err := decode(encoded, &got); err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(earlier, earlierWant) {
				t.Fatalf("a value of %d bytes came back changed, or changed the one before: %v", size, err)
			}
			earlier, earlierWant = got, want
		}
	}
}
