package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// portsTriedMax is how many ports in a row a party tries before it fails. Windows reserves them by the hundred.
const portsTriedMax = 2000

// partyPorts are the ports of a party.
type partyPorts struct {
	Players   uint16 `json:"players"`
	Operators uint16 `json:"operators"`
	// Usual is the players' port of the first start, while another program has it. Otherwise it is 0.
	// The party goes back to that port as soon as it can, because the guests' links name it.
	Usual uint16 `json:"usual,omitempty"`
}

func (p *party) portsPath() string { return filepath.Join(p.launcherDir(), "ports.json") }

// savedPorts returns the ports of the latest start.
func (p *party) savedPorts() (ports partyPorts, _ error) {
	content, err := os.ReadFile(p.portsPath())
	if err == nil {
		err = json.Unmarshal(content, &ports)
	}
	return ports, err
}

// choosePorts returns the party's usual ports, or the next ones that are free. It saves them.
func (p *party) choosePorts(s *terminal.Streams) (ports partyPorts, _ error) {
	latest, err := p.savedPorts()
	hasRun := err == nil
	wanted := p.firstPorts
	if hasRun {
		wanted.Players = cmp.Or(latest.Usual, latest.Players)
	}
	ports.Players, err = p.freePort(wanted.Players, wanted.Operators)
	if err != nil {
		return ports, err
	}
	ports.Operators, err = p.freePort(wanted.Operators, ports.Players)
	if err != nil {
		return ports, err
	}
	moved := hasRun && ports.Players != wanted.Players
	switch {
	case moved:
		ports.Usual = wanted.Players
		fmt.Fprintf(s.Err, "Another program now uses port %d, so your guests need the new address.\n", wanted.Players)
	case hasRun && ports.Players != latest.Players:
		fmt.Fprintf(s.Err, "The party is back on its usual port %d.\n", ports.Players)
	}
	if hasRun && ports == latest {
		return ports, nil // without a write, so that a full disk does not prevent the start
	}
	content, _ := json.Marshal(ports) // plain values
	return ports, os.WriteFile(p.portsPath(), content, 0o600)
}

// freePort returns the first free port from first on, other than reserved.
func (p *party) freePort(first, reserved uint16) (_ uint16, err error) {
	for i := range uint16(portsTriedMax) {
		port := first + i
		if port == reserved || port == 0 {
			continue
		}
		err = p.tryPort(port)
		if err == nil {
			return port, nil
		}
	}
	return 0, fmt.Errorf("cannot find a free port: %w", err)
}

// tryPort fails if a port is taken. It tries each kind of socket, because macOS and Windows let a listener on all
// addresses share its port with a more specific one. The other program would then receive the host or the guests.
func (p *party) tryPort(port uint16) error {
	for _, socket := range []struct {
		network string
		address netip.Addr
	}{{"tcp4", loopback4}, {"tcp4", p.address}, {"tcp", p.address}} {
		listener, err := net.Listen(socket.network, netip.AddrPortFrom(socket.address, port).String())
		if err != nil {
			return err
		}
		listener.Close()
	}
	return nil
}
