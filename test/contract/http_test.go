package contract

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/placed-board/placed/test/kit/apidoc"
)

// TestReleasedHTTPFields: programs that speak HTTP can still send the same parameters and fields, and find the same fields in the answers.
// It reads docs/openapi.yaml. The tests of transport/ check that real answers match that document.
func TestReleasedHTTPFields(t *testing.T) {
	document := apidoc.Load(t, "../../docs/openapi.yaml")
	var lines []string
	for path, item := range document.Paths.Map() {
		for method, operation := range item.Operations() {
			route := method + " " + path
			for _, p := range slices.Concat(item.Parameters, operation.Parameters) {
				lines = append(lines, parameterLines(route, p.Value)...)
			}
			if operation.RequestBody != nil {
				lines = append(lines, contentLines(route+" takes", operation.RequestBody.Value.Content)...)
			}
			for status, response := range operation.Responses.Map() {
				if status != "default" { // that is always a problem
					lines = append(lines, responseLines(route+" answers ", status, response.Value)...)
				}
			}
		}
	}
	schemas := document.Components.Schemas
	lines = append(lines, fieldLines("a problem", "", schemas["Problem"].Value)...)
	lines = append(lines, fieldLines("an event of the stream", "", schemas["HistoryItem"].Value)...)
	Check(t, "testdata/http.txt", lines)
}

// parameterLines returns a parameter, and the values that it must take.
func parameterLines(route string, p *openapi3.Parameter) []string {
	line := fmt.Sprintf("%s takes %s in the %s", route, p.Name, p.In)
	if p.Schema == nil {
		return []string{line}
	}
	return append(valueLines(line, p.Schema.Value), line)
}

// responseLines returns the status of a response with its headers. A successful one also has its body.
func responseLines(prefix, status string, response *openapi3.Response) []string {
	prefix += status
	lines := []string{prefix}
	for name := range response.Headers {
		lines = append(lines, prefix+" with the header "+name)
	}
	if strings.HasPrefix(status, "2") {
		lines = append(lines, contentLines(prefix, response.Content)...)
	}
	return lines
}

// valueLines returns a line for each value of an enumeration.
func valueLines(prefix string, schema *openapi3.Schema) (lines []string) {
	for _, value := range schema.Enum {
		lines = append(lines, fmt.Sprintf("%s, such as %#v", prefix, value))
	}
	return lines
}

// contentLines returns the media types of a body, and its fields.
func contentLines(prefix string, content openapi3.Content) (lines []string) {
	for mediaType, body := range content {
		lines = append(lines, prefix+" "+mediaType)
		if body.Schema == nil {
			continue
		}
		schema := body.Schema.Value
		if schema.ContentSchema != nil { // lines of JSON, described as a list
			schema = schema.ContentSchema.Value.Items.Value
		}
		lines = append(lines, fieldLines(prefix, "", schema)...)
	}
	return lines
}

// fieldLines returns every field below a schema, with its type and its possible values. [] is each element of a list.
func fieldLines(prefix, path string, schema *openapi3.Schema) (lines []string) {
	if path != "" {
		for _, kind := range schema.Type.Slice() {
			lines = append(lines, prefix+": "+path+" "+kind)
		}
		lines = append(lines, valueLines(prefix+": "+path, schema)...)
	}
	for name, field := range schema.Properties {
		lines = append(lines, fieldLines(prefix, path+"."+name, field.Value)...)
	}
	if schema.Items != nil {
		lines = append(lines, fieldLines(prefix, path+"[]", schema.Items.Value)...)
	}
	for _, part := range slices.Concat(schema.AllOf, schema.OneOf, schema.AnyOf) {
		lines = append(lines, fieldLines(prefix, path, part.Value)...)
	}
	return lines
}
