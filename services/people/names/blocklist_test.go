package names

import (
	"fmt"
	"slices"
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
		"grüße":    {"GRÜSSE", "gru\u0308ße"},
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

// A stored list in the old form must block what its host meant, like a new one.
func TestWordsBlockNoOrdinaryNames(t *testing.T) {
	const text = "f***\n**ck\n* ant\n1. weasel\npéter\nバカ\nμαλάκας\n**toad**"
	parsed, err := ParseBlocklist(text)
	if err != nil {
		t.Fatal(err)
	}
	stored := OpenBlocklist(text + "\n“-”")
	for name, want := range map[string]string{
		"Fiona": "", "Tom F.": "", "Jack": "", "Grant": "", "Peter": "", "Petér": "", "ハカ": "", "パカ": "",
		"F***": "f***", "Ant": "ant", "Weasel": "weasel", "PÉTER": "péter", "p.é.t.ë.r": "péter",
		"バカ": "バカ", "ﾊﾞｶ": "バカ", "ΜΑΛΑΚΑΣ": "μαλάκας", "Toadstool": "**toad**",
	} {
		if parsed.Find(name) != want || stored.Find(name) != want {
			t.Errorf("%q: got %q and %q, want %q", name, parsed.Find(name), stored.Find(name), want)
		}
	}
}

// The rules for pasted text must not change what a stored list blocks.
func TestStoredWordsAreLiteral(t *testing.T) {
	words := []string{"1. FC Rat", "“toad”", "* ant", "|newt|", "rat, toad"}
	if got := OpenBlocklist(NewBlocklist(words).Stored()); !slices.Equal(got.words, words) {
		t.Errorf("got %q, want %q", got.words, words)
	}
}

// Releases 0.6.0 and 0.7.0 stored such lists, and 0.7.0 read these words from them.
func TestOldListsKeepTheirWords(t *testing.T) {
	for stored, want := range map[string]string{
		"rat\nsea slug\n*toad*\nf***":         "rat,sea slug,*toad*,f***",
		"1. rat\n2.Toad\n• newt\n* ant\n１．ばか": "rat,Toad,newt,ant,ばか",
		"1. 2. 3. rat\n1.5\n-toad":            "3. rat,1.5,-toad",
		"“rat”\n'toad'\n「ばか」\n«newt":          "rat,toad,ばか,newt",
		"[\"rat\ntoad\"]":                     "rat,toad",
		`["p\u00e9ter"]`:                      "péter",
		"```txt\n|rat|toad|\n|-|-|\n```":      "rat,toad",
		"rat；toad\u2028newt":                  "rat,toad,newt",
	} {
		if got := strings.Join(OpenBlocklist(stored).words, ","); got != want {
			t.Errorf("%q: got %q, want %q", stored, got, want)
		}
	}
}

func TestReadWords(t *testing.T) {
	const plain = "[rat toad] []"
	for text, want := range map[string]string{
		"1. rat\n2) toad\n3. rat":        plain,
		"• “rat”\n- 'toad'":              plain,
		"1.\trat\n2.\ttoad":              plain,
		`["rat", "toad"]`:                plain,
		"['rat', 'toad']":                plain,
		`"rat, toad"`:                    plain,
		"rat\t3\ntoad\t1":                plain + ` ["word" ""]`,
		"1,rat,mild\n2,toad,strong":      plain + ` ["" "word" ""]`,
		"Word;Note\nrat;rude\ntoad;ugly": `[rat toad] [{1 Word;Note heading}] ["word" ""]`,
		"Pets,\nword,note\nrat,rude":     `[rat] [{1 Pets, heading} {2 word,note heading}] ["word" ""]`,
		"newt\nrat,3\ntoad,1":            `[newt rat toad] [] ["word" ""]`,
		"a,x\nb,y\nc,x\nd,y\nold":        `[a b c d old] [] ["word" ""]`,
		"rat,toad\nnewt,88":              `[rat toad newt 88] [] ["word" "word"]`,
		"rat,88\ntoad":                   "[rat 88 toad] []",
		"a,b,c\nd,e\nf,g,h,18":           "[a b c d e f g h 18] []",
		"rat\n---\n***":                  "[rat] [{2 --- not_a_word} {3 *** not_a_word}]",
	} {
		list, err := ReadWords(text, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(list.Words, list.LeftOut)
		if list.Table != nil {
			got += fmt.Sprintf(" %q", list.Table.Columns)
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

func TestUnclearWordListsAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"rat toad worm":                   "several words",
		"rat,1\ntoad,2":                   "column 2",
		strings.Repeat("rat\n", 100_000):  "shorten",
		strings.Repeat("rat,", 1_000_000): "shorten",
	} {
		if _, err := ParseBlocklist(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20q: got %v, want %q", text, err, want)
		}
	}
	for _, text := range []string{"sea slug", `"son of a rat"`, "son of a rat\ntoad", "rat,toad\nnewt,worm"} {
		if _, err := ParseBlocklist(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// A pattern that is saved as a word blocks nothing, although the host believes that it does.
func TestPatternsAreRefused(t *testing.T) {
	for _, text := range []string{
		"weasels?", "sk[ua]nk", "(toad|newt)", "toad|newt", `slug\w*`, "ra+t", "ra{1,3}t", "weasel(s)", "^rat$", "rat.*",
		"/rat/i", "%rat%", "rat: 3", "<w>rat</w>", "rat # a rodent", `{"word": "rat", "level": 1}`,
		"{\"words\":\n[\"rat\"]}", strings.Repeat("a", 70) + "|b",
	} {
		const want = "looks like a pattern, a comment or a JSON object"
		_, err := ParseBlocklist("ant\n" + text)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.HasPrefix(err.Error(), "line 2:") {
			t.Errorf("%q: got %v", text, err)
		}
	}
	for _, word := range []string{
		"a$$", "@$$", "sh!t", "sh!+", "|diot", "f*ck", "*rat*", "r.a.t.", "c++", "18+", "100%",
		"#rat", "s/m", ":)", "(.)(.)",
	} {
		if list, err := ParseBlocklist(word); err != nil || list.Find(strings.Trim(word, "*")) != word {
			t.Errorf("%q does not block itself: %v", word, err)
		}
	}
}

func TestLongerNames(t *testing.T) {
	list := NewBlocklist([]string{"ant", "*rat*", "ann*", "f***", "idiot"})
	names := []string{"Ant", "Anton", "Grant", "Pirate", "Big Rat", "Ann", "Fiona", "Antje", "Anthea"}
	got := list.LongerNames(names, 2)
	if want := "map[*rat*:[Pirate] ant:[Anton Grant]]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

// FuzzBlocklist checks that every list that is accepted has the same words after it was stored.
func FuzzBlocklist(f *testing.F) {
	f.Add("1. rat\n• “péter*”\nf***", "Péter")
	f.Add("word\trating\nrat\t1\ntoad\t2", "r4t")
	f.Fuzz(func(t *testing.T, text, name string) {
		list, err := ParseBlocklist(text)
		if err != nil {
			return
		}
		stored := OpenBlocklist(list.Stored())
		if stored.String() != list.String() {
			t.Fatalf("%q came back as %q", list, stored)
		}
		stored.Find(name)
	})
}
