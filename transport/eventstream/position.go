package eventstream

import (
	"fmt"

	"github.com/placed-board/placed/transport/problem"
)

// position is a place in the event journal: a row, and how many of its placements lie before.
// An event's ID is the position after it.
type position struct {
	row   uint64
	index int
}

const idFormat = "%016x-%d-%d" // epoch, row, index

// appendID appends the line that gives a listener the position as its last event ID.
func (p position) appendID(b []byte, epoch uint64) []byte {
	return fmt.Appendf(b, "id: "+idFormat+"\n", epoch, p.row, p.index)
}

// parseID returns the position in an event ID of the board with this epoch. The error is a problem.
func parseID(id string, epoch uint64) (position, error) {
	var (
		p     position
		found uint64
	)
	_, err := fmt.Sscanf(id, idFormat, &found, &p.row, &p.index)
	switch {
	case err != nil || p.row == 0 || p.index < 0 || fmt.Sprintf(idFormat, found, p.row, p.index) != id:
		return p, problem.New(problem.EventID, "an ID looks like 0123456789abcdef-12-3")
	case found != epoch:
		return p, problem.New(problem.OtherBoard, "")
	}
	return p, nil
}
