package signin

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Me is the answer to GET /api/v1/me.
type Me struct {
	// User is the caller's name, cut to board.UserBytesMax bytes. It is empty if they are not signed in.
	User board.UserID `json:"user"`
	// Identity stays the same when the caller is renamed, and differs between users.
	Identity string `json:"identity,omitempty"`
	// DisplayName is the whole name, if User is only its beginning.
	DisplayName board.Name  `json:"display_name,omitempty"`
	Anonymous   bool        `json:"anonymous"`
	Role        board.Role  `json:"role,omitempty"`
	Turn        uint64      `json:"turn,omitempty"`
	WaitMs      int64       `json:"wait_ms"`
	Turns       board.Turns `json:"turns,omitzero"` // only on a board that saves turns
	// BannedUntilMs is the end of a ban in Unix milliseconds, or board.BannedForever.
	BannedUntilMs int64  `json:"banned_until_ms,omitempty"`
	Reason        string `json:"reason,omitempty"` // of the ban, if the moderators gave one
}

// GetMe answers GET /api/v1/me with who the caller is, and when they may place.
func (a *API) GetMe(w http.ResponseWriter, r *http.Request) error {
	who, err := a.deps.Auth.Identifier.Identify(r)
	if err != nil {
		a.deps.Auth.Issuer.DropBadCookie(w, r, who, err)
		return err
	}
	if who.User == "" {
		return httpjson.Write(w, http.StatusOK, Me{})
	}
	a.deps.Auth.Cookies.SetHint(w, r) // a cookie that tells scripts that there is a session cookie
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	status, err := a.deps.PlayerStatus(ctx, who.User, a.deps.Auth.Player(r, who).Facts())
	if err != nil {
		return problem.Store(err)
	}
	return httpjson.Write(w, http.StatusOK, Me{
		User:          who.Name.Short(),
		Identity:      identityOf(who.User),
		DisplayName:   who.Name.Long(),
		Anonymous:     who.Anonymous,
		Role:          who.Role,
		Turn:          status.Turn,
		WaitMs:        status.WaitMs,
		Turns:         status.Turns,
		BannedUntilMs: status.BannedUntil,
		Reason:        status.BanReason,
	})
}

// identityOf returns a hash of a user's ID, because the ID itself never leaves the nodes.
func identityOf(user board.UserID) string {
	sum := sha256.Sum256([]byte(user))
	return hex.EncodeToString(sum[:8])
}
