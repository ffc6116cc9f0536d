package target

import (
	"errors"
	"math/rand/v2"
	"net"
	"strconv"
	"sync/atomic"
)

// The ports of freePorts lie above those that Linux assigns by itself. So no other socket gets one by chance before
// its server has started.
const (
	portMin   = 61_000
	portCount = 4500
)

var (
	portOffset = rand.N(int64(portCount)) // keeps processes apart that run at the same time
	portsTried atomic.Int64
)

// freePorts returns n loopback ports on which nobody listens.
func freePorts(n int) (ports []string, err error) {
	for range portCount {
		port := strconv.FormatInt(portMin+(portOffset+portsTried.Add(1))%portCount, 10)
		if listener, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil && listener.Close() == nil {
			ports = append(ports, port)
		}
		if len(ports) == n {
			return ports, nil
		}
	}
	return nil, errors.New("find a free port: all are in use")
}
