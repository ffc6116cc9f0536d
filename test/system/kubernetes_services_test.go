//go:build integration && unix

package system

import (
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/netip"
	"slices"
	"sync/atomic"

	"golang.org/x/net/dns/dnsmessage"
)

// This file stands in for the cluster's DNS and for an ingress controller.

// domain returns the DNS domain of the services.
func (k *kubernetes) domain() string {
	return k.manifests.statefulSet().Metadata.Namespace + ".svc.cluster.local"
}

// startDNS answers the pods' queries until the test ends.
func (k *kubernetes) startDNS() {
	conn, err := net.ListenPacket("udp", net.JoinHostPort(k.network.testAddress(), "53"))
	k.must(err)
	k.t.Cleanup(func() { _ = conn.Close() })
	go func() {
		query := make([]byte, 1500)
		for {
			n, from, err := conn.ReadFrom(query)
			if err != nil {
				return
			}
			_, _ = conn.WriteTo(k.answerDNS(query[:n]), from)
		}
	}()
}

func (k *kubernetes) answerDNS(query []byte) []byte {
	var m dnsmessage.Message
	if m.Unpack(query) != nil || len(m.Questions) != 1 {
		return nil
	}
	question := m.Questions[0]
	m.Response, m.Authoritative, m.Additionals = true, true, nil
	addresses := k.resolve(question.Name.String())
	if len(addresses) == 0 {
		m.RCode = dnsmessage.RCodeNameError
	}
	if question.Type == dnsmessage.TypeA {
		for _, address := range addresses {
			m.Answers = append(m.Answers, dnsmessage.Resource{
				Header: dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class},
				Body:   &dnsmessage.AResource{A: netip.MustParseAddr(address).As4()},
			})
		}
	}
	answer, _ := m.Pack()
	return answer
}

// resolve returns the addresses of a full DNS name. Only Cassandra and the headless service have any.
func (k *kubernetes) resolve(name string) (addresses []string) {
	if name == cassandraService+"."+k.domain()+"." {
		return []string{k.network.testAddress()}
	}
	service := k.manifests["Service/"+k.manifests.statefulSet().Spec.ServiceName]
	if name != service.Metadata.Name+"."+k.domain()+"." || service.Spec.ClusterIP != "None" {
		return nil
	}
	for _, p := range k.pods {
		if p.inDNS.Load() && (service.Spec.PublishNotReady || p.ready.Load()) {
			addresses = append(addresses, p.address)
		}
	}
	return addresses
}

// startIngress starts a proxy that sends each request to the next ready pod, and never retries.
// The result has only a URL.
func (k *kubernetes) startIngress() *node {
	port := k.manifests["Service/placed"].Spec.Ports[0].Target
	var requests atomic.Int64
	server := httptest.NewServer(&httputil.ReverseProxy{
		Transport: newConnections.Transport,
		Rewrite: func(r *httputil.ProxyRequest) {
			ready := slices.DeleteFunc(slices.Clone(k.pods), func(p *pod) bool { return !p.ready.Load() })
			if len(ready) == 0 {
				return // without a host, the request fails
			}
			next := ready[int(requests.Add(1))%len(ready)]
			r.Out.URL.Scheme, r.Out.URL.Host = "http", hostOf(k.url(next, port))
			r.SetXForwarded()
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			http.Error(w, err.Error(), http.StatusBadGateway)
		},
	})
	k.t.Cleanup(server.Close)
	return &node{t: k.t, url: server.URL}
}
