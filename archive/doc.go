// Package archive reads a board's history from the journals, and imports and exports histories: placements of a period merged by time, the
// board at a time, the readers and writers of the public CSV shapes of r/place, import and export.
//
// It knows a store and no actor: an import fills a board that nobody serves yet (board.StateLoading), an export reads journals
// that may grow meanwhile. Times are Unix milliseconds.
package archive
