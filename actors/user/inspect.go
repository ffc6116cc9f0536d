package user

import (
	"fmt"
)

// Check returns an error if the user has too many waiting requests, sessions or waiters. The simulation calls
// it after every step.
func (u *User) Check() error {
	waiters := 0
	if u.placing != nil {
		waiters = len(u.placing.waiters)
	}
	if len(u.waitingRequests) > waitingRequestsMax || len(u.sessions) > SessionsMax || waiters > waitersMax {
		return fmt.Errorf("%d waiting requests, %d sessions, %d retries",
			len(u.waitingRequests), len(u.sessions), waiters)
	}
	return nil
}
