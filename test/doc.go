// Package test has the tests that span the whole program, and the tooling that all tests share. A package's own tests
// are beside its code. docs/contributing/testing.md says how to run them.
//
//	system    real processes, which the tests kill, freeze and cut off
//	browser   the page in Chromium and Firefox
//	contract  what the manual promises to programs, and which package may import which
//	model     random actions of players and staff, compared with a simple model
//	scene     simulated raids, for the tests of moderation
//	kit       helpers for tests, such as a real Cassandra and stand-ins for outside services
//	parts     divides the slow tests into the parts that CI runs
package test
