// Package blocklist keeps the host's blocked words in memory, and refuses names that have one.
// The words are an attachment of the settings, and names.Blocklist matches them. Begin with Filter.Check.
package blocklist

import (
	"context"
	"fmt"

	"golang.org/x/sync/semaphore"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/problem"
)

// Filter checks names on one node. It is safe for concurrent use.
type Filter struct {
	attachments *attachment.Store
	settings    func() board.SettingsRecord

	lock *semaphore.Weighted // guards the fields below. Unlike a mutex, it lets a waiting request time out
	id   string
	list *names.Blocklist
}

// NewFilter returns a filter that follows the settings.
func NewFilter(attachments *attachment.Store, settings func() board.SettingsRecord) *Filter {
	return &Filter{attachments: attachments, settings: settings, lock: semaphore.NewWeighted(1)}
}

// Check returns a problem if a name has a blocked word, or if the store fails. The problem does not name the word.
func (f *Filter) Check(ctx context.Context, name string) error {
	list, err := f.List(ctx)
	if err != nil {
		return problem.Store(err)
	}
	if list.Find(name) != "" {
		return problem.New(problem.NameBlocked, "")
	}
	return nil
}

// List returns the words of the current settings. It reads the store only after they have changed.
func (f *Filter) List(ctx context.Context) (*names.Blocklist, error) {
	return f.ListWithID(ctx, f.ID())
}

// ID returns the attachment ID of the current words, or "" if there are none.
func (f *Filter) ID() string { return f.settings().BlockedWordsID }

// ListWithID returns the words of one attachment.
func (f *Filter) ListWithID(ctx context.Context, id string) (*names.Blocklist, error) {
	if id == "" {
		return &names.Blocklist{}, nil
	}
	if err := f.lock.Acquire(ctx, 1); err != nil {
		return nil, fmt.Errorf("wait for the blocked words: %w", err)
	}
	defer f.lock.Release(1)
	if f.id == id {
		return f.list, nil
	}
	text, err := f.attachments.Read(ctx, board.AttachmentBlockedWords, id)
	if problem.Is(err, problem.NotFound) { // a restore has lost the list, and has asked the operator to set it again
		return &names.Blocklist{}, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the blocked words: %w", err)
	}
	f.id, f.list = id, names.OpenBlocklist(string(text))
	return f.list, nil
}
