package guestlist

import (
	"strings"
	"testing"
	"unicode"

	"github.com/placed-board/placed/services/people/pasted"
)

// The shapes of two exports, with made-up pupils.
const (
	meeting   = "1. Summary\t\nAttended participants\t2\n\nName\tRole\nAnn Lee\tAttendee\nAnn Lee\tAttendee\n"
	gradebook = "Last Name,First Name,Email Address,Poster\nDate,,,4-Jan-2027\nPoints,,,100\n" +
		"Lee,Ann,ann@example.org,90\nRay,Bob,bob@example.org,\n"
)

// describe returns the guests' names, and in their places the reasons for what is left out.
func describe(t *testing.T, text string, columns []pasted.Column) string {
	t.Helper()
	list, err := Read(text, 100)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	if columns == nil {
		columns = list.Columns()
	}
	entries, err := list.Entries(columns)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	var parts []string
	for _, entry := range entries {
		if entry.LeftOut == "" {
			parts = append(parts, string(entry.Name))
		} else {
			parts = append(parts, "-"+string(entry.LeftOut))
		}
	}
	return strings.Join(parts, "|")
}

func TestEntries(t *testing.T) {
	const both = "Ann Lee|Bob Ray"
	for _, c := range [][2]string{
		{"Ann Lee\nZoë Class\nAnn Lee", "Ann Lee|Zoë Class|Ann Lee"},
		{"\ufeffName:\r\n\r\nAnn  Lee \r\nZoe\u0308\u00a0Class\r\n", "-heading|Ann Lee|Zoë Class"},
		{"Art club:\n1. Ann Lee\n• “Bob Ray”", "-title|" + both},
		{"1.\tAnn Lee\n2.\tBob Ray", both},
		{"１．ルーシー\n２）　Ｋｅｎ\n・花子　山田", "ルーシー|Ｋｅｎ|花子 山田"},
		{`["Ann Lee", "Bob Ray"]`, both},
		{"Ann Lee,\n;;\nBob Ray;", both},
		{"Ann, Bob, Cy", "Ann|Bob|Cy"},
		{"Lee, Ann\n\"Davis, Jr., Sammy\"\n\"Al \"\"Ace\"\"\"\nBob ;)", `Lee, Ann|Davis, Jr., Sammy|Al "Ace"|Bob ;)`},
		{"Ann\noperator\n\"Bob\nJos\ufffd", "Ann|-invalid|-invalid|-invalid"},

		// Only the first line can have headings.
		{"Ann\nBob\nNom\nGuest\nCy", "Ann|Bob|Nom|Guest|Cy"},
		{"Friday\nName\nAnn Lee\nGuests\nBob Ray", "Friday|-title|Ann Lee|-title|Bob Ray"},
		{"Nom\nAnn Lee", "-title|Ann Lee"},
		{"Kaname\nAnn Lee", "Kaname|Ann Lee"},
		{"Name;Age\nAnn;9\nBob\nName;Age\nTotal;9", "-heading|Ann|Bob|-title|-title"},

		// Mail.
		{"Ann Lee <ann@example.org>; Bob Ray <bob@example.org>", both},
		{"To: Ann Lee <ann@example.org>,\n 'Bob Ray' <bob@example.org>, cy@example.org", both + "|-address"},
		{"From: Tess <t@example.org>\nTo: Ann Lee; Bob Ray\nSubject: Art", "-title|" + both + "|-title"},
		{`"Lee, Ann" <ann@example.org>, Ray, Bob <bob@example.org>`, "Lee, Ann|Ray, Bob"},
		{`"ann@example.org" <ann@example.org>, cy@example.org, Bob <bob@school>`, "-address|-address|Bob"},
		{"To: Ann <ann@example.org>\nCc: Ann <ann@example.org>", "Ann|-repeated"},
		{"Ann Lee (ann@example.org)\nBob Ray - bob@example.org", "Ann Lee|-address"},
		{"Name\tAge\nann@example.org\t9\nBob <bob@example.org>\t9", "-heading|-address|Bob"},

		// Tables.
		{"\t\t\nNr.\tName\tVorname\n1.\tLee\tAnn\n\t\t\n3\t\t", "-heading|Ann Lee|-empty"},
		{"| Name | Age |\n|---|---|\n| Ann Lee | 9 |", "-heading|Ann Lee"},
		{"First name, Last name\nAnn, Lee", "-heading|Ann Lee"},
		{"name,seat\nAnn \"Ace\" Lee,5\"\nBob,6\"", `-heading|Ann "Ace" Lee|Bob`},
		{"name,note\nAnn,\"good\" kid\nBob,\"two\nlines\"\nCy,", "-heading|Ann|Bob|Cy"},
		{"name,seat\nLee, Ann,5\nBob,6,", "-heading|-row|Bob"},
		{"Name\t\nAnn\t7b", "-heading|Ann"},
		{"Name\tName\nAnn\tBob\nCy\t\n\tDi", "-heading|Ann|Cy|Bob|Di"},
		{"Name,Joined\nAnn O'Neil,9:00\nBob,9:01\nann O’Neil,9:20", "-heading|Ann O'Neil|Bob|-repeated"},
		{"name,first_name,last_name\nAnn Lee,Ann,Lee\nBob Ray,,", "-heading|Ann Lee|-empty"},
		{gradebook, "-heading|-title|-title|" + both},

		// The host must choose.
		{"Ann Lee\t2015-03-04", ""},
		{"Ann\nBob;7b\nCy", ""},
		{"Ann Lee, ann@example.org\nBob Ray, bob@example.org", ""},
		{"Class 7b\nName;Age\nAnn;9", ""},
		{meeting, ""},
	} {
		if got := describe(t, c[0], nil); got != c[1] {
			t.Errorf("%q:\ngot  %s\nwant %s", c[0], got, c[1])
		}
	}
}

