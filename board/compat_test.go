package board

import "testing"

// Programs that use the older names must get the same results as before.
func TestOlderNames(t *testing.T) {
	a, b := Rect{Width: 4, Height: 4}, Rect{X: 2, Y: 1, Width: 9, Height: 9}
	if got, want := a.Meet(b), (Rect{X: 2, Y: 1, Width: 2, Height: 3}); got != want {
		t.Errorf("Meet: got %v, want %v", got, want)
	}
	if !a.Meets(b) || a.Meets(Rect{X: 4, Width: 1, Height: 1}) {
		t.Error("Meets must be true exactly for rectangles that share a tile")
	}
	if !CodeBusy.Passing() || CodeBanned.Passing() {
		t.Error("Passing must be true for busy and false for banned")
	}
	s := DefaultSettings()
	s.Frozen, s.Plan = true, []PlannedChange{{ID: "2", AtMs: 5, Patch: SettingsPatch{Frozen: new(false)}}}
	if got, ok := s.NextTurn(); !ok || got.AtMs != 5 {
		t.Errorf("NextTurn: got %+v, %t, want the opening at 5", got, ok)
	}
}
