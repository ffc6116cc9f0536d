package measure

import "errors"

// Cause returns the text of the innermost error. It lacks the ports that wrappers add, so equal failures are equal.
func Cause(err error) string {
	for errors.Unwrap(err) != nil {
		err = errors.Unwrap(err)
	}
	return err.Error()
}
