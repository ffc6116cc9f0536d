package board

import "testing"

func TestAccess(t *testing.T) {
	const (
		accountAndCode = AudienceAccountsWithCode
		visitors       = AudienceInvitedAndVisitors
		named          = AudienceInvitedAndNamed
	)
	// The columns are: no switch; being private; a room code; a guest list on a public board, and on a private one.
	for mode, want := range map[string][5]Audience{
		"":         {AudienceAnybody, AudienceRoomCode, AudienceRoomCode, visitors, named},
		"open":     {AudienceAnybody, AudienceRoomCode, AudienceRoomCode, visitors, named},
		"accounts": {AudienceAccounts, AudienceAccounts, accountAndCode, named, named},
		"invite":   {AudienceInvited, AudienceInvited, AudienceInvited, AudienceInvited, AudienceInvited},
		"jwt":      {AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal},
		"proxy":    {AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal},
	} {
		for _, either := range []bool{false, true} {
			got := [5]Audience{
				(&Settings{SignIn: mode}).Access(false).Players,
				(&Settings{SignIn: mode, Private: true}).Access(false).Players,
				(&Settings{SignIn: mode, Private: either}).Access(true).Players,
				(&Settings{SignIn: mode, InvitesOnly: true}).Access(either).Players,
				(&Settings{SignIn: mode, InvitesOnly: true, Private: true}).Access(either).Players,
			}
			if got != want {
				t.Errorf("mode %q, other switch %t: got %v, want %v", mode, either, got, want)
			}
		}
	}
}

func TestAccessIsOrderedByWhatAStrangerNeeds(t *testing.T) {
	widestFirst := [][]Access{
		{{false, AudienceAnybody}, {false, AudienceInvited}},
		{{true, AudienceAccounts}},
		{{true, AudienceRoomCode}, {true, AudienceAccountsWithCode}},
		{{true, AudienceInvitedAndNamed}, {true, AudienceInvited}, {true, AudienceExternal}},
	}
	ranks := map[Access]int{}
	for rank, equals := range widestFirst {
		for _, access := range equals {
			ranks[access] = rank
		}
	}
	for a := range ranks {
		for b := range ranks {
			if got := a.IsWiderThan(b); got != (ranks[a] < ranks[b]) {
				t.Errorf("%q is wider than %q: got %t", a, b, got)
			}
		}
	}
}

// The status of an older node can describe a private board without a lock.
func TestAccessInWords(t *testing.T) {
	for access, want := range map[Access]string{
		{false, AudienceAnybody}: "Everybody can see the board and paint.",
		{true, AudienceAnybody}:  "Everybody can see the board and paint.",
		{false, AudienceInvited}: "Everybody can see the board, but only invited guests can paint.",
		{true, AudienceInvited}:  "Only invited guests can see the board and paint.",
	} {
		if got := access.String(); got != want {
			t.Errorf("%s, private %t: got %q, want %q", access.Players, access.Private, got, want)
		}
	}
}
