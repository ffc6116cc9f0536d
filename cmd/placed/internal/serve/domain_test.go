package serve

import (
	"strings"
	"testing"

	"github.com/alecthomas/kong"
)

// TestContainerPorts: with --domain, operators publish either port 8080 or port 443. It only parses.
func TestContainerPorts(t *testing.T) {
	for args, want := range map[string]string{"": ":8080,", "--domain a.test": ":8080,:443", "--domain a.test --listen :1": ":1,"} {
		s := Command{Build: Build{ContainerListen: ":8080"}}
		if _, err := kong.Must(&s).Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		if s.Listen+","+s.secondListen != want {
			t.Errorf("%q: got %s,%s, want %s", args, s.Listen, s.secondListen, want)
		}
	}
}
