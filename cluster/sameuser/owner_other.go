//go:build !linux

package sameuser

import (
	"fmt"
	"net/netip"
	"os"
	"sync"

	"github.com/shirou/gopsutil/v4/net"
	"github.com/shirou/gopsutil/v4/process"
)

// currentUser returns the name of this process's user. Tests replace it.
var currentUser = sync.OnceValues(func() (string, error) { return processOwner(int32(os.Getpid())) })

// socketOwner returns the name of the user who owns the TCP socket with the given addresses. If remote is the zero
// value, it returns the owner of the listener at local.
//
// Other users' sockets or processes may be invisible. The name is then empty.
func socketOwner(local, remote netip.AddrPort) (string, error) {
	sockets, err := net.Connections("tcp")
	if err != nil {
		return "", err
	}
	for _, s := range sockets {
		hasRemote := sameAddress(s.Raddr, remote) || !remote.IsValid() && s.Status == "LISTEN"
		if hasRemote && sameAddress(s.Laddr, local) && s.Pid != 0 {
			name, _ := processOwner(s.Pid) // fails for a process that this user may not inspect
			return name, nil
		}
	}
	return "", nil
}

func sameAddress(a net.Addr, b netip.AddrPort) bool {
	ip, err := netip.ParseAddr(a.IP)
	return err == nil && netip.AddrPortFrom(ip.Unmap(), uint16(a.Port)) == b
}

func processOwner(pid int32) (string, error) {
	name, err := (&process.Process{Pid: pid}).Username()
	if err == nil && name == "" {
		err = fmt.Errorf("process %d has no user", pid)
	}
	return name, err
}
