package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // TZ works in containers too, which rarely have time zones

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/cli"
)

// This file parses times and durations as people type them. Times without a zone are local.

// units are the units of durations, by each of their names.
var units = func() map[string]time.Duration {
	names := map[string]time.Duration{}
	for unit, list := range map[time.Duration]string{
		time.Millisecond: "ms msec msecs millisecond milliseconds",
		time.Second:      "s sec secs second seconds",
		time.Minute:      "m min mins minute minutes",
		time.Hour:        "h hr hrs hour hours",
		24 * time.Hour:   "d day days",
		168 * time.Hour:  "w week weeks",
	} {
		for name := range strings.FieldsSeq(list) {
			names[name] = unit
		}
	}
	return names
}()

var (
	durationPart = regexp.MustCompile(`^\s*(\d+(?:[.,]\d+)?)\s*([a-z]+)\s*(?:,|and\b)?`)
	onlyDigits   = regexp.MustCompile(`^\d+$`)
	clockLike    = regexp.MustCompile(`^\d+:\d\d$`)
)

// parseDuration reads a duration such as 90s, 5min, "30 s", 1h30m, "2 hours" or 1d.
func parseDuration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	rest, sum := strings.ToLower(text), 0.0
	for rest != "" {
		part := durationPart.FindStringSubmatch(rest)
		if part == nil || units[part[2]] == 0 {
			break
		}
		n, err := strconv.ParseFloat(strings.Replace(part[1], ",", ".", 1), 64)
		if err != nil {
			break
		}
		sum += n * float64(units[part[2]])
		rest = strings.TrimSpace(rest[len(part[0]):])
	}
	switch {
	case onlyDigits.MatchString(text):
		return 0, fmt.Errorf("%q has no unit: write %ss for seconds or %sm for minutes", text, text, text)
	case clockLike.MatchString(text):
		return 0, fmt.Errorf("%q may mean hours or minutes: write it like 1h30m or 1m30s", text)
	case text == "" || rest != "":
		return 0, fmt.Errorf("%q is not a duration: write it like 30s, 90m, 24h or 7d", text)
	case sum >= math.MaxInt64:
		return 0, fmt.Errorf("%q is too long", text)
	}
	return time.Duration(sum), nil
}

// readDuration is the kong.MapperFunc for all flags of type time.Duration.
func readDuration(flag *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := flag.Scan.PopValueInto("duration", &text); err != nil {
		return err
	}
	d, err := parseDuration(text)
	target.SetInt(int64(d))
	return err
}

// when is a time as people type it: absolute, a time of day, or a duration. The last two are resolved later, against a reference time.
type when struct {
	at       time.Time     // an absolute time
	clock    time.Time     // a time of day; its date is ignored
	duration time.Duration // distance from the reference time
	sign     int           // of the duration: 1, -1, or 0 without one
}

// timeExample appears in errors about times.
const timeExample = `22:00, "2026-12-24 20:00" or 2h`

// Accepted layouts of dates and times. Input is in lower case; month names match in any case.
var (
	dateForms  = []string{"2006-01-02", "2006/01/02", "2.1.2006", "2 Jan 2006", "Jan 2 2006"}
	clockForms = []string{"15:04", "15:04:05", "3:04pm", "3pm"}
	zoneForms  = []string{"", "-07:00", "-0700", "-07"}
)

var (
	agoWord       = regexp.MustCompile(`^(.+?)\s+ago$`)
	dayWord       = regexp.MustCompile(`^(today|tomorrow|yesterday)\s+(.+)$`)
	universalZone = regexp.MustCompile(`(\d)\s*(z|utc|gmt)$`)
	clockSpace    = regexp.MustCompile(`(\d)\s+([+-]\d\d:?(\d\d)?|am|pm)$`)
	dateSeparator = regexp.MustCompile(`(\d)(?:t|,\s*)(\d)`)
	slashedDate   = regexp.MustCompile(`^\d{1,2}/\d{1,2}/\d{2,4}\b`)
	unixTime      = regexp.MustCompile(`^(\d{9,})(?:\.\d+)?$`)
)

// UnmarshalText reads a time: 22:00, "2026-12-24 20:00", "tomorrow 20:00", 2h, "30 min ago", RFC 3339, or Unix time.
func (w *when) UnmarshalText(text []byte) error {
	var err error
	*w, err = parseWhen(string(text), time.Now())
	return err
}

