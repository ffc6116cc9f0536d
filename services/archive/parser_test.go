package archive

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestRowsGiveTheirTiles covers shapes that cross an edge, the layouts of Pxls, and escaped names.
func TestRowsGiveTheirTiles(t *testing.T) {
	const at = "2023-08-04 04:00:00"
	for content, want := range map[string]string{
		header2023 + at + `,a,"-5,-5,0,1",#FFFFFF`:                     "a 0 false 0,0 0,1",
		header2023 + at + `,a,"9,0,1",#FFFFFF`:                         "a 0 false 8,0 9,0 9,1",
		Header2017 + "\n1,'=1+1,1,2,3":                                 "=1+1 3 false 1,2",
		Header2017 + "\n1,=1+1,1,2,3":                                  "=1+1 3 false 1,2",
		Header2017 + "\n1,'t Hart,1,2,3":                               "'t Hart 3 false 1,2",
		at + ",123\tann\t1\t7\t5\tuser place":                          "ann 5 false 1,7",
		at + ",123\t42\tann\t1\t7\t5\tuser undo":                       "ann 5 true 1,7",
		at + ".123 ann\t1\t7\t5\tmod overwrite":                        "ann 5 true 1,7",
		at + ",123\t<server>\t1\t7\t255\tconsole nuke":                 "<server> 0 true 1,7",
		at + "\t" + strings.Repeat("0f", 32) + "\t1\t7\t5\tuser place": "-snip- 5 true 1,7",
	} {
		r, err := NewReader("test", strings.NewReader(content), 1, &Layout{Width: 10, Height: 10, Palette: board.DefaultPalette()})
		if err != nil {
			t.Fatal(err)
		}
		var row Row
		err = r.Next(&row)
		got := []string{fmt.Sprintf("%s %d %t", row.User, row.Colour, row.Unranked)}
		for tile := range row.Area.Tiles() {
			got = append(got, fmt.Sprintf("%d,%d", tile.X, tile.Y))
		}
		if err != nil || strings.Join(got, " ") != want || !errors.Is(r.Next(&row), io.EOF) {
			t.Errorf("%q gives %q, %v; want %q", content, got, err, want)
		}
	}
}

func TestExportedNamesStayText(t *testing.T) {
	for name, want := range map[board.UserID]string{"=1+1": "'=1+1", "'=1": "''=1", "'t Hart": "'t Hart"} {
		e := exporter{
			config: &ExportConfig{Names: true}, out: bufio.NewWriter(io.Discard),
			last: map[board.ChunkID]*[board.ChunkTiles]int64{}, users: map[board.UserID]string{},
		}
		if err := e.write(t.Context(), &board.Placement{User: name}); err != nil || string(e.line) != "0,"+want+",0,0,0\n" {
			t.Errorf("%q is exported as %q, %v", name, e.line, err)
		}
	}
}
