package parse

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/transport/auth/oauth"
)

// TestPaletteFiles reads colours in the forms in which people have them.
func TestPaletteFiles(t *testing.T) {
	named := []board.PaletteEntry{{Name: "white", RGB: 0xffffff}, {Name: "blue", RGB: 0x0a0b0c, Closed: true}}
	unnamed := []board.PaletteEntry{{Name: "#FFFFFF", RGB: 0xffffff}, {Name: "#0A0B0C", RGB: 0x0a0b0c}}
	plain, err := json.MarshalIndent(named, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		text string
		want []board.PaletteEntry
	}{
		"as export writes it":   {string(plain), named},
		"saved by Windows":      {"\ufeff" + strings.ReplaceAll(string(plain), "\n", "\r\n"), named},
		"/api/v1/config":        {`{"epoch":"1","settings":{"width":9,"palette":` + string(plain) + `}}`, named},
		"settings get":          {`{"width":9,"palette":` + string(plain) + `}`, named},
		"hex":                   {`[{"name":"white","hex":"#ffffff"},{"name":"blue","hex":"0A0B0C","closed":true}]`, named},
		"colour and color":      {`[{"name":"white","colour":"#FFF"},{"name":"blue","Color":658188.0,"closed":true}]`, named},
		"rgb as text":           {`[{"name":"white","rgb":"0xFFFFFF"},{"name":"blue","rgb":"#0a0b0c","closed":true}]`, named},
		"from a palette editor": {`[{"name":"white","hex":"ffffff","rgb":[255,255,255],"cmyk":[0,0,0,0]},{"name":"blue","hex":"0a0b0c","rgb":[10,11,12],"closed":true}]`, named},
		"colours alone":         {`["#FFFFFF","0a0b0c"]`, unnamed},
		"channels alone":        {`[[255, 255, 255], [10, 11.0, 12]]`, unnamed},
		"channels and text":     {`{"colors": ["#fff", [10, 11, 12]]}`, unnamed},
		"nearly black":          {`[[1, 1, 1], [255, 255, 255]]`, []board.PaletteEntry{newEntry("", 0x010101), unnamed[0]}},
		"nearly black as text":  {`["#010101"]`, []board.PaletteEntry{newEntry("", 0x010101)}},
		"from a spreadsheet":    {"#fff\twhite\n", named[:1]},
		"one per line":          {"ffffff\n0a0b0c\n", unnamed},
		"with names":            {"#fff white\n\n#0a0b0c  deep blue\n", []board.PaletteEntry{named[0], {Name: "deep blue", RGB: 0x0a0b0c}}},
	} {
		path := testfile.Temp(t, "input", c.text)
		if got, err := PaletteFile(path); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}

// TestDownloadedPalettes reads the files of paint programs, palette sites and spreadsheets.
func TestDownloadedPalettes(t *testing.T) {
	named := []board.PaletteEntry{{Name: "white", RGB: 0xffffff}, {Name: "deep blue", RGB: 0x0a0b0c}}
	unnamed := []board.PaletteEntry{{Name: "#FFFFFF", RGB: 0xffffff}, {Name: "#0A0B0C", RGB: 0x0a0b0c}}
	for name, c := range map[string]struct {
		text string
		want []board.PaletteEntry
	}{
		"GIMP":                   {"GIMP Palette\nName: Sea\nColumns: 2\n#\n255 255 255\twhite\n 10  11  12 deep blue\n", named},
		"GIMP without names":     {"GIMP Palette\r\n#Colors: 2\r\n255\t255\t255\tffffff\r\n10 11 12\tUntitled\r\n", unnamed},
		"GIMP by Aseprite":       {"GIMP Palette\nChannels: RGBA\n255 255 255 255 white\n10 11 12 255 deep blue\n", named},
		"GIMP with a long name":  {"GIMP Palette\n0 0 0 a" + strings.Repeat("é", 20), []board.PaletteEntry{{Name: "a" + strings.Repeat("é", 15)}}},
		"JASC":                   {"JASC-PAL\r\n0100\r\n2\r\n255 255 255\r\n10 11 12 255\r\n", unnamed},
		"Paint.NET":              {"; paint.net Palette File\n; Colors: 2\nFFFFFFFF\nFF0a0b0c ; dark\n", unnamed},
		"Paint.NET with padding": {"FFFFFFFF\nFF0A0B0C\n" + strings.Repeat("FFFFFFFF\n", 94), unnamed},
		"Lospec":                 {`{"name":"Sea","author":"","colors":["ffffff","0a0b0c"]}`, unnamed},
		"Pxls":                   {`{"width":9,"palette":[{"name":"white","value":"FFFFFF"},{"name":"deep blue","value":"0A0B0C"}]}`, named},
		"a value beside hex":     {`[{"name":"white","hex":"#fff","value":100}]`, named[:1]},
		"a table":                {"Name,#hexadecimal,R,G,B\nwhite,#FFFFFF,255,255,255\n\"deep blue\",0a0b0c,10,11,12\n", named},
		"a table with a title":   {"sep=;\nSea;;\n;;\nNo;Hex code;Colour\n1;#fff;white\n2;#0a0b0c;deep blue\n", named},
		"a table of channels":    {"\tColor\tBlue\tGreen\tRed\n1\twhite\t255\t255\t255\n2\tdeep blue\t12\t11\t10\n", named},
		"a table like the JSON":  {"name,rgb,closed\nwhite,#fff,TRUE\n", []board.PaletteEntry{{Name: "white", RGB: 0xffffff, Closed: true}}},
		"a table of one column":  {"colour\n#fff\n#0a0b0c\n", unnamed},
		"no headings":            {"white,#fff\n1;\"#0a0b0c\";deep blue;\n", named},
		"names first":            {"white: #fff\ndeep blue\t#0a0b0c\n", named},
		"decimal":                {"255,255,255,white\n10 11 12 deep blue\n", named},
		"several on a line":      {"#FFFFFF #0A0B0C\nffffff, 0a0b0c,\n", slices.Concat(unnamed, unnamed)},
		"its value as its name":  {"#FFFFFF #FFFFFF\n#0A0B0C,#0A0B0C\n", unnamed},
		"a name of hex letters":  {"#000 facade\n", []board.PaletteEntry{{Name: "facade"}}},
		"a name with a comma":    {"#000 black, warm\n", []board.PaletteEntry{{Name: "black, warm"}}},
	} {
		if got, err := PaletteFile(testfile.Temp(t, "input", c.text)); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}

// TestInvalidPalettes: a missing colour must not turn tiles black. The error names the entry and the fix.
func TestInvalidPalettes(t *testing.T) {
	for text, want := range map[string]string{
		"":                     "no colours",
		"[]":                   "no colours",
		`{"colours":["#fff"]}`: "no colours",
		`[{"name":"white","rgb":1},{"name":"red"}]`:     `colour 1: "red": it has no colour: add one, like "rgb"`,
		`[{"name":"red","rgb":"234"}]`:                  `"234" is not a colour`,
		`[{"name":"red","rgb":null}]`:                   `"red": null is not a colour`,
		`[{"name":"red","rgb":16777216}]`:               "write it like",
		`[{"name":"red","rgb":-1}]`:                     "write it like",
		`[{"name":"red","rgb":1.5}]`:                    "write it like",
		`[{"name":"red","rgb":[255,0]}]`:                "write it like",
		`[{"name":"red","hex":"#FF00"}]`:                `"#FF00" is not a colour`,
		`[{"name":"red","hex":"#ÿÿ"}]`:                  "is not a colour",
		`[{"name":"red","hex":"red"}]`:                  `"red" is not a colour`,
		`[{"name":"red","hex":"#f00","rgb":1}]`:         "two colours",
		`[{"name":3,"hex":"#f00"}]`:                     "name cannot be 3",
		`[{"name":"red","hex":"#f00","closed":"yes"}]`:  `closed cannot be "yes"`,
		"[\n{\"name\":\"red\",\"rgb\":1},\n]":           "line 3",
		`[[0,0,0],[256,0,0]]`:                           "colour 1: [256,0,0] is not a colour",
		`[[-1,0,0]]`:                                    "from 0 to 255",
		`[[0.5,0.5,1]]`:                                 "whole numbers",
		`[[255,0,0,255]]`:                               "three whole numbers",
		`[[]]`:                                          "three whole numbers",
		`[255,255,255]`:                                 "255 is not a palette entry",
		`[[1.0,1.0,1.0],[1,0,0]]`:                       "white or nearly black",
		`{"white":[1,1,1],"black":[0,0,0]}`:             "white or nearly black",
		`[7]`:                                           "is not a palette entry",
		"\n\nred\n":                                     `line 3: "red" is not a colour`,
		"#fff white #000 black\n":                       "line 1: it has several colours and other words",
		"white,#fff,black,#000\n":                       "line 1: it has several colours and other words",
		"#FFFFFF #00000\n":                              `"#00000" is not a colour`,
		"white,#fff,warm\n":                             "line 1: it is unclear which column has the name",
		"#FF0000FF\n":                                   "is not a colour",
		"name,hex\nwhite,#fff\nblack,0\n":               `line 3: "0" is not a colour`,
		"name,hex\nwhite,#fff\nblack\n":                 `line 3: "" is not a colour`,
		"name,r,g,b\nred,1.0,0,0\n":                     "line 2: write red, green and blue",
		"name,hex,closed\nred,#f00,maybe\n":             `line 2: closed cannot be "maybe"`,
		"name,hex\n":                                    "no colours",
		"GIMP Palette\nName: none\n":                    "no colours",
		"GIMP Palette\n256 0 0 red\n":                   "line 2: write red, green and blue",
		"GIMP Palette\nChannels: RGBA\n0 0 0 0 clear\n": "line 3: the colour is transparent",
		"JASC-PAL\n0100\n3\n0 0 0\n9 9 9\n":             "announces 3 colours, but the file has 2",
		"JASC-PAL\n0100\n1\n0 0 0 0\n":                  "line 4: the colour is transparent",
		"JASC-PAL":                                      "no colours",
		"FFFFFFFF\n80FF0000\n":                          "line 2: the colour is transparent",
	} {
		path := testfile.Temp(t, "input", text)
		got, err := PaletteFile(path)
		if err == nil || !terminal.IsUsageError(err) || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %+v, %v; want %q", text, got, err, want)
		}
	}
}

func TestMistakesInJSONAreRefused(t *testing.T) {
	for _, text := range []string{"[{},\n]", "// ours\n[]", "```json\n[]\n```", "[{“name”: 1}]"} {
		_, paletteErr := parsePalette([]byte(text))
		_, accountsErr := oauth.Parse([]byte(text))
		for _, err := range []error{paletteErr, accountsErr} {
			if err == nil || !strings.Contains(err.Error(), "invalid JSON") {
				t.Errorf("%q: %v, want invalid JSON", text, err)
			}
		}
	}
}

func TestPaletteOfNamesKeepsItsOrder(t *testing.T) {
	const colours = `{"white": "#FFF", "blue": [0, 0, 255]}`
	for _, text := range []string{colours, `{"colors": ` + colours + `}`} {
		got, err := Palette([]byte(text))
		if err != nil || len(got) != 2 || got[0] != newEntry("white", 0xffffff) || got[1] != newEntry("blue", 0xff) {
			t.Errorf("%s gives %v, %v", text, got, err)
		}
	}
}
