package rest

import (
	"net/http"
	"reflect"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
)

// operation describes a route for the OpenAPI document.
type operation struct {
	id, path, summary string
	// query lists the URL query parameters as pairs: name, description, name, description, and so on.
	query []string
	// body is the schema of the request body. A route without a body uses GET.
	body object
	// results holds one value of each Go type that the route can return on success, such as Batch{}. It is nil if the
	// route responds with plain text.
	results  []any
	isAppend bool
}

const valuesInJSON = "Strings and keys that start with #__ express the types that JSON lacks."

func appendBody(data object) object {
	return object{"type": "object", "required": []string{"data"}, "properties": object{
		"data":     data,
		"ackLevel": object{"type": "string", "enum": []string{"ack", "appendAck", "none"}, "default": "ack"},
		"type": object{"type": "string", "description": "The name of one of the module's struct types. Each record is " +
			"then a plain JSON object with that struct's fields."},
	}}
}

func listOf(what string) object {
	return object{"type": "array", "items": object{}, "description": what + " " + valuesInJSON}
}

var pathBody = listOf(`A path: keys, and navigators such as ["mapVals"].`)

// operations lists every route in the OpenAPI document: those under /rest and /api, and the node's plain-text routes.
var operations = []operation{
	{id: "append", path: "/rest/{module}/depot/{name}/append", isAppend: true,
		summary: "Append a record, and return the topologies' return values",
		body:    appendBody(object{"description": "The record. " + valuesInJSON}), results: []any{object{}}},
	{id: "appendBatch", path: "/rest/{module}/depot/{name}/appendBatch", isAppend: true,
		summary: "Append up to 10,000 records, and return the outcome of each",
		body:    appendBody(listOf("The records.")), results: []any{Batch{}}},
	{id: "select", path: "/rest/{module}/pstate/{name}/select", summary: "Read the values that a path selects",
		body: pathBody, results: []any{[]any{}}},
	{id: "selectOne", path: "/rest/{module}/pstate/{name}/selectOne", summary: "Read the one value that a path selects",
		body: pathBody, results: []any{nil}},
	{id: "invoke", path: "/rest/{module}/query/{name}/invoke", summary: "Invoke a query topology",
		body: listOf("The arguments."), results: []any{nil}},

	{id: "listModules", path: "/api/modules", summary: "List the modules", results: []any{[]status.Row{}}},
	{id: "getModule", path: "/api/modules/{module}", summary: "Get a module's status", results: []any{status.Module{}}},
	{id: "getTopology", path: "/api/modules/{module}/topologies/{name}", summary: "Get a topology's activity",
		results: []any{Topology{}}},
	{id: "getDepot", path: "/api/modules/{module}/depots/{name}", summary: "Get the offsets of a depot's partitions",
		results: []any{Depot{}}},
	{id: "getPState", path: "/api/modules/{module}/pstates/{name}", summary: "Get the first entries of a PState partition",
		query: []string{"partition", "The partition. The default is 0."}, results: []any{PState{}}},
	{id: "listWorkers", path: "/api/workers", summary: "List the workers and their metrics", results: []any{[]Worker{}},
		query: []string{"module", "List only this module's workers.", "node", "List only this node's workers."}},
	{id: "listNodes", path: "/api/nodes", summary: "List the nodes", results: []any{[]status.NodeRow{}}},
	{id: "getConductors", path: "/api/conductors", summary: "Get the leader and each conductor's progress",
		results: []any{Conductors{}}},
	{id: "listOperations", path: "/api/operations", summary: "List the operations, the latest first",
		query: []string{"module", "List only this module's operations."}, results: []any{[]meta.Operation{}}},
	{id: "getSeries", path: "/api/series", summary: "Get a time series from the monitoring module",
		query: []string{
			"module", "The module. Either module or node is required.",
			"node", "The node.",
			"window", "The period: " + windowNames() + ".",
			"worker", "Return the load of the module's worker with this number.",
			"topology", "Return the activity of this topology.",
			"depot", "Return the appends to this depot.",
			"tasks", "If present, return the load of each task.",
			"summary", "If present, return the totals of the module.",
		},
		results: []any{
			monitoring.Series[monitoring.Load]{}, monitoring.Series[monitoring.Work]{},
			monitoring.Series[monitoring.Records]{}, monitoring.Shares{}, monitoring.Series[monitoring.Summary]{},
		}},

	{id: "getHealth", path: "/healthz", summary: "Check that the node works"},
	{id: "getReadiness", path: "/readyz", summary: "Check that the cluster has a leader and serves modules",
		query: []string{"module", "Check this module."}},
	{id: "getMetrics", path: "/metrics", summary: "Get metrics in the Prometheus text format"},
}

