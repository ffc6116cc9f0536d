// Package operate has the routes for the cluster, exports, backups and checks.
package operate
