// Package source lists and hashes the page's source files. The build stores the hash in dist, so that a test can detect a
// stale dist.
package source

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Dist is the folder of the built page, relative to client/web.
const Dist = "dist"

// HashName is the file in dist that holds the hash of the sources that it was built from.
const HashName = "SOURCE_HASH"

// Files returns the slash-separated names of the sources below dir (the folder client/web), sorted: everything in src, and
// the page's texts, markup, style, icon, manifest and browsers.
// Generated types are left out, because they leave no trace in the built page.
func Files(dir fs.FS) ([]string, error) {
	names := []string{"browsers.json", "icon.svg", "index.html", "manifest.webmanifest", "style.css"}
	for _, folder := range []string{"src", "lang"} {
		err := fs.WalkDir(dir, folder, func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() && slices.Contains([]string{".ts", ".css", ".json"}, path.Ext(name)) && !strings.HasSuffix(name, ".gen.ts") {
				names = append(names, name)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("list the page's sources: %w", err)
		}
	}
	slices.Sort(names)
	return names, nil
}

// Hash returns the SHA-256 over the names and contents of all sources, in hexadecimal.
func Hash(dir fs.FS) (string, error) {
	names, err := Files(dir)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	for _, name := range names {
		body, err := fs.ReadFile(dir, name)
		if err != nil {
			return "", fmt.Errorf("read the page's sources: %w", err)
		}
		fmt.Fprintf(sum, "%s %d\n", name, len(body))
		sum.Write(body)
	}
	return hex.EncodeToString(sum.Sum(nil)), nil
}
