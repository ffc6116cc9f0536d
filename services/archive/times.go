package archive

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The range of valid timestamps, in Unix milliseconds, and their usual text format.
const (
	timeMsMin  = 0             // 1970-01-01
	timeMsMax  = 4102444800000 // 2100-01-01, exclusive
	timeLayout = "2006-01-02 15:04:05"

	// Unix seconds from 2001-09-09 to 2099. The same dates in smaller units do not overlap this range.
	secondsMin = 1_000_000_000
	secondsMax = timeMsMax / 1000
)

// ErrAmbiguous means that a date could be day-first or month-first. It is fatal, because a wrong guess would misdate
// the whole history.
var ErrAmbiguous = errors.New("may begin with the day or with the month")

// parseTime reads a time of a row: Unix time, or a date with a time of day. One without a zone is in UTC.
func parseTime(text string) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	ms := unixMs(n)
	if err != nil {
		var at time.Time
		if at, err = time.Parse(timeLayout, strings.TrimSuffix(text, " UTC")); err == nil {
			ms = at.UnixMilli()
		} else if ms, err = parseOtherTime(text); err != nil {
			return 0, err
		}
	}
	if ms < timeMsMin || ms >= timeMsMax {
		return 0, fmt.Errorf("time %q is not within the years 1970 to 2099", text)
	}
	return ms, nil
}

// unixMs converts Unix time to milliseconds. It infers the unit (seconds to nanoseconds) from the magnitude, and defaults to milliseconds.
func unixMs(n int64) int64 {
	switch {
	case secondsMin <= n && n < secondsMax:
		return n * 1000
	case secondsMin*1_000_000 <= n && n < secondsMax*1_000_000:
		return n / 1000
	case secondsMin*1_000_000_000 <= n && n < secondsMax*1_000_000_000:
		return n / 1_000_000
	}
	return n
}

var (
	numberLike   = regexp.MustCompile(`^\d+(?:[.,](\d*))?(?:E\+?(\d+))?$`)
	yearFirst    = regexp.MustCompile(`^(\d{4})[-/.](\d{1,2})[-/.](\d{1,2})(?:[T ]\s*(\d.*))?$`)
	yearLast     = regexp.MustCompile(`^(\d{1,2})([-/.])(\d{1,2})[-/.](\d{4}|\d{2}),?(?:[T ]\s*(\d.*))?$`)
	monthName    = regexp.MustCompile(`^(?:[A-Z]{3,9},? )??(\d{1,2}[- ])?([A-Z]{3})[A-Z]*[- ](\d{1,2},? )?(\d{4}),? (\d.*)$`)
	utcSuffix    = regexp.MustCompile(`\s*(?:Z|UTC|GMT)$`)
	spacedOffset = regexp.MustCompile(`\s+([-+]\d\d:?(?:\d\d)?)$`)
	timeOfDay    = regexp.MustCompile(`^\d+:\d\d([:.,]\d+)*$`)
)

// parseOtherTime parses the formats that spreadsheets and other programs use when they re-save a file.
func parseOtherTime(text string) (int64, error) {
	upper := strings.Join(strings.Fields(strings.ToUpper(text)), " ") // some programs write no-break spaces
	if number := numberLike.FindStringSubmatch(upper); number != nil {
		return parseFloatTime(text, upper, len(number[1]), number[2])
	}
	if timeOfDay.MatchString(upper) {
		return 0, fmt.Errorf("time %q has no date: a spreadsheet has cut it off; format the column as text before you save", text)
	}
	year, month, day, clock := "", "", "", ""
	if part := yearFirst.FindStringSubmatch(upper); part != nil {
		year, month, day, clock = part[1], part[2], part[3], part[4]
	} else if part := monthName.FindStringSubmatch(upper); part != nil {
		if named, err := time.Parse("Jan", part[2]); err == nil {
			year, month, day, clock = part[4], named.Format("1"), strings.Trim(part[1]+part[3], "-, "), part[5]
		}
	} else if part := yearLast.FindStringSubmatch(upper); part != nil {
		year, clock = part[4], part[5]
		first, _ := strconv.Atoi(part[1]) // they are digits
		second, _ := strconv.Atoi(part[3])
		switch {
		case len(year) == 2, part[2] != "." && first != second && first <= 12 && second <= 12:
			return 0, fmt.Errorf("time %q %w: write dates like 2017-04-01 in this column, year first", text, ErrAmbiguous)
		case part[2] == "." || first > 12:
			day, month = part[1], part[3]
		default:
			month, day = part[1], part[3]
		}
	}
	clock = spacedOffset.ReplaceAllString(utcSuffix.ReplaceAllString(clock, ""), "$1")
	for _, form := range []string{"15:04:05", "15:04", "3:04:05 PM", "3:04 PM"} {
		for _, zone := range []string{"", "-07:00", "-0700", "-07"} {
			if at, err := time.Parse("2006-1-2 "+form+zone, year+"-"+month+"-"+day+" "+clock); err == nil {
				return at.UnixMilli(), nil
			}
		}
	}
	return 0, fmt.Errorf("time %q is neither Unix time nor like %q", text, "2022-04-03 17:38:22.252 UTC")
}

// parseFloatTime reads Unix time with a fraction or an exponent.
func parseFloatTime(text, number string, decimals int, exponent string) (int64, error) {
	if e, _ := strconv.Atoi(exponent); e > decimals && decimals < 9 { // 1.490991480E+12 is exact to the second
		return 0, fmt.Errorf("time %q is rounded: format the column as a number without decimals before you save", text)
	}
	f, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
	if err != nil || f >= math.MaxInt64 || f < secondsMin && f != math.Trunc(f) {
		return 0, fmt.Errorf("time %q is not a Unix time: in a spreadsheet, format the column as yyyy-mm-dd hh:mm:ss before you save", text)
	}
	if secondsMin <= f && f < secondsMax {
		return int64(math.Round(f * 1000)), nil
	}
	return unixMs(int64(f)), nil
}
