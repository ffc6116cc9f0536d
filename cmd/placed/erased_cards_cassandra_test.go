//go:build integration

package main

import "testing"

func TestErasedCardsAreInNoArchiveOfACluster(t *testing.T) {
	checkErasedCardsAreInNoArchive(t, append(newKeyspace(t), "--create-schema")...)
}