// parseWhen parses a time. Words such as "today" are relative to now.
func parseWhen(text string, now time.Time) (when, error) {
	lower := strings.Join(strings.Fields(strings.ToLower(text)), " ")
	if unix := unixTime.FindStringSubmatch(lower); unix != nil {
		return unixWhen(unix[1])
	}
	if day := dayWord.FindStringSubmatch(lower); day != nil {
		clock, ok := parseClock(day[2])
		if !ok {
			return when{}, fmt.Errorf("%q: %q is not a time of day, such as 22:00", text, day[2])
		}
		days := map[string]int{"yesterday": -1, "tomorrow": 1}[day[1]]
		return when{at: onDay(now, days, clock)}, nil
	}
	if clock, ok := parseClock(lower); ok {
		return when{clock: clock}, nil
	}
	if date, ok := parseDate(lower); ok {
		return when{at: date}, nil
	}
	w, number := when{}, lower
	if ago := agoWord.FindStringSubmatch(lower); ago != nil {
		w.sign, number = -1, ago[1]
	} else if rest, ok := strings.CutPrefix(lower, "+"); ok {
		w.sign, number = 1, rest
	} else if rest, ok := strings.CutPrefix(lower, "-"); ok {
		w.sign, number = -1, rest
	}
	var err error
	if w.duration, err = parseDuration(number); err == nil && w.duration > 0 {
		return w, nil
	}
	switch {
	case slashedDate.MatchString(lower):
		return when{}, fmt.Errorf("%q could be day/month or month/day: write it like 2026-12-24", text)
	case onlyDigits.MatchString(number) && number != "0" && len(number) < 4:
		return when{}, fmt.Errorf("%q has no unit: write %sm for minutes, or %s:00 for a time of day", text, number, number)
	}
	return when{}, fmt.Errorf("%q is not a time: write it like %s", text, timeExample)
}

// unixWhen parses a Unix time. The length gives the unit: 9 to 11 digits for seconds, 12 to 14 for milliseconds, and so on.
func unixWhen(digits string) (when, error) {
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return when{}, fmt.Errorf("%q is not a Unix time", digits)
	}
	switch len(digits) {
	case 9, 10, 11:
		return when{at: time.Unix(n, 0)}, nil
	case 12, 13, 14:
		return when{at: time.UnixMilli(n)}, nil
	case 15, 16, 17:
		return when{at: time.UnixMicro(n)}, nil
	}
	return when{at: time.Unix(0, n)}, nil
}

// parseClock reads a time of day in lower case. 24:00 is midnight.
func parseClock(text string) (time.Time, bool) {
	text = clockSpace.ReplaceAllString(text, "$1$2")
	if text == "24:00" {
		text = "00:00"
	}
	for _, form := range clockForms {
		if t, err := time.Parse(form, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// parseDate parses a lower-case date with an optional time and zone. The defaults are midnight and local time.
func parseDate(text string) (time.Time, bool) {
	location := time.Local
	if universalZone.MatchString(text) {
		text, location = universalZone.ReplaceAllString(text, "$1"), time.UTC
	}
	text = clockSpace.ReplaceAllString(dateSeparator.ReplaceAllString(text, "$1 $2"), "$1$2")
	for _, date := range dateForms {
		if t, err := time.ParseInLocation(date, text, location); err == nil {
			return t, true
		}
		for _, clock := range clockForms {
			for _, zone := range zoneForms {
				if t, err := time.ParseInLocation(date+" "+clock+zone, text, location); err == nil {
					return t, true
				}
			}
		}
	}
	return time.Time{}, false
}

// onDay returns clock's time of day on the date t plus days, in t's zone.
func onDay(t time.Time, days int, clock time.Time) time.Time {
	return time.Date(t.Year(), t.Month(), t.Day()+days, clock.Hour(), clock.Minute(), clock.Second(), 0, t.Location())
}

// set reports whether w holds a time.
func (w *when) set() bool { return *w != when{} }

// after resolves w as a future time. A time of day means its next occurrence after start.
func (w *when) after(start time.Time) time.Time {
	switch {
	case !w.at.IsZero():
		return w.at
	case w.duration != 0:
		return start.Add(w.duration * time.Duration(cmp.Or(w.sign, 1)))
	}
	if t := onDay(start, 0, w.clock); t.After(start) {
		return t
	}
	return onDay(start, 1, w.clock)
}

// before resolves w as a past time. A time of day means its last occurrence up to end.
func (w *when) before(end time.Time) time.Time {
	switch {
	case !w.at.IsZero():
		return w.at
	case w.duration != 0:
		return end.Add(w.duration * time.Duration(cmp.Or(w.sign, -1)))
	}
	if t := onDay(end, 0, w.clock); !t.After(end) {
		return t
	}
	return onDay(end, -1, w.clock)
}

// sameDay resolves a time of day that is paired with an absolute time to its next occurrence after that time. Other pairs are unchanged.
func sameDay(a, b when) (when, when) {
	switch {
	case !a.at.IsZero() && !b.clock.IsZero():
		b = when{at: b.after(a.at)}
	case !b.at.IsZero() && !a.clock.IsZero():
		a = when{at: a.after(b.at)}
	}
	return a, b
}

// ms is like after, but returns Unix milliseconds.
func (w *when) ms(start time.Time) int64 { return w.after(start).UnixMilli() }

// Validate rejects a time in the past. kong calls it while parsing.
func (w *when) Validate() error {
	now := time.Now()
	if t := w.after(now); w.set() && !t.After(now) {
		return fmt.Errorf("%s is in the past", cli.FormatTime(t.UnixMilli()))
	}
	return nil
}

// sinceTime parses --since, which must be in the past.
func sinceTime(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return now, errors.New("add a start time: --since 30m, --since 22:00 or --since \"2026-12-24 20:00\"")
	}
	w, err := parseWhen(text, now)
	if err != nil {
		return now, fmt.Errorf("--since: %w", err)
	}
	t := w.before(now)
	if !t.Before(now) {
		return now, fmt.Errorf("--since: %s is not in the past", cli.FormatTime(t.UnixMilli()))
	}
	return t, nil
}
