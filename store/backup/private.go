package backup

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// KeepPrivate sets mode 0700 on the boards if other users of the machine can enter the data directory, as one that was made by hand is. Where
// it is open to a group alone, that group was let in on purpose and goes on reading the boards. So does one that is let into the directory of
// a board itself.
func (h DataDir) KeepPrivate(log *slog.Logger) {
	const others = 0o007
	info, err := os.Stat(h.Dir)
	if err != nil || info.Mode().Perm()&others == 0 || runtime.GOOS == "windows" {
		return
	}
	entries, err := os.ReadDir(h.Dir)
	if err != nil {
		return // nobody can read it
	}
	for _, e := range entries {
		path := filepath.Join(h.Dir, e.Name())
		info, err := e.Info()
		if err != nil || !e.IsDir() || info.Mode().Perm()&others == 0 || path != h.Board() && !strings.HasPrefix(path, h.Board()+".") {
			continue
		}
		if err := os.Chmod(path, 0o700); err != nil {
			log.Warn("other users of this machine can read the board: close its directory to them", "dir", path, "error", err)
			continue
		}
		log.Info("everybody may enter the data directory, so this board is now closed to other users of the machine", "dir", path)
	}
}
