package backup

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// KeepPrivate sets mode 0700 on world-accessible boards if the data directory is world-accessible too, as is usual
// after mkdir. Access for a group alone is assumed to be deliberate and is left unchanged.
func (d DataDir) KeepPrivate(log *slog.Logger) {
	const others = 0o007
	info, err := os.Stat(d.Dir)
	if err != nil || info.Mode().Perm()&others == 0 || runtime.GOOS == "windows" {
		return
	}
	entries, err := os.ReadDir(d.Dir)
	if err != nil {
		return // the boards cannot be listed
	}
	for _, e := range entries {
		path := filepath.Join(d.Dir, e.Name())
		info, err := e.Info()
		isBoard := path == d.Board() || strings.HasPrefix(path, d.Board()+".")
		if err != nil || !e.IsDir() || !isBoard || info.Mode().Perm()&others == 0 {
			continue
		}
		if err := os.Chmod(path, 0o700); err != nil {
			log.Warn("other users of this machine can read the board: run chmod 700 on its directory", "dir", path, "error", err)
			continue
		}
		log.Info("the data directory is accessible to all users of this machine, so the board's directory was set to mode 0700", "dir", path)
	}
}
