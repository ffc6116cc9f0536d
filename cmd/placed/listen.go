package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/neterr"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/domain"
)

// standBy answers health checks while an edge waits for its owner, which may take any time.
func (n *node) standBy(context.Context) (err error) {
	if n.EdgeOf == "" {
		return nil
	}
	if n.stopStandby, err = transport.Standby(n.config, n.log, "this edge is waiting for its owner"); err != nil {
		return n.explainListen(err)
	}
	n.onClose(n.stopStandby)
	return nil
}

// listen builds the server and opens its listeners.
func (n *node) listen(context.Context) (err error) {
	if n.stopStandby != nil {
		n.stopStandby()
	}
	deps := n.serverDeps()
	var certificates *domain.Manager
	if n.Domain != "" {
		if certificates, err = n.openDomain(n.log); err != nil {
			return err
		}
		deps.Certificates = certificates
	}
	if n.server, err = transport.New(n.config, deps); err != nil {
		return err
	}
	n.closers = append(n.closers, n.server.Close)
	if err := n.server.Listen(); err != nil {
		return n.explainListen(err)
	}
	if certificates != nil {
		return n.keepCertificate(certificates)
	}
	return nil
}

// explainListen adds the flag to change to an error from opening the listeners. It returns nil for nil.
func (c *serveCommand) explainListen(err error) error {
	switch {
	case errors.Is(err, transport.ErrAdminListen):
		return listenError("--admin-listen", c.AdminListen, err)
	case err != nil && c.Domain != "":
		return domainListenError("--listen", c.Listen, err)
	case err != nil:
		return listenError("--listen", c.Listen, err)
	}
	return nil
}

// keepPorts keeps the ports that the kernel has chosen, for a restart.
func (c *serveCommand) keepPorts(server *transport.Server) {
	c.Listen = server.Addr().String()
	if a := server.AdminAddr(); a != nil {
		c.AdminListen = a.String()
	}
}

// checkAddresses validates the listen addresses.
func (c *serveCommand) checkAddresses() error {
	for _, a := range []struct{ flag, address string }{{"--listen", c.Listen}, {"--admin-listen", c.AdminListen}} {
		if a.flag == "--admin-listen" && a.address == "" {
			continue
		}
		if err := checkAddress(a.flag, a.address); err != nil {
			return err
		}
	}
	if _, port, _ := net.SplitHostPort(c.Listen); c.Listen == c.AdminListen && port != "0" {
		return terminal.Usagef("--listen and --admin-listen are both %s: give each a port of its own", c.Listen)
	}
	return nil
}

func checkAddress(flag, address string) error {
	_, port, err := net.SplitHostPort(address)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return terminal.Usagef("%s %s has no valid port: write it like localhost:8080, or :8080 for all addresses of this machine", flag, address)
	}
	return nil
}

// listenError explains why listening on an address failed, and which flag to change.
func listenError(flag, address string, err error) error {
	switch {
	case neterr.AddressInUse(err):
		return fmt.Errorf("%s is in use. Is another placed running? Choose another address with %s", address, flag)
	case neterr.AddressNotAvailable(err):
		return fmt.Errorf("this machine does not have the address %s. Choose another one with %s; :8080 stands for all of them", address, flag)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the port of %s needs administrator rights. Choose one above 1023 with %s", address, flag)
	}
	return fmt.Errorf("%w. Choose another address with %s", err, flag)
}
