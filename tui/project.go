package tui

import (
	"context"
	"io"

	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
)

// WorkbenchOptions are the options of Workbench. Options describes the fields other than Project.
type WorkbenchOptions struct {
	Project
	Console ConsoleOptions
	Lend    func(start func() error) (back func(), err error)

	In              io.Reader
	Out             io.Writer
	Env             []string
	Plain, NoMotion bool
	Width, Height   int
	Profile         colorprofile.Profile
}

// Workbench runs and reviews a program each time it is saved. It returns when the user quits or the context ends.
func Workbench(ctx context.Context, o WorkbenchOptions) error {
	files, err := o.Read()
	if err != nil {
		return err
	}
	set := newSettings(o.Env, "", o.NoMotion, false)
	set.tty, set.console, set.lend, set.translate = o.In, o.Console, o.Lend, program.Clojure
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	p := subject.NewProject(o.Project, files, set.env)
	if t.isPlain() {
		return plain.Project(ctx, t.plainOptions(set), p)
	}
	m := newModel(set, &jobs{ctx: ctx})
	s := newProjectScreen(m.window, p)
	m.open(s)
	m.start = s.start
	return t.run(ctx, m, cancel)
}
