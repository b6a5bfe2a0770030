package otlp_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	collector "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	spans "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/otlp"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// mockCollector records spans, or rejects them if rejectStatus is set.
type mockCollector struct {
	rejectStatus int

	mu           sync.Mutex
	spans        []*spans.Span
	workerBySpan map[string]string // maps a span's ID to the worker that exported it
}

func (m *mockCollector) start(t *testing.T) {
	t.Helper()
	m.workerBySpan = map[string]string{}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if m.rejectStatus > 0 {
			w.WriteHeader(m.rejectStatus)
			return
		}
		b, err := io.ReadAll(r.Body)
		var got collector.ExportTraceServiceRequest
		if err == nil {
			err = proto.Unmarshal(b, &got)
		}
		if err != nil || r.URL.Path != "/v1/traces" {
			t.Errorf("%s got %v", r.URL, err)
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		for _, of := range got.ResourceSpans {
			worker := ""
			for _, a := range of.Resource.Attributes {
				if a.Key == "service.instance.id" {
					worker = a.Value.GetStringValue()
				}
			}
			for _, scope := range of.ScopeSpans {
				m.spans = append(m.spans, scope.Spans...)
				for _, s := range scope.Spans {
					m.workerBySpan[string(s.SpanId)] = worker
				}
			}
		}
	}))
	t.Cleanup(s.Close)
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", s.URL)
}

