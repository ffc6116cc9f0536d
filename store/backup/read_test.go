package backup

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestDamagedArchivesChangeNothing: whatever is wrong with an archive, the board stays as it is and nothing is left behind.
func TestDamagedArchivesChangeNothing(t *testing.T) {
	archive, dataDir := smallArchive(t)
	restore := func(b []byte) error {
		_, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(b)), nil)
		return err
	}
	damaged := map[string][]byte{"nothing": nil, "text": []byte("no archive"), "a manifest alone": archive[:2048]}
	end := bytes.LastIndex(archive, contents(t, archive)[sumsName]) + len(contents(t, archive)[sumsName]) - 1
	for i := range 41 { // the padding after the sums does not matter
		damaged[fmt.Sprintf("cut after %d/40", i)] = archive[:end*i/40]
	}
	for name, content := range contents(t, archive) {
		if len(content) > 0 {
			at := bytes.Index(archive, content)
			b := slices.Clone(archive)
			b[at+len(content)/2] ^= 0x20
			damaged["flipped bit in "+name] = b
		}
	}
	for name, b := range damaged {
		if err := restore(b); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: got %v, want ErrDamaged", name, err)
		}
		if _, err := Check(bytes.NewReader(b)); !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: Check returned %v, want ErrDamaged", name, err)
		}
	}
	refused := errors.New("no")
	if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(archive)), func(*Manifest) error { return refused }); !errors.Is(err, refused) {
		t.Errorf("not confirmed: %v", err)
	}
	if names := dataDir.names(t); !slices.Equal(names, []string{"board"}) {
		t.Errorf("left behind: %v", names)
	}
	st := mustOpen(t, dataDir.Board())
	if checkJournal(t, st) != 1 {
		t.Error("the old board has changed")
	}
	mustClose(t, st)
	if err := restore(archive); err != nil {
		t.Errorf("intact archive: %v", err)
	}
}

// contents returns the files of an archive, up to 4 KiB of each.
func contents(t *testing.T, archive []byte) map[string][]byte {
	t.Helper()
	files := map[string][]byte{}
	for r := tar.NewReader(bytes.NewReader(archive)); ; {
		h, err := r.Next()
		if err == io.EOF {
			return files
		}
		b, err2 := io.ReadAll(io.LimitReader(r, 4096))
		if err := errors.Join(err, err2); err != nil {
			t.Fatal(err)
		}
		files[h.Name] = b
	}
}

// TestForgedArchives: an archive cannot write outside its directory, and must contain what its manifest lists.
func TestForgedArchives(t *testing.T) {
	dataDir := DataDir{t.TempDir()}
	forge := func(m Manifest, content string) []byte {
		var b bytes.Buffer
		a := &writer{tar: tar.NewWriter(&b)}
		if err := a.manifest(&m); err != nil {
			t.Fatal(err)
		}
		for _, f := range m.Files {
			if err := a.add(File{f.Name, int64(len(content))}, strings.NewReader(content)); err != nil {
				t.Fatal(err)
			}
		}
		if err := a.close(); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	good := Manifest{Format: 1, Store: "pebble", StoreFormat: 1}
	with := func(change func(*Manifest)) []byte {
		m := good
		change(&m)
		return forge(m, "hello")
	}
	for name, c := range map[string]struct {
		archive []byte
		want    error
	}{
		"parent folder":   {with(func(m *Manifest) { m.Files = []File{{"../evil", 5}} }), ErrDamaged},
		"absolute":        {with(func(m *Manifest) { m.Files = []File{{"/tmp/evil", 5}} }), ErrDamaged},
		"hidden":          {with(func(m *Manifest) { m.Files = []File{{".evil", 5}} }), ErrDamaged},
		"twice":           {with(func(m *Manifest) { m.Files = []File{{"a", 5}, {"a", 5}} }), ErrDamaged},
		"the lock":        {with(func(m *Manifest) { m.Files = []File{{lockName, 5}} }), ErrDamaged},
		"another size":    {with(func(m *Manifest) { m.Files = []File{{"a", 6}} }), ErrDamaged},
		"a newer archive": {with(func(m *Manifest) { m.Format = 99 }), store.ErrFormat},
		"a newer store":   {with(func(m *Manifest) { m.StoreFormat = 99 }), store.ErrFormat},
		"another store":   {with(func(m *Manifest) { m.Store = "cassandra" }), ErrDamaged},
		"too large":       {with(func(m *Manifest) { m.Files = []File{{"a", 1 << 60}} }), store.ErrFull},
		"no store in it":  {with(func(m *Manifest) { m.Files = []File{{"MANIFEST-000001", 5}} }), store.ErrCorrupt},
	} {
		if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(c.archive)), nil); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		if names := dataDir.names(t); len(names) > 0 {
			t.Errorf("%s: left behind %v", name, names)
		}
	}
}

