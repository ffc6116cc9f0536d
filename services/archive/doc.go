// Package archive imports the public CSV files of r/place and the logs of Pxls, and exports a board as rows, pictures
// and films. Begin with Import or Export.
//
// A Shape is the CSV format of one year's public files. A Layout is the size, origin and palette of the board that a file describes.
//
// It works directly on a store, without actors. An import fills a board that is not served yet (board.StateLoading). An
// export can read journals that are still growing. Times are Unix milliseconds.
package archive
