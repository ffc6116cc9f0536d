package terminal

import (
	"context"
	"io"
	"net/url"
	"strings"
	"testing"
)

// An operator who takes an unanswered change for failed is surprised when it takes effect.
func TestUnansweredChangeMayStillHappen(t *testing.T) {
	for _, cause := range []error{context.DeadlineExceeded, context.Canceled, io.EOF} {
		for op, mayHappen := range map[string]bool{"Get": false, "Post": true, "Put": true, "Delete": true} {
			got := ErrorText(&url.Error{Op: op, URL: "http://localhost:8081/admin/v1/settings", Err: cause})
			if strings.Contains(got, "may still happen") != mayHappen || mayHappen && strings.Contains(got, "raise") {
				t.Errorf("%s, %v: got %q", op, cause, got)
			}
		}
	}
}
