package main

import (
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// exitBrokenPipe is the status that a shell reports for a process that SIGPIPE has stopped.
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
subindexed structure. It is not a snapshot: writes during the export may or may
not be included.`,
		Example: "  ramaworkshop export Words '*words' --file words.jsonl\n" +
			"  ramaworkshop export Words '$$counts' | jq .value",
		ValidArgsFunction: completed(target, func(p *task.Program, args []string) []string {
			return append(depots(p, args), pstates(p, args)...)
		}),
	}
	target.add(cmd)
	cmd.Flags().StringVar(&file, "file", "",
		"write to this file instead of standard output; compressed if its name ends in .gz")
	cmd.Flags().IntSliceVar(&partitions, "partition", nil, "export only these partitions, such as 0,2")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) != 2 {
			return miscounted(cmd, args, 2)
		}
		out, err := createOutput(file)
		if err != nil {
			return err
		}
		m, hide := &meter{}, func() {}
		if out.f != os.Stdout || !term.IsTerminal(os.Stdout.Fd()) {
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
			}, out.w)
			return err
		})
		hide()
		switch err = out.finish(err); {
		case errors.Is(err, syscall.EPIPE):
			return exit(exitBrokenPipe)
		case err != nil && out.temporary == "" && m.records.Load() > 0:
			return fmt.Errorf("the output is incomplete: %w", err)
		case err != nil:
			return err
		case out.f != os.Stdout:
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
	defer target.sayWhy(cmd, c, e.Module)()
	p, err := c.Program(e.Module)
	switch {
	case err != nil, strings.HasPrefix(e.Name, "*"), strings.HasPrefix(e.Name, "$$"):
	case strings.IndexAny(e.Name, "0123456789$") == 0 || slices.Contains(pstates(p, nil), "$$"+e.Name):
		_, err = pstateOf(c, e.Module, e.Name)
	default:
		err = depotOf(c, e.Module, e.Name)
	}
	if err != nil {
		return transfer.Exported{}, err
	}
	e.Client = c
	return e.Run(cmd.Context(), w)
}

// output is the destination of an export. A regular file is written under a temporary name, so that a failed export
// neither looks complete nor destroys an earlier one.
type output struct {
	w               io.Writer
	f               *os.File
	name, temporary string
}

func createOutput(name string) (o *output, err error) {
	if name == "" || name == "-" {
		return &output{w: os.Stdout, f: os.Stdout}, nil
	}
	if resolved, err := filepath.EvalSymlinks(name); err == nil {
		o = &output{name: resolved}
	} else {
		o = &output{name: name}
	}
	info, err := os.Stat(name)
	if err == nil && !info.Mode().IsRegular() { // a pipe or a device
		o.f, err = os.OpenFile(name, os.O_WRONLY, 0)
	} else {
		mode := os.FileMode(0o666)
		if err == nil {
			mode = info.Mode().Perm()
		}
		o.temporary = fmt.Sprintf("%s.%d.partial", o.name, os.Getpid())
		o.f, err = os.OpenFile(o.temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot write to %s: %w", name, errors.Unwrap(err))
	}
	if o.w = o.f; strings.HasSuffix(name, ".gz") {
		o.w = gzip.NewWriter(o.f)
	}
	return o, nil
}

// finish completes the file if err is nil, and discards it otherwise. It returns the first error.
func (o *output) finish(err error) error {
	if o.f == os.Stdout {
		return err
	}
	if z, ok := o.w.(*gzip.Writer); ok && err == nil {
		err = z.Close()
	}
	if err == nil && o.temporary != "" {
		err = o.f.Sync()
	}
	if err = cmp.Or(err, o.f.Close()); o.temporary == "" {
		return err
	}
	if err == nil {
		err = os.Rename(o.temporary, o.name)
	}
	if err != nil {
		_ = os.Remove(o.temporary) // its name shows that it is incomplete
	}
	return err
}
