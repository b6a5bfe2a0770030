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
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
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
		// is exempt: its time was spent waiting for an unresponsive worker, which causes no load. So is a sample
		// during which the metadata has changed: it may have waited for an election, and is then already outdated.
		if backoff := 10 * time.Since(began); complete && backoff > wait {
			if now, err := c.Node().State(ctx, api.StateQuery{}); err != nil || now.State.Version == seen.State.Version {
				wait = backoff
			}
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

// describeMigrations describes the migrations in progress. h may be nil.
func describeMigrations(h *status.Health) []string {
	if h == nil {
		return nil
	}
	var out []string
	for _, g := range h.Migrations {
		if g.Error == "" && g.Unfinished() {
			out = append(out, escapeText(fmt.Sprintf("migrating %s: %d of %s done", g.Object, g.Done,
				plural.Count(g.Tasks, "task"))))
		}
	}
	return out
}

// problemRows draws a module's problems with their details and remedies.
func problemRows(problems []status.Problem, w int) (rows []string) {
	for _, p := range problems {
		rows = append(rows, draw.Indent(draw.Wrap(escapeText(p.Text), w-2), problemMark())...)
		for _, detail := range p.Details {
			rows = append(rows, draw.Indent(draw.Wrap(escapeText(detail), w-4), "    ")...)
		}
		for _, r := range p.Remedies {
			rows = append(rows, draw.Indent(draw.Wrap(escapeText(r.String()), w-2), "  ")...)
			if r.Command != nil {
				command := value.Escape(lists.Join(r.Command, " ", cliargs.Quote))
				rows = append(rows, draw.Indent(commandLines(command, w-2), "  ")...)
			}
		}
	}
	return rows
}

// briefProblemRows draws each problem in at most maxLines lines, without its remedies.
func briefProblemRows(problems []status.Problem, w, maxLines int) (rows []string) {
	for _, p := range problems {
		lines := draw.Wrap(escapeText(p.Text), w-2)
		// The row of an unavailable worker already has its reason.
		if len(p.Details) > 0 && len(lines) < maxLines && p.Kind != status.WorkerUnavailable {
			lines = append(lines, draw.Wrap(escapeText(p.Details[0]), w-2)...)
		}
		rows = append(rows, draw.Indent(draw.TruncateLines(lines, maxLines, w-2), problemMark())...)
	}
	return rows
}

func problemMark() string { return draw.Failure.Render("! ") }

// statusCommandLines draws the command that shows the remedies of a module's problems.
func statusCommandLines(module string, w int) []string {
	return commandLines("ramaworkshop status "+cliargs.Quote(value.Escape(module)), w)
}

// drawProblems draws as much of the sampled module's problems as fits in w by h cells.
func (s Sample) drawProblems(w, h int) []string {
	if rows := problemRows(s.Problems, w); len(rows) <= h {
		return rows
	}
	rows := briefProblemRows(s.Problems, w, max(1, (h-1)/len(s.Problems)))
	return draw.TruncateLines(append(rows, statusCommandLines(s.Module, w)...), h, w)
}

// commandLines draws a shell command, wrapped to w cells.
func commandLines(command string, w int) []string {
	lines := draw.WrapCommand(command, w-2)
	for i, l := range lines {
		lines[i] = "  " + draw.Code.Render(l)
	}
	return lines
}
