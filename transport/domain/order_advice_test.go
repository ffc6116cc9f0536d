package domain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mholt/acmez/v3/acme"
)

// The operator needs the advice whether the authority refuses a request, or marks the order as invalid.
func TestAdviceForAFailedOrder(t *testing.T) {
	problem := acme.Problem{Type: acme.ProblemTypeDNS}
	for _, cause := range []error{problem, &problem} {
		advice := explainOrder(fmt.Errorf("order: %w", cause))
		if !strings.Contains(advice, "Check its records") {
			t.Errorf("%T: got %q", cause, advice)
		}
	}
}
