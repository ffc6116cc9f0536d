package backup

import (
	"os"
	"path/filepath"
	"slices"
)

// NewerScheduled returns the paths of the scheduled backups beside an archive that were made after it, newest first.
// others counts those that it leaves out, because they have another epoch. Only a scheduled backup has newer ones.
func NewerScheduled(archive string) (paths []string, others int, _ error) {
	own := scheduledName.FindStringSubmatch(filepath.Base(archive))
	if own == nil {
		return nil, 0, nil
	}
	dir := filepath.Dir(archive)
	entries, err := os.ReadDir(dir) // sorted by name, and so by time
	for _, entry := range slices.Backward(entries) {
		match := scheduledName.FindStringSubmatch(entry.Name())
		switch {
		case match == nil || match[3] == partialSuffix || match[2] <= own[2]:
		case match[1] == own[1]:
			paths = append(paths, filepath.Join(dir, entry.Name()))
		default:
			others++
		}
	}
	return paths, others, err
}

// NewestScheduled returns the path of the newest scheduled backup in a directory, of any board, or "" if it finds none.
func NewestScheduled(dir string) (path string) {
	entries, _ := os.ReadDir(dir) // NewSchedule reports a directory that cannot be read
	newest := ""
	for _, entry := range entries {
		match := scheduledName.FindStringSubmatch(entry.Name())
		if match != nil && match[3] != partialSuffix && match[2] > newest {
			path, newest = filepath.Join(dir, entry.Name()), match[2]
		}
	}
	return path
}
