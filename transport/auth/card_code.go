package auth

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// A card code stands for an invite's link, and is short enough to type: "K7PQ-M2XD-9HWA". It has no address in it, so
// a printed card still works after the board has moved. Nodes derive it from the entry's ID and the session key.

// A card code has three groups of four letters.
const (
	cardGroups     = 3
	cardGroupChars = 4
	cardCodeChars  = cardGroups * cardGroupChars
)

// An address may send cardTries wrong codes that share a group, and then one in each cardTryEvery.
// Further codes with that group get 429. A whole class may share the address, but their codes have other groups,
// so one pupil's wrong codes do not keep them out.
//
// A code has 60 bits, and each group has 20. Somebody who has seen two groups of a card needs 2^20 tries for the third,
// which take 121 days. Blind guesses count against the address's request limit, as those of the room code do.
// At the default of 1,000 a second, hitting one of 100,000 cards takes 365 years on average.
const (
	cardTries    = 10
	cardTryEvery = 10 * time.Second
)

// cardGroup is one group of a code, as one address has typed it.
type cardGroup struct {
	address  netip.Prefix
	position int
	letters  string
}

// cardCodes finds the invite that a card code stands for. It is safe for concurrent use.
type cardCodes struct {
	signer  *Signer
	invites *people.Invites
	clients *limit.Clients
	tries   *limit.Quota[cardGroup]

	mu      sync.Mutex        // guards the fields below
	entryOf map[string]string // the ID of each invite, by its code without dashes
	next    int               // where people.Invites.IDsFrom continues
}

func newCardCodes(deps Deps, signer *Signer) *cardCodes {
	return &cardCodes{
		signer:  signer,
		invites: deps.Registry.Invites,
		clients: deps.Clients,
		tries:   limit.NewQuota[cardGroup](cardTries, cardTryEvery, "too many wrong codes"),
		entryOf: map[string]string{},
	}
}

// CardCode returns the code on an entry's card. Only invites have one, and only while they have no role.
// For any other entry, the result is "".
func (s *Signer) CardCode(entry *board.NameEntry) string {
	isInvite := entry.SignIn == ""
	if !isInvite || entry.Role != board.RoleNone {
		return ""
	}
	return strings.Join(splitCardCode(s.cardLetters(entry.ID)), "-")
}

// cardLetters returns an entry's card code without dashes.
func (s *Signer) cardLetters(entryID string) string {
	return roomLetters.EncodeToString(s.derive("card", entryID))[:cardCodeChars]
}

// splitCardCode returns the groups of a code without dashes.
func splitCardCode(letters string) []string {
	var groups []string
	for group := range slices.Chunk([]byte(letters), cardGroupChars) {
		groups = append(groups, string(group))
	}
	return groups
}

// typedCode returns a room code or a card code as somebody has typed it, in capitals and without spaces or dashes.
func typedCode(typed string) string {
	dropSeparator := func(r rune) rune {
		if unicode.IsSpace(r) || unicode.Is(unicode.Dash, r) {
			return -1
		}
		return r
	}
	return strings.ToUpper(strings.Map(dropSeparator, textfile.Narrow(typed)))
}

// find returns the ID of the invite with a code, even if that invite has ended. letters has cardCodeChars bytes.
func (c *cardCodes) find(r *http.Request, letters string) (entryID string, err error) {
	address := c.clients.Of(r).Prefix()
	var tried []cardGroup
	for position, group := range splitCardCode(letters) {
		try := cardGroup{address: address, position: position, letters: group}
		if err := c.tries.Take(try); err != nil {
			return "", err
		}
		tried = append(tried, try)
	}
	entryID = c.lookUp(letters)
	if entryID == "" {
		return "", problem.New(problem.CardCode, "")
	}
	for _, try := range tried {
		c.tries.Refund(try)
	}
	return entryID, nil
}

// lookUp returns the ID of the invite with a code, or "". It reads only memory, so wrong codes cost the store nothing.
// A node hears of another node's invites within a second, which is sooner than anybody types their code.
func (c *cardCodes) lookUp(letters string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var newIDs []string
	newIDs, c.next = c.invites.IDsFrom(c.next)
	for _, id := range newIDs {
		c.entryOf[c.signer.cardLetters(id)] = id
	}
	return c.entryOf[letters]
}
