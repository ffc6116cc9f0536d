//go:build !crashpoints

package serve

import "github.com/placed-board/placed/cmd/placed/internal/node"

// faultDeps returns no faults: only test builds have crash points and a shifted clock.
func faultDeps() node.Deps { return node.Deps{} }
