package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// signInWithFile signs in with the token in Options.TokenFile, and replaces it with the fresh one.
func (s *Session) signInWithFile(ctx context.Context) error {
	path := s.o.TokenFile
	kept, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("client: read the token file: %w", err)
	}
	// Create the new file first: a name whose token cannot be saved would be lost.
	next, err := os.CreateTemp(filepath.Dir(path), ".token-*")
	if err != nil {
		return fmt.Errorf("client: create the token file: %w", err)
	}
	defer os.Remove(next.Name())
	defer next.Close()
	s.api.SetToken(cmp.Or(strings.TrimSpace(string(kept)), s.api.Token()))
	if err := s.signIn(ctx); err != nil {
		return err
	}
	_, err = fmt.Fprintln(next, s.api.Token())
	if err = errors.Join(err, next.Sync(), next.Close()); err == nil {
		err = os.Rename(next.Name(), path)
	}
	if err != nil {
		return fmt.Errorf("client: write the token file: %w", err)
	}
	return nil
}
