package cmdline

import (
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/cmd/placed/internal/parse"
)

// DecodeDuration is the kong.MapperFunc for all flags of type time.Duration.
func DecodeDuration(flag *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := flag.Scan.PopValueInto("duration", &text); err != nil {
		return err
	}
	d, err := parse.Duration(text)
	target.SetInt(int64(d))
	return err
}

// DecodeDecimal is the kong.MapperFunc for all flags of whole numbers. kong's own would read 0500 as octal, giving 320.
func DecodeDecimal(flag *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := flag.Scan.PopValueInto("number", &text); err != nil {
		return err
	}
	var err error
	if target.CanInt() {
		var n int64
		n, err = strconv.ParseInt(text, 10, target.Type().Bits())
		target.SetInt(n)
	} else {
		var n uint64
		n, err = strconv.ParseUint(text, 10, target.Type().Bits())
		target.SetUint(n)
	}
	if errors.Is(err, strconv.ErrRange) {
		return fmt.Errorf("%s is out of range", text)
	}
	if err != nil {
		return fmt.Errorf("%q is not a whole number: write it like 500", text)
	}
	return nil
}
