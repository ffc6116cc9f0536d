package archive

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testfile"
)

// autumnLog has the night in which 02:00 comes twice.
const autumnLog = "2023-10-29 02:10:00,000\tann\t2\t2\t1\tuser place\n" +
	"2023-10-29 02:50:00,000\ttroll\t2\t2\t2\tuser place\n" +
	"2023-10-29 02:05:00,000\ttroll\t2\t2\t1\trollback\n" +
	"2023-10-29 02:25:00,000\tbob\t2\t2\t3\tuser place\n" +
	"2023-10-29 04:00:00,000\tann\t2\t2\t4\tuser place\n"

func TestPxlsLayouts(t *testing.T) {
	const at = "2020-05-01 10:00:00,123"
	for rest, want := range map[string]string{
		" ann 1 7 5":                                 "ann 5 false",
		" ann 1 7 5 (mod)":                           "ann 5 true",
		" ann 1 7 5 203.0.113.7 ":                    "ann 5 false",
		" ann 1 7 5 2001:db8::8  (mod)":              "ann 5 true",
		" ann 1 7 5 (user undo) ":                    "ann 5 true",
		" ann 1 7 -1 (rollback) ":                    "ann 0 true",
		" <server> 1 7 5 <nuke action>  (mod)":       "<server> 5 true",
		"\tann\t1\t7\t5\t203.0.113.7\tuser place":    "ann 5 false",
		"\t42\t1\t7\t5\t10.0.0.0\tuser place":        "42 5 false",
		"\t42\t1\t7\t5\t\trollback":                  "42 5 true",
		" ann\t1\t7\t5\t2001:db8::8\tuser place":     "ann 5 false",
		"\t9\t42\t1\t7\t5\tuser place":               "42 5 false",
		"\t-snip-\t-snip-\t1\t7\t5\tuser place":      "-snip- 5 true",
		"\t203.0.113.7\t1\t7\t5\tuser place":         "-snip- 5 true",
		"\tann\t1\t7\t5\tuser place\t":               "ann 5 false",
		"\t\"ann\"\t1\t7\t5\t\"user place\"\r\n\r\n": "ann 5 false",
	} {
		good, bad, err := readRows(t, testfile.Temp(t, "pixels.log", at+rest))
		if err != nil || len(bad) > 0 || len(good) != 1 {
			t.Errorf("%q: %+v, %q, %v", rest, good, bad, err)
			continue
		}
		row := good[0]
		got := fmt.Sprintf("%s %d %t", row.User, row.Colour, row.Unranked)
		if got != want || row.AtMs != 1588327200123 || row.Area.Rect.X != 1 || row.Area.Rect.Y != 7 {
			t.Errorf("%q gives %+v, want %s", rest, row, want)
		}
	}
}

// A bad first row is skipped like any other. No message about it shows an address, or gives advice about CSV.
func TestBadRowsOfALog(t *testing.T) {
	const at = "2020-05-01 10:00:00,123"
	unwanted := regexp.MustCompile(`203\.0|db8|` + Header2017)
	for _, row := range []string{
		at + "\tann\t1\t7\t5\t203.0.113.7",
		at + "\tann\t1\t7\t5\t203.0.1",
		at + "\tann\t1\t7\t5\t203.0.113.7\tuser pl",
		at + "\tann\t1\t7\t203.0.113.7\tuser place",
		at + "\tann\t2001:db8:0:0:0:0:0:8\t7\t5\tuser place",
		at + " ann 1 7 5 2001:db8::8 (unknown)",
		at + " #FFFFFF at (1,7) by 203.0.113.7",
		"2001:db8::8\tann\t1\t7\t5\tuser place",
		"203.0.113.7\tuser place",
	} {
		good, bad, err := readRows(t, testfile.Temp(t, "pixels.log", row+"\n"+autumnLog))
		if err != nil || len(good) != 5 || len(bad) != 1 || unwanted.MatchString(bad[0]) {
			t.Errorf("%q before good rows: %d good, %q, %v", row, len(good), bad, err)
		}
		good, bad, err = readRows(t, testfile.Temp(t, "pixels.log", row+"\n"))
		if len(good) > 0 || unwanted.MatchString(fmt.Sprint(bad, err)) || len(bad) == 0 && !errors.Is(err, errPxlsRow) {
			t.Errorf("%q alone: %d good, %q, %v", row, len(good), bad, err)
		}
	}
	_, _, err := readRows(t, testfile.Temp(t, "other.log", "ann,203.0.113.7,2001:db8::8\n"))
	if !errors.Is(err, ErrHeader) || !strings.Contains(err.Error(), `"ann,[address],[address]"`) {
		t.Errorf("a file that is not a log: %v", err)
	}
}

