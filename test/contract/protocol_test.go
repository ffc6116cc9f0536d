package contract

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// hexDigitsMax is how much of a message its line shows. A hash stands for a longer message.
const hexDigitsMax = 80

// TestReleasedProtocols: clients still understand the websocket and the live feed.
// The tests of wire/ check its golden files against the code, but can also rewrite them.
// This list keeps the promised bytes.
func TestReleasedProtocols(t *testing.T) {
	var lines []string
	for _, file := range []string{"golden.json", "seconds.json"} {
		text := testfile.Read(t, "../../wire/testdata/"+file)
		var messages []struct{ Direction, Type, Hex string }
		if err := json.Unmarshal(text, &messages); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, m := range messages {
			if len(m.Hex) > hexDigitsMax {
				m.Hex = fmt.Sprintf("%s... with the hash %x", m.Hex[:16], sha256.Sum256([]byte(m.Hex)))
			}
			lines = append(lines, m.Direction+" "+m.Type+" "+m.Hex)
		}
	}
	Check(t, "testdata/protocols.txt", lines)
}
