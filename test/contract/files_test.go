package contract

import (
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// mayRename matches the source files that may rename or link files themselves.
var mayRename = regexp.MustCompile("^" + module + "(" + strings.Join([]string{
	"internal/safefile/",
	"store/backup/data_dir.go", // renames whole folders

	// These folders are no part of the product.
	"bench/",
	"test/",
}, "|") + ")")

// TestOnlySafefileRenames: code that replaces a file by itself easily forgets a sync, and a power cut loses the file.
func TestOnlySafefileRenames(t *testing.T) {
	const printFiles = `{{range .GoFiles}}{{$.ImportPath}}/{{.}} {{end}}`
	out, err := goList(t, "-f", printFiles, "../../...").Output()
	if err != nil {
		t.Fatal(err)
	}
	renames := regexp.MustCompile(`\bos\.(Rename|Link)\b`)
	for file := range strings.FieldsSeq(string(out)) {
		call := renames.Find(testfile.Read(t, "../../"+strings.TrimPrefix(file, module)))
		if call != nil && !mayRename.MatchString(file) {
			t.Errorf("%s calls %s: use internal/safefile", file, call)
		}
	}
}
