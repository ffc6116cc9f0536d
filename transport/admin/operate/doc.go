// Package operate has the routes that keep a board running. They describe the cluster and its regions, drain a node,
// and export, back up, verify or reset the board.
//
// Begin with cluster.go. Exports and backups stream their answers through the type download.
package operate
