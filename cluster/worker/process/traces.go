package process

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/otlp"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// traceFlushTimeout is how long an exiting worker waits to flush its traces to the collector.
const traceFlushTimeout = time.Second

// sendTraces starts exporting traces, if the environment configures a collector. Call stop to end the export.
func (p *process) sendTraces(ctx context.Context, part engine.Part, report func(error)) (stop func()) {
	e, err := otlp.Start(ctx, otlp.Source{
		Cluster: p.spec.Cluster, ID: part.Program.ID, Module: p.spec.Module, Worker: p.spec.Worker,
	}, report)
	if err != nil {
		report(fmt.Errorf("trace export is disabled: %w", err))
	}
	if e == nil {
		return func() {}
	}
	part.Traces.Tell(e.Send)
	return func() {
		last, cancel := context.WithTimeout(context.Background(), traceFlushTimeout)
		defer cancel()
		if err := e.Close(last); err != nil {
			report(fmt.Errorf("could not export the remaining traces: %w", err))
		}
	}
}
