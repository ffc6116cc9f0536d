package site

import (
	"archive/zip"
	"context"
	"encoding/json"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/cespare/xxhash/v2"

	"github.com/placed-board/placed/services/history"
)

// Many new editions have the same pictures as the one before, such as after the start of the next event.
// A replay can take minutes, so the library copies the pictures if their basis still holds.

// basis says what an edition's pictures were drawn from.
type basis struct {
	Inputs   uint64 // a hash of all that does not come from the public past
	Bookmark *history.Bookmark
}

// readBasis returns the basis of pictures that are drawn now.
func readBasis(ctx context.Context, st history.Reader, event record, c closing, logo []byte) (*basis, error) {
	bookmark, err := history.ReadBookmark(ctx, st, event.EndMs)
	if err != nil {
		return nil, err
	}
	event.EndMs = 0 // a closed event has no end yet, and the bookmark finds what was painted until then
	hash := xxhash.New()
	err = json.NewEncoder(hash).Encode([]any{pageFormat, event, c.settings, c.stoppedMs, c.closedMs, logo})
	return &basis{Inputs: hash.Sum64(), Bookmark: bookmark}, err
}

// copyPictures copies the pictures of an earlier edition, and returns their manifest without writing it.
// It returns nil if no earlier edition has the pictures that a replay would give now.
func (l *Library) copyPictures(ctx context.Context, out *folder, event record, now *basis) (*manifest, error) {
	paths, _ := filepath.Glob(l.path(event.Number, "pictures-*"))
	if len(paths) == 0 {
		return nil, nil
	}
	// A file that is damaged, or that another node has just deleted, only costs a replay.
	ofEvent := edition{Event: history.Event{Number: event.Number}}
	file, err := l.files.open(job{step: picturesStep, edition: ofEvent, path: paths[0]})
	if err != nil {
		return nil, nil
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	earlier, err := zip.NewReader(file, info.Size())
	if err != nil {
		return nil, err
	}
	var m manifest
	content, err := fs.ReadFile(earlier, manifestName)
	if err != nil || json.Unmarshal(content, &m) != nil || m.Basis == nil || m.Basis.Inputs != now.Inputs {
		return nil, nil
	}
	changed, err := m.Basis.Bookmark.Changed(ctx, l.cfg.Store, event.EndMs)
	if err != nil || changed {
		return nil, err
	}
	for _, picture := range earlier.File {
		if picture.Name != manifestName {
			// Unlike out.Copy, this sets the edition's time. So the file equals that of a node that has replayed.
			out.add(picture.Name, func(w io.Writer) error { return unpack(w, picture) })
		}
	}
	return &m, nil
}

func unpack(w io.Writer, file *zip.File) error {
	content, err := file.Open()
	if err != nil {
		return err
	}
	defer content.Close()
	_, err = io.Copy(w, content)
	return err
}