// Other players see a name, so an address, a birthday or a phone number in it needs the host's tick.
func TestPersonalDataWaitsForTheHost(t *testing.T) {
	for want, texts := range map[Reason][]string{
		Address: {"ann@example.org", "cy＠example.org", "di@example.\u200borg", "@ann"},
		Extra: {
			"Flo 4th March 2015", "Gil +447700900123", "Ann 4-Mar-15", "Ann 4Mar15", "Ann 4 March", "Ann 4/3",
			"Ann040315", "Ann ２０１５", "Ann ٢٠١٥", "Ann 06 39 98", "Ann 12 High Street", "2",
		},
		"": {"Ann 2", "Agent 007", "Class 7b", "R2D2", "h4x0r", "Ann (9)", "Louis XIV", "🐸", "Ann :)", "To Lam"},
	} {
		for _, text := range texts {
			list, err := Read("Bob\n"+text, 2)
			if err != nil {
				t.Fatal(err)
			}
			entries, err := list.EntriesByHeadings()
			if err != nil || entries[1].LeftOut != want || entries[1].Name == "" {
				t.Errorf("%q: got %+v, %v; want a name and the reason %q", text, entries, err, want)
			}
		}
	}
}

func TestChosenColumns(t *testing.T) {
	const text = "Lee\tAnn\t4.3.2015\tNg\tCy\nRay\tBob\t7.6.2015"
	for want, columns := range map[string][]pasted.Column{
		"Ann Lee|Bob Ray":       {pasted.LastName, pasted.FirstName},
		"Ann Lee|Bob Ray|Cy Ng": {pasted.LastName, pasted.FirstName, "", pasted.LastName, pasted.FirstName},
		"Ann|Bob|Cy":            {"", pasted.Name, "", "", pasted.FirstName},
		"-row|-row":             {"", "", pasted.Name},
		"Cy|-empty":             {"", "", "", "", pasted.Name},
	} {
		if got := describe(t, text, columns); got != want {
			t.Errorf("%q: got %s, want %s", columns, got, want)
		}
	}
}

func TestLongListsAreRefused(t *testing.T) {
	if _, err := Read(strings.Repeat("Ann\n", 11), 10); err == nil {
		t.Error("too many lines passed")
	}
	list, err := Read(strings.Repeat("Ann;", 11), 10)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := list.EntriesByHeadings(); err == nil {
		t.Error("too many names on one line passed")
	}
}

// FuzzEntries checks that no address or year becomes a guest's name, and that every row has an entry.
func FuzzEntries(f *testing.F) {
	for _, seed := range []string{meeting, gradebook, `To: "A, B" <a@b.cd>; e@f.gh`, "1. A\nGuests\nB 1.2.2003"} {
		f.Add(seed, uint8(0))
	}
	f.Fuzz(func(t *testing.T, text string, column uint8) {
		list, err := Read(text, 1000)
		if err != nil {
			return
		}
		_, _ = list.EntriesByHeadings()
		columns := append(make([]pasted.Column, column%4), pasted.Name)
		list.Table(columns)
		entries, err := list.Entries(columns)
		if err == nil && len(entries) != len(list.rows) {
			t.Fatalf("%d rows have %d entries", len(list.rows), len(entries))
		}
		for _, entry := range entries {
			digits := strings.FieldsFunc(string(entry.Name), func(r rune) bool { return !unicode.IsDigit(r) })
			isPersonal := strings.Contains(string(entry.Name), "@") || len([]rune(strings.Join(digits, ""))) > 3
			if entry.LeftOut == "" && (isPersonal || entry.Name == "") {
				t.Fatalf("the guest %q", entry.Name)
			}
		}
	})
}
