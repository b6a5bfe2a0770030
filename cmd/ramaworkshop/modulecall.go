package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
)

// moduleCommand sets up a command whose first argument names a deployed module. The command runs call(), and prints the
// result with printText() or as JSON.
//
// The completers provide shell completion for the arguments after the module name.
func moduleCommand[A any](cmd *cobra.Command, minArgs, maxArgs int,
	call func(ctx context.Context, c *client.Opened, args []string) (A, error),
	printText func(cmd *cobra.Command, a A) error, completers ...nameCompleter) *cobra.Command {
	r := &targetFlags{}
	cmd.ValidArgsFunction = completeModuleArgs(r, completers...)
	asJSON := false
	r.add(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		var unknown *pflag.NotExistError
		if errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "" &&
			strings.Trim(unknown.GetSpecifiedShortnames(), "0123456789.e") == "" {
			typed := cmd.CommandPath() + " --"
			for _, a := range append(cmd.Flags().Args(), "-"+unknown.GetSpecifiedShortnames()) {
				typed += " " + cliargs.Quote(a)
			}
			return fmt.Errorf("put -- before the arguments so that a negative number is not read as a flag: %s", typed)
		}
		return cmd.Parent().FlagErrorFunc()(cmd, err)
	})
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) < minArgs || len(args) > maxArgs {
			return argCountError(cmd, args, maxArgs)
		}
		return unlessInterrupted(withGrace(cmd), func() error {
			c, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer c.Close()
			stopExplaining := r.explainDelay(cmd, c, args[0])
			a, err := call(cmd.Context(), c, args)
			stopExplaining()
			if err != nil && changes(cmd) {
				return changeFailure(cmd, err)
			}
			if err != nil {
				return err
			}
			if asJSON {
				err = printJSON(cmd.OutOrStdout(), a)
			} else {
				err = printText(cmd, a)
			}
			if p, ok := any(a).(partialResult); ok && err == nil && p.Lacks() != "" {
				fmt.Fprintln(cmd.ErrOrStderr(), "ramaworkshop:", p.Lacks())
				return exit(exitNotYet)
			}
			return err
		})
	}
	return cmd
}

// changesModule is the annotation of a command that changes a module. After a signal, such a command has outcomeGrace
// to report whether the change has taken effect.
const changesModule, outcomeGrace = "changesModule", time.Second

func changes(cmd *cobra.Command) bool {
	_, ok := cmd.Annotations[changesModule]
	return ok
}

// changeFailure makes a command print err even after a signal, because err says what is known about the change.
func changeFailure(cmd *cobra.Command, err error) error {
	if cmd.Context().Err() == nil {
		return err
	}
	return &failure{error: err, code: exitUsage}
}

// withGrace returns a context that ends when the command must stop waiting for its call.
func withGrace(cmd *cobra.Command) context.Context {
	ctx := cmd.Context()
	if !changes(cmd) {
		return ctx
	}
	later, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(outcomeGrace, func() { cancel(context.Cause(ctx)) }) })
	return later
}

// targetOf returns the parsed cluster flags of a command that was set up by [moduleCommand].
func targetOf(cmd *cobra.Command) *targetFlags {
	return &targetFlags{cmd: cmd, cluster: cmd.Flag("cluster").Value.String(), tlsDir: cmd.Flag("tls-dir").Value.String()}
}

// partialResult is a command result that may be incomplete. Its Lacks method describes the missing part, or returns ""
// if nothing is missing.
type partialResult interface{ Lacks() string }

// unlessInterrupted runs fn in a goroutine, and returns early if ctx is canceled. This lets the user interrupt a call
// that may block indefinitely, such as a request to an unresponsive worker.
func unlessInterrupted(ctx context.Context, fn func() error) error {
	done := make(chan error, 1)
	go func() { done <- fn() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// argCountError returns the error for too few or too many arguments.
func argCountError(cmd *cobra.Command, args []string, maxArgs int) error {
	_, want, _ := strings.Cut(cmd.Use, " ")
	example, _, _ := strings.Cut(strings.TrimSpace(cmd.Example), "\n")
	if len(args) == 0 {
		return fmt.Errorf("%q requires %s\nExample: %s", cmd.CommandPath(), want, example)
	}
	s := fmt.Sprintf("%q takes %s, but got %q", cmd.CommandPath(), want, args)
	if len(args) > maxArgs || strings.Contains(want, "'") {
		s += "\nUse single quotes so that the shell does not expand * and $ or split values at spaces."
	}
	return fmt.Errorf("%s\nExample: %s", s, example)
}

// checkDepotName checks that name starts with "*", as all depot names do. It does not check that the depot exists,
// because the engine does that later.
func checkDepotName(c *client.Opened, module, name string) error {
	p, err := c.Program(module)
	if err != nil {
		return err
	}
	return cliargs.Depot(name, depotNames(p, nil))
}

// runningInstance returns the running instance of a module.
func runningInstance(ctx context.Context, c *client.Opened, module string) (*meta.Instance, error) {
	seen, err := c.Node().State(ctx, api.StateQuery{})
	if err != nil {
		return nil, err
	}
	m, err := seen.State.Module(module)
	if err != nil {
		return nil, err
	}
	i := m.Now()
	if i == nil {
		return nil, fmt.Errorf("module %s is not running: %s", module, m.Reason)
	}
	return i, nil
}

// sourceOf returns a function that fetches a module's source from the cluster.
func sourceOf(ctx context.Context, c *client.Opened, module string) func() (*bundle.Source, error) {
	return func() (*bundle.Source, error) {
		i, err := runningInstance(ctx, c, module)
		if err != nil {
			return nil, err
		}
		b, err := c.Node().Source(ctx, api.SourceQuery{Hash: i.Source})
		if err != nil {
			return nil, err
		}
		return bundle.Unpack(b)
	}
}

// pstateOf returns the schema of a module's PState, or an error if there is no such PState. The schema is nil if the
// workers do not report it.
func pstateOf(c *client.Opened, module, name string) (*pstate.Schema, error) {
	p, err := c.Program(module)
	if err != nil {
		return nil, err
	}
	for _, s := range p.PStates {
		if s.Name == name {
			return s.Schema, nil
		}
	}
	return nil, cliargs.PState(name, pstateNames(p, nil))
}

// A printable wraps a value for output.
type printable struct{ v any }

// String quotes a string that a person could misread. A script gets it without quotes, if it is safe to print.
func (p printable) String() string {
	if _, isString := p.v.(string); isString && personReads() {
		return brief.Unquoted(p.v, brief.Unlimited)
	}
	return value.Printable(p.v)
}

var personReads = sync.OnceValue(func() bool {
	return isScreen(os.Stdout) || os.Getenv(clustercmd.TypedVariable) == "true"
})

// MarshalJSON implements json.Marshaler.
func (p printable) MarshalJSON() ([]byte, error) { return json.Marshal(value.JSON(p.v)) }
