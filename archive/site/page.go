package site

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"html/template"
	"io/fs"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/artwork"
)

const (
	// worksMax is how many works a page shows. It leaves out the smallest.
	worksMax = 10_000
	// indexTTL is how long a node uses an index before it asks the groups again.
	indexTTL = time.Second
)

var (
	//go:embed page
	pageFiles     embed.FS
	indexTemplate = template.Must(template.ParseFS(pageFiles, "page/index.html"))
)

// atlas is the data for the page's script.
type atlas struct {
	Width    int         `json:"width"`
	Height   int         `json:"height"`
	FramesMs []int64     `json:"frames_ms"`
	Works    []atlasWork `json:"works"` // those with the most tiles first
}

// atlasWork is a work as visitors see it. Its outline is relative to the picture's top left corner.
// It omits the template's title, because the staff cannot moderate the title of an old version.
type atlasWork struct {
	ID   string     `json:"id"` // the URL fragment of its link
	Name board.Name `json:"name"`
	board.Rect
	First int `json:"first"`
	Last  int `json:"last"`
	Best  int `json:"best"`
}

// index is an event's index.html, with the data that it was made from. It is immutable.
type index struct {
	pictures string // the path of the ZIP file with the pictures
	manifest manifest
	html     []byte
	sum      [sha256.Size]byte // of html
	madeAt   time.Time
}

// index returns an event's index with the current title and groups. pictures is a file that writePictures wrote.
func (l *Library) index(ctx context.Context, event record, pictures string) (*index, error) {
	l.indexing.Lock()
	defer l.indexing.Unlock()
	x, old := &index{pictures: pictures}, l.indexes[event.Number]
	if old == nil || old.pictures != pictures {
		if err := readManifest(pictures, &x.manifest); err != nil {
			return nil, err
		}
	} else if old.manifest.Totals.Title == event.Title && time.Since(old.madeAt) < indexTTL {
		return old, nil
	} else {
		x.manifest = old.manifest
	}
	x.manifest.Totals.Title = event.Title
	works, err := visibleWorks(ctx, l.groups, x.manifest.Works, board.Point{X: event.X, Y: event.Y})
	if err != nil {
		return nil, err
	}
	var html bytes.Buffer
	err = indexTemplate.Execute(&html, struct {
		manifest
		Atlas atlas
	}{x.manifest, atlas{event.Width, event.Height, x.manifest.FramesMs, works}})
	if err != nil {
		return nil, err
	}
	x.html, x.sum, x.madeAt = html.Bytes(), sha256.Sum256(html.Bytes()), time.Now()
	l.indexes[event.Number] = x
	return x, nil
}

func readManifest(pictures string, m *manifest) error {
	files, err := zip.OpenReader(pictures)
	if err != nil {
		return err
	}
	defer files.Close()
	content, err := fs.ReadFile(files, manifestName)
	if err != nil {
		return err
	}
	return json.Unmarshal(content, m)
}

// visibleWorks returns the works that visitors may see, with their groups' names.
// If a template has several such versions, it takes the newest.
func visibleWorks(ctx context.Context, groups Groups, works []work, corner board.Point) ([]atlasWork, error) {
	versions := make([]artwork.Version, len(works))
	for i := range works {
		versions[i] = works[i].Version
	}
	names, err := groups.ListedNames(ctx, versions)
	if err != nil {
		return nil, err
	}
	shown, tiles := []atlasWork{}, map[string]int{}
	for i, w := range slices.Backward(works) {
		id := fmt.Sprintf("%s-%s", w.Version.Group, w.Version.Template.ID)
		if names[i] != "" && tiles[id] == 0 {
			w.Outline.X, w.Outline.Y, tiles[id] = w.Outline.X-corner.X, w.Outline.Y-corner.Y, w.Tiles
			shown = append(shown, atlasWork{id, names[i], w.Outline, w.First, w.Last, w.Best})
		}
	}
	slices.SortStableFunc(shown, func(a, b atlasWork) int { return tiles[b.ID] - tiles[a.ID] })
	return shown[:min(len(shown), worksMax)], nil
}

// writePage writes the folder that visitors get.
func (x *index) writePage(out *folder) error {
	out.addBytes("index.html", x.html)
	out.addJSON("totals.json", x.manifest.Totals)
	for _, name := range []string{"style.css", "texts.js", "viewer.js", "page.js"} {
		content, _ := pageFiles.ReadFile("page/" + name) // it is embedded
		out.addBytes(name, content)
	}
	pictures, err := zip.OpenReader(x.pictures)
	if err != nil {
		return err
	}
	defer pictures.Close()
	for _, file := range pictures.File {
		if file.Name != manifestName && err == nil {
			err = out.Copy(file)
		}
	}
	return err
}
