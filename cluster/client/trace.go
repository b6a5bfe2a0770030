package client

import (
	"context"
	"encoding/json"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Traces asks a module's workers for the trace of one depot record, and returns one result per worker. Pass a zero
// trace.Record to get the most recent traces instead.
func (c *Cluster) Traces(ctx context.Context, module string, record trace.Record) ([]telemetry.Traced, error) {
	place, err := c.locator.Place(ctx, module, 0)
	if err != nil {
		return nil, err
	}
	out := make([]telemetry.Traced, len(place.Workers))
	forEachParallel(len(out), func(i int) {
		out[i] = telemetry.Traced{Worker: i}
		if place.Workers[i].Address == "" {
			return
		}
		b, err := c.requestOnce(ctx, place, i, Greeting{Module: module, Trace: &record})
		var response telemetry.Traced
		if err == nil && json.Unmarshal(b, &response) == nil {
			out[i] = response
		}
	})
	return out, nil
}

// Traces asks a module's workers for the trace of one depot record. Pass a zero trace.Record to get the most recent
// traces instead.
func (o *Opened) Traces(ctx context.Context, module string, record trace.Record) ([]telemetry.Traced, error) {
	return o.modules.Traces(ctx, module, record)
}
