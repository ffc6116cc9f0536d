package testprogram

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
)

// generatedFolders names the folders that hold no sources.
var generatedFolders = []string{".git", ".cache", "bin", "results", "node_modules", "placed-data"}

// DependOnSources makes `go test` run the calling test again after any source file of the module has changed.
// Call it in a test that runs the go command: Go's cache of test results does not see what a child process reads.
// The cache does see the folders that the test lists, with the size and the time of each file.
func DependOnSources() error {
	root, err := moduleRoot()
	if err != nil {
		return err
	}
	return fs.WalkDir(os.DirFS(root), ".", func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return fmt.Errorf("list the sources: %w", err)
		}
		if entry.IsDir() && slices.Contains(generatedFolders, entry.Name()) {
			return fs.SkipDir
		}
		return nil
	})
}
