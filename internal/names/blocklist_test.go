package names

import (
	"fmt"
	"strings"
	"testing"
)

func TestBlocklist(t *testing.T) {
	list, err := ParseBlocklist("rat, Idiot; sos\r\n\n\"sea slug\"\tgrüße\n*toad*\nworm*\nдурак\n88\n🐀\n*笨蛋*\na$$\npig")
	if err != nil {
		t.Fatal(err)
	}
	for want, names := range map[string][]string{
		"rat": {
			"rat", "RAT", "rAt", "the rat", "BigRat7", "BIGRat", "xX_rat_Xx", "r.a.t", "r a t", "R - A - T", "ra🙂t",
			"r4t", "r@7", "rät", "r\u0430t", "R\u0391\u03a4", "ｒａｔ", "ⓡⓐⓣ", "𝐫𝐚𝐭", "ʀᴀᴛ", "🆁🅰🆃", "r\u200bat",
			"raaat", "rat!",
		},
		"Idiot":    {"idiot", "IDIOT", "lDlOT", "1d10t", "!d!ot", "idiøt", "İDİOT"},
		"sea slug": {"seaslug", "Sea_Slug", "sea sIug", "sea s1ug"},
		"grüße":    {"GRÜSSE", "gruße"},
		"*toad*":   {"toad", "bigt0adstool"},
		"worm*":    {"Wormhole", "WORM", "worrn"},
		"дурак":    {"ДУРАК", "дypaк"},
		"88":       {"Tom88", "8.8"},
		"🐀":        {"Tom🐀"},
		"*笨蛋*":     {"大笨蛋啊"},
		"": {
			"", "Pirate", "PIRATE", "Murat", "Ratna", "Cara Thompson", "Sara T.", "Raat", "Idiotype", "Sosa",
			"Room 505", "Bookworm", "Tom1988", "sea", "Tom A", "Spigot", "Пират", "Pi\u200brate",
		},
	} {
		for _, name := range names {
			if got := list.Find(name); got != want {
				t.Errorf("%q: got %q, want %q", name, got, want)
			}
		}
	}
}

func TestBlocklistLimits(t *testing.T) {
	var full strings.Builder
	for i := range BlockedWordsMax {
		fmt.Fprintf(&full, "word%dx\n", i)
	}
	list, err := ParseBlocklist(full.String() + "word7x") // a repeat does not count
	if err != nil || list.Find("A Word_19999_X") != "word19999x" || list.Find("word20000x") != "" {
		t.Errorf("a full list does not work: %v", err)
	}
	for text, want := range map[string]string{
		full.String() + "more":                 "more than 20000 words",
		"rat\n*":                               `line 2: "*" is not a word`,
		"rat\n" + strings.Repeat("a word ", 9): "a line of its own",
	} {
		if _, err := ParseBlocklist(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
