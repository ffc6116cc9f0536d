package groups

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// cachedPicturesMax is how many pictures a node keeps in memory, at up to 130 KB each.
// The least recently used is evicted.
const cachedPicturesMax = 256

// cachedPicture is read once, however many followers ask for it at the same time.
type cachedPicture struct {
	once           sync.Once
	plain, gzipped []byte
	err            error
}

// Picture returns a picture as board.Picture.Encode writes it, and the same as gzip. Nobody may change the bytes.
// The error is board.ErrNoGroup unless one of the group's templates has the picture now.
func (s *Service) Picture(ctx context.Context, id board.GroupID, picture string) (plain, gzipped []byte, _ error) {
	used := false
	err := s.visit(ctx, id, anyVersion, func(g *group) bool {
		used = g.hasPicture(picture)
		return used
	})
	if err == nil && !used {
		err = board.ErrNoGroup
	}
	if err != nil {
		return nil, nil, err
	}
	p := &cachedPicture{}
	s.pictures.ContainsOrAdd(picture, p)
	if cached, ok := s.pictures.Get(picture); ok {
		p = cached
	}
	p.once.Do(func() {
		p.plain, p.gzipped, p.err = s.readPicture(picture)
		if p.err != nil {
			s.pictures.Remove(picture)
		}
	})
	return p.plain, p.gzipped, p.err
}

// readPicture reads a blob. It does not use a request's context, because other requests wait for the result.
func (s *Service) readPicture(id string) (plain, gzipped []byte, _ error) {
	ctx, cancel := context.WithTimeout(s.journal.Context(), journal.CommitTimeout)
	defer cancel()
	gzipped, err := store.ReadBlob(ctx, s.cfg.Store, id)
	if err != nil {
		return nil, nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(gzipped))
	if err == nil {
		plain, err = io.ReadAll(r)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("groups: picture %s: %w: %w", id, store.ErrCorrupt, err)
	}
	return plain, gzipped, nil
}

func compress(plain []byte) []byte {
	var out bytes.Buffer // writing to it cannot fail
	w := gzip.NewWriter(&out)
	w.Write(plain)
	w.Close()
	return out.Bytes()
}
