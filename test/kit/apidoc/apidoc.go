// Package apidoc checks responses of a server against an OpenAPI 3.1 document: status, headers, media type and JSON schema. Tests of
// everything that answers over HTTP use it.
package apidoc

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

// Document is a loaded OpenAPI document. It is shared and must not be modified.
type Document struct{ *openapi3.T }

// loaded caches documents, since many tests load the same one.
var loaded sync.Map // path -> *Document

// Load reads and validates a document. It stops the test if that fails.
func Load(t testing.TB, path string) *Document {
	t.Helper()
	if doc, ok := loaded.Load(path); ok {
		return doc.(*Document)
	}
	loader := openapi3.NewLoader()
	doc, err := loader.LoadFromFile(path)
	if err == nil {
		err = doc.Validate(loader.Context)
	}
	if err == nil {
		err = addValidators(doc)
	}
	if err != nil {
		t.Fatalf("load %s: %v", path, err)
	}
	d := &Document{doc}
	loaded.Store(path, d)
	return d
}

// Operation returns the operation for an http.ServeMux pattern such as "GET /path", or nil if it is not documented.
func (d *Document) Operation(pattern string) *openapi3.Operation {
	method, path, _ := strings.Cut(pattern, " ")
	item := d.Paths.Value(strings.TrimSuffix(path, "{$}"))
	if item == nil {
		return nil
	}
	return item.GetOperation(method)
}

// CheckResponse validates a response against its operation.
func CheckResponse(operation *openapi3.Operation, res *http.Response, body []byte) error {
	documented := operation.Responses.Status(res.StatusCode)
	if documented == nil {
		documented = operation.Responses.Default()
		if res.StatusCode < 400 || documented == nil {
			return fmt.Errorf("status %d", res.StatusCode)
		}
	}
	for name, header := range documented.Value.Headers {
		value := res.Header.Get(name)
		if value == "" {
			if header.Value.Required {
				return fmt.Errorf("no header %s", name)
			}
			continue
		}
		if err := checkHeader(header.Value.Schema, value); err != nil {
			return fmt.Errorf("header %s: %w", name, err)
		}
	}
	if len(documented.Value.Content) == 0 {
		if len(body) > 0 {
			return errors.New("a body where none is documented")
		}
		return nil
	}
	kind, _, err := mime.ParseMediaType(res.Header.Get("Content-Type"))
	if err != nil {
		return fmt.Errorf("content type %q", res.Header.Get("Content-Type"))
	}
	media := documented.Value.Content[kind]
	if media == nil {
		return fmt.Errorf("content type %s", kind)
	}
	if media.Schema == nil || !strings.HasSuffix(kind, "json") {
		return nil // any text or bytes
	}
	if media.Schema.Value.Format != "binary" {
		return checkJSON(media.Schema, body)
	}
	lines := media.Schema.Value.ContentSchema // a stream of JSON lines is described as an array
	if lines == nil {
		return nil
	}
	for line := range bytes.Lines(body) {
		if err := checkJSON(lines.Value.Items, line); err != nil {
			return err
		}
	}
	return nil
}

// CheckRequest validates a JSON request body against its operation.
func CheckRequest(operation *openapi3.Operation, body []byte) error {
	if len(body) == 0 && !operation.RequestBody.Value.Required {
		return nil
	}
	return checkJSON(operation.RequestBody.Value.Content.Get("application/json").Schema, body)
}

// checkHeader validates a header as an integer if its schema says so, and otherwise as a string.
func checkHeader(schema *openapi3.SchemaRef, value string) error {
	if schema.Value.Type != nil && schema.Value.Type.Is("integer") {
		return checkJSON(schema, []byte(value))
	}
	return validate(schema, value)
}

func checkJSON(schema *openapi3.SchemaRef, body []byte) error {
	dec := json.NewDecoder(bytes.NewReader(body))
	var value any
	if err := dec.Decode(&value); err != nil {
		return err
	}
	if _, err := dec.Token(); err != io.EOF {
		return errors.New("something follows the JSON value")
	}
	return validate(schema, value)
}
