package webui

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/web/auth"
)

// Cluster configures the web UI and gives it access to the cluster.
type Cluster struct {
	// NotFound is an optional handler for requests that match no route. It is not used for GET or HEAD requests.
	NotFound http.Handler

	// Node is the name of the node that serves the UI.
	Node  string
	State func(ctx context.Context, q *api.StateQuery) (*api.Seen, error)
	Nodes func(ctx context.Context, q *api.NodesQuery) ([]api.Node, error)
	// Open returns a client of the cluster.
	Open func(ctx context.Context) (*client.Opened, error)
	// Dial returns a client for the node at the given address. The web UI does not close the client.
	Dial func(address string) (*api.Client, error)
	// Auth checks tokens. It is nil if the cluster requires none.
	Auth *auth.Authorizer

	// Prefix is prepended to the path of every link. An example is "/rama". The caller must strip the prefix from
	// request paths and add it to redirects.
	Prefix string

	pages     func() map[string]*template.Template
	reports   *reportHistory
	depots    *depotCache
	histories *histories
	checks    *checks
}

const (
	// These timeouts limit how long a page waits for the workers. The first applies when the page is opened, and the
	// second when the page refreshes itself.
	firstRenderTimeout, refreshTimeout = 150 * time.Millisecond, 2 * time.Second
	// maxFormBytes is the size limit of a submitted form.
	maxFormBytes = 1 << 20
)

//go:embed html assets
var files embed.FS

// parsePages parses the page templates, and returns them by page name. The links in the pages start with prefix.
func parsePages(prefix string) map[string]*template.Template {
	out := map[string]*template.Template{}
	base := template.Must(template.New("").Funcs(funcs).Funcs(linkFuncs(prefix)).
		ParseFS(files, "html/base.html", "html/parts.html", "html/charts.html"))
	for _, name := range []string{
		"modules", "module", "topology", "depot", "pstate", "workers", "worker", "log", "nodes", "node", "conductors",
		"operations", "traces", "error", "sign-in",
	} {
		out[name] = template.Must(template.Must(base.Clone()).ParseFS(files, "html/"+name+".html"))
	}
	return out
}

// view is the data passed to a page's template.
type view struct {
	Title string
	At    string // the current section: modules, workers, nodes, conductors or operations
	Node  string
	// Leader names the node of the leading conductor, or is "" if there is no leader. Alive counts the live nodes, and
	// Nodes counts all nodes.
	Leader       string
	Alive, Nodes int
	Module       string // the page's module, or ""
	// Window is the time range in the page's URL, or "". The page's forms pass it on.
	Window string
	// Who is the signed-in user's token, or nil if authentication is off.
	Who *meta.Token
	// The Still field turns off the page's automatic refresh. For example, the result of a form submission must not
	// refresh, because fetching its URL again would return a different page.
	Still bool
	// Rejected is the form that the viewer has just submitted with a bad value, or nil.
	Rejected *rejectedOption
	// Problems is shown at the top of the page.
	Problems problemList
	Body     any
}

// Changes reports whether the viewer is allowed to modify the cluster.
func (v view) Changes() bool { return v.Who == nil || v.Who.Role == meta.Admin }

// pageRequest holds the state of one request for a page.
type pageRequest struct {
	Cluster
	ctx      context.Context
	r        *http.Request
	token    meta.Token
	snapshot *api.Seen
	nodes    status.Nodes
	// healths has a function for each module that is being checked, which waits for the result. See startChecks.
	healths map[string]func() *status.Health
}

// Profiles lists the route patterns of profile requests. These are the only requests that run for more than a few
// seconds.
var Profiles = []string{"GET /modules/{module}/workers/{worker}/profile/{kind}", "GET /nodes/{node}/profile/{kind}"}

