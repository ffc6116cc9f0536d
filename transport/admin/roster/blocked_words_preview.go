package roster

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/services/people/pasted"
	"github.com/placed-board/placed/transport/httpjson"
)

const (
	// wordListBytesMax bounds the request of a preview. A longer one gets 413.
	wordListBytesMax = 4 << 20
	// exampleOwnersMax is how many of the board's own names are searched for examples. The others are not.
	exampleOwnersMax = 500
	// examplesMax is how many examples a word gets.
	examplesMax = 3
)

// WordsPreview is the answer to POST /blocked-words/preview.
type WordsPreview struct {
	Words     []PreviewedWord     `json:"words"`
	LeftOut   []names.LeftOutWord `json:"left_out"`
	Table     *pasted.Table       `json:"table,omitempty"`
	BlockedBy string              `json:"blocked_by,omitempty"` // the word that blocks the request's name
}

// PreviewedWord is a word as it would be saved.
type PreviewedWord struct {
	Word   string   `json:"word"`
	Masked bool     `json:"masked,omitempty"`
	Longer []string `json:"longer,omitempty"` // see names.Blocklist.LongerNames
	// Existing has some of the board's own names that have the word.
	Existing []string `json:"existing,omitempty"`
}

// postPreview answers POST /blocked-words/preview with what a text would block. It changes nothing.
func (h *BlockedWords) postPreview(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Text    string          `json:"text"`
		Columns []pasted.Column `json:"columns"`
		Name    string          `json:"name"`
	}
	if err := httpjson.Read(w, r, wordListBytesMax, &body); err != nil {
		return err
	}
	if err := pasted.CheckColumns(body.Columns, pasted.Word); err != nil {
		return unusableList(err)
	}
	parsed, err := names.ReadWords(body.Text, body.Columns)
	if word, ok := errors.AsType[*names.LeftOutWord](err); ok {
		return unusableList(word)
	}
	if err != nil {
		return longList(err)
	}
	leaveOutTitle(parsed, body.Text)
	existing, err := h.existingNames(r.Context())
	if err != nil {
		return err
	}
	list := names.NewBlocklist(parsed.Words)
	longer := list.LongerNames(slices.Concat(existing, names.OrdinaryNames), examplesMax)
	existingByWord := map[string][]string{}
	for _, name := range existing {
		word := list.Find(name)
		if word != "" && len(existingByWord[word]) < examplesMax {
			existingByWord[word] = append(existingByWord[word], name)
		}
	}
	preview := WordsPreview{
		Words:     make([]PreviewedWord, len(parsed.Words)),
		LeftOut:   append([]names.LeftOutWord{}, parsed.LeftOut...),
		Table:     parsed.Table,
		BlockedBy: list.Find(pasted.Shorten(body.Name)),
	}
	for i, word := range parsed.Words {
		hasMaskInside := strings.Contains(strings.Trim(word, "*"), "*") // as in "sh*t"
		preview.Words[i] = PreviewedWord{
			Word:     word,
			Masked:   names.IsMasked(word) || hasMaskInside,
			Longer:   longer[word],
			Existing: existingByWord[word],
		}
	}
	return httpjson.Write(w, http.StatusOK, preview)
}

// leaveOutTitle takes a first line such as "Bad words:" for a heading. Only the preview does so,
// because the host can check the result there.
func leaveOutTitle(list *names.WordList, text string) {
	if len(list.Words) < 2 || !strings.HasSuffix(list.Words[0], ":") {
		return
	}
	title := list.Words[0]
	before, _, _ := strings.Cut(text, title)
	heading := names.LeftOutWord{Line: strings.Count(before, "\n") + 1, Text: title, Reason: names.WordIsHeading}
	list.LeftOut = slices.Insert(list.LeftOut, 0, heading)
	list.Words = list.Words[1:]
}

// existingNames returns names of the board's players and guests.
func (h *BlockedWords) existingNames(ctx context.Context) ([]string, error) {
	isChosen := func(entry *board.NameEntry) bool { return !names.IsAssigned(entry.FullName()) }
	owners, _, err := h.Directory.Search(ctx, isChosen, "", exampleOwnersMax)
	var examples []string
	for _, entry := range owners {
		examples = append(examples, string(entry.FullName()))
	}
	return examples, err
}
