package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// unhandledWarning returns a warning if none of the depot's topologies handles records of this type. Otherwise it
// returns "".
func unhandledWarning(p *task.Program, depot string, record any) string {
	types := p.Unhandled(depot, record)
	if types == nil {
		return ""
	}
	return fmt.Sprintf("The record was stored, but no topology handles it. The topologies that read %s handle only "+
		"these types: %s.\nTo append JSON as one of these types, name it, as in: --type %s",
		depot, strings.Join(types, ", "), cliargs.Quote(types[0]))
}

// processingNote returns the message for a successful append. The message says whether the record has already been
// processed.
func processingNote(p *task.Program, depot string) string {
	reads := func(sources []task.Source) bool {
		return slices.ContainsFunc(sources, func(s task.Source) bool { return p.Depots[s.Depot].Name == depot })
	}
	if slices.ContainsFunc(p.Streams, func(s task.Stream) bool { return reads(s.Sources) }) {
		return "The record was stored and processed."
	}
	var microbatches []string
	for _, m := range p.Microbatches {
		if reads(m.Sources) {
			microbatches = append(microbatches, m.Name)
		}
	}
	if len(microbatches) == 0 {
		return "The record was stored. No topology in the module reads this depot."
	}
	return fmt.Sprintf("The record was stored. It will be processed in an upcoming microbatch of %s.",
		strings.Join(microbatches, " and "))
}

func newAppend() *cobra.Command {
	message := ""
	var sent atomic.Bool
	var cmd *cobra.Command
	var bulk importFlags
	cmd = moduleCommand(&cobra.Command{
		Use: "append MODULE '*DEPOT' JSON", Short: "Append records to a depot",
		Long: "Append a record to a depot, wait until the stream topologies have processed it,\nand print the values that " +
			"the topologies return.\n\nWrite the record as JSON. An object becomes a Map, unless --type names one of\n" +
			"the module's struct types. An unknown key or a value of the wrong type is then\n" +
			"an error, and a missing field is zero. A single record can also be a Go literal.\n\n" +
			"Exit status:\n\n  0  The record was stored, and the " +
			"stream topologies have processed it.\n  1  The record was stored, but has not been processed, or its return " +
			"values\n     were lost. Do not resend it: that would create a duplicate.\n  2  The record was not stored.\n" +
			"  3  The outcome is unknown. Resending the record may create a duplicate.\n\n" + importHelp,
		Example: "  ramaworkshop append Words '*words' '\"hello\"'\n" +
			"  ramaworkshop append Users '*users' '{\"name\": \"Alice\", \"age\": 30}'\n" +
			"  ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), \"alice\", \"Alice\"}'\n" +
			"  ramaworkshop append Users '*users' --file users.jsonl\n" +
			"  ramaworkshop append Seats '*bookings' --file bookings.jsonl --type Book\n" +
			"  ramaworkshop export Old '*users' | ramaworkshop append New '*users' -",
	}, 3, 3, func(ctx context.Context, c *client.Opened, args []string) (map[string]any, error) {
		if err := checkDepotName(c, args[0], args[1]); err != nil {
			return nil, err
		}
		program, err := c.Program(args[0])
		if err != nil {
			return nil, err
		}
		form, err := bulk.form(cmd, program)
		if err != nil {
			return nil, err
		}
		var v any
		if bulk.recordType == "" {
			v, err = cliargs.Value(args[2], sourceOf(ctx, c, args[0]))
		} else {
			v, err = cliargs.JSON(args[2], form)
		}
		if err != nil {
			if info, statErr := os.Stat(args[2]); statErr == nil && info.Mode().IsRegular() {
				err = fmt.Errorf("%s is a file, not a value; to import its records, use --file %[1]s", cliargs.Quote(args[2]))
			}
			return nil, err
		}
		p, err := c.AppendContext(ctx, args[0], args[1], v, task.FullAck)
		if err != nil {
			return nil, err
		}
		sent.Store(true)
		a, err := p.Wait(ctx)
		if err != nil {
			return nil, err
		}
		warning := unhandledWarning(program, args[1], v)
		message = cmp.Or(warning, processingNote(program, args[1]))
		if asJSON, _ := cmd.Flags().GetBool("json"); asJSON && warning != "" {
			fmt.Fprintln(cmd.ErrOrStderr(), warning)
		}
		returned := map[string]any{}
		acks, _ := a.(task.Acks)
		for _, ack := range acks {
			returned[ack.Topology] = printable{ack.V}
		}
		return returned, nil
	}, func(cmd *cobra.Command, returned map[string]any) error {
		w := cmd.OutOrStdout()
		if len(returned) == 0 {
			_, err := fmt.Fprintln(w, message)
			return err
		}
		fmt.Fprintln(w, "The record was stored and processed. The topologies returned:")
		for _, name := range slices.Sorted(maps.Keys(returned)) {
			printLine(w, "  %s  %v", name, returned[name])
		}
		return nil
	}, depotNames)
	run, flagError := cmd.RunE, cmd.FlagErrorFunc()
	bulk.add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if importing, err := bulk.isImport(cmd, args); err != nil {
			return failedAppend(err, false)
		} else if importing {
			return bulk.run(cmd, args[0], args[1])
		}
		err := run(cmd, args)
		if errors.Is(err, context.Canceled) {
			err = context.Cause(cmd.Context())
		}
		if err != nil {
			return failedAppend(err, sent.Load(), args[:min(1, len(args))]...)
		}
		return nil
	}
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return failedAppend(flagError(cmd, err), false) })
	return cmd
}

// failedAppend returns the error for a failed append. Both its message and its JSON form say whether the record was
// stored. The exit status is 1 if the record was stored, and 3 if the outcome is unknown.
func failedAppend(err error, sent bool, module ...string) error {
	f := client.FailedAppend(err, sent)
	text := strings.Replace(f.Error, err.Error(), errorText(err), 1)
	switch {
	// The record was never sent, because the input is invalid or the cluster is unreachable. Use the original error,
	// which already says what to do.
	case !sent:
		f.Error = err.Error()
		return &failure{err, exitUsage, f}
	case f.Stored == nil:
		return &failure{errors.New(text), exitBroken, f}
	case errors.Is(err, task.ErrAcksLost):
		return &failure{errors.New(text), exitNotYet, f}
	case *f.Stored:
		text += fmt.Sprintf("\nRun \"ramaworkshop status %s\" to see whether the record is being retried.",
			cliargs.Quote(module[0]))
		return &failure{errors.New(text), exitNotYet, f}
	}
	return &failure{errors.New(text), exitUsage, f}
}
