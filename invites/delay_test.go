package invites

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// TestRoleIsGoneWithinASecond uses a fake clock, so a busy machine does not affect the result.
func TestRoleIsGoneWithinASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		core := mem.NewCore()
		a, b := openInMode(t, core, "open"), openInMode(t, core, "open")
		setRole(t, b, board.RoleRequest{Name: "Ada", Role: board.RoleModerator}, nil)
		setRole(t, a, board.RoleRequest{Name: "Ada"}, nil)
		<-time.After(time.Second)
		if role := b.RoleOf("Ada"); role != board.RoleNone {
			t.Errorf("after a second, Ada is still a %s on the other node", role)
		}
	})
}
