package site

import (
	"testing"

	"github.com/placed-board/placed/test/contract"
)

// TestReleasedTotals: programs that read the totals of a finished event still find their fields.
func TestReleasedTotals(t *testing.T) {
	contract.Check(t, "../../../test/contract/testdata/totals.txt", contract.JSONFields[totals]("totals.json"))
}
