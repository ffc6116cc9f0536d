package board

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func gridOf(width, height, size int) Settings {
	s := DefaultSettings()
	s.Width, s.Height, s.RegionSize = width, height, size
	return s
}

func describeLayout(s *Settings) string {
	var texts []string
	for _, r := range s.RegionsIn(s.Bounds()) {
		texts = append(texts, FormatRect(r.Rect)+r.Node)
	}
	return strings.Join(texts, " ")
}

func splitAt(area Rect) RegionChange { return RegionChange{Action: RegionSplit, Area: area} }
func mergeAt(area Rect) RegionChange { return RegionChange{Action: RegionMerge, Area: area} }
func moveAt(area Rect, node string) RegionChange {
	return RegionChange{Action: RegionMove, Area: area, Node: node}
}

func TestRegionChanges(t *testing.T) {
	corner, all := Rect{0, 0, 1, 1}, Everywhere()
	for _, c := range []struct {
		name    string
		start   Settings
		changes []RegionChange
		want    string // the layout, or a part of the last change's error
		listed  int
	}{
		{
			"a split makes quarters", gridOf(400, 200, 200),
			[]RegionChange{splitAt(corner)},
			"0,0,100,100 100,0,100,100 200,0,200,200 0,100,100,100 100,100,100,100", 4,
		},
		{
			"a split halves what is on the board", gridOf(250, 90, 1000),
			[]RegionChange{splitAt(corner)},
			"0,0,100,100 100,0,200,100", 2,
		},
		{
			"the parts stay where their region was moved", gridOf(200, 100, 200),
			[]RegionChange{moveAt(corner, "a"), splitAt(corner)},
			"0,0,100,100a 100,0,100,100a", 2,
		},
		{
			"a split passes over single blocks", gridOf(300, 100, 100),
			[]RegionChange{mergeAt(Rect{0, 0, 101, 1}), splitAt(all)},
			"0,0,100,100 100,0,100,100 200,0,100,100", 0,
		},
		{
			"a merge undoes a split", gridOf(200, 200, 200), []RegionChange{splitAt(corner), mergeAt(all)}, "0,0,200,200", 0,
		},
		{
			"a merge keeps a common node", gridOf(200, 100, 100),
			[]RegionChange{moveAt(all, "a"), mergeAt(all)},
			"0,0,200,100a", 1,
		},
		{
			"a merge forgets different nodes", gridOf(200, 100, 100),
			[]RegionChange{moveAt(corner, "a"), mergeAt(all)},
			"0,0,200,100", 1,
		},
		{
			"a move can be undone", gridOf(150, 100, 300),
			[]RegionChange{moveAt(corner, "a"), moveAt(corner, "")},
			"0,0,300,300", 0,
		},
		{"a block is too small", gridOf(200, 100, 100), []RegionChange{splitAt(all)}, "only one node can run it", 0},
		{"one block is on the board", gridOf(100, 100, 500), []RegionChange{splitAt(all)}, "single block", 0},
		{"one region", gridOf(400, 400, 200), []RegionChange{mergeAt(Rect{0, 0, 200, 200})}, "within the one region", 0},
		{
			"no rectangle", gridOf(400, 400, 200),
			[]RegionChange{splitAt(corner), mergeAt(Rect{100, 0, 101, 1})},
			"merge the area 100,0,300,200", 4,
		},
		{"off the board", gridOf(100, 100, 100), []RegionChange{moveAt(Rect{100, 0, 1, 1}, "a")}, "not on the board", 0},
		{"no area", gridOf(100, 100, 100), []RegionChange{moveAt(Rect{}, "a")}, "not on the board", 0},
		{"no action", gridOf(100, 100, 100), []RegionChange{{Area: corner}}, "split, merge or move", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := c.start
			var err error
			for _, change := range c.changes {
				s, err = change.Apply(s)
			}
			if got := describeLayout(&s); err == nil && got != c.want || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
			if len(s.Regions) != c.listed {
				t.Errorf("the settings list %v, want %d regions", s.Regions, c.listed)
			}
		})
	}
}

