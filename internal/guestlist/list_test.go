package guestlist

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/pasted"
)

// The shapes of three exports, with made-up pupils.
const (
	teams = "1. Summary\t\nMeeting title\tArt\nAttended participants\t2\nStart time\t1/4/27, 9:00:00 AM\n\n" +
		"2. Participants\nName\tFirst Join\tLast Leave\tEmail\tRole\n" +
		"Ann Lee\t1/4/27, 9:01:00 AM\t1/4/27, 9:45:00 AM\tann@example.org\tAttendee\n" +
		"Bob Ray\t1/4/27, 9:02:00 AM\t1/4/27, 9:45:00 AM\t\tAttendee\n\n" +
		"3. In-Meeting Activities\nName\tJoin Time\tEmail\n" +
		"Ann Lee\t1/4/27, 9:01:00 AM\tann@example.org\nBob Ray\t1/4/27, 9:02:00 AM\t\n"
	classroom = "Last Name,First Name,Email Address,Poster\nDate,,,4-Jan-2027\nPoints,,,100\n" +
		"Lee,Ann,ann@example.org,90\nRay,Bob,bob@example.org,\n"
	canvas = "Student,ID,SIS User ID,SIS Login ID,Section,Poster (77)\n    Points Possible,,,,,100\n" +
		"\"Lee, Ann\",501,U1,ann@example.org,7b,90\n\"Student, Test\",9,,3f2a,7b,\n"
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
		{"\ufeffClass 7b\r\n\r\nAnn  Lee \r\nZoe\u0308\u00a0Class\r\n", "-title|Ann Lee|Zoë Class"},
		{"Art club:\n1. Ann Lee\n• “Bob Ray”", "-title|" + both},
		{"1.\tAnn Lee\n2.\tBob Ray", both},
		{"１．ルーシー\n２）　Ｋｅｎ\n・花子　山田", "ルーシー|Ｋｅｎ|花子 山田"},
		{`["Ann Lee", "Bob Ray"]`, both},
		{"Ann Lee,\nBob Ray;", both},
		{"Class 7b\nAnn, Bob, Cy", "-title|Ann|Bob|Cy"},
		{"Ann Lee\nGuests\nBob Ray", "Ann Lee|-title|Bob Ray"},
		{"Friday\nName\nAnn Lee", "-heading|-heading|Ann Lee"},
		{"Ann\noperator\nBob;7b\nCy\nDi 4.3.2015\nEd", "Ann|-invalid|-row|Cy|-row|Ed"},
		{"@ann\nP@ul\nAgent 007\nLee, Ann\nTo Lam", "@ann|P@ul|Agent 007|Lee, Ann|To Lam"},

		// Mail.
		{"Ann Lee <ann@example.org>; Bob Ray <bob@example.org>", both},
		{"To: Ann Lee <ann@example.org>,\n 'Bob Ray' <bob@example.org>, cy@example.org", both + "|-address"},
		{"From: Tess <t@example.org>\nTo: Ann Lee; Bob Ray\nSubject: Art", "-title|" + both + "|-title"},
		{`"Lee, Ann" <ann@example.org>, Ray, Bob <bob@example.org>`, "Lee, Ann|Ray, Bob"},
		{`"ann@example.org" <ann@example.org>, Bob <bob@school>`, "-address|Bob"},
		{"Ann Lee (ann@example.org)\nBob Ray - bob@example.org", both},
		{"ann@example.org, bob@example.org", "-address|-address"},
		{"cy＠example.org\ndi@example.\u200borg", "-address|-address"},
		{"Name\tAge\nann@example.org\t9\nBob <bob@example.org>\t9", "-heading|-address|Bob"},
		{"Ann Lee, ann@example.org\nBob Ray, bob@example.org", both},

		// Tables.
		{"Art\t\t\nNr.\tName\tVorname\n1.\tLee\tAnn\n\t\t\n3\t\t", "-heading|-heading|Ann Lee|-empty"},
		{"Group\tStudent name\nClass 7\tAnn Lee", "-heading|Ann Lee"},
		{"| Name | Age |\n|---|---|\n| Ann Lee | 9 |", "-heading|Ann Lee"},
		{"Class 7b\nAnn Lee,2015-03-04,ann@example.org\nBob Ray,2015-06-07", "-title|" + both},
		{"Ann Lee 4.3.2015 Main Street\nBob Ray 7 June 2015", both},
		{"Ann Lee\t2015-03-04", "Ann Lee"},
		{"name,seat\nAnn \"Ace\" Lee,5\"\nBob,6\"", `-heading|Ann "Ace" Lee|Bob`},
		{"Name\tName\nAnn\tBob\nCy\t", "-heading|Ann|Cy|Bob"},
		{"Name;Age\nAnn;9\nBob\nName;Age\nAnn;10", "-heading|Ann|Bob|-heading|Ann"},
		{"Name,Mail\nAnn,a@example.org\nAnn,b@example.org\nAnn,a@example.org", "-heading|Ann|Ann|-repeated"},
		{"Username,Name\nalee,Ann Lee", "-heading|Ann Lee"},
		{teams, strings.Repeat("-heading|", 6) + both + "|-heading|-heading|-repeated|-repeated"},
		{classroom, "-heading|-heading|-heading|" + both},
		{canvas, "-heading|-heading|Lee, Ann|-heading"},

		// The host must choose.
		{"Username,Kind\nalee,Ann Lee", ""},
		{"Ann\tLee\nBob\tRay", ""},
		{"Trip\nAnn;Lee;4.3.2015;ann@example.org\nBob;Ray;7.6.2015", ""},
	} {
		if got := describe(t, c[0], nil); got != c[1] {
			t.Errorf("%q:\ngot  %s\nwant %s", c[0], got, c[1])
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
	if _, err := list.Certain(); err == nil {
		t.Error("too many names on one line passed")
	}
}

// FuzzEntries checks that no address or date becomes a name, and that every row has an entry.
func FuzzEntries(f *testing.F) {
	for _, seed := range []string{teams, classroom, canvas, `To: "A, B" <a@b.cd>; e@f.gh`, "1. A\nGuests\nB 1.2.2003"} {
		f.Add(seed, uint8(0))
	}
	f.Fuzz(func(t *testing.T, text string, column uint8) {
		list, err := Read(text, 1000)
		if err != nil {
			return
		}
		_, _ = list.Certain()
		columns := append(make([]pasted.Column, column%4), pasted.Name)
		list.Table(columns)
		entries, err := list.Entries(columns)
		if err == nil && len(entries) != len(list.rows) {
			t.Fatalf("%d rows have %d entries", len(list.rows), len(entries))
		}
		if i := slices.IndexFunc(entries, func(e Entry) bool { return isPersonalData(string(e.Name)) }); i >= 0 {
			t.Fatalf("the name %q", entries[i].Name)
		}
	})
}
