// Package attachment checks and stores the event's rules, links, logo and blocked words (board.Attachment).
// Begin with Store.
package attachment

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/logo"
	"github.com/placed-board/placed/transport/problem"
)

// Blobs keeps files in the board's store, where every node finds them.
type Blobs interface {
	// PutBlob stores a file and returns its ID, which is a hash of its bytes.
	PutBlob(ctx context.Context, data []byte) (id string, _ error)
	// ReadBlob returns a file, or nil if there is none with this ID.
	ReadBlob(ctx context.Context, id string) ([]byte, error)
}

// Store keeps attachments as blobs. It is safe for concurrent use.
// Each blob begins with its kind, so that an unchecked blob cannot be served as an attachment.
type Store struct {
	Blobs Blobs
}

// Put checks and stores a file as a host has sent it, and returns its ID.
// An invalid file gets a problem that says what to do.
func (s *Store) Put(ctx context.Context, kind board.Attachment, file []byte) (id string, err error) {
	switch kind {
	case board.AttachmentRules:
		file, err = cleanRules(file)
	case board.AttachmentLinks:
		file, err = cleanLinks(file)
	case board.AttachmentLogo:
		file, err = logo.Clean(file)
	case board.AttachmentBlockedWords:
		file, err = cleanBlockedWords(file)
	default:
		return "", problem.New(problem.NotFound, "an attachment is rules, links, logo or blocked_words")
	}
	if err != nil {
		return "", problem.Faults(err)
	}
	return s.Blobs.PutBlob(ctx, append(kind.Header(), file...))
}

// Read returns an attachment, or the problem NotFound if Put has stored none of this kind with this ID.
func (s *Store) Read(ctx context.Context, kind board.Attachment, id string) ([]byte, error) {
	blob, err := s.Blobs.ReadBlob(ctx, id)
	if err != nil {
		return nil, err
	}
	file, ok := bytes.CutPrefix(blob, kind.Header())
	if !ok {
		return nil, problem.New(problem.NotFound, "")
	}
	return file, nil
}

// CheckChange checks that every attachment that is new in next has been stored.
func (s *Store) CheckChange(ctx context.Context, current, next *board.Settings) error {
	for _, kind := range board.Attachments {
		for _, id := range next.AttachmentIDs(kind) {
			if slices.Contains(current.AttachmentIDs(kind), id) {
				continue
			}
			_, err := s.Read(ctx, kind, id)
			if problem.Is(err, problem.NotFound) {
				const format = "%s_id %.40q is unknown: " +
					"send the file to /attachments/%[1]s, and use the ID in the answer"
				err = problem.Faults(fmt.Errorf(format, kind, id))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// otherLineBreaks are those that word processors leave in copied text.
var otherLineBreaks = strings.NewReplacer("\v", "\n", "\f", "\n", "\u2028", "\n", "\u2029", "\n")

// plainText decodes a text file. ok is false for any other file.
func plainText(file []byte) (text string, ok bool) {
	decoded, err := textfile.Decode(file)
	if err != nil || bytes.HasPrefix(decoded, []byte(`{\rtf`)) || bytes.HasPrefix(decoded, []byte("%PDF-")) {
		return "", false
	}
	return otherLineBreaks.Replace(string(decoded)), true
}

func cleanRules(file []byte) ([]byte, error) {
	text, ok := plainText(file)
	if !ok {
		return nil, errors.New("the rules are not plain text in UTF-8: save them as a .txt file in UTF-8")
	}
	text = strings.TrimSpace(text)
	return []byte(text), board.CheckRules(text)
}

func cleanBlockedWords(file []byte) ([]byte, error) {
	text, ok := plainText(file)
	if !ok {
		return nil, errors.New("the blocked words are not plain text in UTF-8: save them as UTF-8 (in Excel: CSV UTF-8)")
	}
	list, err := names.ParseBlocklist(text)
	if err != nil {
		return nil, err
	}
	if list.String() == "" {
		return nil, errors.New("the list of blocked words is empty: write some, or remove it")
	}
	return []byte(list.Stored()), nil
}

func cleanLinks(file []byte) ([]byte, error) {
	var links []board.Link
	if httpjson.DecodeStrict(file, &links) != nil {
		return nil, errors.New(`write the links like [{"label": "Chat", "url": "https://example.org"}]`)
	}
	if err := board.CheckLinks(links); err != nil {
		return nil, err
	}
	return json.Marshal(links)
}