// Whatever operators and hosts do, exactly one region runs each block, and a change leaves the other regions alone.
func TestEveryBlockHasOneRegion(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		side := rapid.IntRange(1, 900)
		s := gridOf(side.Draw(t, "width"), side.Draw(t, "height"), BlockSize*rapid.IntRange(1, 10).Draw(t, "size"))
		for range 12 {
			if rapid.IntRange(0, 5).Draw(t, "resize the board") == 0 {
				s.Width, s.Height = side.Draw(t, "width"), side.Draw(t, "height")
			}
			change := RegionChange{
				Action: rapid.SampledFrom([]RegionAction{RegionSplit, RegionMerge, RegionMove}).Draw(t, "action"),
				Area:   Rect{side.Draw(t, "x") - 1, side.Draw(t, "y") - 1, side.Draw(t, "w"), side.Draw(t, "h")},
				Node:   rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "node"),
			}
			before, listedBefore := s.cutToBoard(s.RegionsIn(s.Bounds())), slices.Clone(s.Regions)
			next, _ := change.Apply(s)
			if err := next.Validate(); err != nil || !slices.Equal(s.Regions, listedBefore) {
				t.Fatalf("%v has damaged the settings: %v", change, err)
			}
			s = next
			regions := s.RegionsIn(s.Bounds())
			for b := range s.Bounds().Blocks() {
				owners := slices.DeleteFunc(slices.Clone(regions), func(r Region) bool { return !r.Contains(b.Origin()) })
				if len(owners) != 1 || owners[0] != s.RegionOf(b) || !s.HasRegion(owners[0]) {
					t.Fatalf("the block at %v lies in %v, and RegionOf says %v", b.Origin(), owners, s.RegionOf(b))
				}
			}
			for _, r := range before {
				if !r.Overlaps(change.Area) && !slices.Contains(s.cutToBoard(regions), r) {
					t.Fatalf("%v has changed the region %v", change, r)
				}
			}
		}
	})
}

// Nodes of the previous release must find the same owners for a plain grid.
func TestRegionKeys(t *testing.T) {
	s := gridOf(SideMax, SideMax, 200)
	if got := s.RegionOf(NewBlockID(6, 14)).Key(); got != "200/3/7" {
		t.Errorf("got %q, want 200/3/7", got)
	}
	s.RegionSize = 6000
	if got := s.RegionOf(NewBlockID(99, 0)).Key(); got != "6000/1/0" {
		t.Errorf("got %q, want 6000/1/0", got)
	}
	if got := (Region{Rect: Rect{100, 0, 200, 200}}).Key(); got != "100,0,200,200" {
		t.Errorf("got %q, want 100,0,200,200", got)
	}
}

func TestLayoutIsValidated(t *testing.T) {
	row := func(n int) (regions []Region) {
		for i := range n {
			regions = append(regions, Region{Rect: NewBlockID(i%100, i/100).Rect()})
		}
		return regions
	}
	for want, regions := range map[string][]Region{
		"<nil>":                          row(ListedRegionsMax),
		"at most 128":                    row(ListedRegionsMax + 1),
		"whole blocks":                   {{Rect: Rect{0, 0, 150, 100}}},
		"0,0,0,0 does not":               {{}},
		"overlaps another":               {{Rect: Rect{0, 0, 200, 100}}, {Rect: Rect{100, 0, 100, 100}}},
		"region 0,0,100,100 is too long": {{Rect: Rect{0, 0, 100, 100}, Node: strings.Repeat("a", NodeAddressBytesMax+1)}},
	} {
		s := DefaultSettings()
		s.Regions = regions
		if got := fmt.Sprint(s.Validate()); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Players must not learn the nodes' addresses, and only the region size undoes a layout.
func TestLayoutInTheSettings(t *testing.T) {
	s, _ := moveAt(Rect{0, 0, 1, 1}, "10.0.0.1:7947").Apply(DefaultSettings())
	if public, _ := json.Marshal(s.Public()); strings.Contains(string(public), "10.0.0.1") {
		t.Errorf("players get %s", public)
	}
	if next := (&SettingsPatch{Width: new(2000)}).Apply(s); len(next.Regions) != 1 {
		t.Errorf("a new width has left the regions %v", next.Regions)
	}
	if next := (&SettingsPatch{RegionSize: new(s.RegionSize)}).Apply(s); next.Regions != nil {
		t.Errorf("the region size has left the regions %v", next.Regions)
	}
}
