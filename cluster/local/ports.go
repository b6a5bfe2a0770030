package local

import (
	"fmt"
	"net"
	"strconv"
)

// The default ports. If a port is in use, a node takes the next free port.
const (
	gossipPort = 7946
	rpcPort    = 1973
	httpPort   = 8888
	portRange  = 100
)

// assignPorts replaces a node's missing or occupied addresses with free ones.
func (c *Cluster) assignPorts(n *Node, others []*Node) error {
	taken := map[string]bool{}
	for _, o := range others {
		if o != n {
			taken[o.Bind], taken[o.RPC], taken[o.HTTP] = true, true, true
		}
	}
	for _, a := range []struct {
		at    *string
		first int
		udp   bool
	}{{&n.Bind, gossipPort, true}, {&n.RPC, rpcPort, false}, {&n.HTTP, httpPort, false}} {
		if c.Network != nil {
			*a.at = net.JoinHostPort(c.Network.Host(n.Name), strconv.Itoa(a.first))
			continue
		}
		if *a.at != "" && isFree(*a.at, a.udp) {
			continue
		}
		found, err := findFreeAddress(a.first+c.PortOffset, portRange, a.udp, taken)
		if err != nil {
			return err
		}
		*a.at = found
		taken[found] = true
	}
	return nil
}

// findFreeAddress returns a loopback address with the lowest free port in the range [first, first+count). If udp is
// true, the port must be free for both TCP and UDP.
func findFreeAddress(first, count int, udp bool, taken map[string]bool) (string, error) {
	for port := first; port < first+count; port++ {
		if a := net.JoinHostPort("127.0.0.1", strconv.Itoa(port)); !taken[a] && isFree(a, udp) {
			return a, nil
		}
	}
	return "", fmt.Errorf("all ports from %d to %d on 127.0.0.1 are in use: stop the programs that use them. To stop a "+
		`local cluster in another folder, run "ramaworkshop cluster stop --dir FOLDER"`, first, first+count-1)
}

func isFree(address string, udp bool) bool {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return false
	}
	l.Close()
	if !udp {
		return true
	}
	p, err := net.ListenPacket("udp", address)
	if err != nil {
		return false
	}
	p.Close()
	return true
}
