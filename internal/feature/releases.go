package feature

import (
	"fmt"
	"strings"
)

// Release is a version of placed, with the highest level that it knows.
type Release struct {
	Number string `json:"number"` // such as 0.3.0
	Level  int    `json:"level"`
}

// releases lists the releases that can open a board after this one has, oldest first.
// 0.1.0 is not among them, because it cannot read the files of the newer storage engine.
var releases = []Release{
	{"0.2.0", 0},
	{"0.3.0", 1},
	{"0.4.0", 2},
	{"0.5.0", 3},
	{"0.6.0", 4},
	{"0.7.0", 5},
}

// OldestRelease returns the number of the oldest release that can open a board of that level.
func OldestRelease(boardLevel int) string {
	for _, r := range releases {
		if r.Level >= boardLevel {
			return r.Number
		}
	}
	panic(fmt.Sprintf("feature: no release has level %d", boardLevel))
}

// ParseRelease finds a release by its number. It also takes 0.3, and the number as `placed version` prints it.
func ParseRelease(text string) (Release, error) {
	number := strings.ToLower(strings.TrimSpace(text))
	number = strings.TrimPrefix(number, "v")
	number = strings.TrimSuffix(number, "-dev") // 0.4.0 calls itself v0.4.0-dev
	var numbers []string
	for _, r := range releases {
		if r.Number == number || r.Number == number+".0" {
			return r, nil
		}
		numbers = append(numbers, r.Number)
	}
	return Release{}, fmt.Errorf("a board cannot go back to %q: name one of the releases %s", text, strings.Join(numbers, ", "))
}
