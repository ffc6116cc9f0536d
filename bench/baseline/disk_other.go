//go:build !linux

package baseline

import "os"

func syncData(file *os.File) error { return file.Sync() }

// InMemory always returns false. Only Linux has the check for a memory-backed file system.
func InMemory(dir string) (bool, error) { return false, nil }
