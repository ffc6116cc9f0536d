// Package packaging builds the files of a release. Its tests install them outside the checkout, and serve a board from there.
package packaging
