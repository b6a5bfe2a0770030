package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/auth"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/rest"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/webui"
)

// serveHTTP starts the HTTP server. If the cluster uses TLS, every route except /healthz and /readyz requires a token.
// Otherwise, only the node's user may use those routes.
//
// /healthz is the liveness probe. /readyz succeeds while the cluster has a leader and can serve modules. /rest serves
// module data, /api serves cluster information, and /metrics serves Prometheus metrics. All other paths belong to the
// web UI.
func (n *Node) serveHTTP(l net.Listener) {
	via := proxyOf(n.cfg.HTTPPrefix)
	refusals := auth.NewRefusals(n.log)
	var d *auth.Authorizer
	if n.clientTLS != nil {
		d = &auth.Authorizer{
			Tokens: n.tokens, Cluster: func() string { return n.data.identity().Cluster }, Prefix: via.path,
			Refusals: refusals,
		}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { writeProbeResult(w, n.Err()) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		if n.shuttingDown.Load() {
			writeProbeResult(w, errShuttingDown)
			return
		}
		v, _ := n.views.get()
		if v.health.Disk == meta.DiskStalled {
			writeProbeResult(w, errors.New("the disk of this node has stalled"))
			return
		}
		if v.unreachable {
			writeProbeResult(w, errUnreachable)
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		seen, err := n.State(ctx, &api.StateQuery{})
		// Require both a leader and a cluster ID. A new cluster elects a leader before it gets its ID.
		if err == nil && (seen.Leader == "" || seen.State.Cluster == "") {
			err = noLeader(nil)
		} else if err == nil {
			err = status.Ready(seen.State, r.FormValue("module"))
		}
		writeProbeResult(w, errors.Join(n.Err(), err))
		for _, warning := range status.Warnings(v.impaired) {
			fmt.Fprintln(w, warning)
		}
		if seen != nil {
			fmt.Fprint(w, status.DamageWarning(seen.State, r.FormValue("module")))
		}
	})
	metrics := telemetry.Metrics(func(ctx context.Context) telemetry.Node {
		own := n.nodeMetrics(ctx)
		own.RefusedTokens = refusals.Counts()
		return own
	}, n.workerMetrics)
	mux.Handle("GET /metrics", d.Require(meta.Read, metrics, http.Error))
	modules := rest.New(n.dataClient)
	mux.Handle("/rest/", d.Require(meta.Read, modules, rest.Error))
	mux.Handle("POST /rest/{module}/depot/{name}/append", d.Require(meta.Append, modules, rest.Error))
	mux.Handle("POST /rest/{module}/depot/{name}/appendBatch", d.Require(meta.Append, modules, rest.Error))
	mux.Handle("GET /openapi.json", d.Require(meta.Read, rest.Cluster(n.clusterClient, n.peer), rest.Error))
	mux.Handle("/api/", d.Require(meta.Read, rest.Cluster(n.clusterClient, n.peer), rest.Error))
	pages := webui.New(webui.Cluster{
		Node: n.cfg.Name, State: n.State, Nodes: n.Nodes, Open: n.clusterClient, Dial: n.peer, Auth: d,
		NotFound: rest.NotFound(), Prefix: via.path,
	})
	s := newWebServer(l)
	mux.Handle("/", pages)
	for _, pattern := range webui.Profiles {
		mux.Handle(pattern, s.interruptible(pages))
	}
	handler := n.checkOrigin(via, s.admit(mux))
	if n.clientTLS == nil {
		handler, s.ConnContext = requireSameUser(handler), withCallerCheck
	}
	s.Handler, s.TLSConfig = via.strip(handler), n.httpTLS
	s.ReadHeaderTimeout, s.IdleTimeout = 5*time.Second, 2*time.Minute
	s.ErrorLog = log.New(httpErrorLog{n.log}, "", 0)
	n.stopHTTP = func() { n.drainHTTP(s) }
	host, port, _ := net.SplitHostPort(l.Addr().String())
	if net.ParseIP(host).IsUnspecified() {
		host, _, _ = net.SplitHostPort(n.address)
	}
	n.httpURL = "http://" + net.JoinHostPort(host, port) + via.path
	serve := s.Serve
	if n.httpTLS != nil {
		n.httpURL = "https://" + net.JoinHostPort(host, port) + via.path
		serve = func(l net.Listener) error { return s.ServeTLS(l, "", "") }
	}
	n.tasks.Go(func() { serve(l) })
	n.run(func(ctx context.Context) {
		<-ctx.Done()
		s.close()
	})
}

// drainHTTP refuses new requests and waits for the running ones to finish. Call it before stopping the workers, which
// the running requests may still need.
func (n *Node) drainHTTP(s *webServer) {
	if !s.drain() {
		n.log.Warn("canceled HTTP requests that did not finish before shutdown", "waited", s.limit)
	}
}

// httpErrorLog adapts the HTTP server's error log to slog.
type httpErrorLog struct{ log *slog.Logger }

// Write implements io.Writer. It logs TLS handshake errors only at debug level, because they are routine: every browser
// that does not trust the cluster's CA causes one.
func (c httpErrorLog) Write(b []byte) (int, error) {
	level := slog.LevelError
	if bytes.HasPrefix(b, []byte("http: TLS handshake error")) {
		level = slog.LevelDebug
	}
	c.log.Log(context.Background(), level, strings.TrimSpace(string(b)))
	return len(b), nil
}

func writeProbeResult(w http.ResponseWriter, err error) {
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "ok")
}

// refuseRequest sends an error response: JSON for the routes that serve JSON, and plain text for the others.
func refuseRequest(w http.ResponseWriter, r *http.Request, message string, status int) {
	if strings.HasPrefix(r.URL.Path, "/rest/") || strings.HasPrefix(r.URL.Path, "/api/") {
		rest.Error(w, message, status)
		return
	}
	http.Error(w, message, status)
}
