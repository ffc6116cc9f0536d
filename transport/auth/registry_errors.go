package auth

import (
	"cmp"
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/transport/problem"
)

// storeFailed reports whether a lookup has failed, rather than found no valid entry.
func storeFailed(err error) bool { return err != nil && !isInvalidEntry(err) }

// isInvalidEntry reports whether the error says that there is no valid entry.
func isInvalidEntry(err error) bool {
	return errors.Is(err, board.ErrEntryUnknown) || errors.Is(err, board.ErrEntryRevoked) || errors.Is(err, board.ErrEntryExpired)
}

// RegistryError returns the problem for a request that the registry of names refused. It returns other errors as they are.
func (a *Authenticator) RegistryError(err error) error { return cmp.Or(a.refusal(err), err) }

// ownChangeProblem is RegistryError for players, who must not learn the addresses of the nodes.
func (a *Authenticator) ownChangeProblem(err error) error {
	if errors.Is(err, feature.ErrWaiting) {
		return problem.Upgrading()
	}
	return a.RegistryError(err)
}

// signInProblem returns what somebody who signs in is told about an error of the registry of names.
func (a *Authenticator) signInProblem(err error) error {
	if errors.Is(err, board.ErrNameTaken) && !errors.Is(err, board.ErrNameSimilar) {
		return problem.New(problem.NameTaken, "") // the name may be a former one, which no public answer shows
	}
	if errors.Is(err, feature.ErrWaiting) {
		return problem.New(problem.Refused, "the board is being upgraded. Choose a shorter name, or try again later")
	}
	if refusal := a.refusal(err); refusal != nil {
		return refusal
	}
	if errors.Is(err, board.ErrUnknown) {
		return problem.New(problem.ChangeUnknown, "sign in again with the same name")
	}
	a.deps.Log.Warn("a sign-in failed in the store", "err", err)
	failed := problem.Refusal(board.CodeStore, 0)
	failed.Title = "The board cannot save names at the moment. Try again soon."
	return failed
}

// refusal returns the problem for a request that the registry of names refused, or nil if the store failed.
func (a *Authenticator) refusal(err error) error {
	switch {
	case isInvalidEntry(err):
		a.metrics.tokens[tokenRevoked].Inc()
		return problem.New(problem.Invite, err.Error())
	case errors.Is(err, board.ErrNameNeeded):
		return problem.New(problem.InviteName, "")
	case errors.Is(err, board.ErrNameSimilar):
		similar := problem.New(problem.NameTaken, problem.DetailOf(err, board.ErrNameSimilar))
		similar.Title, similar.Similar = "That name looks too much like somebody else's: choose another one.", true
		return similar
	case errors.Is(err, board.ErrNameTaken):
		return problem.New(problem.NameTaken, problem.DetailOf(err, board.ErrNameTaken))
	case errors.Is(err, board.ErrRegistryFull):
		a.deps.Log.Warn("an invite was refused", "err", err)
		return problem.New(problem.Refused, err.Error())
	case errors.Is(err, board.ErrRegistryBusy):
		return problem.Refusal(board.CodeBusy, 0)
	case errors.Is(err, board.ErrRefused):
		return problem.From(err)
	}
	return nil
}