// runTraced runs a module on two workers that export traces. It appends numWords words to the module's depot, and
// returns the export errors.
func runTraced(t *testing.T, numWords int) []string {
	t.Helper()
	m, err := ramabridge.Module(Module("Words", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*words", Random)
		s := topologies.Stream("count")
		s.DeclarePState("$$counts", MapSchema(String, Long))
		s.Source("*words", "*word", DirectPartition(0), HashPartition("*word"),
			LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)), DirectPartition(1))
	}))
	if err != nil {
		t.Fatal(err)
	}
	m.Options = append(m.Options, engine.Option{Name: "depot.trace.one.in", Value: int64(1)})
	c, err := clustertest.New(t.TempDir(), 2, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := c.Launch(t.Context(), m, engine.Launch{Tasks: 2, Threads: 2}); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var reported []string
	var senders []*otlp.Exporter
	for i, part := range c.Parts("Words") {
		e, err := otlp.Start(t.Context(), otlp.Source{Cluster: "test", ID: part.Program.ID, Module: "Words", Worker: i},
			func(err error) {
				mu.Lock()
				defer mu.Unlock()
				reported = append(reported, err.Error())
			})
		if err != nil || e == nil {
			t.Fatal(e, err)
		}
		part.Traces.Tell(e.Send)
		senders = append(senders, e)
	}
	for n := range numWords {
		p, err := c.Append("Words", "*words", fmt.Sprint("w", n), task.FullAck)
		if err == nil {
			_, err = p.Wait(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for end := time.Now().Add(10 * time.Second); len(c.Parts("Words")[1].Traces.All())+
		len(c.Parts("Words")[0].Traces.All()) < numWords; {
		if time.Now().After(end) {
			t.Fatal("there are too few traces")
		}
		time.Sleep(time.Millisecond)
	}
	// Close the cluster first, so that all spans have ended before the exporters are flushed.
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	for _, e := range senders {
		if err := e.Close(t.Context()); err != nil {
			t.Log("closed with", err)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	return reported
}

// TestCollector traces a record across two workers. It checks that the exported spans form one trace with a single
// root.
func TestCollector(t *testing.T) {
	var m mockCollector
	m.start(t)
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "deployment.environment.name=test")
	if reported := runTraced(t, 5); len(reported) > 0 {
		t.Errorf("reported: %v", reported)
	}
	traces, sent := map[string][]*spans.Span{}, map[string]bool{}
	for _, s := range m.spans {
		traces[string(s.TraceId)] = append(traces[string(s.TraceId)], s)
		sent[m.workerBySpan[string(s.SpanId)]] = true
	}
	if len(traces) != 5 || len(sent) != 2 || !sent["Words worker 0"] {
		t.Fatalf("%d traces came from %v", len(traces), sent)
	}
	for _, tr := range traces {
		var names []string
		for _, s := range tr {
			parent := slices.IndexFunc(tr, func(p *spans.Span) bool { return bytes.Equal(p.SpanId, s.ParentSpanId) })
			if root := strings.HasPrefix(s.Name, "append"); root != (len(s.ParentSpanId) == 0) || !root && parent < 0 {
				t.Errorf("%s has the parent %x", s.Name, s.ParentSpanId)
			}
			if s.EndTimeUnixNano < s.StartTimeUnixNano || time.Since(time.Unix(0, int64(s.StartTimeUnixNano))) > time.Minute {
				t.Errorf("%s was from %d to %d", s.Name, s.StartTimeUnixNano, s.EndTimeUnixNano)
			}
			name, _, _ := strings.Cut(s.Name, " otlp_test.go")
			names = append(names, name)
		}
		slices.Sort(names)
		want := "DirectPartition DirectPartition HashPartition answer append *words count count count count process count store"
		if got := strings.Join(names, " "); got != want {
			t.Errorf("the spans are\n%s\nwant\n%s", got, want)
		}
	}
}

// TestLinksOverModules checks the traces of a module that appends a record to another module's depot. The new record's
// trace must link to the span that made the append.
func TestLinksOverModules(t *testing.T) {
	var m mockCollector
	m.start(t)
	of, theirs := trace.Record{Depot: "*begins", Offset: 3}, trace.Record{Depot: "*ends", Partition: 1, Offset: 8}
	for _, sent := range []struct {
		module string
		id     uint32
		of     trace.Record
		trace.Span
	}{
		{"First", 5, of, trace.Span{ID: 70, Parent: 60, Kind: trace.Hop, Why: "DepotAppend", Began: 1, Ended: 2,
			Other: &trace.Link{Module: "Last", Record: trace.Record{Depot: "*ends", Partition: 1, Offset: -1}}}},
		{"Last", 6, theirs, trace.Span{ID: 80, Kind: trace.Append, Began: 3, Ended: 4,
			Other: &trace.Link{Module: "First", Of: 5, Record: of, Span: 70}}},
		{"Beside", 7, trace.Record{Depot: "*read", Offset: 3}, trace.Span{ID: 90, Kind: trace.Pull, Began: 3, Ended: 4,
			Other: &trace.Link{Module: "First", Of: 5, Record: of, Span: 70}}},
	} {
		e, err := otlp.Start(t.Context(), otlp.Source{Cluster: "test", ID: sent.id, Module: sent.module},
			func(err error) { t.Error(err) })
		if err != nil || e == nil {
			t.Fatal(e, err)
		}
		e.Send(sent.of, sent.Span)
		if err := e.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if len(m.spans) != 3 || len(m.spans[0].Links) != 0 {
		t.Fatalf("got %v", m.spans)
	}
	for _, s := range m.spans[1:] {
		if len(s.Links) != 1 || !bytes.Equal(s.Links[0].TraceId, m.spans[0].TraceId) ||
			!bytes.Equal(s.Links[0].SpanId, m.spans[0].SpanId) || bytes.Equal(s.TraceId, m.spans[0].TraceId) {
			t.Errorf("%s does not lead to %v", s.Name, m.spans[0])
		}
	}
}

// TestCollectorRefuses checks that a collector's rejection is reported once and does not block processing.
func TestCollectorRefuses(t *testing.T) {
	m := mockCollector{rejectStatus: http.StatusUnauthorized}
	m.start(t)
	t.Setenv("OTEL_BSP_SCHEDULE_DELAY", "1")
	if reported := runTraced(t, 30); len(reported) != 1 || !strings.Contains(reported[0], "401") {
		t.Errorf("reported: %q", reported)
	}
}

// TestVariables checks that traces are exported only if the OTEL_* environment variables enable it, and that an
// unsupported protocol causes ErrProtocol.
func TestVariables(t *testing.T) {
	for name, set := range map[string]map[string]string{
		"none":          {},
		"disabled":      {"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1", "OTEL_SDK_DISABLED": "true"},
		"other signals": {"OTEL_EXPORTER_OTLP_ENDPOINT": "http://127.0.0.1:1", "OTEL_TRACES_EXPORTER": "none"},
		"gRPC":          {"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": "http://127.0.0.1:1", "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"},
	} {
		t.Run(name, func(t *testing.T) {
			for k, v := range set {
				t.Setenv(k, v)
			}
			e, err := otlp.Start(context.Background(), otlp.Source{}, func(err error) { t.Error(err) })
			if e != nil || errors.Is(err, otlp.ErrProtocol) != (name == "gRPC") || err != nil && name != "gRPC" {
				t.Errorf("got %v, %v", e, err)
			}
		})
	}
}

// TestInvalidUTF8 checks that invalid UTF-8 is replaced in all strings. A single invalid string would otherwise cause
// the whole batch of spans to be dropped.
func TestInvalidUTF8(t *testing.T) {
	var m mockCollector
	m.start(t)
	t.Setenv("OTEL_RESOURCE_ATTRIBUTES", "team=caf%C3")
	const cut, replaced = "caf\xc3", "caf\uFFFD"
	e, err := otlp.Start(t.Context(), otlp.Source{Module: cut}, func(err error) { t.Error(err) })
	if err != nil {
		t.Fatal(err)
	}
	e.Send(trace.Record{Depot: "*words"}, trace.Span{ID: 1, Kind: trace.Append})
	e.Send(trace.Record{Depot: cut}, trace.Span{ID: 2, Kind: trace.Event, Topology: cut, At: cut, Failed: cut})
	if err := e.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.spans) != 2 {
		t.Fatalf("the collector received %d spans, want 2", len(m.spans))
	}
	s := m.spans[1]
	if s.Name != replaced+" "+replaced || s.Status.Message != replaced || s.Attributes[0].Value.GetStringValue() != replaced {
		t.Errorf("the span is %v", s)
	}
}
