package main

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// nameCompleter returns names from a module, such as the names of its depots, for shell completion. args holds the
// command-line arguments before the one being completed.
type nameCompleter func(p *task.Program, args []string) []string

func depotNames(p *task.Program, _ []string) (out []string) {
	for _, d := range p.Depots {
		if d.Mirror == nil {
			out = append(out, d.Name)
		}
	}
	return out
}

func pstateNames(p *task.Program, _ []string) (out []string) {
	for _, s := range p.PStates {
		if s.Mirror == nil && !s.Private {
			out = append(out, s.Name)
		}
	}
	return out
}

// schemaHint is the completer for a PState path argument. It offers no candidates, and shows the PState's schema as a
// hint.
func schemaHint(p *task.Program, args []string) (out []string) {
	for _, s := range p.PStates {
		if s.Name == args[1] && s.Schema != nil {
			out = cobra.AppendActiveHelp(out, "Schema of "+s.Name+": "+s.Schema.String())
		}
	}
	return out
}

func streamNames(p *task.Program, _ []string) (out []string) {
	for _, s := range p.Streams {
		out = append(out, s.Name)
	}
	return out
}

func microbatchNames(p *task.Program, _ []string) (out []string) {
	for _, m := range p.Microbatches {
		out = append(out, m.Name)
	}
	return out
}

func queryNames(p *task.Program, _ []string) (out []string) {
	for _, q := range p.Queries {
		out = append(out, q.Name)
	}
	return out
}

// optionTargets provides shell completions for the command that sets an option. It completes the argument after the
// module name, which can be a topology, a depot, or a module-wide option.
func optionTargets(p *task.Program, _ []string) []string {
	return slices.Concat(streamNames(p, nil), microbatchNames(p, nil), queryNames(p, nil), depotNames(p, nil),
		p.OptionNames(""))
}

// optionsOf lists the options of the topology or depot that args[1] names, for tab completion.
func optionsOf(p *task.Program, args []string) []string { return p.OptionNames(args[1]) }

// flagChoices is the annotation of a flag that lists its values.
const flagChoices = "choices"

// completeChoices makes shells and the prompt offer the values of a flag. The flag must exist.
func completeChoices(cmd *cobra.Command, flag string, choices ...string) {
	_ = cmd.Flags().SetAnnotation(flag, flagChoices, choices)
	_ = cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(choices, cobra.ShellCompDirectiveNoFileComp))
}

// completionTimeout is the timeout for tab completion.
const completionTimeout = 500 * time.Millisecond

// completeModuleArgs returns a shell completion function that suggests module names for the first argument, and uses
// completers for the rest. It suggests nothing if the cluster is unreachable.
//
// Filtering and quoting are left to the shell, because the typed prefix may arrive here without its leading * or $$.
func completeModuleArgs(r *targetFlags, completers ...nameCompleter) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		found := make(chan []string, 1)
		go func() { found <- r.names(ctx, args, completers) }()
		select {
		case names := <-found:
			return names, cobra.ShellCompDirectiveNoFileComp
		case <-ctx.Done():
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
	}
}

func (r *targetFlags) names(ctx context.Context, args []string, completers []nameCompleter) []string {
	if len(args) > len(completers) {
		return nil
	}
	c, err := r.open(ctx)
	if err != nil {
		return nil
	}
	defer c.Close()
	if len(args) == 0 {
		seen, err := c.Node().State(ctx, api.StateQuery{})
		if err != nil {
			return nil
		}
		return slices.Sorted(maps.Keys(seen.State.Modules))
	}
	p, err := c.Program(args[0])
	if err != nil {
		return nil
	}
	return completers[len(args)-1](p, args)
}
