package archive

import (
	"fmt"
	"time"
)

const (
	// clockLagMax is how far the clock of a log may go back: from the first time zone to the last. Beyond that, the
	// rows are not in the order in which Pxls wrote them, and the import stops.
	clockLagMax = 26 * time.Hour
	// clockLagReported is the least change of a time that an import reports. Threads log a few milliseconds out of order.
	clockLagReported = time.Second
)

// ClockBack describes the rows of a log that got a later time, because the log's clock went back.
type ClockBack struct {
	Path string
	Line int64 // of the first such row
	Rows int64
}

// logClock keeps the times of a Pxls log in the order of its rows. Pxls logs local time, so an hour repeats in autumn.
//
// After a step back, time passes at half speed until the log's clock has caught up. So a film still shows those rows
// one by one, and later rows keep the time that the log has.
type logClock struct {
	loggedMs int64 // the previous row's time in the log
	givenMs  int64 // the time that the previous row got
	back     ClockBack
}

// next returns the time for the next row, which the log has on a line with the time loggedMs.
func (c *logClock) next(loggedMs, line int64) (int64, error) {
	passedMs := max(loggedMs-c.loggedMs, 0)
	c.loggedMs, c.givenMs = loggedMs, max(loggedMs, c.givenMs+passedMs/2)
	lag := time.Duration(c.givenMs-loggedMs) * time.Millisecond
	if lag > clockLagMax {
		return 0, fmt.Errorf("the time goes back by %.0f hours, but a log must be in the order in which Pxls wrote it: "+
			"correct the time, or split the file before this line and import both parts", lag.Hours())
	}
	if lag >= clockLagReported {
		if c.back.Rows == 0 {
			c.back.Line = line
		}
		c.back.Rows++
	}
	return c.givenMs, nil
}