// A tile that was rolled back in the repeated hour must stay rolled back, on the board and in its history.
func TestOrderOfALogWinsOverItsClock(t *testing.T) {
	st, path := mem.New(), testfile.Temp(t, "pixels.log", autumnLog)
	report, err := Import(t.Context(), st, importConfig(path))
	if err != nil || !slices.Equal(report.ClocksBack, []ClockBack{{path, 3, 2}}) {
		t.Fatalf("got %+v, %v", report, err)
	}
	mustVerify(t, st)
	var got []string
	for _, p := range collect(t, st, history.Span{}) {
		got = append(got, fmt.Sprint(time.UnixMilli(p.AtMs).UTC().Format("15:04 "), p.Colour))
	}
	if want := []string{"02:10 1", "02:50 2", "02:50 1", "03:00 3", "04:00 4"}; !slices.Equal(got, want) {
		t.Errorf("the history is %q, want %q", got, want)
	}

	jitter := autumnLog[:strings.IndexByte(autumnLog, '\n')] + "\n2023-10-29 02:09:59,998\tbob\t2\t2\t5\tuser place\n"
	st = mem.New()
	report, err = Import(t.Context(), st, importConfig(testfile.Temp(t, "pixels.log", jitter)))
	if err != nil || len(report.ClocksBack) > 0 || collect(t, st, history.Span{})[1].Colour != 5 {
		t.Errorf("with a step of 2 ms: %+v, %v", report, err)
	}

	joined := autumnLog + strings.ReplaceAll(autumnLog, "10-29", "10-20")
	_, err = Import(t.Context(), mem.New(), importConfig(testfile.Temp(t, "pixels.log", joined)))
	if err == nil || !strings.Contains(err.Error(), "pixels.log:6: the time goes back") {
		t.Errorf("two logs that were joined in the wrong order: %v", err)
	}
}

func TestPublicCopyOfALogCountsOnce(t *testing.T) {
	names := regexp.MustCompile(`ann|troll|bob`)
	public := names.ReplaceAllString(autumnLog, strings.Repeat("0f", 32))
	later := strings.ReplaceAll(public, "10-29", "10-30")
	file := func(content string) string { return testfile.Temp(t, "pixels.log", content) }
	packed := file(xzipped(tarred("pixels.sanit.log", public, "user_keys.csv", "1,secret\n", "pixels.log", autumnLog)))
	for name, c := range map[string]struct {
		paths                     []string
		placements, users, copies int
	}{
		"the log first":     {[]string{file(autumnLog), file(public)}, 5, 3, 1},
		"the copy first":    {[]string{file(public), file(autumnLog)}, 5, 3, 1},
		"the log has grown": {[]string{file(public), file(autumnLog + later)}, 10, 4, 1},
		"in a tar file":     {[]string{packed}, 5, 3, 1},
		"in a zip file":     {[]string{file(zipped(autumnLog, "pixels.log", "old/pixels.log"))}, 5, 3, 1},
		"two logs":          {[]string{file(autumnLog), file(later)}, 10, 4, 0},
		"two in a tar file": {[]string{file(tarred("pixels_c1.log", autumnLog, "pixels_c2.log", later))}, 10, 4, 0},
		"other players":     {[]string{file(autumnLog), file(names.ReplaceAllString(autumnLog, "eve"))}, 10, 4, 0},
	} {
		report, err := Import(t.Context(), mem.New(), importConfig(c.paths...))
		counts := [3]int{int(report.Placements), int(report.Users), len(report.Copies)}
		if err != nil || counts != [3]int{c.placements, c.users, c.copies} {
			t.Errorf("%s: %+v, %v", name, report, err)
		}
		want := []Copy{{packed + "/pixels.sanit.log", packed + "/pixels.log"}}
		if c.paths[0] == packed && !slices.Equal(report.Copies, want) {
			t.Errorf("left out %v, want %v", report.Copies, want)
		}
	}
	edited := strings.Replace(public, "\t3\tuser place", "\t9\tuser place", 1)
	_, err := Import(t.Context(), mem.New(), importConfig(file(autumnLog), file(edited)))
	if err == nil || !strings.Contains(err.Error(), "pixels.log:4 differs") {
		t.Errorf("an edited copy must not double the log: %v", err)
	}
}