// New returns the HTTP handler of the web UI.
func New(c Cluster) http.Handler {
	c.reports, c.depots, c.histories = &reportHistory{}, &depotCache{}, &histories{byModule: map[string]cachedHistory{}}
	c.checks = newChecks()
	c.pages = sync.OnceValue(func() map[string]*template.Template { return parsePages(c.Prefix) })
	mux := http.NewServeMux()
	show := func(pattern, name string, body func(a *pageRequest) (title string, body any, err error)) {
		mux.HandleFunc("GET "+pattern, func(w http.ResponseWriter, r *http.Request) { c.show(w, r, name, body, nil) })
	}
	show("/{$}", "modules", (*pageRequest).modules)
	show("/modules/{module}", "module", (*pageRequest).module)
	show("/modules/{module}/options", "module", (*pageRequest).module) // the URL of a rejected form
	show("/modules/{module}/topologies/{name}", "topology", (*pageRequest).topology)
	show("/modules/{module}/depots/{name}", "depot", (*pageRequest).depot)
	show("/modules/{module}/depots/{name}/record", "pstate", (*pageRequest).record)
	show("/modules/{module}/pstates/{name}", "pstate", (*pageRequest).pstate)
	show("/modules/{module}/traces", "traces", (*pageRequest).tracesPage)
	show("/modules/{module}/workers/{worker}", "worker", (*pageRequest).worker)
	show("/modules/{module}/workers/{worker}/log", "log", (*pageRequest).logPage)
	show("/workers", "workers", (*pageRequest).allWorkers)
	show("/conductors", "conductors", (*pageRequest).conductors)
	show("/nodes", "nodes", (*pageRequest).allNodes)
	show("/nodes/{node}", "node", (*pageRequest).node)
	show("/operations", "operations", (*pageRequest).operations)
	show("/", "error", func(a *pageRequest) (string, any, error) { return "", nil, errNoPage })
	for _, pattern := range Profiles {
		mux.HandleFunc(pattern, c.profile)
	}
	do := func(pattern string, act func(a *pageRequest) error) {
		mux.HandleFunc("POST "+pattern, func(w http.ResponseWriter, r *http.Request) { c.act(w, r, act) })
	}
	do("/modules/{module}/topologies/{name}/pause", func(a *pageRequest) error { return a.setPaused(true) })
	do("/modules/{module}/topologies/{name}/resume", func(a *pageRequest) error { return a.setPaused(false) })
	do("/modules/{module}/topologies/{name}/skip", (*pageRequest).skip)
	do("/modules/{module}/options", (*pageRequest).setOption)
	mux.HandleFunc("GET /sign-in", func(w http.ResponseWriter, _ *http.Request) {
		c.showSignIn(w, http.StatusOK, signInBody{Back: "/"})
	})
	mux.HandleFunc("POST /sign-in", c.signIn)
	mux.HandleFunc("POST /sign-out", c.signOut)
	mux.Handle("GET /assets/", withCaching(http.FileServerFS(files)))
	if c.NotFound != nil {
		mux.Handle("/", c.NotFound)
	}
	return http.NewCrossOriginProtection().Handler(withSecurityHeaders(mux))
}

// withSecurityHeaders adds security headers that restrict the browser to the UI's own scripts and resources.
func withSecurityHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; script-src 'self'; img-src 'self'; "+
			"connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cache-Control", "no-cache")
		next.ServeHTTP(w, r)
	})
}

// withCaching lets browsers cache an asset indefinitely, provided that the URL includes the current version hash.
func withCaching(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery == version {
			w.Header().Set("Cache-Control", "max-age=31536000, immutable")
		}
		next.ServeHTTP(w, r)
	})
}

// isRefresh reports whether a request is an automatic refresh, sent by the page's JavaScript.
func isRefresh(r *http.Request) bool { return r.Header.Get("X-Again") != "" }

// workerTimeout returns how long a request for a page waits for a worker.
func workerTimeout(r *http.Request) time.Duration {
	if isRefresh(r) || r.Method == http.MethodPost { // the result of a form does not refresh
		return refreshTimeout
	}
	return firstRenderTimeout
}

