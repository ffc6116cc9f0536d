package parse

import (
	"fmt"
	"strings"
	"testing"
)

func TestPastedNames(t *testing.T) {
	const want = `["Ann Lee" "Zoë Class" "Ann Lee"]`
	for _, text := range []string{
		"Ann Lee\nZoë Class\nAnn Lee",
		"\ufeffClass 7b\r\n\r\nAnn  Lee \r\n\r\nZoe\u0308\u00a0Class\r\nAnn Lee\r\n",
		"Students\rAnn Lee\rZoë Class\rAnn Lee",
		"Art club:\n1. Ann Lee\n2) Zoë Class\n• Ann Lee",
		"1.\tAnn Lee\n2.\tZoë Class\n3.\tAnn Lee",
		"Art\t\t\nNr.\tName\tVorname\n1.\tLee\tAnn\n\t\t\n2.\tClass\tZoë\n3.\tLee\tAnn\n",
		"Group\tStudent name\nClass 7\tAnn Lee\nClass 7\tZoë Class\nClass 8\tAnn Lee",
	} {
		if got, err := PastedNames(text); fmt.Sprintf("%q", got) != want {
			t.Errorf("%q: got %q, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		"Class 7b\n\n":              "no names",
		"Ann\tA+\nBob\tC":           "line 1 has 2 columns",
		"Art\nAnn\tA+\nBob\tC":      "line 2 has several columns",
		"Class 7b\nAnn\n\noperator": "line 4",
		"Email\nann@example.org":    "looks like a heading",
	} {
		if _, err := PastedNames(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}
