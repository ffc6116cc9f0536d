package captcha

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// checks are equal results, each of which comes after a pause.
type checks struct {
	count  int
	result error
	pause  time.Duration
}

func TestWarnsOnlyWhileNobodyCanJoin(t *testing.T) {
	const keys = "same widget"
	var (
		person    = checks{1, nil, time.Minute}
		bot       = checks{1000, ErrRejected, time.Second}
		ten       = checks{10, ErrRejected, time.Second}
		nine      = checks{9, ErrRejected, time.Second}
		elsewhere = checks{10, &OtherSiteError{"www.example"}, time.Second}
		outage    = checks{3, errors.New("no verdict"), time.Second}
	)
	for name, c := range map[string]struct {
		history []checks
		quiet   time.Duration // after the history
		want    string        // a part of the warning; "" for none
		logged  int           // lines
	}{
		"all are rejected":          {[]checks{bot}, 0, keys, 1},
		"all, slowly":               {[]checks{{10, ErrRejected, 10 * time.Minute}}, 0, keys, 1},
		"all for over an hour":      {[]checks{person, {70, ErrRejected, time.Minute}}, 0, keys, 1},
		"too few":                   {[]checks{nine}, 0, "", 0},
		"one a day":                 {[]checks{{30, ErrRejected, 24 * time.Hour}}, 0, "", 0},
		"a bot among people":        {[]checks{person, bot, person, bot, bot}, 0, "", 0},
		"a bot that has left":       {[]checks{person, {1, ErrRejected, 58 * time.Minute}, ten}, 3 * time.Minute, "", 0},
		"tokens that cost no call":  {[]checks{{1000, errNotAsked, time.Second}}, 0, "", 0},
		"then somebody passes":      {[]checks{ten, person}, 0, "", 1},
		"then nobody comes":         {[]checks{ten}, warningTTL, "", 1},
		"all at another name":       {[]checks{elsewhere}, 0, "www.example", 2},
		"some at another name":      {[]checks{person, elsewhere}, 0, "", 1},
		"an outage":                 {[]checks{person, outage}, 0, "no verdict", 1},
		"an outage that has ended":  {[]checks{outage, person}, 0, "", 1},
		"an outage, and then quiet": {[]checks{outage}, warningTTL, "", 1},
	} {
		var log bytes.Buffer
		health := NewHealth(slog.New(slog.NewTextHandler(&log, nil)))
		now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		for _, step := range c.history {
			for range step.count {
				now = now.Add(step.pause)
				health.Note(step.result, now)
			}
		}
		got := health.Warning(now.Add(c.quiet))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got the warning %q, want %q", name, got, c.want)
		}
		if strings.Count(log.String(), "\n") != c.logged {
			t.Errorf("%s: want %d lines in the log, got:\n%s", name, c.logged, &log)
		}
	}
}
