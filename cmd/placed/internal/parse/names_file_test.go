package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestNameLists reads lists of guests as hosts have them: typed, or saved by a spreadsheet.
func TestNameLists(t *testing.T) {
	guests := []string{"José", "Lovelace, Ada", "Bob"}
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"one per line":           {"José\n\n  Lovelace, Ada \nBob", guests},
		"in quotes":              {"\"José\"\n\"Lovelace, Ada\"\n\"Bob\"\n", guests},
		"with a heading":         {"Name:\nJosé\n\"Lovelace, Ada\"\nBob\n", guests},
		"a table":                {"table,name,e-mail\n3,José,jose@example.org\n,\"Lovelace, Ada\",\n7,Bob,\n,,\n", guests},
		"a table of semicolons":  {"Name;Table\nJosé;3\nLovelace, Ada;4\nBob;\n;\n", guests},
		"a table of tabs":        {"table\tNAME\r\n3\tJosé\r\n4\tLovelace, Ada\r\n5\tBob\r\n", guests},
		"Excel's separator line": {"sep=;\nname;table\nJosé;3\nLovelace, Ada;4\nBob;1\n", guests},
		"first and last names":   {"Order,First Name,Last Name\n1,Ada,Lovelace\n2,José,\n", []string{"Ada Lovelace", "José"}},
		"German headings":        {"Vorname;Nachname;Tisch\nAda;Lovelace;3\n", []string{"Ada Lovelace"}},
		"French headings":        {"\"Nom\";\"Prénom\"\n\"Lovelace\";\"Ada\"\n", []string{"Ada Lovelace"}},
		"an empty second column": {"José;\nLovelace, Ada;\nBob;\n", guests},
		"on one line":            {"José; Lovelace, Ada; Bob\n", guests},
		"commas on one line":     {"Ann, Bob, Cleo\n", []string{"Ann", "Bob", "Cleo"}},
		"last names first":       {"Lovelace, Ada\nTuring, Alan\n", []string{"Lovelace, Ada", "Turing, Alan"}},
		"odd names": {
			"Dwayne \"The Rock\" Johnson\n\"Weird Al\" Yankovic\nBob ;)\n\"Davis, Jr., Sammy\"\nPlayer\n",
			[]string{"Dwayne \"The Rock\" Johnson", "\"Weird Al\" Yankovic", "Bob ;)", "Davis, Jr., Sammy", "Player"},
		},
		"Czech and Turkish":    {"\ufeffname;class\r\nJiří;7\r\nAyşe;7\r\n", []string{"Jiří", "Ayşe"}},
		"copied from a chat":   {"```csv\nname,table\nBob,3\n```\n", []string{"Bob"}},
		"a guest called Guest": {"name\nGuest\nBob\n", []string{"Guest", "Bob"}},
		"a quote in a table":   {"name,table\nThe \"Rock\",3\n", []string{`The "Rock"`}},
		"a mail's recipients":  {"Ann <a@example.org>, Bob <b@example.org>", []string{"Ann", "Bob"}},
		"classes as guests":    {"Class 7a\nClass 7b\n", []string{"Class 7a", "Class 7b"}},
		"placed's own table":   {"id,name,state,expires,link\n1,'=Ann,open,,x\n", []string{"=Ann"}},
		"a guest called Nom":   {"Ann\nNom\nCy\n", []string{"Ann", "Nom", "Cy"}},
		"only first names":     {"First name\nBob\n", []string{"Bob"}},
		"German last names":    {"Name;Vorname\nLovelace;Ada\n", []string{"Ada Lovelace"}},
		"a line end in a name": {"name,table\n\"Ada\nLovelace\",3\nBob,4\n", []string{"Ada Lovelace", "Bob"}},
	} {
		path := testfile.Temp(t, "input", c.text)
		got, err := NamesFile(path, false)
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, %v; want %q", name, got, err, c.want)
		}
	}
}

