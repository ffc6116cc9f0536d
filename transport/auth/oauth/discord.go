package oauth

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"time"

	"golang.org/x/oauth2"
)

// This file has the requirements that keep throwaway Discord accounts out.

// accountAgeDaysMax bounds Config.MinAccountAgeDays. A larger value is refused, because it is probably in another unit.
const accountAgeDaysMax = 3650

// Facts of Discord's API.
const (
	// An ID (a snowflake) is a 64-bit number.
	// Above its lowest snowflakeTimeShift bits, it counts the milliseconds since snowflakeEpochMs.
	snowflakeTimeShift = 22
	snowflakeEpochMs   = 1_420_070_400_000

	// memberScope allows asking about one server. The scope "guilds" would list all of a person's servers.
	memberScope = "guilds.members.read"

	memberFlagGuest   = 1 << 4 // was invited to one voice channel only
	codeUnknownServer = 10004  // also the answer if the server exists, but the person is not in it
	codeUnknownMember = 10007
)

var validServerID = regexp.MustCompile(`^[1-9]\d{16,19}$`)

// ErrNotMember says that a person is not a full member of the required Discord server.
var ErrNotMember = errors.New("not a member of the Discord server")

// TooNewError says that a Discord account is younger than required.
type TooNewError struct{ MinDays int }

// Error implements error.
func (e *TooNewError) Error() string {
	return fmt.Sprintf("the Discord account is less than %d days old", e.MinDays)
}

// completeRequirements checks the requirements, and adds the scope that they need.
func (c *Config) completeRequirements() error {
	switch {
	case c.Provider != "discord" && (c.MinAccountAgeDays != 0 || c.ServerID != ""):
		return errors.New("min_account_age_days and server_id are only for the provider discord")
	case c.MinAccountAgeDays < 0 || c.MinAccountAgeDays > accountAgeDaysMax:
		return fmt.Errorf("min_account_age_days must be 0 to %d, but is %d", accountAgeDaysMax, c.MinAccountAgeDays)
	case c.ServerID != "" && !validServerID.MatchString(c.ServerID):
		return fmt.Errorf("server_id must have 17 to 20 digits, but is %.40q: "+
			"in Discord's Developer Mode, right-click the server and choose Copy Server ID", c.ServerID)
	case c.ServerID != "" && !slices.Contains(c.Scopes, memberScope):
		c.Scopes = slices.Concat(c.Scopes, []string{memberScope})
	}
	return nil
}

// checkAge returns a *TooNewError if the account with this ID is younger than required.
func (p *Provider) checkAge(id string) error {
	if p.cfg.MinAccountAgeDays == 0 {
		return nil
	}
	snowflake, err := strconv.ParseUint(id, 10, 64)
	if err != nil {
		return fmt.Errorf("read the age of the account: %w", err)
	}
	created := time.UnixMilli(int64(snowflake>>snowflakeTimeShift) + snowflakeEpochMs)
	if time.Since(created) < time.Duration(p.cfg.MinAccountAgeDays)*24*time.Hour {
		return &TooNewError{MinDays: p.cfg.MinAccountAgeDays}
	}
	return nil
}

// checkMembership returns ErrNotMember only if Discord says so.
// If Discord gives no clear answer, it returns another error.
func (p *Provider) checkMembership(ctx context.Context, token *oauth2.Token) error {
	if p.cfg.ServerID == "" {
		return nil
	}
	var answer struct {
		Code    int      `json:"code"`    // of an error
		Roles   []string `json:"roles"`   // every member has the list, though it may be empty
		Pending bool     `json:"pending"` // has not accepted the server's rules yet
		Flags   int      `json:"flags"`
	}
	address := p.cfg.UserURL + "/guilds/" + p.cfg.ServerID + "/member"
	status, err := p.get(ctx, token, address, &answer, http.StatusOK, http.StatusNotFound)
	isOutsider := answer.Code == codeUnknownServer || answer.Code == codeUnknownMember
	isGuest := answer.Flags&memberFlagGuest != 0
	switch {
	case err != nil:
		return fmt.Errorf("fetch the membership: %w", err)
	case isOutsider || isGuest || answer.Pending:
		return ErrNotMember
	case status != http.StatusOK || answer.Roles == nil:
		return fmt.Errorf("fetch the membership: status %d without a member, code %d", status, answer.Code)
	}
	return nil
}
