// Package web embeds the browser client. esbuild compiles the TypeScript in src into dist, which is committed so that placed builds
// without Node.js or esbuild. Begin reading with src/app.ts.
package web

import (
	"embed"
	"io/fs"
)

//go:generate go run ./build

//go:embed dist
var files embed.FS

// FS returns the built page: index.html and assets/. index.html uses relative URLs such as "assets/app.js", which a server may
// rewrite to include a content hash. SOURCE_HASH is not part of the page.
func FS() fs.FS {
	dist, err := fs.Sub(files, "dist")
	if err != nil {
		panic("web: " + err.Error()) // unreachable: "dist" is a valid path
	}
	return dist
}
