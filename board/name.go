package board

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Name is what people call a user. A user's name can change, and their UserID cannot.
type Name string

// NameCharsMax is the longest name in characters.
const NameCharsMax = 48

// ErrNameLong means that a name has more than NameCharsMax characters.
var ErrNameLong = fmt.Errorf("a name has at most %d characters", NameCharsMax)

// ParseName validates a name. Apart from the length, the rules and errors are those of ParseUserID.
func ParseName(text string) (Name, error) {
	if excess := utf8.RuneCountInString(text) - NameCharsMax; excess > 0 && utf8.ValidString(text) {
		return "", fmt.Errorf("%w: remove %d of them", ErrNameLong, excess)
	}
	if err := checkCharacters(text); err != nil {
		return "", err
	}
	return Name(text), nil
}

// Short returns the form of the name that the protocols show in the place of a UserID: its first UserBytesMax bytes.
// It does not separate a letter from its accents.
func (n Name) Short() UserID {
	if len(n) <= UserBytesMax {
		return UserID(n)
	}
	end, letterEnd := 0, 0
	for i, r := range n {
		if i > UserBytesMax {
			break
		}
		if end = i; !unicode.IsMark(r) {
			letterEnd = i
		}
	}
	if letterEnd > 0 {
		end = letterEnd
	}
	return UserID(strings.TrimRightFunc(string(n[:end]), unicode.IsSpace))
}

// Long returns the name if Short cuts it, and otherwise "". It is the value of the JSON fields display_name.
func (n Name) Long() Name {
	if len(n) <= UserBytesMax {
		return ""
	}
	return n
}
