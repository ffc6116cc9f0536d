package transport

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/docs"
	"github.com/placed-board/placed/test/kit/apidoc"
	"github.com/placed-board/placed/transport/problem"
)

func openAPI(t testing.TB) *apidoc.Document {
	t.Helper()
	return apidoc.Load(t, "../docs/openapi.yaml")
}

// TestOpenAPIHasEveryRoute compares the document with the routes of both listeners.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	s := newHarness(t, func(cfg *Config) { cfg.PublicMetrics = true }, nil)
	doc := openAPI(t)
	patterns := slices.Concat(s.patternsOf(s.publicMux), s.patternsOf(s.adminMux))
	for _, pattern := range patterns {
		if doc.Operation(pattern) == nil {
			t.Errorf("%q is served and not in docs/openapi.yaml: describe it there", pattern)
		}
	}
	for path, item := range doc.Paths.Map() {
		for method := range item.Operations() {
			pattern := method + " " + path
			of2017 := slices.Contains(item.GetOperation(method).Tags, "2017") // checked by the tests of place2017
			if !of2017 && !slices.Contains(patterns, pattern) && !slices.Contains(patterns, pattern+"{$}") {
				t.Errorf("%q is in docs/openapi.yaml and not served", pattern)
			}
			if own := strings.HasPrefix(path, "/admin/") || strings.HasPrefix(path, "/debug/"); own != (len(item.Servers) > 0) {
				t.Errorf("%q: only the operators' listener has a server of its own", pattern)
			}
		}
	}
	if len(patterns) < 25 {
		t.Errorf("%d routes are known", len(patterns))
	}
}

// Client generators cannot follow a reference into a component, and drop binary bodies that have no schema.
// They take an object without properties for an empty one, unless it has additionalProperties.
func TestOpenAPISuitsGenerators(t *testing.T) {
	unsuitable := regexp.MustCompile(`"#/(paths/|components/\w+/\w+/).*|(image/\w+|octet-stream): \{\}|\{type: object(\}|, description: [^{]*\n)`)
	for _, text := range unsuitable.FindAllString(docs.OpenAPI, -1) {
		t.Errorf("docs/openapi.yaml has %s: use a named schema", text)
	}
}

// Generators for typed languages give an integer 32 bits unless it has a format. Unix milliseconds need more.
func TestOpenAPITimesHave64Bits(t *testing.T) {
	times := regexp.MustCompile(`(\w+_ms:|name: \w+_ms,.* schema:) \{type: integer[^}]*`)
	for _, text := range times.FindAllString(docs.OpenAPI, -1) {
		if !strings.Contains(text, "format: int64") {
			t.Errorf("docs/openapi.yaml has %s: add format: int64", text)
		}
	}
}

func TestOpenAPIIsServedWithTheNodesAddresses(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.BasePath, cfg.PublicURL = "/board", "https://example.org/board" })
	public := string(h.do("GET", "/board/api/v1/openapi.yaml", "").body)
	if !strings.Contains(public, `- {url: "/board",`) {
		t.Errorf("the public description lacks the base path: %.100s", public)
	}
	admin := string(h.admin("GET", "/admin/v1/openapi.yaml", "").body)
	if !strings.Contains(admin, `- {url: "https://example.org/board",`) || !strings.Contains(admin, `servers: [{url: "/"}]`) {
		t.Errorf("the operators' description lacks a listener's address: %.100s", admin)
	}
}

// A setting that the document lacks would be missing from the page's types, and programs that check answers would reject it.
func TestOpenAPIHasEverySetting(t *testing.T) {
	for _, field := range board.SettingFields {
		for name, want := range map[string]bool{"SettingsRecord": true, "SettingsPatch": true, "Settings": !field.Private} {
			if _, has := openAPI(t).Components.Schemas[name].Value.Properties[field.Name]; has != want {
				t.Errorf("the schema %s in docs/openapi.yaml has %s: %v, want %v", name, field.Name, has, want)
			}
		}
	}
}

// TestOpenAPIKnowsEveryProblem compares the problem codes with those in the document.
func TestOpenAPIKnowsEveryProblem(t *testing.T) {
	var documented []string
	for _, code := range openAPI(t).Components.Schemas["ProblemCode"].Value.Enum {
		documented = append(documented, code.(string))
	}
	codes := problem.Codes()
	slices.Sort(codes)
	slices.Sort(documented)
	if !slices.Equal(codes, documented) {
		t.Errorf("the problem codes are\n[%s], docs/openapi.yaml has\n[%s]", strings.Join(codes, ", "), strings.Join(documented, ", "))
	}
}

// TestOpenAPINoticesDrift checks that responses that differ from the document are detected.
func TestOpenAPINoticesDrift(t *testing.T) {
	h := start(t, nil)
	good := h.do("GET", "/api/v1/tiles/1/2", "")
	operation := openAPI(t).Operation("GET /api/v1/tiles/{x}/{y}")
	for name, change := range map[string]func(res *http.Response) []byte{
		"another media type":     func(res *http.Response) []byte { res.Header.Set("Content-Type", "text/plain"); return good.body },
		"another cache control":  func(res *http.Response) []byte { res.Header.Set("Cache-Control", "no-store"); return good.body },
		"an extra field":         func(*http.Response) []byte { return []byte(`{"x":1,"y":2,"colour":5,"placed":true,"alpha":1}`) },
		"a missing field":        func(*http.Response) []byte { return []byte(`{"x":1,"y":2,"placed":true}`) },
		"a text for a number":    func(*http.Response) []byte { return []byte(`{"x":"1","y":2,"colour":5,"placed":true}`) },
		"a kind that is unknown": func(*http.Response) []byte { return []byte(`{"x":1,"y":2,"colour":5,"placed":true,"kind":"theft"}`) },
		"a problem as a success": func(res *http.Response) []byte { res.StatusCode = 404; return good.body },
	} {
		res := &http.Response{StatusCode: good.StatusCode, Header: good.Header.Clone()}
		if err := apidoc.CheckResponse(operation, res, change(res)); err == nil {
			t.Errorf("%s passes", name)
		}
	}
	if err := apidoc.CheckResponse(operation, good.Response, good.body); err != nil {
		t.Error(err)
	}
}

// checkDocumented checks a response against docs/openapi.yaml, and also the request if it succeeded. It skips requests without a route.
func (h *harness) checkDocumented(req *http.Request, sent string, res response) {
	h.t.Helper()
	mux := h.publicMux
	if strings.HasPrefix(req.URL.String(), h.adminURL) {
		mux = h.adminMux
	}
	if req.Method == http.MethodHead || res.Header.Get("X-Content-Type-Options") == "" {
		return // HEAD is tested separately, and net/http's own errors are not documented
	}
	_, pattern := mux.Handler(req)
	operation := openAPI(h.t).Operation(pattern)
	if operation == nil {
		return // reported by TestOpenAPIHasEveryRoute
	}
	if err := apidoc.CheckResponse(operation, res.Response, res.body); err != nil {
		h.t.Errorf("%s %s: the response does not match docs/openapi.yaml: %v\n%d %.500s", req.Method, req.URL, err, res.StatusCode, res.body)
	}
	if operation.RequestBody == nil || operation.RequestBody.Value.Content.Get("application/json") == nil || res.StatusCode >= 300 {
		return
	}
	if err := apidoc.CheckRequest(operation, []byte(sent)); err != nil {
		h.t.Errorf("%s %s: an accepted request does not match docs/openapi.yaml: %v\n%s", req.Method, req.URL, err, sent)
	}
}