// TestAmbiguousNameLists: an invite's name is permanent, so an ambiguous list creates no invites.
func TestAmbiguousNameLists(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"two columns":            {"Ann;red\nBob;blue\n", []string{"line 1 has 2 columns", "heading"}},
		"a word for guests":      {"Ann;Guest\nBob;Host\n", []string{"2 columns"}},
		"an address":             {"Ann, ann@example.org\nBob, bob@example.org\n", []string{"2 columns"}},
		"only mail addresses":    {"a@example.org\nb@example.org\n", []string{"line 1", "mail address"}},
		"a heading among names":  {"Ann\nGuests\nBob\n", []string{`"Guests" in line 2`, "heading"}},
		"two classes":            {"name,name\nAnn,Bob\n", []string{"2 columns"}},
		"logins":                 {"Username,Kind\nalee,Ann Lee\n", []string{"2 columns"}},
		"a name on two lines":    {"name\n\"Ada\nLovelace\"\n", []string{"line 2", "one line"}},
		"lost letters":           {"Ann\nJos\ufffd\n", []string{"line 2", "UTF-8"}},
		"Czech in Windows-1250":  {"Ann\nJi\xf8\xed\n", []string{"line 2", "in Excel: CSV UTF-8"}},
		"a workbook":             {"PK\x03\x04\x00\x00", []string{"CSV"}},
		"too long":               {"Ann\n" + strings.Repeat("x", 50) + "\n", []string{"in line 2", "remove 2"}},
		"placed's own names":     {"operator\n", []string{"line 1", "only placed itself"}},
		"look alike":             {"Ada\n\u0410da\n", []string{"in line 2", "first in line 1"}},
		"twice":                  {"name;table\nAnn;1\n\nann;2\n", []string{`"ann" in line 4`, "add an initial"}},
		"two apostrophes":        {"Zoë O'Neil\nZoë O’Neil\n", []string{"in line 2", "first in line 1"}},
		"a title above headings": {"Friday;;\nNo;Name;Table\n1;Bob;3\n", []string{"line 1 has 3 columns", "begin"}},
		"a row without a name":   {"name,seat\nAnn,1\n,2\n", []string{"line 3", "write a name, or remove"}},
		"a row of sums":          {"name,seats\nBob,3\nTotal,3\n", []string{`"Total" in line 3`, "keep only the names"}},
		"a birthday":             {"Ann\nBob 4-Mar-15\n", []string{"line 2", "keep only the name"}},
		"the heading email":      {"email\nann@example.org\n", []string{"line 2", "mail address"}},
		"a title and a heading":  {"Friday\n\n\"E-Mail Address\"\nann@example.org\n", []string{"line 4", "mail address"}},
		"a foreign heading":      {"Sähköposti\nann@example.org\nbob@example.org\n", []string{"line 2", "mail address"}},
		"the heading guest":      {"Guest;\nAnn;\nBob;\n", []string{`"Guest" in line 1`, "heading"}},
		"a title with a colon":   {"Coming on Friday:\nAnn\n", []string{"line 1", "heading"}},
		"only a heading":         {"name;table\n", []string{"no names"}},
	} {
		path := testfile.Temp(t, "input", c.text)
		names, err := NamesFile(path, false)
		if err == nil {
			t.Errorf("%s: got %q, want an error", name, names)
			continue
		}
		for _, word := range append(c.want, path) {
			if !strings.Contains(err.Error(), word) {
				t.Errorf("%s: got %q, want it to contain %q", name, err, word)
			}
		}
	}
}

// An imported history has names such as "gamer2008", and their painters need invites under exactly those names.
func TestNamesAsWritten(t *testing.T) {
	for _, name := range []string{"gamer2008", "@ann", "1. FC Köln", "Total"} {
		path := testfile.Temp(t, "input", "Bob\n"+name)
		if _, err := NamesFile(path, false); err == nil || !strings.Contains(err.Error(), "--names-as-written") {
			t.Errorf("%s: got %v, want an error that names the flag", name, err)
		}
		if got, err := NamesFile(path, true); err != nil || !slices.Equal(got, []string{"Bob", name}) {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
	for _, text := range []string{"name,seat\nAnn,1\n,2", "name\nAnn; Bob", "name,seat\nAnn,1\nAnn,2", "operator"} {
		for _, asWritten := range []bool{false, true} {
			got, err := NamesFile(testfile.Temp(t, "input", text), asWritten)
			if err == nil || strings.Contains(err.Error(), "--names-as-written") {
				t.Errorf("%q: got %q, %v; want an error that does not name the flag", text, got, err)
			}
		}
	}
}

// TestFormulasAreEscaped: what a guest chose as a name does not run in the host's spreadsheet, and placed reads it back as it was.
func TestFormulasAreEscaped(t *testing.T) {
	for text, want := range map[string]string{
		"Ann": "Ann", "O'Brien": "O'Brien", "a-b=c": "a-b=c", "": "",
		"=1+1": "'=1+1", "+49": "'+49", "-Ann-": "'-Ann-", "@ann": "'@ann", "\tx": "'\tx", "\rx": "'\rx", "＝1": "'＝1",
		"'=1": "''=1", "''": "''", "x;=1+1": "x;'=1+1", "x,-1": "x,'-1",
	} {
		got := textfile.EscapeCell(text)
		if got != want || textfile.UnescapeCell(got) != text {
			t.Errorf("%q became %q, want %q, and came back as %q", text, got, want, textfile.UnescapeCell(got))
		}
	}
}