// sparseArchive returns a small archive with a file that unpacks to size bytes, nearly all of them a hole.
func sparseArchive(t *testing.T, size int) []byte {
	t.Helper()
	var b bytes.Buffer
	a := &writer{tar: tar.NewWriter(&b)}
	if err := a.manifest(&Manifest{Format: 1, Store: "pebble", StoreFormat: 1, Files: []File{{"a", int64(size)}}}); err != nil {
		t.Fatal(err)
	}
	content := make([]byte, 513) // the map says: one piece, at 0, of 1 byte
	copy(content, "1\n0\n1\n")
	h := &tar.Header{Name: "a", Size: int64(len(content)), Mode: 0o600, Format: tar.FormatPAX, PAXRecords: map[string]string{
		"GNX.sparse.major": "1", "GNX.sparse.minor": "0", "GNX.sparse.name": "a", "GNX.sparse.realsize": strconv.Itoa(size),
	}}
	if err := a.tar.WriteHeader(h); err != nil {
		t.Fatal(err)
	}
	if _, err := a.tar.Write(content); err != nil {
		t.Fatal(err)
	}
	sum := sha256.New()
	sum.Write(make([]byte, size))
	a.sum("a", sum)
	if err := a.close(); err != nil {
		t.Fatal(err)
	}
	return bytes.ReplaceAll(b.Bytes(), []byte("GNX.sparse"), []byte("GNU.sparse")) // archive/tar does not write these records
}

// TestArchivesCannotExpand: a small file that claims to hold a large board is refused before anything is
// written or confirmed.
func TestArchivesCannotExpand(t *testing.T) {
	const claimedBytes = 64 << 20
	dataDir := DataDir{t.TempDir()}
	path := filepath.Join(t.TempDir(), "archive")
	sparse := sparseArchive(t, claimedBytes)
	if len(sparse) > 10<<10 {
		t.Fatalf("the archive has %d bytes", len(sparse))
	}
	testfile.Write(t, path, sparse)
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	confirm := func(*Manifest) error { t.Error("confirm was called for a damaged archive"); return nil }
	_, err = dataDir.restore(t.Context(), Archive(file), confirm)
	if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), strconv.Itoa(claimedBytes)) {
		t.Errorf("from a file: got %v, want ErrDamaged with the claimed size", err)
	}
	_, err = dataDir.restore(t.Context(), Archive(bytes.NewReader(sparse)), nil)
	if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "sparse file") {
		t.Errorf("from a stream: got %v, want ErrDamaged for a sparse file", err)
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(sparse)
	_ = w.Close()
	_, err = dataDir.restore(t.Context(), Archive(&packed), nil)
	if err == nil || !strings.Contains(err.Error(), "unpack it with gzip") {
		t.Errorf("compressed: got %v, want advice to unpack it", err)
	}
	if names := dataDir.names(t); len(names) > 0 {
		t.Errorf("left behind %v", names)
	}
}
