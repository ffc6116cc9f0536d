package pasted

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestLines(t *testing.T) {
	for text, want := range map[string]string{
		"\ufeffa\r\n\r\n b \rc\vd":                   `1"a" 3"b" 4"c" 5"d"`,
		"1. a\n2) b\n(3) c\n1234. d\n5.Ed\nf) g":     `1"a" 2"b" 3"c" 4"d" 5"Ed" 6"g"`,
		"• a\n* b\n- c\n•d\n１．e\n・f\n[x] g":          `1"a" 2"b" 3"c" 4"d" 5"e" 6"f" 7"g"`,
		"*a\n-b-\n88\n3.5\n1.FC\nA. Lee":             `1"*a" 2"-b-" 3"88" 4"3.5" 5"1.FC" 6"A. Lee"`,
		"1.\ta\n\t\tb\n\t\t":                         `1"\ta" 2"\t\tb"`,
		"```csv\n|a|b|\n|:--|--|\n```":               `2"a\tb"`,
		"sep=;\na\t\t":                               `2"a\t\t"`,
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

func TestRows(t *testing.T) {
	for text, want := range map[string]string{
		"a, b ,,c,\n,,\n1. d":           `1["a" "b" "" "c" ""] 3["1. d"]`,
		`"a, b", "say ""hi""",""`:       `1["a, b" "say \"hi\"" ""]`,
		"\"two\n\nlines\",a\nb":         `1["two\nlines" "a"] 4["b"]`,
		"The \"Rock\",5\",x\nb":         `1["The \"Rock\"" "5\"" "x"] 2["b"]`,
		"a,\"open\nb,\"Al\" Y\nc,\"d\"": `1["a" "open"] 2["b" "Al\" Y"] 3["c" "d"]`,
		`“a”,„b“,« c »,'O'Neil',「d」`:    `1["a" "b" "c" "O'Neil" "d"]`,
		`“a” and “b”,'t Hart,'=1+1,'`:   `1["“a” and “b”" "'t Hart" "=1+1" "'"]`,
	} {
		lines, err := Lines(text, 7)
		var got []string
		for _, row := range Rows(lines, ",") {
			got = append(got, fmt.Sprintf("%d%q", row.Line, row.Cells))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}
}

// FuzzReader checks that any text gives clean lines in order, and no row without cells.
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
		}
		for _, separator := range Separators {
			for _, row := range Rows(lines, separator) {
				if len(row.Cells) == 0 || row.Line > last {
					t.Fatalf("%d lines have the row %+v", last, row)
				}
			}
		}
	})
}
