package testprogram

import (
	"os"
	"os/exec"
	"path/filepath"
)

// depsFolders names the folders of the repository's .cache into which .ci/deps installs programs.
var depsFolders = []string{"java", "node", "seaweedfs"}

// startDir is the working directory before any test changes it. It is in the repository.
var startDir, _ = os.Getwd()

// Find returns the path of a program that is not written in Go. It looks in the repository's .cache before the PATH,
// because .ci/deps installs a program there if the system's version does not suit the tests.
func Find(name string) (string, error) {
	for dir := startDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		for _, folder := range depsFolders {
			if path, err := exec.LookPath(filepath.Join(dir, ".cache", folder, "bin", name)); err == nil {
				return path, nil
			}
		}
	}
	return exec.LookPath(name)
}