func (c Cluster) show(
	w http.ResponseWriter, r *http.Request, name string, body func(a *pageRequest) (string, any, error),
	rejected *rejectedOption,
) {
	ctx, cancel := context.WithTimeout(r.Context(), workerTimeout(r))
	defer cancel()
	a := &pageRequest{Cluster: c, ctx: ctx, r: r}
	v := view{Node: c.Node, At: "modules", Module: r.PathValue("module"), Window: r.URL.Query().Get("window")}
	if !a.authorize(w, &v, meta.Read) {
		return
	}
	switch name {
	case "workers", "nodes", "conductors", "operations":
		v.At = name
	case "node":
		v.At = "nodes"
	}
	err := a.loadCluster(&v)
	if err == nil {
		modules := a.modulesOfPage()
		a.startChecks(modules)
		v.Title, v.Body, err = body(a)
		if to, ok := errors.AsType[movedTo](err); ok {
			http.Redirect(w, r, withQuery(string(to), r), http.StatusFound)
			return
		}
		v.Problems = a.listProblems(modules)
		v.Problems.WithDetails, v.Problems.WithRemedies = v.Module != "", name == "module" || name == "topology"
	}
	code := http.StatusOK
	if rejected != nil {
		code, v.Still, v.Rejected = http.StatusBadRequest, true, rejected
	}
	if err != nil {
		p := a.problem(err)
		code, name, v.Title, v.Body = p.Code, "error", http.StatusText(p.Code), p
	}
	c.write(w, code, name, v)
}

// withQuery appends the query of a request, which holds its time range, to a route.
func withQuery(route string, r *http.Request) string {
	if r.URL.RawQuery == "" {
		return route
	}
	return route + "?" + r.URL.RawQuery
}

func (c Cluster) write(w http.ResponseWriter, code int, name string, v view) {
	var b bytes.Buffer
	if err := c.pages()[name].ExecuteTemplate(&b, "page", v); err != nil {
		http.Error(w, fmt.Sprintf("internal error: cannot render the page: %v", err), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Length", strconv.Itoa(b.Len()))
	w.WriteHeader(code)
	_, _ = b.WriteTo(w) // fails if the client has disconnected
}

// loadCluster fetches the cluster state and the nodes, and fills in the page header.
func (a *pageRequest) loadCluster(v *view) (err error) {
	if a.snapshot, err = a.State(a.ctx, &api.StateQuery{Log: true}); err != nil {
		return err
	}
	v.Leader = a.snapshot.Leader
	if a.nodes, err = a.Nodes(a.ctx, &api.NodesQuery{}); err != nil {
		return err
	}
	for _, n := range a.nodes {
		if n.State == api.NodeLeft && !n.Voter {
			continue
		}
		v.Nodes++
		if n.State == api.NodeAlive {
			v.Alive++
		}
	}
	return nil
}

// act performs a form's action and redirects to the page that contains the form.
func (c Cluster) act(w http.ResponseWriter, r *http.Request, act func(a *pageRequest) error) {
	ctx, cancel := context.WithTimeout(r.Context(), 10*time.Second)
	defer cancel()
	r.Body = http.MaxBytesReader(w, r.Body, maxFormBytes)
	// Ignore the error. In tests, the ResponseWriter does not support deadlines.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(10 * time.Second))
	a := &pageRequest{Cluster: c, ctx: ctx, r: r}
	v := view{Node: c.Node, At: "modules", Module: r.PathValue("module")}
	if !a.authorize(w, &v, meta.Admin) {
		return
	}
	err := r.ParseForm()
	if err != nil {
		err = fmt.Errorf("%w: %w", errBadRequest, err)
	} else if err = a.loadCluster(&v); err == nil {
		err = act(a)
		c.checks.forget(v.Module)
	}
	if rejected, ok := errors.AsType[*rejectedOption](err); ok {
		if r.PostFormValue("back") == moduleLink(v.Module)+"/traces" {
			c.show(w, r, "traces", (*pageRequest).tracesPage, rejected)
		} else {
			c.show(w, r, "module", (*pageRequest).module, rejected)
		}
		return
	}
	if err != nil {
		p := a.problem(err)
		v.Title, v.Still, v.Body = "Request failed", true, p
		c.write(w, p.Code, "error", v)
		return
	}
	back := moduleLink(v.Module)
	if name := r.PathValue("name"); name != "" {
		back = objectLink(v.Module, "topologies", name)
	}
	if to := r.PostFormValue("back"); to != "" {
		back = localPath(to)
	}
	http.Redirect(w, r, withQuery(back, r), http.StatusSeeOther)
}
