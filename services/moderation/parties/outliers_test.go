package parties

import "testing"

// crowd lets twenty people fill a black bar, as a raid would.
func crowd(c *canvas) {
	for i := range 200 {
		at := i * 37 % 200
		c.put("raider", i%20, at%25, at/25, 3)
	}
}

// The host looks at the first pictures most closely, so a bystander must be there, with the reason.
func TestABystanderComesFirst(t *testing.T) {
	for want, shape := range map[Aspect]func(c *canvas){
		AspectColour: func(c *canvas) {
			crowd(c)
			c.put("bystander", 0, 12, 4, 5)
		},
		AspectPlace: func(c *canvas) {
			crowd(c)
			c.put("bystander", 0, 12, 14, 3)
		},
		AspectTime: func(c *canvas) {
			crowd(c)
			c.stepMs *= 3
			c.put("bystander", 0, 12, 4, 3)
		},
	} {
		people := OutliersFirst(play(shape, 100).Changes)
		if first := people[0]; first.Changes[0].User != "bystander0" || first.Differs != want {
			t.Errorf("the first is %+v, want the bystander, who differs in %s", first, want)
		}
		for _, person := range people[1:] {
			if person.Differs != "" {
				t.Errorf("%s: %s differs in %s", want, person.Changes[0].User, person.Differs)
			}
		}
	}
}

// A mark on people who paint like the rest would teach the host to ignore marks.
func TestNobodyStandsOutInAnEvenRaid(t *testing.T) {
	oneTileEach := func(c *canvas) {
		for i := range 300 {
			c.put("raider", i, i%20, i/20, 3)
		}
	}
	for _, person := range OutliersFirst(play(oneTileEach, 100).Changes) {
		if person.Differs != "" {
			t.Errorf("%+v stands out", person)
		}
	}
}
