package tui

import (
	"context"
	"io"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/classview"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

// ClassOptions configures WatchClass. Fields that also exist in Options have the same meaning.
type ClassOptions struct {
	Catalog *exercises.Catalog
	// Read returns the current progress of the class's learners. It may block, and is never called concurrently.
	Read func() *class.Summary
	// Print is used only in plain mode, where no screen is drawn. It is called with each result of Read.
	Print func(*class.Summary) error
	// HideNames hides the learners' names when the screen opens.
	HideNames bool
	// Join is the command with which learners join over the network, and JoinWarning is shown below it. Both can be
	// empty.
	Join, JoinWarning string

	In            io.Reader
	Out           io.Writer
	Env           []string
	Plain         bool
	Width, Height int
}

// WatchClass shows the progress of a class of learners until the user quits or ctx is done.
func WatchClass(ctx context.Context, o ClassOptions) error {
	env := newSettings(o.Env, "", false, false).env
	t := terminal{in: o.In, out: o.Out, env: env, plain: o.Plain, width: o.Width, height: o.Height}
	if !t.isPlain() {
		m := classview.New(classview.Options{
			Catalog: o.Catalog, Read: o.Read, HideNames: o.HideNames, Join: o.Join, JoinWarning: o.JoinWarning,
			Width: o.Width, Height: o.Height,
		}, env.Get)
		return t.show(ctx, tea.NewProgram(m, t.options(ctx)...))
	}
	read := make(chan *class.Summary, 1)
	for next := time.After(0); ; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-next:
			go func() { read <- o.Read() }()
		case summary := <-read:
			if err := o.Print(summary); err != nil {
				return err
			}
			next = time.After(classview.PollInterval)
		}
	}
}
