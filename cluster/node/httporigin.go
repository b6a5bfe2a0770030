package node

import (
	"net"
	"net/http"
	"net/netip"
	"strings"
)

// checkOrigin wraps the given handler to prevent DNS rebinding and cross-site requests. A request is rejected unless
// its Host and Origin headers are allowed for this node or for the given proxy. The Origin header may be absent.
func (n *Node) checkOrigin(via proxy, next http.Handler) http.Handler {
	scheme := "http"
	if n.httpTLS != nil {
		scheme = "https"
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rejection := n.hostRejection(hostOf(r.Host))
		if rejection != "" && !via.hasHost(hostOf(r.Host)) {
			refuseRequest(w, r, rejection+via.advice(), http.StatusForbidden)
			return
		}
		origin := r.Header.Get("Origin")
		if sameOrigin := rejection == "" && origin == scheme+"://"+r.Host; origin != "" && !sameOrigin {
			if !via.hasOrigin(origin, scheme, r) {
				refuseRequest(w, r, "cross-origin requests are not allowed"+via.advice(), http.StatusForbidden)
				return
			}
			r = r.WithContext(r.Context())
			// Set Host to match Origin, so that the request also passes the web UI's cross-origin check.
			_, r.Host, _ = strings.Cut(origin, "://")
		}
		next.ServeHTTP(w, r)
	})
}

// hostRejection returns the reason for rejecting a Host header, or "" if the host is allowed. The check guards against
// DNS rebinding.
//
// Localhost is always allowed. A node with TLS also allows the names in its certificate, and all IP addresses, which
// cannot be rebound.
func (n *Node) hostRejection(host string) string {
	local, err := isLocal(net.JoinHostPort(host, "0"))
	if local && err == nil {
		return ""
	}
	if n.httpTLS == nil {
		return "host not allowed: this node accepts only requests addressed to localhost"
	}
	if _, err := netip.ParseAddr(host); err == nil || n.httpTLS.Certificates[0].Leaf.VerifyHostname(host) == nil {
		return ""
	}
	return `host not allowed: use the node's IP address or a name in its certificate. To add a name, run "ramaworkshop ` +
		`tls init --host NAME"`
}

func hostOf(hostport string) string {
	if host, _, err := net.SplitHostPort(hostport); err == nil {
		return host
	}
	return strings.Trim(hostport, "[]")
}
