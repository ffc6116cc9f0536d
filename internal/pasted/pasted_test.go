package pasted

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/placed-board/placed/internal/textfile"
)

func TestLines(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeffa\r\n\r\n b \rc\vd":                   `1"a" 3"b" 4"c" 5"d"`,
		"1. a\n2) b\n(3) c\n1234. d\n5.Ed\nf) g":     `1"a" 2"b" 3"c" 4"d" 5"Ed" 6"g"`,
		"• a\n* b\n- c\n•d\n１．e\n・f\n[x] g":          `1"a" 2"b" 3"c" 4"d" 5"e" 6"f" 7"g"`,
		"*a\n-b-\n88\n3.5\n1.FC\nA. Lee":             `1"*a" 2"-b-" 3"88" 4"3.5" 5"1.FC" 6"A. Lee"`,
		"1.\ta\n\t\tb\n\t\t":                         `1"\ta" 2"\t\tb"`,
		"```csv\n|a|b|\n|:--|--|\n```":               `2"a\tb"`,
		`["a", "\u00e9"]`:                            `1"a" 2"é"`,
		"['a', 'b']\n[\n\"c\",\n]\n[MOD] Tom\n[Ann]": `1"'a', 'b'" 3"\"c\"," 5"[MOD] Tom" 6"[Ann]"`,
	} {
		lines, err := Lines(text, 7)
		var got []string
		for _, line := range lines {
			got = append(got, fmt.Sprintf("%d%q", line.Number, line.Text))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}
	if _, err := Lines("a\nb\nc", 2); err == nil {
		t.Error("three lines passed a limit of two")
	}
}

func TestCells(t *testing.T) {
	for row, want := range map[string][]string{
		`a, b ,,c,,`:               {"a", "b", "", "c"},
		`"a, b", "say ""hi""" ,""`: {"a, b", `say "hi"`},
		`The "Rock","Al" Y,5",x`:   {`The "Rock"`, `"Al" Y`, `5"`, "x"},
		`"open,b`:                  {`"open`, "b"},
		`“a”,„b“,« c »,'O'Neil',「d」`:  {"a", "b", "c", "O'Neil", "d"},
		`“a” and “b”,'t Hart,'=1+1,'`: {"“a” and “b”", "'t Hart", "=1+1", "'"},
	} {
		if got := Cells(row, ","); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", row, got, want)
		}
	}
}

// FuzzReader checks that any text gives clean lines in order, and that a cell survives the way a spreadsheet saves it.
func FuzzReader(f *testing.F) {
	for _, seed := range []string{"1. a\n• “b”", `"a,""b""",c`, `["a","b"]`, "|a|b|\r\n|-|-|", "\t1.\ta\u2028'b'"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, _ := Lines(text, 100)
		last := 0
		for _, line := range lines {
			isBroken := utf8.ValidString(text) && !utf8.ValidString(line.Text)
			if line.Number <= last || strings.ContainsAny(line.Text, "\r\n") || isBroken {
				t.Fatalf("after line %d: %+v", last, line)
			}
			last = line.Number
			cell := textfile.TrimBlank(line.Text)
			if cell == "" || cell != textfile.UnescapeCell(cell) {
				continue
			}
			row := `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			strict, err := csv.NewReader(strings.NewReader(row + ",x," + row)).Read()
			if got := Cells(row+",x,"+row, ","); err != nil || !slices.Equal(got, strict) {
				t.Fatalf("got %q, want %q (%v)", got, strict, err)
			}
			Cells(line.Text, ";")
		}
	})
}
