package democluster

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/admin/mappage"
)

// TestOperatorsAccess: only a browser that has opened the link acts as an operator, and only from the page itself.
func TestOperatorsAccess(t *testing.T) {
	c, _ := newTestCluster(t, "child")
	addStandIn(t, c.balancer, http.StatusOK)
	operators := c.Operators(OperatorsConfig{AdminToken: "secret"})
	send := func(method, path, cookie, origin string) *httptest.ResponseRecorder {
		request := httptest.NewRequest(method, path, strings.NewReader(`{"action": "add"}`))
		request.Header.Set("Cookie", cookie)
		request.Header.Set("Origin", origin)
		response := httptest.NewRecorder()
		operators.ServeHTTP(response, request)
		return response
	}
	if got := send("GET", "/?key=guess", "", "").Header().Get("Set-Cookie"); got != "" {
		t.Errorf("a wrong key got the cookie %s", got)
	}
	cookie, _, _ := strings.Cut(send("GET", operators.LinkPath(), "", "").Header().Get("Set-Cookie"), ";")

	const own, other = "http://example.com", "http://example.com:8080"
	const pageRoute = mappage.Path + "/actions"
	for _, want := range []struct {
		path, cookie, origin string
		status               int
		withToken            bool
	}{
		{demoPath, cookie, own, http.StatusNoContent, false},
		{demoPath, "", own, http.StatusForbidden, false},
		{demoPath, cookie + "x", own, http.StatusForbidden, false},
		{demoPath, cookie, other, http.StatusForbidden, false},
		{pageRoute, cookie, own, http.StatusOK, true},
		{pageRoute, "", own, http.StatusForbidden, false},
		{pageRoute, cookie, other, http.StatusForbidden, false},
		{"/admin/v1/cluster/drain", cookie, own, http.StatusOK, false},
	} {
		got := send("POST", want.path, want.cookie, want.origin)
		if got.Code != want.status || strings.Contains(got.Body.String(), "Bearer secret") != want.withToken {
			t.Errorf("got %d %s, want %+v", got.Code, got.Body, want)
		}
	}
	if got := c.Nodes(); len(got) != 1 {
		t.Errorf("got the nodes %+v, want one", got)
	}
}
