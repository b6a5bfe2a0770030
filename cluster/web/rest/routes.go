package rest

import (
	"net/http"
	"strings"
)

// The Unknown type is the response to a request for an unknown route.
type Unknown struct {
	Error string `json:"error"`
	// Requests lists the valid routes.
	Requests []string `json:"requests"`
}

// placeholders rewrites a route pattern for display. For example, "depot/{name}" becomes "depot/*DEPOT".
var placeholders = strings.NewReplacer("{module}", "MODULE",
	"depot/{name}", "depot/*DEPOT", "depots/{name}", "depots/*DEPOT",
	"pstate/{name}", "pstate/$$PSTATE", "pstates/{name}", "pstates/$$PSTATE", "query/{name}", "query/QUERY",
	"topologies/{name}", "topologies/TOPOLOGY")

// routeMux is an HTTP mux that keeps a list of its routes. All of the routes use the same HTTP method.
type routeMux struct {
	mux    *http.ServeMux
	method string
	routes []string
}

func (k *routeMux) handle(path string, h http.HandlerFunc) {
	k.routes = append(k.routes, k.method+" "+placeholders.Replace(path))
	k.mux.HandleFunc(k.method+" "+path, h)
}

// withFallback adds a handler for unknown paths that start with prefix. That handler responds with the list of valid
// routes. withFallback also adds the route /openapi.json.
func (k *routeMux) withFallback(prefix string) http.Handler {
	k.mux.HandleFunc("GET /openapi.json", serveOpenAPI)
	k.mux.HandleFunc(prefix, func(w http.ResponseWriter, r *http.Request) {
		a := Unknown{"unknown route " + r.URL.EscapedPath() + "; encode a slash in a name as %2F", k.routes}
		status := http.StatusNotFound
		probe := r.Clone(r.Context())
		probe.Method = k.method
		if _, pattern := k.mux.Handler(probe); pattern != prefix {
			a.Error = r.URL.EscapedPath() + " requires " + k.method + ", not " + r.Method
			status = http.StatusMethodNotAllowed
			w.Header().Set("Allow", k.method)
		}
		respond(w, status, a)
	})
	return k
}

// ServeHTTP implements http.Handler.
func (k *routeMux) ServeHTTP(w http.ResponseWriter, r *http.Request) { k.mux.ServeHTTP(w, r) }

// NotFound returns a handler that responds with status 404 and the list of the routes under /rest.
func NotFound() http.Handler {
	routes := New(nil).(*routeMux).routes
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		message := "unknown route " + r.Method + " " + r.URL.EscapedPath() + "; the routes of modules start with /rest/"
		respond(w, http.StatusNotFound, Unknown{message, routes})
	})
}
