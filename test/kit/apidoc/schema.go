package apidoc

import (
	"bytes"
	"encoding/json"
	"net/url"
	"sync"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/santhosh-tekuri/jsonschema/v6"
)

// validators has a function for each schema of the loaded documents, which compiles it once.
// Package openapi3 would compile the schema for each value, and that takes longer than most requests.
var validators sync.Map // *openapi3.Schema -> func() (*jsonschema.Schema, error)

// addValidators adds the schemas of a document to validators.
func addValidators(doc *openapi3.T) error {
	const name = "openapi.json"
	data, err := json.Marshal(doc)
	if err != nil {
		return err
	}
	resource, err := jsonschema.UnmarshalJSON(bytes.NewReader(data))
	if err != nil {
		return err
	}
	var mu sync.Mutex // guards compiler
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource(name, resource); err != nil {
		return err
	}
	return doc.WalkSchemas(func(pointer string, schema *openapi3.SchemaRef) error {
		validators.Store(schema.Value, sync.OnceValues(func() (*jsonschema.Schema, error) {
			mu.Lock()
			defer mu.Unlock()
			return compiler.Compile(name + (&url.URL{Fragment: pointer}).String())
		}))
		return nil
	})
}

// validate checks a decoded JSON value against a schema of a loaded document.
func validate(schema *openapi3.SchemaRef, value any) error {
	compile, _ := validators.Load(schema.Value)
	validator, err := compile.(func() (*jsonschema.Schema, error))()
	if err != nil {
		return err
	}
	return validator.Validate(value)
}
