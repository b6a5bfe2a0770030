package clustercmd

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

var (
	moduleAndObject = regexp.MustCompile(`^(--|\pL[^\s"({]*[\s\\]+['"]?[*$])`)
	bareWord        = regexp.MustCompile(`^'?\pL[\pL\d_?!-]*'?(\s|$)`)
	wordValue       = regexp.MustCompile(`^(true|false|null|nil|[0-9a-f-]{36})(\s|$)`)
)

// isCommandLine distinguishes `append Words '*words' 1` and `query Words total`, which name their module, from the
// short commands `append 1` and `query total true`.
func isCommandLine(c live.Command) bool {
	if c.Word == "query" && c.Name != "" {
		return bareWord.MatchString(c.Args) && !wordValue.MatchString(c.Args)
	}
	return c.Name == "" && moduleAndObject.MatchString(c.Args)
}

func (r *Runner) runShort(ctx context.Context, t Target, c live.Command, emit func(live.Output)) (err error) {
	module := r.Module()
	switch {
	case !has(promptCommands, c.Word):
		return fmt.Errorf("%s works only in a simulation, and this prompt is connected to a real cluster", c.Word)
	case c.Word == "use":
		if module, err = findModule(ctx, t, c.Args); err == nil {
			r.Use(module)
			emit(live.Output{Kind: live.Note, Text: "Using " + module + "."})
		}
		return err
	case c.Args == "" && c.Word != "query":
		return fmt.Errorf("usage: %s%s", c.Word, promptCommands[index(promptCommands, c.Word)].Shape)
	case module == "":
		if module, err = findModule(ctx, t, ""); err != nil {
			return err
		}
	}
	if c.Name == "" {
		p, err := programOf(ctx, t, module)
		if err != nil {
			return err
		}
		if c.Name, err = onlyName(p, c); err != nil {
			return err
		}
	}
	args, shown := expand(module, c), programName
	for _, a := range args {
		shown += " " + cliargs.Quote(a)
	}
	emit(live.Output{Kind: live.Expansion, Text: shown})
	return r.runLines(ctx, t, []commandLine{{args: args}}, emit)
}

// findModule checks that a module exists. The name may be omitted if the cluster has only one.
func findModule(ctx context.Context, t Target, name string) (string, error) {
	state, err := stateOf(ctx, t)
	if err != nil {
		return "", err
	}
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

// expand returns the arguments of the command line that a short command stands for.
func expand(module string, c live.Command) []string {
	text := strings.TrimSuffix(c.Args, " &") // every input runs in the background
	args, values := []string{c.Word, module, c.Name}, []string{text}
	if c.Word == "query" {
		values = splitValues(text)
	}
	if c.PKey != "" {
		args = append(args, "--pkey", c.PKey)
	}
	if slices.ContainsFunc(values, func(v string) bool { return strings.HasPrefix(v, "-") }) {
		args = append(args, "--")
	}
	return append(args, values...)
}

// onlyName returns the only depot, PState or query that fits a command. A record's type can determine its depot.
func onlyName(p *task.Program, c live.Command) (string, error) {
	names := namesFor(p, c.Word)
	recordType, _, _ := strings.Cut(c.Args, "{")
	handling := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(p.Unhandled(name, nil), recordType)
	})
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
		types = append(types, p.Unhandled(name, nil)...)
	}
	if like := near.Name(recordType, types); like != "" && len(handling) == 0 {
		return "", fmt.Errorf("no depot has a handler for %s; did you mean %s?", recordType, like)
	}
	return "", fmt.Errorf("put one of these names after %s: %s", c.Word, strings.Join(names, ", "))
}

// namesFor lists the names that can follow append, select or query.
func namesFor(p *task.Program, word string) (names []string) {
	switch word {
	case "append":
		for _, d := range p.Depots {
			if d.Mirror == nil && d.Every == 0 {
				names = append(names, d.Name)
			}
		}
	case "select":
		for _, s := range p.PStates {
			if s.Mirror == nil && !s.Private {
				names = append(names, s.Name)
			}
		}
	case "query":
		for _, q := range p.Queries {
			names = append(names, q.Name)
		}
	}
	return names
}
