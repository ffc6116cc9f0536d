//go:build integration && campaign

package main

import "testing"

// TestAccessSurvivesOnCassandra is a long test, because it creates 40 keyspaces.
func TestAccessSurvivesOnCassandra(t *testing.T) {
	crossAccessSwitches(t, func(t *testing.T) []string { return append(newKeyspace(t), "--create-schema") })
}
