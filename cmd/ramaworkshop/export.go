package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/oserr"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// exitBrokenPipe is the exit status that shells report for a process killed by SIGPIPE.
const exitBrokenPipe = 128 + 13

func newExport() *cobra.Command {
	target := &targetFlags{}
	var file string
	var partitions []int
	cmd := &cobra.Command{
		Use: "export MODULE '*DEPOT'|'$$PSTATE'", Short: "Write a depot or a PState as JSON Lines",
		Long: `Write all partitions of a depot or a PState as JSON Lines.

A depot's export has one line for each record that the depot held when the
export started. "ramaworkshop append" reads it back with the same types.

A PState's export has one line for each entry, and for each element of a
subindexed structure. Each partition is read from its own snapshot.`,
		Example: "  ramaworkshop export Words '*words' --file words.jsonl\n" +
			"  ramaworkshop export Words '$$counts' | jq .value",
		ValidArgsFunction: completeModuleArgs(target, func(p *task.Program, args []string) []string {
			return append(depotNames(p, args), pstateNames(p, args)...)
		}),
	}
	target.add(cmd)
	cmd.Flags().StringVar(&file, "file", "",
		"write to this file instead of standard output; compressed if its name ends in .gz")
	cmd.Flags().IntSliceVar(&partitions, "partition", nil, "export only these partitions, such as 0,2")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) != 2 {
			return argCountError(cmd, args, 2)
		}
		out, err := createOutput(cmd.Context(), cmp.Or(file, "-"), 0o666)
		if err != nil {
			return err
		}
		out.compressByName()
		m, hide := &meter{}, func() {}
		if !out.isStdout() || !term.IsTerminal(os.Stdout.Fd()) {
			hide = m.show("lines")
		}
		var done transfer.Exported
		err = unlessInterrupted(cmd.Context(), func() (err error) {
			done, err = export(cmd, target, transfer.Export{
				Module: args[0], Name: args[1], Partitions: partitions,
				Progress: func(e transfer.Exported) {
					m.records.Store(e.Lines)
					m.done.Store(e.Offsets)
					m.total.Store(e.Total)
				},
			}, out)
			return err
		})
		hide()
		switch err = out.finish(err); {
		case oserr.Is(err, syscall.EPIPE):
			return exit(exitBrokenPipe)
		case err != nil && out.temporary == "" && m.records.Load() > 0:
			return fmt.Errorf("the output is incomplete: %w", err)
		case err != nil:
			return err
		case !out.isStdout():
			printLine(cmd.ErrOrStderr(), "Exported %s to %s.", plural.Count(int(done.Lines), "line"), file)
		}
		if done.Trimmed > 0 {
			printLine(cmd.ErrOrStderr(), "ramaworkshop: the export lacks %s that the depot trimmed while the export was running",
				plural.Count(int(done.Trimmed), "record"))
			return exit(exitNotYet)
		}
		return nil
	}
	return cmd
}

// export connects to the cluster, checks the object's name and runs the export.
func export(cmd *cobra.Command, target *targetFlags, e transfer.Export, w io.Writer) (transfer.Exported, error) {
	c, err := target.open(cmd.Context())
	if err != nil {
		return transfer.Exported{}, err
	}
	defer c.Close()
	defer target.explainDelay(cmd, c, e.Module)()
	p, err := c.Program(e.Module)
	switch {
	case err != nil, strings.HasPrefix(e.Name, "*"), strings.HasPrefix(e.Name, "$$"):
	case strings.IndexAny(e.Name, "0123456789$") == 0 || slices.Contains(pstateNames(p, nil), "$$"+e.Name):
		_, err = pstateOf(c, e.Module, e.Name)
	default:
		err = checkDepotName(c, e.Module, e.Name)
	}
	if err != nil {
		return transfer.Exported{}, err
	}
	e.Client = c
	return e.Run(cmd.Context(), w)
}