func windowNames() string {
	return lists.Join(monitoring.Windows, ", ", func(w monitoring.Window) string { return w.Name })
}

// openAPI is the OpenAPI 3.1 document. Its server URL is relative, so it is also correct behind a reverse proxy.
var openAPI = sync.OnceValue(func() object {
	all, paths := schemas{}, object{}
	for _, o := range operations {
		method := "get"
		if o.body != nil {
			method = "post"
		}
		paths[o.path] = object{method: o.describe(all)}
	}
	return object{
		"openapi": "3.1.0",
		"info": object{
			"title": "ramaworkshop", "version": "1",
			"description": "The REST API and the cluster API of a node. Later releases may add routes and fields.",
		},
		"servers":  []any{object{"url": "."}},
		"security": []any{object{}, object{"token": []string{}}},
		"paths":    paths,
		"components": object{"schemas": all, "securitySchemes": object{"token": object{
			"type": "http", "scheme": "bearer",
			"description": "Required if the nodes have certificates, except for /healthz and /readyz. Appends need the " +
				"role append, and other routes need the role read.",
		}}},
	}
})

func serveOpenAPI(w http.ResponseWriter, _ *http.Request) { respond(w, http.StatusOK, openAPI()) }

func (o operation) describe(all schemas) object {
	parameters := []any{}
	parameter := func(name, in, description string) {
		parameters = append(parameters, object{
			"name": name, "in": in, "required": in == "path", "description": description, "schema": object{"type": "string"},
		})
	}
	if strings.Contains(o.path, "{module}") {
		parameter("module", "path", "The name of the module.")
	}
	if strings.Contains(o.path, "{name}") {
		parameter("name", "path", "The name of the object. A depot's name starts with *, and a PState's with $$.")
	}
	for i := 0; i < len(o.query); i += 2 {
		parameter(o.query[i], "query", o.query[i+1])
	}
	out := object{"operationId": o.id, "summary": o.summary, "parameters": parameters, "responses": o.responses(all)}
	if o.body != nil {
		out["requestBody"] = object{"required": true, "content": object{"application/json": object{"schema": o.body}}}
	}
	return out
}

func (o operation) responses(all schemas) object {
	if o.results == nil {
		text := object{"text/plain": object{"schema": object{"type": "string"}}}
		return object{
			"200":     object{"description": "Success.", "content": text},
			"default": object{"description": "The reason for the failure.", "content": text},
		}
	}
	response := func(description string, results ...any) object {
		var choices []any
		for _, r := range results {
			if r == nil {
				choices = append(choices, object{})
			} else {
				choices = append(choices, all.forType(reflect.TypeOf(r)))
			}
		}
		schema := choices[0]
		if len(choices) > 1 {
			schema = object{"anyOf": choices}
		}
		return object{"description": description, "content": object{"application/json": object{"schema": schema}}}
	}
	var failed any = problem{}
	if o.isAppend {
		failed = Failed{}
	}
	out := object{
		"200":     response("Success.", o.results...),
		"400":     response("The request is invalid.", failed),
		"401":     response("The token is missing or invalid.", problem{}),
		"403":     response("The token lacks the role, or the Host or Origin header is not accepted.", problem{}),
		"default": response("The request failed.", problem{}),
	}
	if o.body != nil {
		out["500"] = response("The cluster or the module's code failed.", failed)
	}
	if _, ok := o.results[0].(Batch); ok {
		out["207"] = response("At least one record failed.", Batch{})
	}
	return out
}
