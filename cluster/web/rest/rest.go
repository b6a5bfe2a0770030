// Package rest implements a node's JSON API over HTTP. The routes for module data follow Rama's REST API:
//
//	POST /rest/MODULE/depot/*DEPOT/append          {"data": ..., "ackLevel": "ack", "appendAck" or "none"}
//	POST /rest/MODULE/depot/*DEPOT/appendBatch     the same with a list as "data"; the response is a Batch
//	POST /rest/MODULE/pstate/$$PSTATE/select       a path, as a list of navigators; the response is a list
//	POST /rest/MODULE/pstate/$$PSTATE/selectOne    the same, for a path that visits exactly one value
//	POST /rest/MODULE/query/QUERY/invoke           a list of arguments
//
// An append can also have "type", the name of the module's struct that its records are read as.
//
// If the cluster uses TLS, every request needs a token (package auth). Appends require the append role, and all other
// routes require the read role.
//
// Encode a slash in a module name as %2F.
//
// An error response is a JSON object with the field "error". The status is 400 if the request is invalid and should not
// be retried, and 500 if a valid request has failed. The response body has the type [Failed] for a failed append, and
// [Unknown] for an unknown route.
//
// These routes describe the cluster:
//
//	GET /api/modules                             a list of status.Row
//	GET /api/modules/MODULE                      a status.Module, as "ramaworkshop status --json" prints it
//	GET /api/modules/MODULE/topologies/TOPOLOGY  a Topology: its counters, backlog and failing records
//	GET /api/modules/MODULE/depots/*DEPOT        a Depot, with the offsets of its partitions
//	GET /api/modules/MODULE/pstates/$$PSTATE     a PState, with the first elements of ?partition=0
//	GET /api/workers?module=MODULE&node=NODE     a list of Worker, with metrics; both filters are optional
//	GET /api/nodes                               a list of status.NodeRow
//	GET /api/conductors                          Conductors: the leader, and each conductor's progress
//	GET /api/operations?module=MODULE            a list of meta.Operation, newest first; the filter is optional
//	GET /api/series?module=MODULE&window=hour    a monitoring.Series; windows: 5m, hour, day, week, month, year
//
// By default, /api/series returns the load of a module (monitoring.Load). Add &worker=0 for the load of one worker, or
// use node=NODE instead of module=MODULE for the load of a node. For other metrics, add &topology=NAME
// (monitoring.Work), &depot=*NAME (monitoring.Records), &summary (monitoring.Summary) or &tasks (monitoring.Shares).
//
// A worker's counters start at zero whenever its process starts. Durations in these counters are in nanoseconds.
//
// GET /openapi.json describes all of these routes. When you add a route, also add it to the operations table in
// openapi.go.
package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// New returns the handler for the routes under /rest. For each request, the handler calls open() to get a cluster
// client.
func New(open func(ctx context.Context) (*client.Opened, error)) http.Handler {
	all := routeMux{mux: http.NewServeMux(), method: http.MethodPost}
	handle := func(pattern string, answer func(r *request) (any, error), failed func(error) any) {
		all.handle("/rest/{module}/"+pattern, func(w http.ResponseWriter, r *http.Request) {
			v, err := handleRequest(w, r, open, answer)
			switch batch, _ := v.(Batch); {
			case err == nil && batch.Failed > 0:
				respond(w, http.StatusMultiStatus, v)
			case err == nil:
				respond(w, http.StatusOK, v)
			case isClientError(err):
				respond(w, http.StatusBadRequest, failed(err))
			default:
				respond(w, http.StatusInternalServerError, failed(err))
			}
		})
	}
	handle("depot/{name}/append", appendTo, failedAppend)
	handle("depot/{name}/appendBatch", appendBatch, failedAppend)
	handle("pstate/{name}/select", func(r *request) (any, error) { return selectAll(r) }, failedRead)
	handle("pstate/{name}/selectOne", selectOne, failedRead)
	handle("query/{name}/invoke", invoke, failedRead)
	return all.withFallback("/rest/")
}

// request is a request to a route under /rest, with the module and object named in its URL.
type request struct {
	ctx          context.Context
	c            *client.Opened
	module, name string
	body         []byte
}

