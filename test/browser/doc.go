// Package browser tests the page in real browsers against a real server. Each Go test starts cmd/placed and runs a Node.js script
// (*.test.mjs), which drives Chromium through playwright-core, or Firefox. Begin reading with page_test.go and harness.mjs.
//
// `make deps` installs Node.js, the browsers and the npm packages. PLACED_CHROMIUM and PLACED_FIREFOX select other browser binaries.
// The tests have the build tag integration. `make test-journeys` runs the main ones, and `make test-browser` the others.
// `make page-shots` runs all, and keeps screenshots. It also runs the tour of every screen, which has the tag campaign too.
package browser
