package main

import (
	"testing"
	"time"

	"github.com/placed-board/placed/client"
)

// TestPlannedClosingReachesClients: a planned closing reaches open sessions, new ones and the configuration. Removing it reaches them too.
func TestPlannedClosingReachesClients(t *testing.T) {
	s := serve(t, "--store", "mem", "--width", "200", "--height", "200")
	before, err := client.Dial(t.Context(), s.board, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer before.Close()
	start := time.Now()
	s.mustCtl("settings", "set", "--frozen-from", "+2h")
	await(t, "an open session to receive the closing time", func() bool { return before.Settings().ClosesMs != 0 })
	closesMs := before.Settings().ClosesMs
	if at := time.UnixMilli(closesMs); at.Before(start.Add(2*time.Hour-time.Second)) || at.After(time.Now().Add(2*time.Hour)) {
		t.Errorf("got closing time %v, want two hours from now", at)
	}
	later, err := client.Dial(t.Context(), s.board, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer later.Close()
	if got := later.Hello().Settings.ClosesMs; got != closesMs {
		t.Errorf("new session: got closing time %d, want %d", got, closesMs)
	}
	config, err := later.HTTP().Config(t.Context())
	if err != nil || config.Settings.ClosesMs != closesMs || config.Settings.Plan != nil {
		t.Errorf("Config: got closing time %d, %v; want %d and no plan", config.Settings.ClosesMs, err, closesMs)
	}
	s.mustCtl("settings", "plan", "remove", "2")
	await(t, "sessions to drop the closing time", func() bool { return before.Settings().ClosesMs == 0 && later.Settings().ClosesMs == 0 })
}
