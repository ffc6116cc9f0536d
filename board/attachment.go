package board

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"
)

// Limits of attachments.
const (
	RulesCharsMax     = 4000
	LinksMax          = 5
	LinkLabelCharsMax = 40
	LinkURLCharsMax   = 500
	// AttachmentBytesMax is the size of the largest file of rules or links, and bounds every stored attachment.
	AttachmentBytesMax = 10 << 20
	// PictureBytesMax is the size of the largest file for a logo or a stamp. A phone's photo of 48 megapixels fits.
	PictureBytesMax = 32 << 20
)

// Attachment is a kind of file that belongs to the settings, but is too large for their row and for the websocket.
// The settings hold its ID, which changes with its content.
type Attachment string

// The kinds of attachments.
const (
	AttachmentRules Attachment = "rules" // plain text with line breaks
	AttachmentLinks Attachment = "links" // a JSON list of Link
	AttachmentLogo  Attachment = "logo"  // a PNG
	// AttachmentBlockedWords is plain text with one word on each line. Players cannot read it.
	AttachmentBlockedWords Attachment = "blocked_words"
)

// Header returns the bytes that precede a stored attachment of this kind.
func (a Attachment) Header() []byte { return []byte(a + "\n") }

// BytesMax returns the size of the largest file of this kind that can be sent. A larger one is refused before it is read.
func (a Attachment) BytesMax() int64 {
	if a == AttachmentLogo {
		return PictureBytesMax
	}
	return AttachmentBytesMax
}

// Attachments lists all kinds. Callers must not change it.
var Attachments = []Attachment{AttachmentRules, AttachmentLinks, AttachmentLogo, AttachmentBlockedWords}

// AttachmentID returns the ID of an attachment, or "" if the settings have none of this kind.
func (s *Settings) AttachmentID(kind Attachment) string {
	switch kind {
	case AttachmentRules:
		return s.RulesID
	case AttachmentLinks:
		return s.LinksID
	case AttachmentLogo:
		return s.LogoID
	case AttachmentBlockedWords:
		return s.BlockedWordsID
	}
	return ""
}

// AttachmentIDs returns the IDs of one kind that the settings name, now or in their plan.
func (s *Settings) AttachmentIDs(kind Attachment) []string {
	ids := []string{s.AttachmentID(kind)}
	for i := range s.Plan {
		planned := s.Plan[i].Patch.Apply(Settings{})
		ids = append(ids, planned.AttachmentID(kind))
	}
	return slices.DeleteFunc(ids, func(id string) bool { return id == "" })
}

// CheckRules checks the text of an event's rules. Its lines end in "\n".
func CheckRules(text string) error {
	switch n := utf8.RuneCountInString(text); {
	case strings.TrimSpace(text) == "":
		return errors.New("the rules are empty: write some, or remove them")
	case n > RulesCharsMax:
		return fmt.Errorf("the rules have %d characters: shorten them to %d, and add a link to the rest", n, RulesCharsMax)
	}
	for i, line := range strings.Split(text, "\n") {
		if at := strings.IndexFunc(line, func(r rune) bool { return r != '\t' && disruptsLine(r) }); at >= 0 {
			r, _ := utf8.DecodeRuneInString(line[at:])
			return fmt.Errorf("line %d of the rules has a control character (%U): type that line again", i+1, r)
		}
	}
	return nil
}

// Link is a link that the page shows with the rules, such as a privacy notice or a chat.
type Link struct {
	Label string `json:"label"`
	URL   string `json:"url"` // https, http or mailto
}

// CheckLinks checks an event's links, and returns the first error.
func CheckLinks(links []Link) error {
	if len(links) < 1 || len(links) > LinksMax {
		return fmt.Errorf("there are %d links: give 1 to %d", len(links), LinksMax)
	}
	for i, link := range links {
		if err := link.check(); err != nil {
			return fmt.Errorf("link %d: %w", i+1, err)
		}
	}
	return nil
}

func (l Link) check() error {
	if err := cmp.Or(checkLine("the label", l.Label, LinkLabelCharsMax), checkLine("the address", l.URL, LinkURLCharsMax)); err != nil {
		return err
	}
	u, err := url.Parse(l.URL)
	switch {
	case l.Label == "":
		return errors.New("it has no label: say in a word or two where it leads")
	case err == nil && u.User != nil:
		return errors.New("the address has a user name or password, which every player would see: remove it")
	case err == nil && (u.Scheme == "https" || u.Scheme == "http") && u.Hostname() != "":
		return nil
	case err == nil && u.Scheme == "mailto" && strings.Contains(u.Opaque, "@"):
		return nil
	}
	return fmt.Errorf("%.60q is not a web or mail address: write it like https://example.org or mailto:name@example.org", l.URL)
}
