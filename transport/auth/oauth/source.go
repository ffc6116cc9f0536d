package oauth

import (
	"errors"
	"fmt"
	"log/slog"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

// Source says where the list of providers is. Exactly one field is set.
type Source struct {
	File string
	Text string // holds secrets, so it is never logged
}

// Load reads the providers once.
func (s Source) Load() ([]*Provider, error) {
	if (s.File == "") == (s.Text == "") {
		return nil, errors.New("list the providers in either --accounts-file or PLACED_ACCOUNTS")
	}
	if s.File == "" {
		return Parse([]byte(s.Text))
	}
	if err := secretfile.Check(s.File, secretfile.Group); err != nil {
		return nil, err
	}
	text, err := textfile.ReadFile(s.File)
	if err != nil {
		return nil, err
	}
	return Parse(text)
}

// Watch reads the providers, and again whenever the file changes. reloaded gets the result of each later attempt.
// After each read, it checks the providers in the background, and logs those at which nobody can sign in.
func (s Source) Watch(reloaded func(error), log *slog.Logger) (*reload.Value[[]*Provider], error) {
	load := func() ([]*Provider, error) {
		providers, err := s.Load()
		for _, p := range providers {
			go func() {
				if err := p.check(); err != nil {
					reason := fmt.Sprintf("%.500s", err)
					log.Warn("nobody can sign in at this provider now", "provider", p.ID(), "err", reason)
				}
			}()
		}
		return providers, err
	}
	if s.File == "" {
		return reload.Open(load, reloaded)
	}
	return reload.Open(load, reloaded, s.File)
}
