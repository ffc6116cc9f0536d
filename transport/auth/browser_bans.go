package auth

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// bannedPerBrowserMax is how many banned users a browser remembers. Beyond that, it forgets the earliest.
const bannedPerBrowserMax = 8

// browserBans keeps a banned player from getting a new identity by signing out.
//
// When a banned user's session cookie is deleted or replaced, another cookie keeps their ID. The browser then gets
// no new identity while that user is banned. Links still work, so the next pupil can use a shared computer.
// The cookie holds neither a token nor the ban. So it signs nobody in, and lifting the ban frees the browser at once.
type browserBans struct {
	cookie     stepCookie // user IDs, one on each line
	signer     *Signer
	identifier *Identifier
}

func newBrowserBans(cookies *Cookies, signer *Signer, identifier *Identifier) *browserBans {
	cookie := cookies.forStep(stepBanned)
	cookie.ttl = tokenTTL
	return &browserBans{cookie: cookie, signer: signer, identifier: identifier}
}

// check refuses a newcomer whose browser a banned user has used.
func (b *browserBans) check(r *http.Request) error {
	if len(b.bannedUsers(r)) > 0 {
		return problem.New(problem.BrowserBanned, "")
	}
	return nil
}

// remember updates the cookie when a browser's user changes. next is the new user, or "" after a sign-out.
func (b *browserBans) remember(w http.ResponseWriter, r *http.Request, next board.UserID) {
	if b.sessionUser(r) == next {
		return
	}
	banned := b.bannedUsers(r)
	if len(banned) > 0 {
		newest := banned[max(len(banned)-bannedPerBrowserMax, 0):]
		b.cookie.Set(w, r, strings.Join(newest, "\n"))
	} else if hasCookie(r, b.cookie.name) {
		b.cookie.Delete(w, r)
	}
}

// bannedUsers returns the IDs of the browser's remembered and current users who are banned now.
func (b *browserBans) bannedUsers(r *http.Request) []string {
	users := strings.Split(b.cookie.Get(r), "\n")
	if current := string(b.sessionUser(r)); !slices.Contains(users, current) {
		users = append(users, current)
	}
	return slices.DeleteFunc(users, func(user string) bool {
		return !b.identifier.isBanned(r.Context(), Identity{User: board.UserID(user)})
	})
}

// sessionUser returns the user in the session cookie, or "".
// It does not ask the registry, because a ban outlasts an erasure and a new link.
func (b *browserBans) sessionUser(r *http.Request) board.UserID {
	token, _ := b.identifier.sessionToken(r)
	who, _ := b.signer.open(token, time.Now())
	return who.User
}
