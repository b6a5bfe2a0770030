package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// destroySeconds is how long a user has to cancel the destroy command.
const destroySeconds = 10

func newDestroy() *cobra.Command {
	r := &targetFlags{}
	var yes bool
	cmd := &cobra.Command{
		Use: "destroy MODULE", Short: "Stop a module and delete its data", Args: cobra.ExactArgs(1),
		Long: `Stop a module and permanently delete its data. The command fails if another
module uses one of this module's depots, PStates or query topologies.

On a terminal, the command first counts down ten seconds. Press ctrl+c to
cancel, or enter to continue immediately. If you do nothing, the module is
destroyed.`,
		ValidArgsFunction: completeModuleArgs(r), Example: "  ramaworkshop destroy Words",
		RunE: func(cmd *cobra.Command, args []string) error {
			c, err := r.open(cmd.Context())
			if err != nil {
				return err
			}
			defer c.Close()
			if !yes && hasOperator() {
				if err := r.offerToCancel(cmd.Context(), c, args[0]); err != nil {
					return err
				}
			}
			stopExplaining := explainIfSlow(cmd, func(ctx context.Context) string {
				return destroyDelayReason(ctx, c, args[0])
			})
			err = c.Destroy(cmd.Context(), args[0])
			stopExplaining()
			if errors.Is(err, meta.ErrNotFound) {
				return nothingToDestroy(args[0])
			}
			if err != nil {
				return changeFailure(cmd, err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Destroyed module %s and deleted its data.\n", args[0])
			return err
		},
	}
	r.add(cmd)
	cmd.Flags().BoolVar(&yes, "yes", false, "on a terminal, do not count down before the data is deleted")
	return cmd
}

// nothingToDestroy replaces the cluster's error for an unknown module. That error suggests a similar name, which would
// invite the user to delete another module.
func nothingToDestroy(module string) error {
	return fmt.Errorf(`module %q not found, so nothing was deleted; "ramaworkshop modules" lists the modules`, module)
}

// offerToCancel announces the deletion of a module, and counts down. It returns nil if the deletion should proceed.
func (r *targetFlags) offerToCancel(ctx context.Context, c *client.Opened, module string) error {
	lookup, cancel := context.WithTimeout(ctx, status.Answers)
	defer cancel()
	// If the lookup fails, the module may exist. The deletion itself reports a lasting failure.
	seen, err := c.Node().State(lookup, api.StateQuery{Fresh: true})
	if err == nil && seen.State.Modules[module] == nil {
		return nothingToDestroy(module)
	}
	address, _, err := r.resolve()
	if err != nil {
		return err
	}
	if r.local != nil {
		address += " (in " + r.local.Folder() + ")"
	}
	printLine(os.Stderr, "This will permanently delete module %s and its data from the cluster at %s.", module, address)
	var keyboard io.Reader
	if !hasPendingInput(os.Stdin) { // earlier input, such as a pasted command, is for the shell
		keyboard = os.Stdin
	}
	if err := countDown(ctx, keyboard, os.Stderr); err != nil {
		return &failure{error: fmt.Errorf("%w; module %s was not destroyed", err, module), code: exitUsage}
	}
	return nil
}

// countDown returns nil after destroySeconds, or as soon as the user presses enter. It needs no answer, because scripts
// run on terminals too. Any answer but "yes" cancels. If in is nil, only ctx can end the wait.
func countDown(ctx context.Context, in io.Reader, out io.Writer) error {
	defer fmt.Fprintln(out)
	var answers <-chan typedAnswer
	keys := "ctrl+c to cancel"
	if in != nil {
		answers, keys = readAnswer(in), keys+", or enter to delete now"
	}
	for left := destroySeconds; left > 0; {
		fmt.Fprintf(out, "\rDeleting in %2d s. Press %s. ", left, keys)
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(time.Second):
			left--
		case a := <-answers:
			switch {
			case a.err != nil: // the end of the input is not an answer
			case a.text == "" || a.isYes():
				return context.Cause(ctx)
			default:
				return errors.New("canceled")
			}
		}
	}
	return context.Cause(ctx)
}
