package rest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"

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
	data, level, err := parseAppendRequest(body, `["hello", "world"]`)
	if err != nil {
		return Batch{}, err
	}
	records, err := splitArray(data)
	if err != nil {
		return Batch{}, err
	}
	if _, err := c.DepotInfo(ctx, module, depot); err != nil {
		return Batch{}, err
	}
	program, err := c.ProgramContext(ctx, module)
	if err != nil {
		return Batch{}, err
	}
	rest := records
	next := func() (r transfer.Record, ok bool) {
		if ok = len(rest) > 0; ok {
			r.Value, r.Err = decodeValue(rest[0])
			r.Size, rest = len(rest[0]), rest[1:]
		}
		return r, ok
	}
	out := Batch{Results: make([]Result, 0, len(records))}
	fail := func(err error, sent bool) {
		f := client.FailedAppend(err, sent)
		out.Failed, out.Results = out.Failed+1, append(out.Results, Result{Stored: f.Stored, Error: f.Error})
	}
	to := transfer.Depot{Client: c, Module: module, Name: depot, Level: level, KeepGoing: true}
	to.Send(ctx, next, func(o *transfer.Outcome) {
		if o.Err != nil {
			fail(o.Err, o.Sent)
			return
		}
		result := Result{
			Stored: new(true), Returned: map[string]any{}, Warning: unhandledWarning(program, depot, o.Value),
		}
		for _, ack := range o.Acks {
			result.Returned[ack.Topology] = value.JSON(ack.V)
		}
		out.Results = append(out.Results, result)
	})
	for len(out.Results) < len(records) {
		fail(cmp.Or(context.Cause(ctx), errNotSent), false)
	}
	return out, nil
}

var errNotSent = errors.New("the record was not sent, because the cluster failed to store an earlier one")

// splitArray splits a JSON array into its elements. The data must be valid JSON.
func splitArray(data json.RawMessage) ([]json.RawMessage, error) {
	d := json.NewDecoder(bytes.NewReader(data))
	if t, err := d.Token(); err != nil || t != json.Delim('[') {
		return nil, badf(`"data" must be a list of records, such as ["hello", "world"], but got %s`, excerpt(data))
	}
	var all []json.RawMessage
	for d.More() {
		if len(all) == maxBatchRecords {
			return nil, badf("the batch has more than %d records: split it into several requests", maxBatchRecords)
		}
		var one json.RawMessage
		if err := d.Decode(&one); err != nil {
			return nil, &badRequest{err}
		}
		all = append(all, one)
	}
	return all, nil
}
