package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/store/backup"
)

// This file says what the mark on an embedded board means for each command. move.go sets the mark.

// movedFile marks an embedded board that another store has replaced, or may have replaced. It holds a mark as JSON.
// It lies in the board's folder, so a restore takes it away together with that board.
const movedFile = "MOVED"

// mark is the content of movedFile. An empty file is the zero mark. Release 0.6.0 and a full disk leave such a file.
type mark struct {
	Flags string `json:"flags"` // the flags with which placed serves the other store; "" if unknown
	// Final says that a person has changed the board in Cassandra. Otherwise this may have been a trial move.
	Final bool `json:"final"`
	// Served says that a node has since served the embedded board, so backups of that board must work.
	Served bool `json:"served"`
}

func movedPath(dir string) string { return filepath.Join(backup.DataDir{Dir: dir}.Board(), movedFile) }

// readMark returns the mark, or false if there is none. A damaged mark reads as the zero mark.
func readMark(dir string) (m mark, found bool) {
	content, err := os.ReadFile(movedPath(dir))
	_ = json.Unmarshal(content, &m)
	return m, !errors.Is(err, fs.ErrNotExist)
}

// write stores the mark. The caller holds the directory's lock.
func (m mark) write(dir string) error {
	content, err := json.Marshal(m)
	if err != nil {
		return err
	}
	err = safefile.Replace(movedPath(dir), content, safefile.Options{Temp: movedPath(dir) + ".new", ReuseTemp: true})
	if _, found := readMark(dir); !found {
		return errors.Join(err, os.WriteFile(movedPath(dir), nil, 0o600)) // an empty file fits on a full disk
	}
	return err
}

// otherUse completes the sentence "The directory has been used ...".
func (m mark) otherUse() string {
	if m.Flags == "" {
		return "with Cassandra or by an edge"
	}
	return "with " + m.Flags
}

// MovedTo returns the flags for the keyspace that has replaced the embedded board in dir.
// It returns false unless the move is final.
func MovedTo(dir string) (flags string, isFinal bool) {
	m, _ := readMark(dir)
	return m.Flags, m.Final
}

// CheckServable fails if the embedded board in dir has moved for good.
func CheckServable(dir string) error {
	flags, isFinal := MovedTo(dir)
	if !isFinal {
		return nil
	}
	return fmt.Errorf("the board in %s has moved to Cassandra, and has changed there. "+
		"To serve it, run placed serve with %s. "+
		"To move it back, run placed backup with those flags, and then placed restore without them. "+
		"To serve the old board, which lacks all later tiles, bans and erasures, delete %s", dir, flags, movedPath(dir))
}

// MovedWarning returns a warning if the embedded board in dir has a mark, and otherwise "".
func MovedWarning(dir string) string {
	m, found := readMark(dir)
	if !found {
		return ""
	}
	return fmt.Sprintf("this board may be an old copy: its data directory has also been used %s. "+
		"If the board has moved there, stop serving this copy, which lacks all later tiles, bans and erasures. "+
		"If this is the current board, as after a trial move, delete %s", m.otherUse(), movedPath(dir))
}

// MarkServed records that a node serves the embedded board in spite of its mark, if it has one. It logs a failure.
// The caller holds the directory's lock.
func MarkServed(dir string, log *slog.Logger) {
	m, found := readMark(dir)
	if !found || m.Served {
		return
	}
	m.Served = true
	if err := m.write(dir); err != nil {
		log.Warn("the embedded board is still marked as old, so placed backup may refuse it", "error", err)
	}
}

// CheckCurrent fails if the embedded board in dir has a mark. It only warns if a node has served that board since.
// The error recommends flags, with which the command reads the current board.
func CheckCurrent(dir, flags string, stderr io.Writer) error {
	m, found := readMark(dir)
	if !found {
		return nil
	}
	if m.Served {
		fmt.Fprintln(stderr, "WARNING:", MovedWarning(dir))
		return nil
	}
	return fmt.Errorf("the embedded board in %s is old: the directory has since been used %s. "+
		"For the current board, add %s. To read the old one anyway, as after a trial move, delete %s",
		dir, m.otherUse(), flags, movedPath(dir))
}
