package tui

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// InspectOptions are the options of Inspect.
type InspectOptions struct {
	Target clustercmd.Target
	// Module is the module to show first, or "" for the one that was deployed last.
	Module string
	// Screen describes the terminal and the prompt. Its fields for a workshop folder are not used.
	Screen Options
	// ReadOnly makes the prompt refuse every change.
	ReadOnly bool
}

// Inspect shows the panes and the prompt for a real cluster. It returns when the user quits or ctx is cancelled.
func Inspect(ctx context.Context, o InspectOptions) error {
	c := subject.NewCluster(o.Target, o.Module, o.ReadOnly)
	s := o.Screen
	set := newSettings(s.Env, "", false, false)
	t := terminal{s.In, s.Out, set.env, s.Plain, s.Width, s.Height, s.Profile}
	set.console, set.onFrame = s.Console, s.OnFrame
	if t.isPlain() {
		return plain.Cluster(ctx, t.plainOptions(set), c)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(set, &jobs{ctx: ctx})
	m.open(newWorkbench(m.window, c, inspectTiling))
	return t.run(ctx, m, cancel)
}
