//go:build !unix

package fileerr

import "io/fs"

// ownerOf knows no owner, because Windows has no numeric user IDs.
func ownerOf(fs.FileInfo) (user int, known bool) { return 0, false }
