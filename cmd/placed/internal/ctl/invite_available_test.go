package ctl

import (
	"testing"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/people"
)

func TestExpiredInvitesTakeNeitherNameNorRoom(t *testing.T) {
	existing := make([]client.Invitation, 3)
	existing[0].Name, existing[0].RevokedMs = "Ann", 1 // the next one has replaced it
	existing[1].Name, existing[1].ExpiresMs = "Ann", 2
	existing[2].Name, existing[2].Link = "Bob", "a link"
	for _, c := range []struct {
		count int
		name  string
		ok    bool
	}{{1, "Ann", true}, {1, "Bob", false}, {people.CountMax - 1, "Cy", true}, {people.CountMax, "Cy", false}} {
		if err := checkAvailable(c.count, []string{c.name}, existing); (err == nil) != c.ok {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
