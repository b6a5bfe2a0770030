package rest

import (
	"cmp"
	"context"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// maxBatchRecords is the maximum number of records in a batch. It also bounds the size of the response.
const maxBatchRecords = 10_000

// Batch is the response to a batch append.
type Batch struct {
	// Failed is the number of results that have an error.
	Failed int `json:"failed"`
	// Results has one element for each record, in the order of the request.
	Results []Result `json:"results"`
}

// Result is the outcome of one record of a batch.
type Result struct {
	// Stored reports whether the record was stored. It is nil if the outcome is unknown.
	Stored *bool `json:"stored"`
	// Returned maps the name of each topology to the value that the topology returned.
	Returned map[string]any `json:"returned,omitempty"`
	Warning  string         `json:"warning,omitempty"`
	Error    string         `json:"error,omitempty"`
}

func appendBatch(r *request) (any, error) { return sendBatch(r.ctx, r.c, r.module, r.name, r.body) }

// sendBatch appends the records of a batch. If it returns an error, no record has been sent.
func sendBatch(ctx context.Context, c transfer.Client, module, depot string, body []byte) (Batch, error) {
	a, err := readAppendRequest(ctx, c, module, depot, body, true)
	if err != nil {
		return Batch{}, err
	}
	rest := a.records
	next := func() (r transfer.Record, ok bool) {
		if ok = len(rest) > 0; ok {
			r.Value, r.Err = decodeValue(rest[0], a.form)
			r.Size, rest = len(rest[0]), rest[1:]
		}
		return r, ok
	}
	out := Batch{Results: make([]Result, 0, len(a.records))}
	fail := func(err error, sent bool) {
		f := client.FailedAppend(err, sent)
		out.Failed, out.Results = out.Failed+1, append(out.Results, Result{Stored: f.Stored, Error: f.Error})
	}
	to := transfer.Depot{
		Client: c, Module: module, Name: depot, Level: a.level, KeepGoing: true, Grouped: a.program.TakesGroups(depot),
	}
	to.Send(ctx, next, func(o *transfer.Outcome) {
		if o.Err != nil {
			fail(o.Err, o.Sent)
			return
		}
		result := Result{
			Stored: new(true), Returned: map[string]any{}, Warning: unhandledWarning(a.program, depot, o.Value),
		}
		for _, ack := range o.Acks {
			result.Returned[ack.Topology] = value.JSON(ack.V)
		}
		out.Results = append(out.Results, result)
	})
	for len(out.Results) < len(a.records) {
		fail(cmp.Or(context.Cause(ctx), transfer.ErrNotSent), false)
	}
	return out, nil
}
