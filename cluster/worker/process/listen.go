package process

import (
	"fmt"
	"net"
	"strconv"
)

// listen opens a TCP listener on the first free port of an inclusive range, on the host of the given address. If the
// range is the zero value, the address is used as it is.
func listen(address string, ports [2]int) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	// If listening failed, the host is unusable, so do not try the ports in the range.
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
