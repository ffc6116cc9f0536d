package oauth

import (
	"testing"

	"github.com/placed-board/placed/test/contract"
)

// TestReleasedAccounts: operators' lists of account providers still load.
func TestReleasedAccounts(t *testing.T) {
	contract.Check(t, "../../../test/contract/testdata/accounts.txt", contract.JSONFields[Config]("a provider"))
}
