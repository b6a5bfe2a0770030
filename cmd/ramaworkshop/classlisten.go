package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// listenForClass receives exports into dir until stop is called. It adds the instructions for joining, and the
// server's problems, to view. publicURL can be empty.
func listenForClass(view *tui.ClassOptions, address, publicURL, dir string) (stop func(), err error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("invalid --listen %q: use HOST:PORT, or a port for all interfaces, such as :7070", address)
	}
	var base *url.URL
	if publicURL != "" {
		if base, err = workshop.ParseClassURL(publicURL); err != nil {
			return nil, fmt.Errorf("invalid --url: %w", err)
		}
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot listen on %s: %w; choose another address or port", address,
			cmp.Or(errors.Unwrap(err), err))
	}
	server, err := class.NewServer(view.Catalog, dir)
	if err != nil {
		l.Close()
		return nil, err
	}
	view.Join, view.JoinWarning = joinInstructions(base, host, l.Addr().(*net.TCPAddr), server.Code)
	read := view.Read
	view.Read = func() *class.Summary {
		summary := read()
		if err := server.Problem(); err != nil {
			summary.Skipped = append(summary.Skipped, class.SkippedFile{File: "an upload", Reason: err.Error()})
		}
		return summary
	}
	return server.Serve(l), nil
}

// joinInstructions returns the command that learners type, and a warning unless all network traffic is encrypted. If
// base is nil, learners connect directly to host.
func joinInstructions(base *url.URL, host string, bound *net.TCPAddr, code string) (command, warning string) {
	if base == nil {
		if bound.IP.IsUnspecified() {
			interfaces, _ := net.Interfaces() // after an error, the warning about localhost applies
			host = networkAddress(interfaces, (*net.Interface).Addrs)
		}
		base = &url.URL{Scheme: "http", Host: net.JoinHostPort(host, strconv.Itoa(bound.Port))}
	}
	switch local := base.Hostname() == "localhost" || net.ParseIP(base.Hostname()).IsLoopback(); {
	case base.Scheme == "http" && local:
		warning = "Traffic is not encrypted, and this URL works only on this machine."
	case base.Scheme == "http":
		warning = "Traffic is not encrypted. For HTTPS, use a reverse proxy and --url."
	case !bound.IP.IsLoopback():
		warning = "Traffic between the proxy and this machine is not encrypted."
	}
	link := base.JoinPath(code).String()
	if base.Host[0] == '[' { // shells expand the brackets of an IPv6 address
		link = strconv.Quote(link)
	}
	return "ramaworkshop progress share " + link + " --name NAME", warning
}

// networkAddress returns the IPv4 address of the first connected interface that is not a tunnel, or "localhost".
func networkAddress(interfaces []net.Interface, addrs func(*net.Interface) ([]net.Addr, error)) string {
	for _, i := range interfaces {
		if i.Flags&(net.FlagRunning|net.FlagPointToPoint|net.FlagLoopback) != net.FlagRunning {
			continue
		}
		addresses, _ := addrs(&i)
		for _, a := range addresses {
			if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && n.IP.IsGlobalUnicast() {
				return n.IP.String()
			}
		}
	}
	return "localhost"
}
