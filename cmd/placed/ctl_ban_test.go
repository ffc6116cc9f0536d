package main

import (
	"errors"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// TestNamesInPaths signs in, bans, unbans and reads the history of players whose names have special characters of URLs.
func TestNamesInPaths(t *testing.T) {
	t.Parallel()
	s := startServe(t, "--store", "mem")
	for _, name := range []string{
		".", "..", "...", "/", "//", "/..", "../..", "a/b", "%", "%2e", "%2E%2E", "%2F", "?", "who?why=x", "#", "a b", "+", "a+b", ";", `\`, "..;", "&by=eve", ":", "list",
	} {
		api := client.API{URL: s.board}
		in, err := api.Login(t.Context(), name)
		if err != nil || in.User != board.UserID(name) {
			t.Errorf("%q signs in as %q: %v", name, in.User, err)
		}
		if _, err := api.UserHistory(t.Context(), board.UserID(name), "", 0); err != nil {
			t.Errorf("the history of %q: %v", name, err)
		}
		if r := s.ctl("ban", "add", "--unseen", "--", name); r.code != 0 {
			t.Errorf("ban %q: %+v", name, r)
		}
		if me, err := api.Me(t.Context()); err != nil || me.BannedUntilMs != board.BannedForever {
			t.Errorf("%q after ban: got %+v, %v; want banned", name, me, err)
		}
		if r := s.ctl("unban", "--why", "a/b?c", "--", name); r.code != 0 {
			t.Errorf("unban %q: %+v", name, r)
		}
		if me, err := api.Me(t.Context()); err != nil || me.BannedUntilMs != 0 {
			t.Errorf("%q after unban: got %+v, %v; want no ban", name, me, err)
		}
	}
}

// TestBanReason: the user sees the reason, but not the moderators' note. A later ban does not inherit the reason.
func TestBanReason(t *testing.T) {
	s := startServe(t, "--store", "mem")
	api := s.login("ann")
	ban := func(args ...string) {
		t.Helper()
		s.mustCtl(append([]string{"ban", "ann", "--unseen", "--why", "third time"}, args...)...)
	}
	ban("--reason", "No advertising, please.")
	if me, err := api.Me(t.Context()); err != nil || me.BannedUntilMs != board.BannedForever || me.Reason != "No advertising, please." {
		t.Errorf("Me: got %+v, %v; want the ban and its reason", me, err)
	}
	_, err := api.PostPlacement(t.Context(), "k", client.PostRequest{X: 1, Y: 2, Colour: 3})
	if p, ok := errors.AsType[*client.Problem](err); !ok || p.BannedUntilMs != board.BannedForever || p.Reason != "No advertising, please." {
		t.Errorf("placement: got %v, want a refusal with the reason", err)
	}
	var bans []board.Ban
	decode(t, s.ctl("-o", "json", "ban", "list"), &bans)
	if len(bans) != 1 || bans[0].Reason != "No advertising, please." || bans[0].Why != "third time" {
		t.Errorf("got bans %+v, want one with the reason and the note", bans)
	}
	if r := s.ctl("ban", "list"); !strings.Contains(r.stdout, "No advertising, please.") {
		t.Errorf("ban list lacks the reason: %s", r.stdout)
	}
	ban()
	if me, err := api.Me(t.Context()); err != nil || me.BannedUntilMs == 0 || me.Reason != "" {
		t.Errorf("after a ban without a reason: got %+v, %v; want no reason", me, err)
	}
}
