package feature

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

func holdFor(t *testing.T, number string) Hold {
	t.Helper()
	release, err := ParseRelease(number)
	if err != nil {
		t.Fatal(err)
	}
	return Hold{For: release}
}

func TestHoldStopsOnlyWhatTheReleaseCannotRead(t *testing.T) {
	for _, c := range []struct {
		name       string
		hold       Hold
		feature    Feature
		boardLevel int
		waits      bool
	}{
		{"no hold", Hold{}, ListedGroups, 0, false},
		{"a newer feature", holdFor(t, "0.3.0"), ListedGroups, 1, true},
		{"a feature of the release that the board has not used", holdFor(t, "0.3.0"), Stamps, 0, false},
		{"the same feature for the release before", holdFor(t, "0.2.0"), Stamps, 0, true},
		{"a feature that stores nothing new", holdFor(t, "0.3.0"), RollbacksAcrossEvents, 1, false},
		{"a board that the release cannot open any more", holdFor(t, "0.2.0"), ListedGroups, 1, false},
	} {
		err := c.hold.Check(c.feature, c.boardLevel)
		names, _ := c.hold.Waiting(c.boardLevel)
		if (err != nil) != c.waits || slices.Contains(names, c.feature.Name) != c.waits {
			t.Errorf("%s: got %v while %q wait", c.name, err, names)
		}
		if c.waits && !(errors.Is(err, ErrHeld) && errors.Is(err, ErrWaiting) && errors.Is(err, board.ErrRefused)) {
			t.Errorf("%s: callers cannot recognise %v", c.name, err)
		}
	}
}

func TestHoldForAReleaseThatKnowsEverythingIsNotActive(t *testing.T) {
	if hold := holdFor(t, OldestRelease(Level())); hold.Active(0) {
		t.Errorf("%+v is active", hold)
	}
}

func TestParseRelease(t *testing.T) {
	for text, want := range map[string]string{
		"0.3.0": "0.3.0", "v0.3.0": "0.3.0", "V0.3": "0.3.0", " 0.2.0\r\n": "0.2.0", "v0.4.0-dev": "0.4.0",
		"": "", "1": "", "0.1.0": "", "0.3.1": "", "0,3": "", "true": "", "99.0.0": "",
	} {
		got, err := ParseRelease(text)
		if got.Number != want || (err != nil) != (want == "") {
			t.Errorf("%q: got %+v, %v; want %q", text, got, err, want)
		}
	}
}

// The status could not name a release for a new level, and --hold-level would refuse a new release.
func TestReleasesAreComplete(t *testing.T) {
	for level, want := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0"} {
		if got := OldestRelease(level); got != want {
			t.Errorf("level %d: got %s, want %s", level, got, want)
		}
	}
	if newest := releases[len(releases)-1]; newest.Level != Level() {
		t.Errorf("add the next release with level %d to releases", Level())
	}
	changelog, err := os.ReadFile("../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, title := range regexp.MustCompile(`(?m)^## (\d\S+)`).FindAllStringSubmatch(string(changelog), -1) {
		if _, err := ParseRelease(title[1]); err != nil && title[1] != "0.1.0" {
			t.Errorf("add %s to releases", title[1])
		}
	}
}
