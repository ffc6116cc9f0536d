package board

import "testing"

func TestAccess(t *testing.T) {
	const (
		accountAndCode = AudienceAccountsWithCode
		visitors       = AudienceInvitedAndVisitors
		named          = AudienceInvitedAndNamed
	)
	// The columns are: no switch, a room code, a guest list on a public board, and a guest list on a private board.
	for mode, want := range map[string][4]Audience{
		"":         {AudienceAnybody, AudienceRoomCode, visitors, named},
		"open":     {AudienceAnybody, AudienceRoomCode, visitors, named},
		"accounts": {AudienceAccounts, accountAndCode, named, named},
		"invite":   {AudienceInvited, AudienceInvited, AudienceInvited, AudienceInvited},
		"jwt":      {AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal},
		"proxy":    {AudienceExternal, AudienceExternal, AudienceExternal, AudienceExternal},
	} {
		for _, either := range []bool{false, true} {
			got := [4]Audience{
				(&Settings{SignIn: mode, Private: either}).Access(false).Players,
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
		{{true, AudienceAnybody}, {true, AudienceAccounts}},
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
