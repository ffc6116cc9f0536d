package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"strings"

	"github.com/placed-board/placed/internal/lan"
	"github.com/placed-board/placed/internal/neterr"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/domain"
)

// standBy answers health checks while an edge waits for its owner, which may take any time.
func (n *Node) standBy(context.Context) (err error) {
	if !n.config.isEdge() {
		return nil
	}
	const reason = "this edge is waiting for its owner"
	n.stopStandby, err = transport.Standby(n.serverConfig, n.reopenListener, n.log, reason)
	if err != nil {
		return n.explainListen(err)
	}
	n.onClose(n.stopStandby)
	return nil
}

// listen builds the server and opens its listeners.
func (n *Node) listen(context.Context) (err error) {
	if n.stopStandby != nil {
		n.stopStandby()
	}
	deps := n.serverDeps()
	var certificates *domain.Manager
	if n.config.Domain != nil {
		certificates, err = domain.Open(*n.config.Domain, n.log)
		if err != nil {
			return err
		}
		deps.Certificates = certificates
	}
	n.server, err = transport.New(n.serverConfig, deps)
	if err != nil {
		return err
	}
	n.closers = append(n.closers, n.server.Close)
	n.services.Shedder.Serve(n.server.ShedSessions)
	if err := n.server.Listen(); err != nil {
		return n.explainListen(err)
	}
	if certificates != nil {
		return n.keepCertificate(certificates)
	}
	return nil
}

// keepPorts keeps the ports that the kernel has chosen, for a restart.
func (n *Node) keepPorts() {
	n.state.listen = n.server.Addr().String()
	if admin := n.server.AdminAddr(); admin != nil {
		n.state.adminListen = admin.String()
	}
}

// Scheme returns the public listener's URL scheme, including "://".
func (n *Node) Scheme() string {
	if n.serverConfig.CertFile != "" || n.config.Domain != nil {
		return "https://"
	}
	return "http://"
}

// PageURL returns the page's public URL. Without one, it returns the address that a phone is most likely to reach.
func (n *Node) PageURL() string {
	if public := strings.TrimRight(n.serverConfig.PublicURL, "/"); public != "" {
		return public
	}
	own, _ := netip.ParseAddrPort(n.server.Addr().String())
	return n.Scheme() + net.JoinHostPort(pageHost(own.Addr()), fmt.Sprint(own.Port())) + n.serverConfig.BasePath
}

// pageHost returns the best host for a link to a listener.
func pageHost(listener netip.Addr) string {
	addresses := lan.Addresses(listener)
	if len(addresses) == 0 { // the machine has no network
		return "localhost"
	}
	return lan.Host(addresses[0].IP)
}

// explainListen adds the flag to change to an error from opening the listeners.
func (n *Node) explainListen(err error) error {
	switch {
	case errors.Is(err, transport.ErrAdminListen):
		return ListenError("--admin-listen", n.serverConfig.AdminListen, err)
	case n.config.Domain != nil:
		return domainListenError("--listen", n.serverConfig.Listen, err)
	}
	return ListenError("--listen", n.serverConfig.Listen, err)
}

// ListenError explains why listening on an address failed, and which flag to change.
func ListenError(flag, address string, err error) error {
	switch {
	case neterr.AddressInUse(err):
		return fmt.Errorf("%s is in use. Is another placed running? Choose another address with %s", address, flag)
	case neterr.AddressNotAvailable(err):
		return fmt.Errorf("this machine does not have the address %s. "+
			"Choose another one with %s; :8080 stands for all of them", address, flag)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the port of %s needs administrator rights. Choose one above 1023 with %s", address, flag)
	}
	return fmt.Errorf("%w. Choose another address with %s", err, flag)
}

// keepCertificate serves plain HTTP, which the authority needs for its checks, and renews the certificate.
func (n *Node) keepCertificate(manager *domain.Manager) error {
	plain, err := net.Listen("tcp", n.config.HTTPListen)
	if err != nil {
		return domainListenError("--http-listen", n.config.HTTPListen, err)
	}
	stop := n.services.Workers.Start(worker.Worker{Name: "plain-http", Round: func(ctx context.Context) error {
		n.server.ServePlain(ctx, plain, manager)
		<-ctx.Done() // a listener that has failed cannot serve again
		return nil
	}})
	n.onClose(func() { stop(); plain.Close() }) // the worker may stop before it has served
	n.services.Workers.Start(worker.Worker{Name: "certificate-renewal", Round: func(ctx context.Context) error {
		manager.Run(ctx, plain.Addr().(*net.TCPAddr))
		return nil
	}})
	return nil
}

// domainListenError is ListenError for the ports of --domain, where choosing another port is rarely the answer.
func domainListenError(flag, address string, err error) error {
	switch {
	case neterr.AddressInUse(err):
		return fmt.Errorf("%s is in use. Stop the other web server or placed. "+
			"If a router forwards the port, choose another address with %s", address, flag)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("the port of %s needs administrator rights. "+
			"Use the systemd service, which has them, or forward the port to one above 1023 and set %s", address, flag)
	}
	return ListenError(flag, address, err)
}
