// Command bench measures a running placed and the baselines that it is compared with, and prints PASS or FAIL. README.md in this folder lists
// every command with the figure it prints; the commands are in internal/bench/command, the baselines in bench/baseline.
package main

import (
	"context"
	"time"

	"github.com/placed-board/placed/internal/bench/command"
	"github.com/placed-board/placed/internal/collect"
)

func main() {
	// A generator that collects garbage is late, and the server's latencies would show it.
	go collect.Pace(context.Background(), collect.Config{Apart: 20 * time.Second, HeadroomMax: 1 << 30})
	command.Main()
}
