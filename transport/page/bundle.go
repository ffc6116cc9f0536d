package page

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"strings"
	"sync"

	"github.com/placed-board/placed/transport/internal/respond"
)

const (
	indexName = "index.html"
	// reloadScriptName names the script that reloads a page whose script or style has not arrived.
	reloadScriptName = "reload.js"
	// otherBuildScriptName names the script that makes an open page of another build reload at a quiet moment.
	otherBuildScriptName = "reload/other-build.js"
	// sameBuildScriptName names an empty script. A page imports it to check that the node still has the page's build.
	sameBuildScriptName = "same-build.js"

	hashDigits = 20
)

// plainIndex is what a node without a page shows.
const plainIndex = `placed: a collaborative pixel board. This program was built without its page.

GET  /api/v1/config       settings
GET  /api/v1/board        the whole board
GET  /api/v1/board.png    as an image
GET  /api/v1/tiles/X/Y    who placed a tile
POST /api/login/NAME      sign in
POST /api/v1/placements   place a tile
`

// bundle holds the page's files, ready to serve.
//
// Each file has two URLs: /name is revalidated within seconds, and /assets/<hash>/name is cached for ever.
// The index uses the hashed URLs, so browsers do not mix the files of two builds.
// They are relative, so a proxy may add a prefix.
type bundle struct {
	hash  string           // of all files together; it identifies the build
	files map[string]*file // by name, without a leading "assets/"

	index          *file
	strangersIndex *file
	scriptHashes   string // of the scripts inside the index, for the Content-Security-Policy
}

// file is one file of the page.
type file struct {
	mediaType string
	etag      string
	body      []byte
	gzipped   func() []byte // compresses at the first call; returns nil if that gains nothing
}

func newFile(name string, body []byte) *file {
	sum := sha256.Sum256(body)
	return &file{
		mediaType: cmp.Or(respond.MediaTypeOf(name), "application/octet-stream"),
		etag:      hex.EncodeToString(sum[:16]),
		body:      body,
		gzipped:   sync.OnceValue(func() []byte { return respond.CompressIfSmaller(body) }),
	}
}

// readBundle reads all files of web. If web is nil, the bundle has only plainIndex.
func readBundle(web fs.FS) (*bundle, error) {
	if web == nil {
		index := newFile("index.txt", []byte(plainIndex))
		return &bundle{index: index, strangersIndex: index}, nil
	}
	bodies, hash, err := readFiles(web)
	if err != nil {
		return nil, err
	}
	index := bodies[indexName]
	if len(index) == 0 {
		return nil, fmt.Errorf("no %s", indexName)
	}
	delete(bodies, indexName)

	b := &bundle{hash: hash, files: map[string]*file{sameBuildScriptName: newFile(sameBuildScriptName, nil)}}
	for name, body := range bodies {
		b.files[name] = newFile(name, body)
		index = useHashedURL(index, name, hash)
	}
	// The reload script goes into the index, because a request for it might fail like the others.
	if reload, ok := bodies[reloadScriptName]; ok {
		index, b.scriptHashes = withScripts(index, []script{{id: "reload", source: string(reload)}})
	}
	b.index = newFile(indexName, index)

	// A stranger's page begins by polling. Unlike a websocket, that tells it at once that it has to ask for a sign-in.
	polling := bytes.Replace(index, []byte(headEnd), []byte(pollTag+headEnd), 1)
	b.strangersIndex = newFile(indexName, polling)
	return b, nil
}

// readFiles returns the files of web by name, without a leading "assets/", and a hash of them all.
func readFiles(web fs.FS) (bodies map[string][]byte, hash string, err error) {
	bodies = map[string][]byte{}
	all := sha256.New()
	// WalkDir visits the files in the order of their names, so all nodes get the same hash.
	err = fs.WalkDir(web, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		body, err := fs.ReadFile(web, name)
		if err != nil {
			return err
		}
		bodies[strings.TrimPrefix(name, "assets/")] = body
		fmt.Fprintf(all, "%q %d ", name, len(body))
		all.Write(body)
		return nil
	})
	hash = hex.EncodeToString(all.Sum(nil))[:hashDigits]
	return bodies, hash, err
}

// useHashedURL replaces each quoted address of a file in the index by its hashed URL.
func useHashedURL(index []byte, name, hash string) []byte {
	hashed := []byte(`"assets/` + hash + "/" + name + `"`)
	for _, prefix := range []string{"", "/", "./", "assets/", "/assets/", "./assets/"} {
		plain := []byte(`"` + prefix + name + `"`)
		index = bytes.ReplaceAll(index, plain, hashed)
	}
	return index
}
