package clustercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// A Command is an input that has been checked. It runs on the target that was selected at that time.
type Command struct {
	// BrowseHint, if set, is added to the error of a select that ends at a subindexed collection.
	BrowseHint string
	// Typed is set if a person reads the output, and not a script.
	Typed bool

	r        *Runner
	parse    Parser
	selected Selection
	short    *syntax.Command // nil for command lines
	lines    []syntax.CommandLine
}

// Output receives what a Command reports. The calls do not overlap.
type Output struct {
	// Print receives the output of the processes, and Expansion the command line that a short command stands for.
	Print, Expansion, Note func(text string)
}

// Short checks append, select or query.
func (r *Runner) Short(parse Parser, short syntax.Command) (*Command, error) {
	switch {
	case short.Word != "append":
	case short.Args == "":
		return nil, errors.New(short.Usage())
	case token.IsIdentifier(short.Args) && !slices.Contains([]string{"nil", "null", "true", "false"}, short.Args):
		return nil, fmt.Errorf("a command on a real cluster cannot use Go variables; write append %q for a string, or call "+
			"c.Depot(MODULE, DEPOT).Append(ctx, %[1]s)", short.Args)
	}
	refused := r.permit(Invocation{Command: short.Word})
	if err := cmp.Or(refused, short.Check(func(string) bool { return false })); err != nil {
		return nil, err
	}
	return &Command{r: r, parse: parse, selected: r.Selection(), short: &short}, nil
}

// Lines checks command lines.
func (r *Runner) Lines(parse Parser, lines []syntax.CommandLine) (*Command, error) {
	c := &Command{r: r, parse: parse, selected: r.Selection(), lines: lines}
	for _, l := range lines {
		switch word := l.Args[0]; {
		case !c.selected.Connected:
			return nil, fmt.Errorf("%s needs a real cluster, and this prompt runs a simulation: enter connect first", word)
		case word == "cluster" && c.selected.Address != "":
			return nil, fmt.Errorf("cluster manages only a local cluster, but the prompt is connected to %s", c.selected.Address)
		case word == "inspect":
			return nil, errors.New("the panes already inspect this cluster; enter status for its workers and tasks")
		case !slices.Contains(syntax.CLICommands, word) && !slices.Contains(otherCommands, word):
			if like := near.Name(word, syntax.CLICommands); like != "" {
				return nil, fmt.Errorf("%q is not a command of this prompt; did you mean %s?", word, like)
			}
			return nil, fmt.Errorf("%q is not a command of this prompt; enter, for example, status, append or select", word)
		}
		if err := r.permit(parse(l.Args)); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// reading lists the commands that change no cluster. Not among them: verify replaces damaged replicas, backup is
// recorded as an operation, and check and explain run the user's code.
var reading = []string{
	"status", "nodes", "modules", "select", "query", "depot", "export", "profile", "help", "version",
	"cluster logs", "token list",
}

// permit refuses a command that can change a cluster, if the Runner is read-only or frozen.
func (r *Runner) permit(in Invocation) error {
	word, _, _ := strings.Cut(in.Command, " ")
	refusal := r.Selection().Refusal()
	switch {
	case !r.ReadOnly && refusal == "", in.isOn("help"), slices.Contains(reading, in.Command):
		return nil
	case !r.ReadOnly:
		return fmt.Errorf("%s did not run: %s", word, refusal)
	}
	return fmt.Errorf("%s can change the cluster, and this prompt is read-only; to allow it, start inspect without "+
		"--read-only", word)
}

// Deletes names the data that the command would delete, or returns "".
func (c *Command) Deletes(ctx context.Context) string {
	var all []string
	for _, l := range c.lines {
		in := c.parse(l.Args)
		t := cmp.Or(in.target(), c.selected.Target)
		cluster := "the cluster in " + t.Dir
		if t.Address != "" {
			cluster = "the cluster at " + t.Address
		}
		switch {
		case in.runs("destroy") && len(in.Operands) == 1:
			all = append(all, "the module "+in.Operands[0]+", with all its depots and PStates, from "+cluster)
		case in.runs("cluster down") && len(in.Operands) == 0:
			all = append(all, cluster+", with the data of "+t.describeModules(ctx))
		}
	}
	return strings.Join(all, ", and ")
}

func (t Target) describeModules(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	if state, err := t.State(ctx); err == nil && len(state.Modules) > 0 {
		return strings.Join(slices.Sorted(maps.Keys(state.Modules)), ", ")
	}
	return "all its nodes"
}

// Run returns when all of the command's processes have exited. Cancelling ctx interrupts them.
func (c *Command) Run(ctx context.Context, out Output) error {
	if c.short == nil {
		return c.runLines(ctx, c.lines, out)
	}
	args, err := c.expand(ctx, *c.short)
	if err != nil {
		return err
	}
	shown := syntax.Program
	for _, a := range args {
		shown += " " + cliargs.Quote(a)
	}
	out.Expansion(shown)
	return c.runLine(ctx, args, out)
}
