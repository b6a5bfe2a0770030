package clustercmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// expand returns the arguments of the command line that a short command stands for.
func (c *Command) expand(ctx context.Context, short syntax.Command) ([]string, error) {
	state, err := c.selected.State(ctx)
	if err != nil {
		return nil, err
	}
	module := c.selected.Module
	if module != "" && state.Modules[module] == nil {
		return nil, ModuleGone(module, slices.Sorted(maps.Keys(state.Modules)))
	}
	if module, err = findModule(state, module); err != nil {
		return nil, err
	}
	c.use(c.selected.Module, module)
	if short.Name == "" {
		p, err := programOf(ctx, c.selected.Target, module)
		if err != nil {
			return nil, err
		}
		names := program.NamesOf(p)
		if short = short.Among(names.For(short.Word), names.Inputs); short.Name == "" {
			short.Name, err = onlyName(p, short)
		}
		if err != nil {
			return nil, err
		}
	}
	return shortArgs(module, short), nil
}

// ModuleGone returns the error for a selected module that was destroyed or has not been launched yet. others are the
// cluster's modules.
func ModuleGone(module string, others []string) error {
	if len(others) == 0 {
		return fmt.Errorf("the selected module %s does not exist, and there is no other; launch it with deploy", module)
	}
	return fmt.Errorf("the selected module %s does not exist; launch it, or enter use %s", module,
		strings.Join(others, " or use "))
}

// findModule checks that a module exists. The name may be omitted if the cluster has only one.
func findModule(state *meta.State, name string) (string, error) {
	names := slices.Sorted(maps.Keys(state.Modules))
	switch {
	case len(names) == 0:
		return "", ErrNoModule
	case name != "":
		_, err := state.Module(name)
		return name, err
	case len(names) > 1:
		return "", fmt.Errorf("choose a module with use: %s", strings.Join(names, ", "))
	}
	return names[0], nil
}

func programOf(ctx context.Context, t Target, module string) (*task.Program, error) {
	c, err := t.Open(ctx)
	if err != nil {
		return nil, err
	}
	// Program waits for a worker, and only closing the client interrupts it.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = c.Close() })
	return c.Program(module)
}

func shortArgs(module string, c syntax.Command) []string {
	args, values := []string{c.Word, module, c.Name}, []string{cmp.Or(c.Args, "Stay")}
	if c.Word != "select" {
		values = syntax.SplitValues(c.Args)
		for i, v := range values {
			values[i] = cliargs.Argument(v)
		}
	}
	if c.PKey != "" {
		args = append(args, "--pkey", cliargs.Argument(c.PKey))
	}
	if slices.ContainsFunc(values, func(v string) bool { return strings.HasPrefix(v, "-") }) {
		args = append(args, "--")
	}
	return append(args, values...)
}

// onlyName returns the only depot, PState or query that fits a command. A record's type can determine its depot.
func onlyName(p *task.Program, c syntax.Command) (string, error) {
	names := program.NamesOf(p).For(c.Word)
	recordType, _, _ := strings.Cut(c.Args, "{")
	handling := lists.Filter(names, func(name string) bool { return slices.Contains(p.Unhandled(name, nil), recordType) })
	if len(handling) == 0 { // another topology may accept every record of the depot
		handling = lists.Filter(names, func(name string) bool { return slices.Contains(p.Handled(name), recordType) })
	}
	switch {
	case len(handling) == 1:
		return handling[0], nil
	case len(names) == 1:
		return names[0], nil
	case len(names) == 0:
		return "", fmt.Errorf("module %s declares nothing that %s can use", p.Name, c.Word)
	}
	var types []string
	for _, name := range names {
		types = append(types, p.Handled(name)...)
	}
	if like := near.Name(recordType, types); like != "" && len(handling) == 0 {
		return "", fmt.Errorf("no depot has a handler for %s; did you mean %s?", recordType, like)
	}
	return "", fmt.Errorf("put one of these names after %s: %s", c.Word, strings.Join(names, ", "))
}
