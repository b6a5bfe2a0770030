package sameuser

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// The following types are the structs inet_diag_sockid, inet_diag_req_v2 and inet_diag_msg of sock_diag(7).
type (
	socketID struct {
		LocalPort, RemotePort [2]byte
		Local, Remote         [16]byte
		Interface             uint32
		Cookie                [2]uint32
	}
	socketQuery struct {
		Family, Protocol uint8
		_                [2]uint8
		States           uint32
		ID               socketID
	}
	socketInfo struct {
		Family, State uint8
		_             [2]uint8
		ID            socketID
		_             [3]uint32
		UID, Inode    uint32
	}
)

// noCookie makes a query match a socket by its addresses alone.
const noCookie = ^uint32(0)

var errNoSocket = errors.New("no open socket is visible at the other end")

// currentUser returns the ID of this process's user. Tests replace it.
var currentUser = func() (string, error) { return strconv.Itoa(os.Geteuid()), nil }

// socketOwner returns the ID of the user who owns the TCP socket with the given addresses. If remote is the zero value,
// it returns the owner of the listener at local.
func socketOwner(local, remote netip.AddrPort) (string, error) {
	query := socketQuery{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP}
	if local.Addr().Is6() {
		query.Family = unix.AF_INET6
	}
	id := &query.ID
	id.Cookie = [2]uint32{noCookie, noCookie}
	binary.BigEndian.PutUint16(id.LocalPort[:], local.Port())
	binary.BigEndian.PutUint16(id.RemotePort[:], remote.Port())
	copy(id.Local[:], local.Addr().AsSlice())
	copy(id.Remote[:], remote.Addr().AsSlice())

	info, err := query.send()
	if errors.Is(err, unix.ENOENT) {
		return "", errNoSocket
	}
	if err != nil {
		return "", fmt.Errorf("sock_diag: %w", err)
	}
	// The kernel answers with a listener if no connection matches. For a socket that its process has closed, it reports
	// no inode, and may report root as the owner.
	if info.ID.RemotePort != id.RemotePort || info.Inode == 0 {
		return "", errNoSocket
	}
	return strconv.FormatUint(uint64(info.UID), 10), nil
}

func (q socketQuery) send() (info socketInfo, err error) {
	conn, err := netlink.Dial(unix.NETLINK_SOCK_DIAG, nil)
	if err != nil {
		return info, err
	}
	defer conn.Close()
	data, _ := binary.Append(nil, binary.NativeEndian, q) // cannot fail: the struct has a fixed size
	header := netlink.Header{Type: unix.SOCK_DIAG_BY_FAMILY, Flags: netlink.Request}
	replies, err := conn.Execute(netlink.Message{Header: header, Data: data})
	if err != nil {
		return info, err
	}
	if len(replies) != 1 {
		return info, fmt.Errorf("%d replies to one query", len(replies))
	}
	_, err = binary.Decode(replies[0].Data, binary.NativeEndian, &info)
	return info, err
}
