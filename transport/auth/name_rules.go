package auth

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/problem"
)

// nameRules decides how a name is spelled, and which names people may choose for themselves.
// Whether somebody else owns the name is for the registry to decide.
type nameRules struct {
	queryTimeout   time.Duration
	users          Users
	history        History
	board          Board
	blocklist      *blocklist.Filter
	registryErrors *RegistryErrors
	log            *slog.Logger
}

func newNameRules(cfg Config, deps Deps, registryErrors *RegistryErrors) *nameRules {
	return &nameRules{
		queryTimeout:   cfg.QueryTimeout,
		users:          deps.Users,
		history:        deps.History,
		board:          deps.Board,
		blocklist:      deps.Blocklist,
		registryErrors: registryErrors,
		log:            deps.Log,
	}
}

// resolve returns a name that a client has sent, normally in its canonical spelling.
// A user whom the board already knows by the given spelling keeps it, along with their cooldown and bans.
func (n *nameRules) resolve(ctx context.Context, given string) (board.Name, error) {
	canonical, nameErr := names.Choose(given)
	if nameErr == nil && string(canonical) == given {
		return canonical, nil
	}
	givenID, idErr := board.ParseUserID(given)
	if idErr == nil && !errors.Is(nameErr, names.ErrReserved) {
		known, err := n.isKnown(ctx, givenID)
		if err != nil {
			n.log.Warn("cannot look up a user", "err", err)
			return "", problem.Refusal(board.CodeStore, 0)
		}
		if known {
			return board.Name(givenID), nil
		}
	}
	if nameErr != nil {
		return "", nameProblem(nameErr)
	}
	return canonical, nil
}

// checkClaim refuses the names that people may not claim: blocked words, staff titles, and imported painters' names.
// known says whether the board has seen a user with this name as their ID.
func (n *nameRules) checkClaim(ctx context.Context, name board.Name) (known bool, err error) {
	if err := n.checkWords(ctx, name); err != nil {
		return false, err
	}
	known, err = n.isKnown(ctx, name.Short())
	switch {
	case err != nil:
		return false, n.registryErrors.forSignIn(err)
	case names.IsStaffTitle(name):
		return false, nameProblem(names.ErrReserved)
	case known && isLong(name): // it would show under the known user's name
		return false, problem.New(problem.NameTaken, "")
	case known && n.board.Settings().KeepNames:
		return true, n.checkNotImported(ctx, name.Short())
	}
	return known, nil
}

// checkUse refuses blocked words and titles of the staff to somebody who will only use a name.
// People may go on using a title that the board knows.
func (n *nameRules) checkUse(ctx context.Context, name board.Name) error {
	if err := n.checkWords(ctx, name); err != nil {
		return err
	}
	if !names.IsStaffTitle(name) {
		return nil
	}
	known, err := n.isKnown(ctx, name.Short())
	switch {
	case err != nil:
		return n.registryErrors.forSignIn(err)
	case !known:
		return nameProblem(names.ErrReserved)
	case isLong(name): // it would show under the known user's name
		return problem.New(problem.NameTaken, "")
	}
	return nil
}

// checkWords refuses a name with a blocked word.
func (n *nameRules) checkWords(ctx context.Context, name board.Name) error {
	ctx, cancel := context.WithTimeout(ctx, n.queryTimeout)
	defer cancel()
	return n.blocklist.Check(ctx, string(name))
}

// isKnown reports whether the board has ever seen a user.
func (n *nameRules) isKnown(ctx context.Context, user board.UserID) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, n.queryTimeout)
	defer cancel()
	return n.users.KnownUser(ctx, user)
}

func (n *nameRules) checkNotImported(ctx context.Context, user board.UserID) error {
	ctx, cancel := context.WithTimeout(ctx, n.queryTimeout)
	defer cancel()
	newest, _, err := n.history.UserHistory(ctx, user, board.HistoryQuery{Limit: 1, WithHidden: true})
	if err != nil {
		return n.registryErrors.forSignIn(err)
	}
	if len(newest) > 0 && newest[0].Kind == board.KindImport.String() {
		return problem.New(problem.NameTaken, "it belongs to a painter in the board's imported history")
	}
	return nil
}

// isLong reports whether a name is too long to be a user ID. Name.Short returns the part that fits.
func isLong(name board.Name) bool { return name.Long() != "" }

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

// bannedProblem refuses a new name to a banned player.
// The name would put their words on their tiles, or let them escape the ban.
func bannedProblem() error {
	refusal := problem.Refusal(board.CodeBanned, 0)
	refusal.Title = "You cannot choose a name while you are banned."
	return refusal
}

// PathName returns a user name from the path, without a trailing space. No real name ends in a space.
// Clients append one to the names ".", ".." and "/", as in "..%20". Otherwise browsers, proxies and http.ServeMux
// would treat them as path syntax.
func PathName(r *http.Request, segment string) string {
	return strings.TrimSuffix(r.PathValue(segment), " ")
}
