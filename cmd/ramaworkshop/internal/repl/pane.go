package repl

import (
	"context"
	"go/types"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// console is the prompt pane of the terminal UI.
type console struct {
	evaluator
	output    func(tui.Said)
	lastInput string
}

// OpenConsole starts a REPL for a pane of the terminal UI. It returns the REPL and the input history.
//
// options.Files must not be empty. If any of these files has an error, the REPL starts with none of them loaded. It
// loads them all once the error is fixed.
func OpenConsole(ctx context.Context, options Options, output func(tui.Said)) (tui.Console, []string, error) {
	c := &console{evaluator: evaluator{Options: options}, output: output}
	o := program.SessionOptions{Stdout: c, Stderr: c, Files: c.Files, Show: c.show, Cluster: c.Cluster}
	var err error
	var a *program.Answer
	if c.session, a, err = program.NewSession(ctx, o); err != nil {
		return nil, nil, err
	}
	name := c.Files[0].Name
	if c.session == nil {
		c.printMessages(a)
		c.note(name + " has an error. Its declarations will be loaded when you fix the error and save the file.")
		o.Files = nil
		if c.session, a, err = program.NewSession(ctx, o); err != nil {
			return nil, nil, err
		}
	} else {
		c.greet(name, o.Cluster != "")
	}
	c.printMessages(a)
	typed, err := c.History.Texts()
	if err != nil {
		c.note("Could not read the input history: " + err.Error())
	}
	return c, typed, nil
}

// greet lists the file's declarations, and shows how to launch one of its modules.
func (c *console) greet(file string, cluster bool) {
	_, list := c.session.Complete("", 0)
	var names []string
	module := ""
	for _, n := range list {
		if n.Package != "" || n.Name == "c" || n.Name == "ctx" || types.Universe.Lookup(n.Name) != nil {
			continue
		}
		if names = append(names, n.Name); module == "" && strings.HasSuffix(n.Shape, "*ModuleDef") {
			module = n.Name
		}
	}
	if len(names) > 0 {
		c.note("Loaded from " + file + ": " + strings.Join(names, ", ") + ".")
	}
	if cluster {
		c.note("c is connected to the running cluster and its deployed modules. " +
			"For an in-process cluster, enter c := NewCluster().")
	}
	launch := "c.Launch(ctx, " + module + ", Launch{Tasks: 4})."
	switch {
	case cluster && module != "":
		c.note("Then launch the module with " + launch)
	case module != "":
		c.note("The variable c is an in-process cluster. Launch the module with " + launch)
	}
}

// Write sends the program's output to the pane.
func (c *console) Write(b []byte) (int, error) {
	c.output(tui.Said{Kind: tui.SaidPrinted, Text: string(b)})
	return len(b), nil
}

func (c *console) note(text string) { c.output(tui.Said{Kind: tui.SaidNote, Text: text}) }

func (c *console) show(v program.Shown) {
	if v.Value != nil {
		if x, err := value.Decode(v.Value); err == nil {
			c.output(tui.Said{Kind: tui.SaidValue, Value: x})
			return
		}
	}
	for _, m := range v.Errors {
		c.output(tui.Said{Kind: tui.SaidWrong, Text: c.formatMistake(m)})
	}
	if len(v.Errors) == 0 {
		c.output(tui.Said{Kind: tui.SaidResult, Text: v.Text})
	}
}

func (c *console) printMessages(a *program.Answer) {
	for _, l := range c.formatProblems(a) {
		c.output(tui.Said{Kind: tui.SaidWrong, Text: l})
	}
	for _, n := range a.Notes {
		c.note(n)
	}
}

// Run implements tui.Console.
func (c *console) Run(ctx context.Context, text string) error {
	if text != c.lastInput {
		if err := c.History.Add(text); err != nil {
			c.note("Could not save the input history: " + err.Error())
			c.History = workshop.Typed{}
		}
	}
	c.lastInput = text
	switch c.parseCommand(text) {
	case helpCommand:
		_, topic, _ := strings.Cut(text, " ")
		if topic = strings.TrimSpace(topic); topic == "" {
			c.note(promptHelp)
		} else if about := c.Help(topic); about != "" {
			c.note(about)
		} else {
			c.note(noHelpMessage(topic))
		}
		return nil
	case stepCommand:
		c.note("Press ctrl+s to step through the last call.")
		return nil
	case exitCommand:
		c.note("Press esc to close the prompt.")
		return nil
	}
	if err := c.Reread(ctx); err != nil {
		return err
	}
	a, err := c.session.Run(ctx, text)
	if err == nil {
		c.printMessages(a)
	}
	return err
}

// Reread implements tui.Console.
func (c *console) Reread(ctx context.Context) error {
	a, err := c.reloadFiles(ctx)
	if a != nil {
		c.printMessages(a)
	}
	return err
}

// Complete implements tui.Console.
func (c *console) Complete(text string, at int) (int, []tui.Completion) { return c.complete(text, at) }

// Steps implements tui.Console.
func (c *console) Steps() (tui.StepOptions, string, error) { return c.stepOptions() }

// Close implements tui.Console.
func (c *console) Close() error { return c.session.Close() }
