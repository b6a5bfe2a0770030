package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// maxPageBytes is the maximum number of bytes that a page may load before its first paint.
const maxPageBytes = 150_000

// firstPaint measures the time to first paint for each kind of web UI page, and reports the
// slowest.
func firstPaint(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "first-paint", Unit: "ms", AtMost: 300,
		What: "First Contentful Paint of the slowest web UI page, in headless Chromium with the cache disabled",
		Peer: "the same page, served from memory by a static server",
	}
	path := findBrowser()
	if path == "" {
		f.Skipped = "chromium not found in PATH"
		return f, nil
	}
	c, n, cleanup, err := deployWordsWith(ctx, node.Config{HTTP: "127.0.0.1:0"}, 2)
	defer func() { err = errors.Join(err, cleanup()) }()
	if err != nil {
		return f, err
	}
	pages, err := populatePages(ctx, c, n)
	if err != nil {
		return f, err
	}
	staticURL, stopStatic, err := serveStatic(n.HTTP())
	defer func() { err = errors.Join(err, stopStatic()) }()
	if err != nil {
		return f, err
	}
	b, err := openBrowser(path)
	if err != nil {
		return f, err
	}
	defer func() { err = errors.Join(err, b.close()) }()
	var oversized []string
	for _, page := range pages {
		if err := checkPage(ctx, n.HTTP()+page.path); err != nil {
			return f, err
		}
		var ours, peer, ratios []float64
		pageBytes := 0.0
		for i := range 8 {
			a, err := b.open(ctx, n.HTTP()+page.path)
			if err != nil {
				return f, err
			}
			s, err := b.open(ctx, staticURL+page.path)
			if err != nil {
				return f, err
			}
			if pageBytes = max(pageBytes, a.Bytes); i > 0 { // the first page load is only a warm-up
				ours, peer, ratios = append(ours, a.After), append(peer, s.After), append(ratios, a.After/s.After)
			}
		}
		if median(ours) > f.Value {
			f.Value, f.PeerValue, f.Ratio = median(ours), median(peer), median(ratios)
		}
		if pageBytes > maxPageBytes {
			oversized = append(oversized, page.name)
		}
		f.note("%s %.0f ms, %.0f kB", page.name, median(ours), pageBytes/1000)
	}
	if len(oversized) > 0 {
		f.Failed = fmt.Sprintf("pages larger than %d kB: %s", maxPageBytes/1000, strings.Join(oversized, ", "))
	}
	return f, nil
}

// checkPage returns an error unless the page exists. Without this check, the benchmark could time an error page by
// mistake.
func checkPage(ctx context.Context, address string) error {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(q)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s returned %s", address, resp.Status)
	}
	return nil
}

type namedPage struct{ name, path string }

// populatePages runs a workload until the web UI has data to show, and returns one page of each
// kind.
func populatePages(ctx context.Context, c *Cluster, n *node.Node) ([]namedPage, error) {
	opened, err := client.Open(ctx, n.Address(), nil)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	deployer := &deploy.Cluster{Opened: opened, Stdout: io.Discard}
	layout := deploy.Launched{Tasks: 1, Threads: 1, Workers: 1}
	if _, err := deployer.Launch(ctx, monitoring.Source(), monitoring.Module, layout); err != nil {
		return nil, err
	}
	if _, err := flood(ctx, c, 10_000); err != nil {
		return nil, err
	}
	if err := opened.SetOption(ctx, "Words", "*words", "depot.trace.one.in", int64(1)); err != nil {
		return nil, err
	}
	if _, err := flood(ctx, c, 1); err != nil {
		return nil, err
	}
	reports, err := opened.Traces(ctx, "Words", trace.Record{})
	if err != nil {
		return nil, err
	}
	traces := telemetry.Latest(reports)
	if len(traces) == 0 {
		return nil, errors.New("the record produced no trace")
	}
	traced := traces[0].Record
	for end := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		s, err := monitoring.RecordsOf(ctx, opened, "Words", "*words", monitoring.Windows[0])
		if err == nil && len(s.Points) > 0 {
			break
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("the monitoring module received no data: %w", cmp.Or(err, context.DeadlineExceeded))
		}
	}
	m := "/modules/Words"
	return []namedPage{
		{"modules", "/"}, {"module", m}, {"topology", m + "/topologies/count"}, {"depot", m + "/depots/*words"},
		{"PState", m + "/pstates/$$counts"}, {"workers", "/workers"}, {"worker", m + "/workers/0"}, {"nodes", "/nodes"},
		{"node", "/nodes/" + nodeName(0)}, {"conductors", "/conductors"}, {"operations", "/operations"},
		{"traces", m + "/traces"},
		{"trace", fmt.Sprintf("%s/traces?depot=%s&offset=%d&partition=%d", m, url.QueryEscape(traced.Depot),
			traced.Offset, traced.Partition)},
	}, nil
}

// serveStatic starts an HTTP server that serves a static copy of site. The server fetches each URL from site once, and
// answers later requests from a cache.
func serveStatic(site string) (address string, stop func() error, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", func() error { return nil }, err
	}
	var mu sync.Mutex
	type page struct {
		kind string
		body []byte
	}
	cache := map[string]*page{}
	s := &http.Server{ReadHeaderTimeout: browserTimeout}
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		p := cache[r.URL.String()]
		if p == nil {
			q, err := http.NewRequestWithContext(r.Context(), http.MethodGet, site+r.URL.String(), http.NoBody)
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			resp, err := http.DefaultClient.Do(q)
			if err != nil {
				http.Error(w, err.Error(), http.StatusBadGateway)
				return
			}
			defer resp.Body.Close()
			var body bytes.Buffer
			if _, err := body.ReadFrom(resp.Body); err != nil {
				http.Error(w, err.Error(), http.StatusBadGateway)
				return
			}
			p = &page{resp.Header.Get("Content-Type"), body.Bytes()}
			cache[r.URL.String()] = p
		}
		w.Header().Set("Content-Type", p.kind)
		_, _ = w.Write(p.body) // fails only if the client has disconnected
	})
	done := make(chan error, 1)
	go func() { done <- s.Serve(l) }()
	return "http://" + l.Addr().String(), func() error {
		err := s.Close()
		if serveErr := <-done; !errors.Is(serveErr, http.ErrServerClosed) {
			err = errors.Join(err, serveErr)
		}
		return err
	}, nil
}
