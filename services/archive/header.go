package archive

import (
	"errors"
	"fmt"
	"strings"
)

// headBytes is how much of a file is searched for the names of its columns.
const headBytes = 64 << 10

// headerLinesMax is how many lines are searched for the header, which may follow a title.
const headerLinesMax = 20

// columnsMax is the most columns that a file may have.
const columnsMax = 24

// columns says in which column of a row each value is.
type columns struct {
	shape                    Shape
	count                    int
	time, user, colour, x, y int  // x holds the whole coordinate, unless separate is set
	separate                 bool // x and y have a column each
	indexed                  bool // a colour is its index in the palette
	circles                  bool // a coordinate may describe a circle
}

// header describes a file's format, as detected from its first lines.
type header struct {
	columns   columns
	separator byte
	lines     int // above the first row
}

// The columns of the public files. Some copies of them have no header line.
var (
	columns2017 = columns{shape: Shape2017, count: 5, time: 0, user: 1, x: 2, y: 3, colour: 4, separate: true, indexed: true}
	columns2022 = columns{shape: Shape2022, count: 4, time: 0, user: 1, colour: 2, x: 3}
	columns2023 = columns{shape: Shape2023, count: 4, time: 0, user: 1, x: 2, colour: 3, circles: true}
)

// pandasNames are the numbers that pandas gives to the columns of 2017 when they have no names.
const pandasNames = "0,1,2,3,4"

// The names that a column may have. In files of 2022 the user is "user_id", in those of 2023 "user".
var (
	timeNames       = []string{"ts", "timestamp", "time", "at_ms"}
	userNames       = []string{"user", "user_hash", "user_id"}
	xNames          = []string{"x_coordinate", "x"}
	yNames          = []string{"y_coordinate", "y"}
	coordinateNames = []string{"coordinate", "coordinates"}
	indexNames      = []string{"color", "colour"}
	valueNames      = []string{"pixel_color", "pixel_colour"}
)

// detectHeader finds the format of a file from its first lines. A log of Pxls may begin with bad rows.
func detectHeader(head string) (header, error) {
	table, err := detectTable(head)
	switch {
	case err == nil && table.lines > 0:
		return table, nil
	case hasPxlsRow(head):
		return header{columnsPxls, '\t', 0}, nil
	case err != nil && pxlsTrace.MatchString(head):
		return header{}, fmt.Errorf("its first rows cannot be read: %w. Import the pixels.log that Pxls wrote",
			errPxlsRow)
	}
	return table, err
}

// detectTable finds the names of the columns in the first lines of a file. Without a header, it infers the columns from
// the first row. The error wraps ErrHeader.
func detectTable(head string) (header, error) {
	notFound, lineNumber := ErrEmpty, 0
	for line := range strings.Lines(head) {
		line = strings.TrimRight(line, "\r\n")
		lineNumber++
		shown := withoutAddresses(line)
		first := notFound == ErrEmpty && strings.TrimSpace(line) != ""
		if first {
			notFound = fmt.Errorf("line %d: %w: %.80q; write a line like %q above the rows",
				lineNumber, ErrHeader, shown, Header2017)
		}
		for _, separator := range []byte{',', ';', '\t', '|'} {
			fields, err := splitRow(line, separator, nil)
			if err != nil || len(fields) < 3 || len(fields) > columnsMax {
				continue
			}
			c, missing := namedColumns(fields)
			if len(missing) == 0 {
				return header{c, separator, lineNumber}, nil
			}
			if c, ok := columnsOfRow(fields); ok {
				if !first { // the lines above may be an unknown header with another column order
					return header{}, notFound
				}
				return header{c, separator, 0}, nil
			}
			if len(missing) < 3 {
				return header{}, fmt.Errorf("line %d: %w: %.80q has no column for the %s; name it as in %q",
					lineNumber, ErrHeader, shown, strings.Join(missing, " and the "), Header2017)
			}
		}
		if lineNumber == headerLinesMax {
			break
		}
	}
	return header{}, notFound
}

// namedColumns finds the columns by their names in a header line. missing lists the values that have no column.
func namedColumns(names []string) (c columns, missing []string) {
	if all := strings.Join(names, ","); all == pandasNames || all == ","+pandasNames {
		names = strings.Split(strings.Replace(all, pandasNames, Header2017, 1), ",")
	}
	indexOf := map[string]int{}
	for i := len(names) - 1; i >= 0; i-- {
		indexOf[strings.ReplaceAll(strings.ToLower(strings.TrimSpace(names[i])), " ", "_")] = i
	}
	find := func(names []string) int {
		for _, name := range names {
			if i, ok := indexOf[name]; ok {
				return i
			}
		}
		return -1
	}
	c = columns{
		shape: Shape2017, count: len(names), time: find(timeNames), user: find(userNames), x: find(xNames), y: find(yNames), colour: find(indexNames),
	}
	c.separate, c.indexed = c.x >= 0, c.colour >= 0
	if !c.separate {
		c.x, c.y = find(coordinateNames), 0
	}
	if !c.indexed {
		c.colour, c.shape = find(valueNames), Shape2023
		if _, ok := indexOf["user_id"]; ok {
			c.shape = Shape2022
		}
		c.circles = c.shape == Shape2023
	}
	for _, found := range []struct {
		at   int
		what string
	}{{c.time, "time"}, {c.user, "user"}, {min(c.x, c.y), "coordinates"}, {c.colour, "colour"}} {
		if found.at < 0 {
			missing = append(missing, found.what)
		}
	}
	return c, missing
}

// columnsOfRow returns the columns of a row that looks like one of the public files. The row may start with a row
// number.
func columnsOfRow(fields []string) (columns, bool) {
	for _, c := range []columns{columns2017, columns2022, columns2023} {
		offset := len(fields) - c.count
		if offset != 0 && offset != 1 {
			continue
		}
		c.count += offset
		c.time, c.user, c.colour, c.x, c.y = c.time+offset, c.user+offset, c.colour+offset, c.x+offset, c.y+offset
		if c.fits(fields) {
			return c, true
		}
	}
	return columns{}, false
}

// fits reports whether the fields have the types that the columns expect. It ignores the board's size and palette.
func (c *columns) fits(fields []string) bool {
	if _, err := parseTime(fields[c.time]); err != nil && !errors.Is(err, ErrAmbiguous) {
		return false
	}
	if !c.separate {
		return strings.HasPrefix(fields[c.colour], "#") && strings.Contains(fields[c.x], ",")
	}
	for _, i := range []int{c.x, c.y, c.colour} {
		if _, err := parseInteger(fields[i]); err != nil {
			return false
		}
	}
	return true
}