func handleRequest(w http.ResponseWriter, r *http.Request, open func(context.Context) (*client.Opened, error),
	answer func(*request) (any, error)) (any, error) {
	body, err := readBody(w, r, maxBodyBytes)
	if err != nil {
		return nil, err
	}
	var result any
	c, err := open(r.Context())
	if err == nil {
		result, err = answer(&request{r.Context(), c, r.PathValue("module"), r.PathValue("name"), body})
	}
	if err != nil {
		// Every route parses its whole body before it acts, so a mistake in the syntax is the first cause.
		return nil, cmp.Or(checkSyntax(r, body), err)
	}
	return result, nil
}

func appendTo(r *request) (any, error) {
	a, err := readAppendRequest(r.ctx, r.c, r.module, r.name, r.body, false)
	if err != nil {
		return nil, err
	}
	v, err := decodeValue(a.records[0], a.form)
	if err != nil {
		return nil, err
	}
	p, err := r.c.AppendContext(r.ctx, r.module, r.name, v, a.level)
	switch {
	case err == nil:
	case errors.Is(err, task.ErrNotStored), errors.Is(err, task.ErrClosed): // the workers cannot be reached
		return nil, err
	default: // the depot exists but rejects the record
		return nil, &badRequest{err}
	}
	answer, err := p.Wait(r.ctx)
	if err != nil {
		p.GiveUp()
		// Replace "context canceled" with the actual cause, such as a shutdown of the node.
		if errors.Is(err, context.Canceled) {
			err = cmp.Or(context.Cause(r.ctx), err)
		}
		return nil, &afterSendError{err}
	}
	returned := map[string]any{}
	if warning := unhandledWarning(a.program, r.name, v); warning != "" {
		returned["warning"] = warning
	}
	acks, _ := answer.(task.Acks)
	for _, ack := range acks {
		returned[ack.Topology] = value.JSON(ack.V)
	}
	return returned, nil
}

// unhandledWarning returns a warning if none of the depot's topologies handles records of this type. Otherwise it
// returns "".
func unhandledWarning(p *task.Program, depot string, record any) string {
	types := p.Unhandled(depot, record)
	if types == nil {
		return ""
	}
	return fmt.Sprintf("no topology handles this record: the topologies that read %s handle only these types: %s. "+
		`Name the type beside "data", as in "type": %q`, depot, strings.Join(types, ", "), types[0])
}

func selectAll(r *request) ([]any, error) {
	p, key, err := readPath(r.body)
	if err != nil {
		return nil, err
	}
	vs, err := r.c.Select(r.ctx, r.module, r.name, p, key)
	// Only a select is at fault for these errors. In a query or a topology, the path is the module's code.
	if errors.Is(err, task.ErrInvalidRead) || errcode.Of(err).Code == errcode.SubindexedValue {
		return nil, &badRequest{err}
	}
	out := make([]any, len(vs))
	for i, v := range vs {
		out[i] = value.JSON(v)
	}
	return out, err
}

func selectOne(r *request) (any, error) {
	vs, err := selectAll(r)
	if err == nil && len(vs) != 1 {
		err = badf("selectOne requires exactly one value, but the path visits %d values: use select instead", len(vs))
	}
	if err != nil {
		return nil, err
	}
	return vs[0], nil
}

func invoke(r *request) (any, error) {
	v, err := decodeValue(r.body, valuejson.Tagged)
	if err != nil {
		return nil, err
	}
	args, ok := v.(*value.List)
	if !ok {
		return nil, badf(`the request body must be a list of arguments, such as ["hello", 3], but got %s`, excerpt(r.body))
	}
	v, err = r.c.Invoke(r.ctx, r.module, r.name, value.ElemsOf(args))
	if err != nil && r.wrongArgCount(value.ElemsOf(args)) {
		err = &badRequest{err}
	}
	return value.JSON(v), err
}

// wrongArgCount reports whether args has the wrong length for the requested query topology.
func (r *request) wrongArgCount(args []any) bool {
	p, err := r.c.ProgramContext(r.ctx, r.module)
	if err != nil {
		return false
	}
	i := p.QueryNamed(r.name)
	if i >= 0 {
		_, err = p.QueryTask(i, args, func(int) int { return 0 })
	}
	return err != nil
}
