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
	"io"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/artwork"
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

	Tiles    int `json:"tiles"`    // in the frame Best
	Painters int `json:"painters"` // of these tiles
}

// index is an event's index.html, with the data that it was made from. It is immutable.
type index struct {
	pictures string // the path of the ZIP file with the pictures
	manifest manifest
	banned   map[playerHash]bool
	totals   totals // without the banned players, and with the present title
	html     []byte
	sum      [sha256.Size]byte // of html
	madeAt   time.Time
}

// index returns an event's index with the present title, bans and groups. writePictures wrote the file pictures.
func (l *Library) index(ctx context.Context, e edition, pictures string) (*index, error) {
	l.indexing.Lock()
	defer l.indexing.Unlock()
	old := l.indexes[e.Number]
	if old == nil || old.pictures != pictures {
		old = &index{pictures: pictures}
		decode := func(file io.Reader) error { return json.NewDecoder(file).Decode(&old.manifest) }
		if err := readFile(pictures, manifestName, decode); err != nil {
			return nil, err
		}
		old.totals = old.manifest.Totals
	}
	title := l.correctedTitle(e.Event, old.manifest.Totals.Title)
	if old.totals.Title == title && time.Since(old.madeAt) < indexTTL {
		return old, nil
	}
	x := *old
	if err := x.leaveOutBanned(ctx, l.bans, e); err != nil {
		return nil, err
	}
	x.totals.Title = title
	if err := x.render(ctx, l.cfg.Groups, e); err != nil {
		return nil, err
	}
	l.indexes[e.Number] = &x
	return &x, nil
}

// leaveOutBanned counts the totals again if the bans have changed.
func (x *index) leaveOutBanned(ctx context.Context, bans *banList, e edition) error {
	if !x.manifest.painted() {
		return nil
	}
	banned, err := bans.banned(ctx, x.manifest.ClosedMs, e.EndMs)
	if err != nil || maps.Equal(banned, x.banned) {
		return err
	}
	x.banned = banned
	return readFile(x.pictures, playersName, func(file io.Reader) (err error) {
		x.totals, err = x.manifest.Totals.without(banned, file)
		return err
	})
}

// render makes the HTML, with the works that visitors may see now.
func (x *index) render(ctx context.Context, groups Groups, e edition) error {
	m := &x.manifest
	works, err := visibleWorks(ctx, groups, m.Works, m.Corner)
	if err != nil {
		return err
	}
	data := atlas{Width: x.totals.Width, Height: x.totals.Height, FramesMs: m.FramesMs, Works: works}
	var html bytes.Buffer
	err = indexTemplate.Execute(&html, struct {
		Totals                    totals
		HasLogo, HasFilm, Current bool
		Atlas                     atlas
	}{x.totals, m.HasLogo, m.HasFilm, e.isCurrent(), data})
	x.html, x.sum, x.madeAt = html.Bytes(), sha256.Sum256(html.Bytes()), time.Now()
	return err
}

// readFile passes one file of a ZIP file to read.
func readFile(zipPath, name string, read func(io.Reader) error) error {
	files, err := zip.OpenReader(zipPath)
	if err != nil {
		return err
	}
	defer files.Close()
	file, err := files.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return read(file)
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
	shown, seen := []atlasWork{}, map[string]bool{}
	for i, w := range slices.Backward(works) {
		id := fmt.Sprintf("%s-%s", w.Version.Group, w.Version.Template.ID)
		if names[i] != "" && !seen[id] {
			seen[id] = true
			w.Outline.X, w.Outline.Y = w.Outline.X-corner.X, w.Outline.Y-corner.Y
			shown = append(shown, atlasWork{id, names[i], w.Outline, w.First, w.Last, w.Best, w.Tiles, w.Painters})
		}
	}
	slices.SortStableFunc(shown, func(a, b atlasWork) int { return b.Tiles - a.Tiles })
	return shown[:min(len(shown), worksMax)], nil
}

// writePage writes the folder that visitors get.
func (x *index) writePage(out *folder) error {
	out.addBytes("index.html", x.html)
	out.addJSON("totals.json", x.totals)
	for _, name := range []string{"style.css", "texts.js", "viewer.js", "thumbnails.js", "page.js"} {
		content, _ := pageFiles.ReadFile("page/" + name) // it is embedded
		out.addBytes(name, content)
	}
	pictures, err := zip.OpenReader(x.pictures)
	if err != nil {
		return err
	}
	defer pictures.Close()
	for _, file := range pictures.File {
		if file.Name != manifestName && file.Name != playersName && err == nil {
			err = out.Copy(file)
		}
	}
	return err
}
