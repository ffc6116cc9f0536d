package accounts

import (
	"net/url"
	"strconv"
)

// Outcome says how a visit to a provider has ended. It is the fragment of the page's address to which the browser
// returns, and the page puts it into words.
type Outcome string

// The outcomes that Deps.SignIn may return, besides AskForName.
const (
	Done    Outcome = "#sign-in=done" // the page goes on to the address from which the sign-in began
	Busy    Outcome = "#sign-in=busy"
	Revoked Outcome = "#sign-in=revoked"
)

// The outcomes without a verified account.
const (
	denied         Outcome = "#sign-in=denied"  // the person said no at the provider
	expired        Outcome = "#sign-in=expired" // or the sign-in began in another browser
	providerFailed Outcome = "#sign-in=away"
	personLimited  Outcome = "#sign-in=limited"  // the person's own rate limit at the provider is used up
	notMember      Outcome = "#sign-in=outsider" // of the required Discord server
)

// AskForName is the outcome for a new account. The page asks for a name, and proposes this one.
func AskForName(proposal string) Outcome { return Outcome("#name=" + url.QueryEscape(proposal)) }

// tooNew is the outcome for an account that is younger than the board requires.
func tooNew(minDays int) Outcome { return Outcome("#sign-in=new&days=" + strconv.Itoa(minDays)) }
