// Package setup has the routes by which the staff sets up a board: settings, uploads and events.
package setup

import (
	"github.com/placed-board/placed/board"
)

// Board reads the current board.
type Board interface {
	Settings() board.SettingsRecord
}
