package board

// Role says what somebody may do besides placing tiles.
type Role string

// The roles. A host may do everything that a moderator may.
const (
	RoleNone      Role = ""
	RoleModerator Role = "moderator"
	RoleHost      Role = "host"
)

// Valid reports whether r is one of the roles above.
func (r Role) Valid() bool { return r == RoleNone || r == RoleModerator || r == RoleHost }

// Includes reports whether r has all the permissions of the needed role.
func (r Role) Includes(needed Role) bool {
	return needed == RoleNone || r == needed || r == RoleHost && needed == RoleModerator
}

// RoleRequest gives a name a role, or removes its role.
//
// An impostor could have taken the name of a future moderator. So if the name is in use and gets its first role, the request must say
// who is meant: it must set Existing or NewLink.
type RoleRequest struct {
	Name      UserID `json:"name"` // may be as long as a Name
	Role      Role   `json:"role"`
	Existing  bool   `json:"existing,omitempty"`   // the person who has the name now gets the role
	NewLink   bool   `json:"new_link,omitempty"`   // issue a new sign-in link for the name; revoke the old link and its sign-ins
	ExpiresMs int64  `json:"expires_ms,omitempty"` // when the new link expires, in Unix milliseconds; 0: never
	By        string `json:"by,omitempty"`
	Why       string `json:"why,omitempty"`
}
