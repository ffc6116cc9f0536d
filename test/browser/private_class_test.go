//go:build integration

package browser

import (
	"encoding/json"
	"testing"

	"github.com/placed-board/placed/test/kit/apidoc"
)

// TestPrivateClassInChromium fails if a stranger can learn a pupil's name or tile after the manual's steps for a class.
// The script tries every public route in the API's description, so it also covers routes that are added later.
func TestPrivateClassInChromium(t *testing.T) {
	t.Parallel()
	var routes []map[string]string
	for path, item := range apidoc.Load(t, "../../docs/openapi.yaml").Paths.Map() {
		if len(item.Servers) > 0 {
			continue // the route is on the operators' listener
		}
		for method := range item.Operations() {
			routes = append(routes, map[string]string{"method": method, "path": path})
		}
	}
	encoded, err := json.Marshal(routes)
	if err != nil {
		t.Fatal(err)
	}
	runScript(t, startServer(t, cooldown), "private-class.test.mjs", t.ArtifactDir(), "PLACED_ROUTES="+string(encoded))
}
