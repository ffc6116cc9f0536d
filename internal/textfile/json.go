package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// ExplainJSON adds the line to a syntax error in text, and names the common mistakes. It returns other errors unchanged.
func ExplainJSON(text []byte, err error) error {
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	if !ok || syntax.Offset < 1 || syntax.Offset > int64(len(text)) {
		return err
	}
	before, rest := text[:syntax.Offset-1], text[syntax.Offset-1:]
	switch found := bytes.Runes(rest)[0]; found {
	case ']', '}':
		if bytes.HasSuffix(bytes.TrimSpace(before), []byte(",")) {
			err = fmt.Errorf("JSON allows no comma before %c: remove it", found)
		}
	case '/', '#':
		err = errors.New("JSON allows no comments, and text needs double quotes")
	case '`':
		err = errors.New("this is a Markdown code block: remove the lines with ```")
	case '\'', '“', '”', '„':
		err = fmt.Errorf(`JSON needs straight double quotes: replace %c with "`, found)
	}
	return fmt.Errorf("line %d: %w", 1+bytes.Count(before, []byte("\n")), err)
}
