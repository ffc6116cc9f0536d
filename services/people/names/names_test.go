package names

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

// TestChooseNormalizes: inputs that look the same are normalized to the same name.
func TestChooseNormalizes(t *testing.T) {
	for text, want := range map[string]board.Name{
		"Ada":                              "Ada",
		"Ada\u034f":                        "Ada",
		"Ada\u3164":                        "Ada",
		"\ufeffA\u00add\u200ba\u2800":      "Ada",
		"\u202aAda\u202c":                  "Ada", // copied out of a contact
		"A\u200dda\ufe0f":                  "Ada", // neither changes a Latin letter
		"Rene\u0301":                       "Ren\u00e9",
		"Rene\u034f\u0301":                 "Ren\u00e9",
		"한글":                               "한글",
		"Jean\u00a0Dupont":                 "Jean Dupont",
		"山田\u3000太郎":                       "山田\u3000太郎",
		"می\u200cخواهم":                    "می\u200cخواهم",
		"ශ්\u200dරී ලංකා":                  "ශ්\u200dරී ලංකා",
		"র\u200d্যাচেল":                    "র\u200d্যাচেল", // Bengali Rachel: before the sign
		"മോഹന്\u200d":                      "മോഹന്\u200d",   // Malayalam Mohan: at the end
		"Zoë 👩🏽\u200d🚀":                    "Zoë 👩🏽\u200d🚀",
		"❤\ufe0f\u200d🔥":                   "❤\ufe0f\u200d🔥",
		strings.Repeat("e\u0301", 24):      board.Name(strings.Repeat("\u00e9", 24)), // 72 bytes become 48
		strings.Repeat("ก", 16) + "\u200b": board.Name(strings.Repeat("ก", 16)),
	} {
		got, err := Choose(text)
		if err != nil || got != want {
			t.Errorf("%+q: %+q, %v; want %+q", text, got, err, want)
		}
	}
	for text, want := range map[string]error{
		"":                      board.ErrUserEmpty,
		"\u3164\u200b":          board.ErrUserEmpty,
		" Ada":                  board.ErrUserChars,
		"Ada\u3000":             board.ErrUserChars,
		"Ada\tB":                board.ErrUserChars,
		"Jos\xe9":               board.ErrUserChars,
		"Jos\ufffd":             board.ErrUserChars,
		strings.Repeat("é", 49): board.ErrNameLong,
	} {
		if got, err := Choose(text); !errors.Is(err, want) || got != "" {
			t.Errorf("%+q: %q, %v; want %v", text, got, err, want)
		}
	}
}

// FuzzParse: Parse is idempotent.
func FuzzParse(f *testing.F) {
	for _, text := range []string{"Rene\u0301", "می\u200cخواهم", "❤\ufe0f\u200d🔥", "a\u200d\u200cb", "\u0301\u200d\u3000x", "്\u200d\u034f\u0301", "\u0301\u0d4d\u200d"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		name, err := Parse(text)
		if err != nil {
			return
		}
		if again, err := Parse(string(name)); again != name || err != nil {
			t.Errorf("Parse(%+q) = %+q, but parsing that gives %+q, %v", text, name, again, err)
		}
		if _, err := board.ParseUserID(string(name.Short())); err != nil || !strings.HasPrefix(string(name), string(name.Short())) {
			t.Errorf("%+q is no valid beginning of %+q: %v", name.Short(), name, err)
		}
	})
}

