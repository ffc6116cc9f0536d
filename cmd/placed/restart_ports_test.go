package main

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/test/kit/testport"
)

// If another program could take a port during a restart, a reset would end the node.
// A port that the operator has named closes, so that a load balancer does not wait for the node.
func TestRestartKeepsThePortsThatTheKernelChose(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, public, admin string
		wantFree            bool
	}{
		{"chosen by the kernel", "127.0.0.1:0", "127.0.0.1:0", false},
		{"named by the operator", testport.Command.Free(t), testport.Command.Free(t), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			args := []string{"--width=20 --height=20 --listen", c.public, "--admin-listen", c.admin}
			flags := parseServeFlags(t, strings.Join(args, " "))
			flags.DataDir = t.TempDir()
			log := slog.New(slog.DiscardHandler)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()

			var addresses []string // of the first run
			configure := func() (node.Config, error) {
				for _, address := range addresses { // the first run has ended, and the second has not begun
					if got := canListen(address); got != c.wantFree {
						t.Errorf("%s is free during the restart: got %t, want %t", address, got, c.wantFree)
					}
				}
				return flags.NodeConfig(log)
			}
			askAndStop := func() {
				defer cancel()
				for _, address := range addresses {
					if getStatus("http://"+address+"/livez") == 0 {
						t.Errorf("%s does not answer after the restart", address)
					}
				}
			}
			started := func(n *node.Node) {
				if addresses != nil {
					go askAndStop()
					return
				}
				addresses = []string{n.Server().Addr().String(), n.Server().AdminAddr().String()}
				if err := n.Reset(ctx, "test", ""); err != nil {
					t.Fatal(err)
				}
			}
			if err := node.Run(ctx, configure, node.Deps{Log: log}, started); err != nil {
				t.Fatal(err)
			}
		})
	}
}

func canListen(address string) bool {
	listener, err := net.Listen("tcp", address)
	if err == nil {
		listener.Close()
	}
	return err == nil
}
