package archive

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// membersMax is the most histories that a zip or tar file may hold. A file with more is refused, because a compressed
// tar file is unpacked from its start for each of them.
const membersMax = 16

// historyName matches the names of history files. The second group has the endings of archives and compression.
var historyName = regexp.MustCompile(
	`(?i)(\.csv|\.tsv|^pixels.*\.log)((?:\.tar)?(?:\.(?:gz|gzip|zst|bz2|xz|zip|tgz|txz))?)$`)

// pxlsKeysName is the file of secret keys that Pxls writes beside the public copy of a log.
const pxlsKeysName = "user_keys.csv"

// IsHistoryName reports whether a file of this name in a folder or an archive is imported.
func IsHistoryName(name string) bool {
	hidden := strings.HasPrefix(name, ".") // such as the ._ files of macOS
	return historyName.MatchString(name) && !hidden && name != pxlsKeysName
}

// source is one history: a file, or a member of a zip or tar file.
type source struct {
	path   string
	member int    // counts the histories in the file, from 0
	name   string // for messages: the path, and the member's name if the file has several
}

// member is a history in a zip or tar file. open works until the next member is read.
type member struct {
	name string
	open func() (io.ReadCloser, error)
}

// sourcesOf lists the histories in files. It reads all of a tar file, and so verifies its checksums. Meanwhile it
// calls progress with the bytes read and the file's size, and stops if that fails.
func sourcesOf(paths []string, progress func(done, total int64) error) ([]source, error) {
	var all []source
	for _, path := range paths {
		sources, err := sourcesIn(path, progress)
		if err != nil {
			return nil, err
		}
		all = append(all, sources...)
	}
	return all, nil
}

// sourcesIn is sourcesOf for one file.
func sourcesIn(path string, progress func(done, total int64) error) ([]source, error) {
	file, size, err := openFile(path)
	if err != nil {
		return nil, err
	}
	r := &Reader{file: file}
	defer r.Close() // it was only read
	r.input = countingReader{r: file, progress: func(done int64) error { return progress(done, size) }}
	_, members, err := r.unpack()
	if err != nil {
		return nil, fmt.Errorf("archive: %s: %w", path, err)
	}
	whole := []source{{path: path, name: path}}
	if members == nil {
		return whole, nil
	}
	var sources []source
	for m, err := range members {
		if err == nil && len(sources) == membersMax {
			err = fmt.Errorf("it holds more than %d histories: %s", membersMax, unpackAdvice)
		}
		if err != nil {
			return nil, fmt.Errorf("archive: %s: %w", path, err)
		}
		sources = append(sources, source{path: path, member: len(sources), name: path + "/" + m.name})
	}
	if len(sources) < 2 { // opening a file without a history says so
		return whole, nil
	}
	return sources, nil
}

const unpackAdvice = "unpack it, and import the folder"

// openMember opens the history with that index.
func openMember(members iter.Seq2[member, error], index int) (io.ReadCloser, error) {
	for m, err := range members {
		if err != nil {
			return nil, err
		}
		if index == 0 {
			return m.open()
		}
		index--
	}
	return nil, errors.New("it holds no *.csv, *.tsv or pixels*.log: unpack it, and name the history")
}

// memberName returns the printable name of a file in an archive, or "" if it is not a history.
func memberName(name string) (string, error) {
	base := path.Base(strings.ReplaceAll(name, `\`, "/")) // some programs on Windows write backslashes
	if !IsHistoryName(base) {
		return "", nil
	}
	if historyName.FindStringSubmatch(base)[2] != "" {
		return "", fmt.Errorf("it holds the compressed file %q: %s", name, unpackAdvice)
	}
	return strings.Trim(strconv.Quote(path.Clean(name)), `"`), nil
}

// zipMembers yields the histories in a zip file.
func (r *Reader) zipMembers() (iter.Seq2[member, error], error) {
	file, ok := r.input.r.(*os.File)
	if !ok {
		return nil, errors.New("a zip file cannot be read as a stream: unpack it first")
	}
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	archive, err := zip.NewReader(&r.input, info.Size())
	if err != nil {
		return nil, fmt.Errorf("%w, or damaged: %w", ErrTruncated, err) // the list of its files is at the end
	}
	return func(yield func(member, error) bool) {
		for _, f := range archive.File {
			name, err := memberName(f.Name)
			if f.Name == "[Content_Types].xml" || f.Name == "mimetype" {
				err = errSpreadsheet
			}
			if err == nil && (name == "" || f.FileInfo().IsDir()) {
				continue
			}
			if !yield(member{name, func() (io.ReadCloser, error) { return openZipped(f) }}, err) {
				return
			}
		}
	}, nil
}

func openZipped(f *zip.File) (io.ReadCloser, error) {
	if f.Flags&1 != 0 {
		return nil, errors.New("the zip file has a password: unpack it first")
	}
	content, err := f.Open()
	if err != nil {
		return nil, fmt.Errorf("%w: unpack the zip file first", err)
	}
	return content, nil
}

// isTar reports whether content is a tar file, of POSIX or of GNU.
func isTar(content *bufio.Reader) bool {
	const magicAt, magicBytes = 257, 8
	head, _ := content.Peek(magicAt + magicBytes)
	magic := string(head[min(magicAt, len(head)):])
	return magic == "ustar\x0000" || magic == "ustar  \x00"
}

// tarMembers yields the histories in a tar file.
func tarMembers(content io.Reader) iter.Seq2[member, error] {
	archive := tar.NewReader(content)
	open := func() (io.ReadCloser, error) { return io.NopCloser(archive), nil }
	return func(yield func(member, error) bool) {
		for {
			entry, err := archive.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				yield(member{}, unpackError(err))
				return
			}
			if entry.Typeflag != tar.TypeReg && entry.Typeflag != tar.TypeGNUSparse {
				continue
			}
			name, err := memberName(entry.Name)
			if (name != "" || err != nil) && !yield(member{name, open}, err) {
				return
			}
		}
		if _, err := io.Copy(io.Discard, content); err != nil { // the checksum of the compression follows the last file
			yield(member{}, err)
		}
	}
}
