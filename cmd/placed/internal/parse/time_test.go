package parse

import (
	"cmp"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// useWarsawTime sets a local zone other than UTC for the test, to expose accidental use of UTC.
func useWarsawTime(t *testing.T) {
	zone, err := time.LoadLocation("Europe/Warsaw")
	if err != nil {
		t.Fatal(err)
	}
	previous := time.Local
	time.Local = zone
	t.Cleanup(func() { time.Local = previous })
}

func TestDurations(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"30s": 30 * time.Second, "1h30m": 90 * time.Minute, "-5m": -5 * time.Minute, "1us": time.Microsecond, "0": 0,
		"5min": 5 * time.Minute, "30 s": 30 * time.Second, "30 sec": 30 * time.Second, "1d": 24 * time.Hour, "1 day": 24 * time.Hour, "2 weeks": 336 * time.Hour,
		"1 h 30 min": 90 * time.Minute, "1 hour and 5 minutes": 65 * time.Minute, "1 hour, 5 minutes": 65 * time.Minute, "1.5 hours": 90 * time.Minute,
		"1,5h": 90 * time.Minute, "5 Min": 5 * time.Minute, " 10m ": 10 * time.Minute, "500 ms": 500 * time.Millisecond, "90S": 90 * time.Second,
	} {
		if got, err := Duration(text); err != nil || got != want {
			t.Errorf("%q is %v, %v; want %v", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"1,000ms": "thousands", "30": "30s", "1:30": "1h30m", "": "24h", "soon": "24h", "5 monkeys": "24h", "m": "24h", "5m later": "24h", "1 month": "24h", "999999999 weeks": "too long",
	} {
		if got, err := Duration(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q is %v, %v; want an error with %q", text, got, err, want)
		}
	}
}

// TestTimes resolves each form as a future and a past time. The clock shows 21:30 in Warsaw (UTC+1 in winter).
func TestTimes(t *testing.T) {
	useWarsawTime(t)
	now := time.Date(2026, 12, 23, 21, 30, 0, 0, time.Local)
	for text, want := range map[string]struct{ next, last string }{
		"22:00":          {"2026-12-23T22:00:00+01:00", "2026-12-22T22:00:00+01:00"},
		"20:00":          {"2026-12-24T20:00:00+01:00", "2026-12-23T20:00:00+01:00"},
		"10pm":           {"2026-12-23T22:00:00+01:00", "2026-12-22T22:00:00+01:00"},
		"10:15 PM":       {"2026-12-23T22:15:00+01:00", "2026-12-22T22:15:00+01:00"},
		"0:00":           {"2026-12-24T00:00:00+01:00", "2026-12-23T00:00:00+01:00"},
		"24:00":          {"2026-12-24T00:00:00+01:00", "2026-12-23T00:00:00+01:00"},
		"2h":             {"2026-12-23T23:30:00+01:00", "2026-12-23T19:30:00+01:00"},
		"+2h":            {"2026-12-23T23:30:00+01:00", "2026-12-23T23:30:00+01:00"},
		"-2h":            {"2026-12-23T19:30:00+01:00", "2026-12-23T19:30:00+01:00"},
		"30 min ago":     {"2026-12-23T21:00:00+01:00", "2026-12-23T21:00:00+01:00"},
		"1d":             {"2026-12-24T21:30:00+01:00", "2026-12-22T21:30:00+01:00"},
		"tomorrow 20:00": {"2026-12-24T20:00:00+01:00", ""},
		"yesterday 8pm":  {"2026-12-22T20:00:00+01:00", ""},
		"today 23:00":    {"2026-12-23T23:00:00+01:00", ""},

		"midnight":             {"2026-12-24T00:00:00+01:00", "2026-12-23T00:00:00+01:00"},
		"midnight UTC":         {"2026-12-24T01:00:00+01:00", "2026-12-23T01:00:00+01:00"},
		"12am":                 {"2026-12-24T00:00:00+01:00", "2026-12-23T00:00:00+01:00"},
		"12pm":                 {"2026-12-24T12:00:00+01:00", "2026-12-23T12:00:00+01:00"},
		"today 24:00":          {"2026-12-24T00:00:00+01:00", ""},
		"tomorrow 24:00":       {"2026-12-25T00:00:00+01:00", ""},
		"tomorrow 24:00 UTC":   {"2026-12-25T01:00:00+01:00", ""},
		"yesterday 24:00:00":   {"2026-12-23T00:00:00+01:00", ""},
		"tomorrow 0:00":        {"2026-12-24T00:00:00+01:00", ""},
		"tomorrow 12am":        {"2026-12-24T00:00:00+01:00", ""},
		"tomorrow 12:30 am":    {"2026-12-24T00:30:00+01:00", ""},
		"tomorrow noon":        {"2026-12-24T12:00:00+01:00", ""},
		"31.12.2026 24:00":     {"2027-01-01T00:00:00+01:00", ""},
		"Dec 24, 2026 24:00":   {"2026-12-25T00:00:00+01:00", ""},
		"2026-12-24T24:00:00Z": {"2026-12-25T01:00:00+01:00", ""},
		"2026-12-24 24:00 +03": {"2026-12-24T22:00:00+01:00", ""},

		"2026-12-24 20:00":              {"2026-12-24T20:00:00+01:00", ""},
		"2026-12-24T20:00":              {"2026-12-24T20:00:00+01:00", ""},
		"2026-12-24, 20:00":             {"2026-12-24T20:00:00+01:00", ""},
		"2026-12-24 8 pm":               {"2026-12-24T20:00:00+01:00", ""},
		"2026-12-24":                    {"2026-12-24T00:00:00+01:00", ""},
		"2026-07-01 20:00":              {"2026-07-01T20:00:00+02:00", ""},
		"24.12.2026 20:00":              {"2026-12-24T20:00:00+01:00", ""},
		"24 Dec 2026 20:00":             {"2026-12-24T20:00:00+01:00", ""},
		"Dec 24, 2026 20:00":            {"2026-12-24T20:00:00+01:00", ""},
		"2026-12-24T20:00:00Z":          {"2026-12-24T21:00:00+01:00", ""},
		"2026-12-24 20:00 UTC":          {"2026-12-24T21:00:00+01:00", ""},
		"2026-12-24 20:00:00 +0300":     {"2026-12-24T18:00:00+01:00", ""},
		"2026-12-24T20:00:00.250+03:00": {"2026-12-24T18:00:00+01:00", ""},
		"1491000000":                    {"2017-04-01T00:40:00+02:00", ""},
		"1491000000.25":                 {"2017-04-01T00:40:00+02:00", ""},
		"1491000000123":                 {"2017-04-01T00:40:00+02:00", ""},
		"1491000000123456":              {"2017-04-01T00:40:00+02:00", ""},
		"1491000000123456789":           {"2017-04-01T00:40:00+02:00", ""},
	} {
		if want.last == "" {
			want.last = want.next
		}
		w, err := Time(text, now)
		if err != nil || !w.IsSet() {
			t.Errorf("%q: %v", text, err)
			continue
		}
		if next, last := terminal.FormatTime(w.After(now).UnixMilli()), terminal.FormatTime(w.Before(now).UnixMilli()); next != want.next || last != want.last {
			t.Errorf("%q is %s for a plan and %s for --since; want %s and %s", text, next, last, want.next, want.last)
		}
	}
	for text, want := range map[string]string{
		"": "22:00", "+": "22:00", "+0s": "22:00", "soon": "22:00", "tomorrow": "22:00", "tomorrow evening": "not a time of day", "25:00": "22:00", "2017": "22:00", "2026-13-24": "22:00",
		"20": "20:00", "+2": "2m", "12/24/2026": "2026-12-24", "2026-12-24 20:00 CET": "22:00",
		"tomorrow midnight": "0:00 or 24:00", "2026-12-24 midnight": "0:00 or 24:00",
		"midnight tomorrow": "0:00 or 24:00",
		"24:00pm":           "not a time", "24:00:30": "not a time", "tomorrow 24:30": "not a time of day",
		"Friday 24:00": "weekdays", "sat 8pm": "weekdays", "1 month": "not a time",
	} {
		if w, err := Time(text, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q parses as %+v, %v; want an error with %q", text, w, err, want)
		}
	}
}

// TestTimeOfDayPairedWithDate: a time of day paired with a date is resolved relative to that date.
func TestTimeOfDayPairedWithDate(t *testing.T) {
	useWarsawTime(t)
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.Local)
	for _, c := range [][4]string{
		{"2026-12-24 20:00", "23:00", "2026-12-24T20:00:00+01:00", "2026-12-24T23:00:00+01:00"},
		{"1:30", "2026-12-24 20:00", "2026-12-25T01:30:00+01:00", "2026-12-24T20:00:00+01:00"},
		{"20:00", "23:00", "2026-12-01T20:00:00+01:00", "2026-12-01T23:00:00+01:00"},
		{"+2h", "13:00", "2026-12-01T14:00:00+01:00", "2026-12-01T13:00:00+01:00"},
	} {
		a, errA := Time(c[0], now)
		b, errB := Time(c[1], now)
		a, b = ResolvePair(a, b)
		if errA != nil || errB != nil || terminal.FormatTime(a.AfterMs(now)) != c[2] || terminal.FormatTime(b.AfterMs(now)) != c[3] {
			t.Errorf("%s and %s are %s and %s, want %s and %s", c[0], c[1], terminal.FormatTime(a.AfterMs(now)), terminal.FormatTime(b.AfterMs(now)), c[2], c[3])
		}
	}
}

func TestTimeZones(t *testing.T) {
	now := time.Date(2026, 12, 24, 12, 0, 0, 0, time.FixedZone("", 3*3600))
	for text, hour := range map[string]int{"20:00": 17, "20:00 UTC": 20, "8pm gmt": 20, "20:00 +01:00": 19, "today 20:00Z": 20} {
		if w, err := Time(text, now); err != nil || !w.After(now).Equal(time.Date(2026, 12, 24, hour, 0, 0, 0, time.UTC)) {
			t.Errorf("%q is %v, %v; want %d:00 UTC", text, w.After(now), err, hour)
		}
	}
	if _, err := Time("20:00 CEST", now); err == nil || !strings.Contains(err.Error(), `time zone "CEST"`) {
		t.Errorf("an unknown zone: %v", err)
	}
	if checkZone("Europe/Munich", time.UTC) == nil || checkZone("UTC", time.UTC) != nil {
		t.Error("checkZone must refuse just the zones that became UTC by mistake")
	}
}

// A board must not close early, and a rollback must not reach back a day, because the clocks change.
func TestTimesWhenTheClocksChange(t *testing.T) {
	useWarsawTime(t)
	for _, c := range []struct{ zone, now, text, next, last string }{
		{"Europe/Warsaw", "2026-10-24T12:00:00+02:00", "tomorrow 24:00", "10-26 00:00+01", ""},
		{"Europe/Warsaw", "2026-03-28T12:00:00+01:00", "tomorrow 24:00", "03-30 00:00+02", ""},
		// 02:30 comes twice.
		{"Europe/Warsaw", "2026-10-25T02:40:00+02:00", "2:30", "10-25 02:30+01", "10-25 02:30+02"},
		{"Europe/Warsaw", "2026-10-25T02:40:00+01:00", "2:30", "10-26 02:30+01", "10-25 02:30+01"},
		{"Europe/Warsaw", "2026-10-24T12:00:00+02:00", "2026-10-25 2:30", "10-25 02:30+02", ""},
		{"Europe/Warsaw", "2026-10-24T12:00:00+02:00", "2026-10-25 2:30 +01:00", "10-25 02:30+01", ""},
		{"America/New_York", "2026-11-01T01:40:00-05:00", "1:30", "11-02 01:30-05", "11-01 01:30-05"},
		// 02:30 is skipped.
		{"Europe/Warsaw", "2026-03-28T12:00:00+01:00", "tomorrow 2:30", "03-29 03:30+02", ""},
		{"America/New_York", "2026-03-07T12:00:00-05:00", "tomorrow 2:30", "03-08 03:30-04", ""},
		// Midnight is skipped.
		{"America/Santiago", "2024-09-07T12:00:00-04:00", "today 24:00", "09-08 01:00-03", ""},
		{"America/Santiago", "2024-09-07T12:00:00-04:00", "2024-09-08", "09-08 01:00-03", ""},
		{"America/Santiago", "2024-09-07T23:30:00-04:00", "24:00", "09-08 01:00-03", "09-07 00:00-04"},
	} {
		zone, errZone := time.LoadLocation(c.zone)
		now, errNow := time.Parse(time.RFC3339, c.now)
		if err := errors.Join(errZone, errNow); err != nil {
			t.Fatal(err)
		}
		time.Local = zone
		now = now.In(zone)
		w, err := Time(c.text, now)
		const form = "01-02 15:04-07"
		next, last := w.After(now).In(zone).Format(form), w.Before(now).In(zone).Format(form)
		if err != nil || next != c.next || last != cmp.Or(c.last, c.next) {
			t.Errorf("%+v: %s for a plan and %s for --since, %v", c, next, last, err)
		}
	}
}
