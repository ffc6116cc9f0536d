package auth

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// usersPerBrowserMax is how many users a browser remembers.
// Beyond that, it evicts the earliest one who is not banned, or else the earliest.
const usersPerBrowserMax = 8

// browserBans keeps a player from escaping a ban by signing out, before or after the ban.
//
// When a session cookie is deleted or replaced, another cookie keeps its user's ID. The browser gets no new identity
// while one of those users is banned. Links with a name still work, so the next pupil can use a shared computer.
// The cookie holds neither a token nor the ban. So it signs nobody in, and lifting the ban frees the browser at once.
type browserBans struct {
	cookie     stepCookie // user IDs, one on each line, the earliest first
	signer     *Signer
	identifier *Identifier
}

func newBrowserBans(cookies *Cookies, signer *Signer, identifier *Identifier) *browserBans {
	cookie := cookies.forStep(stepUsers)
	cookie.ttl = tokenTTL
	return &browserBans{cookie: cookie, signer: signer, identifier: identifier}
}

// check refuses a new identity to a browser that a banned user has used.
func (b *browserBans) check(r *http.Request) error {
	if slices.Contains(b.areBanned(r.Context(), b.users(r)), true) {
		return problem.New(problem.BrowserBanned, "")
	}
	return nil
}

// remember updates the cookie when a browser's user changes. next is the new user, or "" after a sign-out.
func (b *browserBans) remember(w http.ResponseWriter, r *http.Request, next board.UserID) {
	if b.sessionUser(r) != next {
		b.store(w, r, b.users(r))
	}
}

// forget updates the cookie when a user erases themselves. It keeps their ID only if they are banned.
func (b *browserBans) forget(w http.ResponseWriter, r *http.Request, erased Identity) {
	users := b.users(r)
	if !b.identifier.isBanned(r.Context(), erased) {
		users = withoutUser(users, erased.User)
	}
	b.store(w, r, users)
}

// store replaces the users in the cookie.
func (b *browserBans) store(w http.ResponseWriter, r *http.Request, users []string) {
	if b.identifier.mode.isExternal() {
		return // another system makes the identities, so nothing would read the cookie
	}
	if len(users) > usersPerBrowserMax { // a request adds at most one user
		firstUnbanned := slices.Index(b.areBanned(r.Context(), users), false)
		evicted := max(firstUnbanned, 0)
		users = slices.Delete(users, evicted, evicted+1)
	}
	if len(users) > 0 {
		b.cookie.Set(w, r, strings.Join(users, "\n"))
	} else if hasCookie(r, b.cookie.name) {
		b.cookie.Delete(w, r)
	}
}

// users returns the IDs of the browser's remembered users, followed by that of its current user.
func (b *browserBans) users(r *http.Request) []string {
	var users []string
	if remembered := b.cookie.Get(r); remembered != "" {
		users = strings.Split(remembered, "\n")
	}
	if current := b.sessionUser(r); current != "" {
		users = append(withoutUser(users, current), string(current))
	}
	return users
}

func withoutUser(users []string, user board.UserID) []string {
	return slices.DeleteFunc(users, func(other string) bool { return other == string(user) })
}

// areBanned reports for each user whether they are banned now. The lookups share one banTimeout.
func (b *browserBans) areBanned(ctx context.Context, users []string) []bool {
	ctx, cancel := context.WithTimeout(ctx, banTimeout)
	defer cancel()
	banned := make([]bool, len(users))
	for i, user := range users {
		banned[i] = b.identifier.isBanned(ctx, Identity{User: board.UserID(user)})
	}
	return banned
}

// sessionUser returns the user in the session cookie, or "".
// It does not ask the registry, because a ban outlasts an erasure and a new link.
func (b *browserBans) sessionUser(r *http.Request) board.UserID {
	token, _ := b.identifier.sessionToken(r)
	who, _ := b.signer.open(token, time.Now())
	return who.User
}
