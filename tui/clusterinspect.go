package tui

import (
	"cmp"
	"context"
	"errors"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/clusterview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// InspectOptions are the options of Inspect.
type InspectOptions struct {
	Target clustercmd.Target
	// Module is the module to show first, or "" for the one that was deployed last.
	Module  string
	Console ConsoleOptions
	Plain   bool
	// ReadOnly makes the prompt refuse every change.
	ReadOnly bool
}

// Inspect shows the panes and the prompt for a real cluster. It returns when the user quits or ctx is cancelled.
func Inspect(ctx context.Context, o InspectOptions) error {
	c := subject.NewCluster(o.Target, o.Module, o.ReadOnly)
	set := newSettings(nil, "", false, false)
	t := terminal{env: set.env, plain: o.Plain}
	set.console = o.Console
	if t.isPlain() {
		return plain.Cluster(ctx, t.plainOptions(set), c)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(set, &jobs{ctx: ctx})
	m.open(newWorkbench(m.window, c, inspectTiling))
	return t.run(ctx, m, cancel)
}

// ClusterRefresher returns a function that samples a module once and draws its panes, for benchmarks.
func ClusterRefresher(c *client.Opened, module string) func(context.Context) error {
	const w, h = 120, 36
	sampler, data := clusterview.NewSampler(c, module), clusterview.NewData()
	return func(ctx context.Context) error {
		s, err := sampler.Sample(ctx)
		for _, t := range s.Tasks {
			if t.Silent > 0 {
				err = errors.New("a task did not respond in time")
			}
			err = cmp.Or(err, t.Err())
		}
		data.Update(s)
		data.Partitions.Render(w, h, data.Travel)
		data.PStates.Render(w, h, data.Travel)
		return cmp.Or(err, s.Err)
	}
}
