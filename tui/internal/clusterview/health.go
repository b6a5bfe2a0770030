package clusterview

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// healthInterval is the minimum interval between health requests. The interval grows if responses are
// slow.
const healthInterval = 2 * time.Second

// A sampler collects one sample from the cluster's workers. It also reports whether every worker responded.
type sampler[S any] func(ctx context.Context, c *client.Opened, s *meta.State) (sample S, complete bool)

// poll samples the cluster repeatedly, and sends the results to the out channel until ctx is cancelled.
func poll[S any](
	ctx context.Context, address string, config *tls.Config, minInterval time.Duration, sample sampler[S], out chan<- S,
) {
	for ctx.Err() == nil {
		// Ignore the error: watchNode already reports why a node does not respond.
		_ = pollConnected(ctx, address, config, minInterval, sample, out)
		select {
		case <-ctx.Done():
		case <-time.After(minInterval):
		}
	}
}

// pollConnected connects to the cluster, and polls until the cluster stops responding.
func pollConnected[S any](
	ctx context.Context, address string, config *tls.Config, minInterval time.Duration, sample sampler[S], out chan<- S,
) error {
	c, err := client.Open(ctx, address, config)
	if err != nil {
		return err
	}
	defer c.Close()
	for {
		began := time.Now()
		seen, err := c.Node().State(ctx, api.StateQuery{})
		if err != nil {
			return err
		}
		s, complete := sample(ctx, c, seen.State)
		wait := minInterval
		// Limit the load on the cluster by waiting at least ten times as long as the sample took. An incomplete sample
		// is exempt: its time was spent waiting for an unresponsive worker, which causes no load.
		if complete {
			wait = max(wait, 10*time.Since(began))
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case out <- s:
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
	}
}

// sampleHealth asks the workers of all modules about the health of their topologies. It also reports whether every
// worker that was asked has responded.
func sampleHealth(ctx context.Context, c *client.Opened, s *meta.State) (all map[string]status.Health, complete bool) {
	all, complete = map[string]status.Health{}, true
	for name, m := range s.Modules {
		if ctx.Err() != nil || m.State == meta.Failed || m.State == meta.Destroying || m.State == meta.Launching {
			continue
		}
		h := status.HealthOf(ctx, c, m)
		h.Objects = nil // depots and PStates are shown in other panes
		all[name], complete = h, complete && h.Silent == "" && len(h.Missing) == 0
	}
	return all, complete
}

// escapeText makes text from a cluster safe to draw. It shows control characters as visible escapes.
func escapeText(s string) string { return draw.Sanitize(value.EscapeLines(s)) }

// describeProblems returns one sentence for each problem with a module's topologies or data.
func describeProblems(m *meta.Module, h status.Health) []string {
	var out []string
	add := func(format string, args ...any) { out = append(out, escapeText(fmt.Sprintf(format, args...))) }
	waiting, failing := status.Waiting(h.Failing)
	if n := len(waiting); n > 0 {
		add("%s waiting for %s", plural.Count(n, "record"), h.Awaited())
	}
	if n := len(failing); n > 0 {
		f := failing[0]
		fail := "1 record is failing"
		if n > 1 {
			fail = plural.Count(n, "record") + " are failing, the first"
		}
		attempts := plural.Count(f.Attempts, "attempt")
		if f.GivenUp {
			attempts = "abandoned"
		}
		add("%s in %s at %s partition %d offset %d (%s): %s",
			fail, f.Topology, f.Depot, f.Partition, f.Offset, attempts, f.Why)
	}
	for _, b := range h.Microbatches {
		if why := h.HoldupOf(b).Why; why != "" {
			add("%s", why)
		}
	}
	for _, g := range h.Migrations {
		if g.Error != "" {
			add("migration of %s stopped: %s", g.Object, g.Error)
		}
	}
	for _, b := range h.Busy {
		add("a Go function is blocking its task thread: %v", b)
	}
	if h.Silent != "" && m.State == meta.Running && allWorkersOK(m) {
		add("topology status is unknown: %s", h.Silent)
	}
	for _, w := range h.Missing {
		// Mention an unresponsive worker only if the metadata claims that it is serving. Otherwise, the worker's own
		// row already shows its state.
		if w.State == meta.Serving && !w.Unavailable {
			add("%v", w)
		}
	}
	return out
}

// describeMigrations describes the migrations in progress.
func describeMigrations(h status.Health) []string {
	var out []string
	for _, g := range h.Migrations {
		if g.Error == "" && g.Done+g.Unreported < g.Tasks {
			out = append(out, escapeText(fmt.Sprintf("migrating %s: %d of %s done", g.Object, g.Done,
				plural.Count(g.Tasks, "task"))))
		}
	}
	return out
}

// healthRows draws a module's migrations and problems. Each problem gets at most maxLines lines. A hint below the
// problems refers to "ramaworkshop status" for the details.
func healthRows(m *meta.Module, h status.Health, w, maxLines int) []string {
	var rows []string
	for _, s := range describeMigrations(h) {
		rows = append(rows, draw.Indent(draw.Wrap(s, w-2), draw.Warning.Render(draw.BusyGlyph)+" ")...)
	}
	problems := describeProblems(m, h)
	for _, s := range problems {
		wrapped := draw.TruncateLines(draw.Wrap(s, w-2), maxLines, w-2)
		rows = append(rows, draw.Indent(wrapped, draw.Failure.Render("✗ "))...)
	}
	if len(problems) > 0 {
		rows = append(rows, commandLines("ramaworkshop status "+cliargs.Quote(value.Escape(m.Name)), w)...)
	}
	return rows
}

// commandLines draws a shell command, wrapped to w cells.
func commandLines(command string, w int) []string {
	lines := draw.WrapCommand(command, w-2)
	for i, l := range lines {
		lines[i] = "  " + draw.Code.Render(l)
	}
	return lines
}
