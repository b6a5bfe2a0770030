package node

import (
	"context"
	"net"
	"net/http"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
)

// callerCheckKey is the context key of a function that checks the user of an HTTP connection.
type callerCheckKey struct{}

// withCallerCheck prepares a connection's context for requireSameUser. It implements http.Server.ConnContext, which
// must not block, so the connection's first request runs the check.
func withCallerCheck(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, callerCheckKey{}, sync.OnceValue(func() error { return sameuser.CheckCaller(conn) }))
}

// requireSameUser wraps a handler so that it serves only health checks to the other users of the machine.
func requireSameUser(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Check before a health check too. Later, the caller's port may belong to another connection.
		err := r.Context().Value(callerCheckKey{}).(func() error)()
		if err != nil && r.URL.Path != "/healthz" && r.URL.Path != "/readyz" {
			refuseRequest(w, r, err.Error(), http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}
