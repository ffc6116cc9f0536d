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

// Includes reports whether r may do everything that needed may.
func (r Role) Includes(needed Role) bool {
	return needed == RoleNone || r == needed || r == RoleHost && needed == RoleModerator
}

// RoleRequest gives a name a role, or removes its role.
//
// Anybody may have taken the name of a future moderator. So a name that is in use gets its first role only with Existing or NewLink.
type RoleRequest struct {
	Name      UserID `json:"name"`
	Role      Role   `json:"role"`
	Existing  bool   `json:"existing,omitempty"`   // the person who has the name now gets the role
	NewLink   bool   `json:"new_link,omitempty"`   // a new link gets the name and the role; the old link and its sign-ins end
	ExpiresMs int64  `json:"expires_ms,omitempty"` // when a new link ends, in Unix milliseconds; 0: never
	By        string `json:"by,omitempty"`
	Why       string `json:"why,omitempty"`
}