// TestNamesThatLookAlike: Like finds the names that look the same on screen, and no others.
func TestNamesThatLookAlike(t *testing.T) {
	x := NewIndex("Ada", "René", "Alice", "Tom", "O'Hara", "山田 太郎", "علی\u200cرضا", "Bob0")
	for name, want := range map[board.Name]string{
		"ADA":        "[Ada]",
		"Аda":        "[Ada]", // Cyrillic А
		"Ada\u034f":  "[Ada]", // stored by an older board
		"Rene\u0301": "[René]",
		"RENÉ":       "[René]",
		"ALICE":      "[Alice]",
		"AIice":      "[Alice]", // a capital i
		"A1ice":      "[Alice]",
		"ТОМ":        "[Tom]", // all Cyrillic
		"O’Hara":     "[O'Hara]",
		"山田\u3000太郎": "[山田 太郎]",
		"علیرضا":     "[علی\u200cرضا]",
		"bobo":       "[Bob0]",
		"Rene":       "[]",
		"Adam":       "[]",
		"山田 花子":      "[]",
		"Ad a":       "[]",
		"Боб":        "[]",
	} {
		if got := fmt.Sprint(x.Like(name)); got != want {
			t.Errorf("%+q looks like %s, want %s", name, got, want)
		}
	}
}

// TestReservedNames: nobody can pose as a user without a name, in any language of the page, or as an operator.
func TestReservedNames(t *testing.T) {
	refused := []string{"anon-", "anon-abc", "ANON-abc", "аnоn-abc", "anon\u2011abc", "anon 4fpc", "Anon  4FPM", "Аnon 4fpc", "operator", "Operator", "0perat0r", "placed", "Рlaced", "placed\u200b", "Former Player", "former player k3f9x"}
	files, err := filepath.Glob("../../../client/web/lang/*.json")
	if err != nil || len(files) < 5 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		content := testfile.Read(t, file)
		var texts map[string]any
		testjson.Decode(t, content, &texts)
		label, _ := texts["account.anon"].(string)
		refused = append(refused, strings.Replace(label, "{part}", "m2wi", 1))
	}
	for _, text := range refused {
		if got, err := Choose(text); !errors.Is(err, ErrReserved) || got != "" {
			t.Errorf("%+q: got %q, %v; want ErrReserved", text, got, err)
		}
	}
	for _, text := range []string{"Anon", "Anonymous", "Anona Lee", "Anonymous Mark", "anon 4fpcd", "Operator 7", "misplaced", "former players", "Anna 4fpc"} {
		if _, err := Choose(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// Boards store hashes of the skeletons. If a library or a new version of Unicode changes one, a second person could get a name that is taken.
func TestSkeletonsNeverChange(t *testing.T) {
	for name, want := range map[board.Name]string{
		"Ada Lovelace":       "ada lovelace",
		"Ian  M0m":           "ian rnorn|lan rnorn",
		"Ren\u00e9":          "rene\u0301",
		"\u0422\u041e\u041c": "torn|\u1d1bo\u028d",
		"山田\u3000太郎":         "山田 太郎",
		"Zoë 👩🏽\u200d🚀":      "zoe\u0308 👩🏽🚀",
		"สมชาย รักเรียนเก่งมาก": "สฆชาย รักเรียนเ|สฆชาย รักเรียนเก่งฆาก",
	} {
		if got := strings.Join(Skeletons(name), "|"); got != want {
			t.Errorf("%+q has the skeletons %+q, want %+q", name, got, want)
		}
	}
}

func TestDecoratedStaffTitles(t *testing.T) {
	for name, want := range map[board.Name]bool{
		"Moderator.": true, "Admin_": true, "[MOD] Tom": true, "Tom (host)": true,
		"Modest": false, "Ghost": false, "[Modest] Tom": false, "Mod Podge": false, "...": false,
	} {
		if IsStaffTitle(name) != want {
			t.Errorf("IsStaffTitle(%q) is not %t", name, want)
		}
	}
}

func TestSearchIgnoresWidth(t *testing.T) {
	for query, text := range map[string]string{"ＡＤ": "Ada", "ken": "Ｋｅｎ", "ﾙｰ": "ルーシー", "ａｎｏｎ　４ｆｐｃ": "anon-4fpcd"} {
		if matches := Search(query); !matches(text) || matches("Bob") {
			t.Errorf("%s must find only %s", query, text)
		}
	}
}
