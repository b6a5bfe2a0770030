// Package otlp exports a worker's traces to an OpenTelemetry collector, if the standard OTEL_* environment variables
// configure one. Each span is exported when it ends, and the collector assembles the spans from different workers.
package otlp

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	api "go.opentelemetry.io/otel/trace"

	"github.com/ramaworkshop/ramaworkshop/engine/trace"
)

// Source identifies the worker that sends spans to the collector.
type Source struct {
	// ID is the module's store number. Together with Cluster, it identifies the module across all workers.
	Cluster string
	ID      uint32
	Module  string
	Worker  int
}

// Exporter sends a worker's trace spans to an OpenTelemetry collector.
type Exporter struct {
	source   Source
	provider *sdk.TracerProvider
	tracer   api.Tracer
}

// ErrProtocol means that the configured OTLP protocol is not supported.
var ErrProtocol = errors.New("traces can be exported only over HTTP")

// Start returns an Exporter, or nil if the environment configures no collector. It calls onError for each export error,
// except for consecutive duplicates.
func Start(ctx context.Context, source Source, onError func(error)) (*Exporter, error) {
	if !configured() {
		return nil, nil
	}
	if p := exporterEnv("PROTOCOL"); strings.EqualFold(p, "grpc") {
		return nil, fmt.Errorf("%w, but OTEL_EXPORTER_OTLP_PROTOCOL is %s: set it to http/protobuf, and set the endpoint "+
			"to the collector's HTTP port (usually 4318)", ErrProtocol, p)
	}
	out, err := otlptracehttp.New(ctx)
	if err != nil {
		return nil, err
	}
	res, err := resource.New(ctx, resource.WithTelemetrySDK(), resource.WithHost(), resource.WithAttributes(
		attribute.String("service.name", source.Module),
		attribute.String("service.instance.id", fmt.Sprintf("%s worker %d", source.Module, source.Worker)),
		attribute.String("ramaworkshop.cluster", source.Cluster),
		attribute.String("ramaworkshop.module", source.Module),
		attribute.Int("ramaworkshop.worker", source.Worker),
	), resource.WithFromEnv())
	if err != nil {
		onError(err) // the partial result is still usable
	}
	res = resource.NewWithAttributes(res.SchemaURL(), validAttributes(res.Attributes())...)
	otel.SetErrorHandler(&dedupHandler{report: onError})
	e := &Exporter{source: source, provider: sdk.NewTracerProvider(sdk.WithBatcher(out), sdk.WithResource(res),
		// Export every span. Sampling has already happened when the record was appended to the depot.
		sdk.WithSampler(sdk.AlwaysSample()),
		sdk.WithIDGenerator(contextIDs{}))}
	e.tracer = e.provider.Tracer("github.com/ramaworkshop/ramaworkshop")
	return e, nil
}

// exporterEnv reads the environment variable OTEL_EXPORTER_OTLP_TRACES_<name>, and falls back to
// OTEL_EXPORTER_OTLP_<name>.
func exporterEnv(name string) string {
	if v := os.Getenv("OTEL_EXPORTER_OTLP_TRACES_" + name); v != "" {
		return v
	}
	return os.Getenv("OTEL_EXPORTER_OTLP_" + name)
}

func configured() bool {
	to := os.Getenv("OTEL_TRACES_EXPORTER")
	return exporterEnv("ENDPOINT") != "" && !strings.EqualFold(os.Getenv("OTEL_SDK_DISABLED"), "true") &&
		(to == "" || strings.Contains(to, "otlp"))
}

// dedupHandler is an error handler that suppresses consecutive duplicates.
type dedupHandler struct {
	report func(error)

	mu   sync.Mutex
	last string
}

// Handle implements otel.ErrorHandler.
func (o *dedupHandler) Handle(err error) {
	o.mu.Lock()
	same := o.last == err.Error()
	o.last = err.Error()
	o.mu.Unlock()
	if !same {
		o.report(fmt.Errorf("export traces: %w", err))
	}
}

// contextIDs is an ID generator that takes IDs from the context. Random IDs would not work, because spans from
// different workers must share a trace ID and refer to each other.
type contextIDs struct{}

type ids struct {
	trace api.TraceID
	span  api.SpanID
}

// NewIDs implements sdk.IDGenerator.
func (contextIDs) NewIDs(ctx context.Context) (api.TraceID, api.SpanID) {
	i, _ := ctx.Value(contextIDs{}).(ids)
	return i.trace, i.span
}

