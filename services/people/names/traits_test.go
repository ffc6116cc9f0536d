package names

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// When this fails, two pupils cannot share a class, or somebody can pose as another player.
func TestRealNamesDifferAndImitationsDoNot(t *testing.T) {
	long := strings.Repeat("a", 48)
	for want, pairs := range map[bool][]string{
		false: {
			"Ian/Lan", "IAN/Lan", "Iara/Lara", "ELIA/ELLA", "Anna I./Anna L.", "Ian Nguyễn/Lan Nguyễn",
			"Mai-Ian/Mai-Lan", "Erna/Ema", "Marnie Hill/Mamie Hill",
		},
		true: {
			"Ian/lan", "Lan/lan", "Ian/IAN", "Lan/1an", "Ian/\u0406an", "Lan/L\u0430n", "Alice/AIice", "ALICE/AIice",
			"Alex/AIEX", "Adam/Adarn", "Tom/Torn", "Ema/EMA", "Ema Smith/Ema Srnith", "MILA/M1LA",
			"Laura/Iaura", "Mr Lee/Mr Iee",
			long + " Ian/" + long + " Lan", // their short forms are equal
		},
	} {
		for _, pair := range pairs {
			first, second, _ := strings.Cut(pair, "/")
			a, b := board.Name(first), board.Name(second)
			if Alike(a, b) != want || Alike(b, a) != want {
				t.Errorf("%+q: alike is not %t", pair, want)
			}
		}
	}
}

// Boards store traits. If they change, a second person could get a name that is taken.
func TestTraitsNeverChange(t *testing.T) {
	for name, want := range map[board.Name]Traits{"Alice": "", "Ian": "I.", "ELIA": "LI.", "Erna Lu": "Lr."} {
		if got := TraitsOf(name); got != want {
			t.Errorf("%s has the traits %q, want %q", name, got, want)
		}
	}
}
