package process

import (
	"fmt"
	"net"
	"strconv"
)

// listen opens a TCP listener. If ports is the zero value, it listens on address. Otherwise it takes only the host from
// address, and uses the first free port from ports[0] through ports[1].
func listen(address string, ports [2]int) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	// With a port range, this first Listen only checks that the host is usable.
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
