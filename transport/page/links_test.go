package page

import (
	"net/url"
	"strings"
	"testing"
)

// Guests lose their spot or their invite if a link is not repaired. A wrong repair could send an invite to another site.
func TestRepairedLink(t *testing.T) {
	const host = "https://board.example"
	for link, want := range map[string]string{
		"/%2370,30,24":                           "/#70,30,24",
		"/%2370%2C30%2c24":                       "/#70,30,24",
		"/%23invite=abc-_":                       "/#invite=abc-_",
		"/%23invite%3Dabc":                       "/#invite=abc",
		"/%2370,30,24?fbclid=x":                  "/?fbclid=x#70,30,24",
		"/b/%23invite%3Dabc?from=a/b":            "/b/?from=a/b#invite=abc",
		"/%23room=ABCD2345":                      "/#room=ABCD2345",
		"/%23x%3D1%26y%3D2":                      "/#x=1&y=2",
		"/play/board/%23invite=abc":              "/play/board/#invite=abc",
		"/play/board%23invite=abc":               "/play/board#invite=abc",
		"/archive/1/%23g-t":                      "/archive/1/#g-t",
		"/b/%23template=https://a.b/c.png?d=e/f": "/b/#template=https://a.b/c.png?d=e/f",
		"/%23template=data%3Aa%26b&title=%231":   "/#template=data%3Aa%26b&title=%231",
		"/%23template%3Da%2526b%26tx%3D1":        "/#template=a%26b&tx=1",
		"/b/?view=stream%23code=ABCD-2345":       "/b/?view=stream#code=ABCD-2345",
		"/?from=a/b%23c&group=g%231,2,3":         "/?from=a/b%23c&group=g#1,2,3",
		"//other.example%23invite=abc":           "//other.example#invite=abc",
		"/https:other.example%23invite=abc":      "/https:other.example#invite=abc",
		"/%5Cother.example%23a/b/c":              "/%5Cother.example#a/b/c",

		"/":                           "",
		"/?at=1,2&campaign=%23place":  "",
		"/?template=a.png&title=%231": "",
		"/api/v1/users/a%23b/history": "",
	} {
		asked, err := url.Parse(host + link)
		if err != nil {
			t.Fatal(err)
		}
		location := repairedLink(asked.EscapedPath(), asked.RawQuery)
		got := ""
		if location != "" {
			target, err := asked.Parse(location)
			if err != nil {
				t.Fatal(err)
			}
			got = strings.TrimPrefix(target.String(), host)
		}
		if got != want {
			t.Errorf("%s leads to %q, want %q", link, got, want)
		}
	}
}
