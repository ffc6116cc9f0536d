package auth

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/problem"
)

// Login signs the client in under a name of its choice and sets the cookie. The caller writes the response. A name that has an owner
// needs the owner's token, or the password or address with which a program has claimed it.
func (a *Authenticator) Login(w http.ResponseWriter, r *http.Request, text, password string) (SignedIn, error) {
	name, err := a.resolveName(r, text)
	if err != nil {
		return SignedIn{}, err
	}
	r = a.checkCaptchaOnce(r)
	who, err := a.takeName(r, name, password)
	if err != nil {
		return SignedIn{}, a.hideTakenName(r, err)
	}
	a.metrics.signIns[signInNamed].Inc()
	return a.issue(w, r, who), nil
}

// hideTakenName keeps strangers from testing which names a private board has. Those who may not join get the same refusal for every name.
func (a *Authenticator) hideTakenName(r *http.Request, err error) error {
	if !problem.Is(err, problem.NameTaken) || !a.deps.Board.Settings().Private {
		return err
	}
	if current, _ := a.visitor(r); current.User != "" {
		return err
	}
	_, refused := a.admit(r, "")
	return cmp.Or(refused, err)
}

// takeName returns the identity of a client that asks for a name.
func (a *Authenticator) takeName(r *http.Request, name board.Name, password string) (Identity, error) {
	current, err := a.visitor(r)
	if err != nil {
		return Identity{}, err
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	var owner board.NameEntry
	if current.entry != "" && current.Name == name {
		owner, err = a.deps.Registry.EntryOf(ctx, current.User, current.entry)
	} else {
		owner, err = a.deps.Registry.Owner(ctx, name)
	}
	willOwn := a.deps.Board.Settings().KeepNames && (password != "" || !a.isUnlimitedBot(r))
	renamedByStaff := current.Name == name && current.User != name.Short()
	switch {
	case storeFailed(err):
		return Identity{}, a.signInProblem(err)
	case err == nil && owner.ID == current.entry:
		return identityOf(owner), nil
	case err == nil && current.formerAnonymous != "" && owner.ID == a.claimID(current.formerAnonymous): // see wasReplaced; the answer was lost
		return a.claim(r, identityOf(owner), board.Claim{ID: owner.ID})
	case err == nil:
		return a.comeBack(r, current, Identity{User: owner.User, Name: name}, password)
	case !errors.Is(err, board.ErrEntryUnknown):
		return Identity{}, a.signInProblem(board.ErrNameTaken)
	case current.Name != name && a.isBanned(r, current):
		return Identity{}, errBannedName()
	case !willOwn && renamedByStaff: // the name has no owner, but is reserved for this user
		who, err := a.become(r, current, current.User, false)
		who.Name = name
		return who, err
	case willOwn || name.Long() != "": // a long name cannot be an ID, so it needs an owner
		return a.claimFreeName(r, current, name, password)
	}
	return a.useFreeName(r, current, name)
}

// comeBack signs in the owner of a name who has no valid token. They have a password or an address, or the answer to their claim was lost.
// Every attempt with a password counts against the sign-in quota, which bounds guessing.
func (a *Authenticator) comeBack(r *http.Request, current, owner Identity, password string) (Identity, error) {
	if password != "" {
		if err := a.deps.Clients.TakeSignIn(r); err != nil {
			return Identity{}, err
		}
	}
	who, err := a.claim(r, owner, a.proofs(r, current, owner.User, password))
	if password != "" && problem.Is(err, problem.NameTaken) {
		problem.From(err).Title = "That name is taken, and this is not its password. Check the password, or choose another name."
	}
	return who, err
}

// claimFreeName makes the client the owner of a name.
func (a *Authenticator) claimFreeName(r *http.Request, current Identity, name board.Name, password string) (Identity, error) {
	user, nameIsID := current.User, a.deps.Registry.NamesAreIDs()
	if keepsName := current.Name == name; !keepsName {
		known, err := a.checkChoice(r, name, true)
		switch {
		case err != nil:
			return Identity{}, err
		case known || nameIsID: // a known name has tiles, a cooldown or a ban
			user = name.Short()
		case current.Anonymous: // the visitor keeps their ID, and so their tiles, cooldown and ban
		case a.programAddress(r) != "" && name.Long() == "":
			user = name.Short()
		default: // derived, so that a retry finds its reservation
			user = names.GeneratedID(a.signer.derive("user", string(name)))
		}
	}
	// An anonymous visitor's name costs no sign-in quota, because a user can claim only one.
	who, err := a.claimAs(r, current, user, name, password, current.Anonymous && (user == current.User || nameIsID))
	// At the end of an upgrade, the client's own earlier try may have reserved the name for the other of its two possible IDs.
	switch taken := problem.Is(err, problem.NameTaken) && !problem.From(err).Similar; {
	case taken && nameIsID && !a.deps.Registry.NamesAreIDs():
		return a.claimFreeName(r, current, name, password)
	case taken && current.Anonymous && user == current.User && name.Long() == "":
		return a.claimAs(r, current, name.Short(), name, password, true)
	}
	return who, err
}

// claimAs makes the client a user, and that user the owner of a name. become explains freeFirstName.
func (a *Authenticator) claimAs(r *http.Request, current Identity, user board.UserID, name board.Name, password string, freeFirstName bool) (Identity, error) {
	who, err := a.become(r, current, user, freeFirstName)
	if err != nil {
		return Identity{}, err
	}
	who.Name = name
	return a.claim(r, who, a.proofs(r, current, user, password))
}

// useFreeName lets the client use a name without owning it. The name is then the user's ID.
func (a *Authenticator) useFreeName(r *http.Request, current Identity, name board.Name) (Identity, error) {
	ctx, cancel := a.readContext(r)
	defer cancel()
	if err := a.deps.Registry.CheckFree(ctx, name); err != nil {
		return Identity{}, a.signInProblem(err)
	}
	if current.Name != name { // people keep the name that they are using
		if _, err := a.checkChoice(r, name, false); err != nil {
			return Identity{}, err
		}
	}
	// The name becomes a second ID. Other nodes do not learn that, so one token could get a name at each of them.
	if current.Anonymous {
		if err := a.checkCaptcha(r); err != nil {
			return Identity{}, err
		}
	}
	// An anonymous visitor's first name costs no sign-in quota. replacedSet allows only one such name.
	who, err := a.become(r, current, name.Short(), current.Anonymous)
	if err == nil && current.Anonymous && !a.replaced.add(current.User) {
		return a.become(r, current, name.Short(), false) // a parallel request was faster
	}
	return who, err
}

// checkChoice refuses the names that guests may not pick for themselves: titles of the staff, and the names of imported painters.
// willOwn is false if the guest will only use the name, without owning it. Such guests may go on using a title that the board knows.
// For a claim, known says whether the board has seen a user with this name as their ID.
func (a *Authenticator) checkChoice(r *http.Request, name board.Name, willOwn bool) (known bool, err error) {
	title := names.IsStaffTitle(name)
	if willOwn || title {
		ctx, cancel := a.readContext(r)
		defer cancel()
		if known, err = a.deps.Users.KnownUser(ctx, name.Short()); err != nil {
			return false, a.signInProblem(err)
		}
	}
	switch {
	case title && (willOwn || !known):
		return false, nameProblem(names.ErrReserved)
	case known && name.Long() != "": // both would show under the same short form
		return false, problem.New(problem.NameTaken, "")
	case known && willOwn && a.deps.Board.Settings().KeepNames:
		return true, a.checkNotImported(r, name.Short())
	}
	return known, nil
}

func (a *Authenticator) checkNotImported(r *http.Request, user board.UserID) error {
	ctx, cancel := a.readContext(r)
	defer cancel()
	newest, _, err := a.deps.History.UserHistory(ctx, user, board.HistoryQuery{Limit: 1, WithHidden: true})
	if err != nil {
		return a.signInProblem(err)
	}
	if len(newest) > 0 && newest[0].Kind == board.KindImport.String() {
		return problem.New(problem.NameTaken, "it belongs to a painter in the board's imported history")
	}
	return nil
}

// become returns the identity of the user whom the client is from now on. It takes one sign-in from the network's quota, unless freeFirstName
// says that an anonymous visitor chooses a name. Such visitors and people who stay the same user are not admitted
// again, and their newcomers' wait does not start over. Everybody else is a newcomer.
func (a *Authenticator) become(r *http.Request, current Identity, user board.UserID, freeFirstName bool) (Identity, error) {
	stays := freeFirstName || current.User == user
	who := Identity{User: user, Name: board.Name(user), sinceMs: cmp.Or(current.sinceMs, time.Now().UnixMilli()), waitMs: current.waitMs}
	var err error
	if !stays {
		who, err = a.admit(r, user)
	}
	if err == nil && !freeFirstName {
		err = a.deps.Clients.TakeSignIn(r)
	}
	return who, err
}

// claim records who as the owner of their name.
func (a *Authenticator) claim(r *http.Request, who Identity, c board.Claim) (Identity, error) {
	ctx, cancel := a.readContext(r)
	defer cancel()
	c.User, c.Name, c.SinceMs, c.WaitMs = who.User, board.UserID(who.Name), who.sinceMs, who.waitMs
	entry, err := a.deps.Registry.ClaimName(ctx, c)
	if err != nil {
		return Identity{}, a.signInProblem(err)
	}
	return identityOf(entry), nil
}

// nameProblem converts an error from package names to a problem.
func nameProblem(err error) error {
	if errors.Is(err, names.ErrReserved) {
		return problem.New(problem.Reserved, "")
	}
	return problem.New(problem.UserName, err.Error())
}

// isBadName reports whether an error comes from nameProblem.
func isBadName(err error) bool {
	return problem.Is(err, problem.Reserved) || problem.Is(err, problem.UserName)
}

// resolveName returns a name that a client has sent, normally in its canonical spelling.
// A user whom the board already knows by the given spelling keeps it, along with their cooldown and bans.
func (a *Authenticator) resolveName(r *http.Request, text string) (board.Name, error) {
	name, err := names.Choose(text)
	if err == nil && string(name) == text {
		return name, nil
	}
	if exact, parseErr := board.ParseUserID(text); parseErr == nil && !errors.Is(err, names.ErrReserved) {
		ctx, cancel := a.readContext(r)
		defer cancel()
		known, readErr := a.deps.Users.KnownUser(ctx, exact)
		if readErr != nil {
			a.deps.Log.Warn("cannot look up a user", "err", readErr)
			return "", problem.Refusal(board.CodeStore, 0)
		}
		if known {
			return board.Name(exact), nil
		}
	}
	if err != nil {
		return "", nameProblem(err)
	}
	return name, nil
}
