package process

import (
	"fmt"
	"net"
	"strconv"
)

// listen listens on the first free port in the inclusive range ports, using the host from address. If ports is zero, it
// listens on address itself.
func listen(address string, ports [2]int) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	// Return an error at once, because it means that the host is unusable, whichever port is tried.
	if err != nil || ports == [2]int{} {
		return l, err
	}
	host, _, _ := net.SplitHostPort(address) // cannot fail: net.Listen has accepted the address
	err = l.Close()
	for port := ports[0]; port <= ports[1]; port++ {
		if l, err = net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port))); err == nil {
			return l, nil
		}
	}
	return nil, fmt.Errorf("no port from %d to %d is available (%w): restart the node with a wider --worker-ports range; "+
		"each worker needs one port", ports[0], ports[1], err)
}
