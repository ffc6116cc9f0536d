package board

import "fmt"

// Ban records the latest time that a user was banned or unbanned.
type Ban struct {
	User    UserID `json:"user"`
	UntilMs int64  `json:"until_ms"`         // Unix milliseconds; 0: lifted; BannedForever: permanent
	By      UserID `json:"by"`               // "" if the stored ban does not say
	Why     string `json:"why"`              // the moderators' own note
	Reason  string `json:"reason,omitempty"` // what the banned user reads
	AtMs    int64  `json:"at_ms"`
}

// SameTerms reports whether two bans differ at most in the time at which they were made.
func (b *Ban) SameTerms(other Ban) bool {
	other.AtMs = b.AtMs
	return *b == other
}

// BannedForever is the end time of a permanent ban.
const BannedForever int64 = 1<<53 - 1

// CheckTexts returns an error if Why and Reason are too long. They are stored together in WhyBytesMax bytes, with a separator byte.
func (b *Ban) CheckTexts() error {
	n, limit := len(b.Why), WhyBytesMax
	if b.Reason != "" {
		n += len(b.Reason)
		limit-- // the separator
	}
	if n > limit {
		return fmt.Errorf("the reason and the note (why) have %d bytes together, %d too many: shorten them", n, n-limit)
	}
	return nil
}