// NewSpanID implements sdk.IDGenerator.
func (contextIDs) NewSpanID(ctx context.Context, _ api.TraceID) api.SpanID {
	i, _ := ctx.Value(contextIDs{}).(ids)
	return i.span
}

func spanID(n uint64) (id api.SpanID) {
	binary.BigEndian.PutUint64(id[:], n)
	return id
}

// traceID derives a record's trace ID, which is the same on all workers and unique across records and clusters.
// moduleID is the Source.ID of the module that stores the record.
func (s Source) traceID(moduleID uint32, r trace.Record) (id api.TraceID) {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %d %d %d %s", s.Cluster, moduleID, r.Partition, r.Offset, r.Depot))
	copy(id[:], sum[:])
	return id
}

// Send exports a finished span. It never blocks, and drops spans if the collector is slow.
func (e *Exporter) Send(r trace.Record, s trace.Span) {
	id := e.source.traceID(e.source.ID, r)
	ctx := context.WithValue(context.Background(), contextIDs{}, ids{id, spanID(s.ID)})
	if s.Parent != 0 {
		ctx = api.ContextWithRemoteSpanContext(ctx, api.NewSpanContext(api.SpanContextConfig{
			TraceID: id, SpanID: spanID(s.Parent), TraceFlags: api.FlagsSampled, Remote: true,
		}))
	}
	name, kind := spanName(r, s)
	attrs := []attribute.KeyValue{
		attribute.String("ramaworkshop.depot", r.Depot), attribute.Int("ramaworkshop.partition", r.Partition),
		attribute.Int64("ramaworkshop.offset", r.Offset), attribute.Int("ramaworkshop.task", s.Task),
	}
	if s.Topology != "" {
		attrs = append(attrs, attribute.String("ramaworkshop.topology", s.Topology))
	}
	if s.At != "" {
		attrs = append(attrs, attribute.String("ramaworkshop.at", s.At))
	}
	switch s.Kind {
	case trace.Attempt:
		attrs = append(attrs, attribute.Int("ramaworkshop.attempt", s.Number+1))
	case trace.Hop:
		attrs = append(attrs, attribute.Int("ramaworkshop.to", s.To))
	}
	options := []api.SpanStartOption{
		api.WithTimestamp(time.Unix(0, s.Began)), api.WithSpanKind(kind), api.WithAttributes(validAttributes(attrs)...),
	}
	if o := s.Other; o != nil && o.Span != 0 { // link to the span that sent this record
		module := e.source.ID
		if o.Module != "" {
			module = o.Of
		}
		options = append(options, api.WithLinks(api.Link{SpanContext: api.NewSpanContext(api.SpanContextConfig{
			TraceID: e.source.traceID(module, o.Record), SpanID: spanID(o.Span),
			TraceFlags: api.FlagsSampled, Remote: true,
		})}))
	}
	_, span := e.tracer.Start(ctx, toValidUTF8(name), options...)
	if s.Failed != "" {
		span.SetStatus(codes.Error, toValidUTF8(s.Failed))
	}
	span.End(api.WithTimestamp(time.Unix(0, s.Ended)))
}

// toValidUTF8 replaces invalid UTF-8 in s. Protocol Buffers reject a string with invalid UTF-8, and the exporter would
// then drop the whole batch.
func toValidUTF8(s string) string { return strings.ToValidUTF8(s, "\uFFFD") }

// validAttributes replaces invalid UTF-8 in the keys and string values of the attributes, in place.
func validAttributes(all []attribute.KeyValue) []attribute.KeyValue {
	for i, a := range all {
		all[i].Key = attribute.Key(toValidUTF8(string(a.Key)))
		if a.Value.Type() == attribute.STRING {
			all[i].Value = attribute.StringValue(toValidUTF8(a.Value.AsString()))
		}
	}
	return all
}

// spanName returns a span's name and kind. The name, such as "append *clicks", contains nothing specific to one record.
func spanName(r trace.Record, s trace.Span) (string, api.SpanKind) {
	switch s.Kind {
	case trace.Append:
		return "append " + r.Depot, api.SpanKindServer
	case trace.Pull:
		return "follow " + s.Other.Depot, api.SpanKindConsumer
	case trace.Attempt:
		return "process " + s.Topology, api.SpanKindInternal
	case trace.Event:
		return s.Topology + " " + s.At, api.SpanKindConsumer
	case trace.Hop:
		return s.Why, api.SpanKindProducer
	}
	return string(s.Kind), api.SpanKindInternal
}

// Close flushes the pending spans and stops the exporter. It gives up when ctx ends.
func (e *Exporter) Close(ctx context.Context) error { return e.provider.Shutdown(ctx) }
