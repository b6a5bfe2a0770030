package main

import (
	"errors"
	"io"
	"os"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/repl"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newRepl(f *flags) *cobra.Command {
	cluster, source, simulated := "", "", false
	cmd := &cobra.Command{
		Use: "repl [FILE.go|DIR]", Short: "Start an interactive prompt for Go and the DSL",
		Long: "Start an interactive prompt (a REPL) that evaluates Go and the DSL: expressions,\npaths, dataflow code and " +
			"modules. If you give FILE.go or DIR, you can use\nthe declarations of that file or package. Packages do " +
			"not need to be imported.\n\nTwo variables are predefined: ctx is a context, and c is a cluster. By default,\nc " +
			"connects to the workshop folder's cluster. If that cluster is not running, c\nis an in-process " +
			"cluster.\n\nAfter you append a record or run a query, enter \"step\" to view the resulting\nevents one at a " +
			"time.\nPress Ctrl+C to interrupt running code, and Ctrl+D to exit.\n\nThe short commands append, select and " +
			"query stand for Go calls.\nWith --live, the file's modules are launched on a simulation whose " +
			"clock is\nstopped, a save replays your inputs, and crash, lose, wait, undo and reset\nwork. Enter \"help\" " +
			"for the list.",
		Example: "  ramaworkshop repl\n" +
			"  ramaworkshop repl main.go\n" +
			"  ramaworkshop repl --live main.go\n" +
			"  ramaworkshop repl ~/shop\n" +
			"  echo 'SelectIn(L{1, 2, 3}, All, Pred(ops.IsOdd))' | ramaworkshop repl",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			o := repl.Options{}
			o.Simulated, o.Help, o.Parse = simulated, wordHelp, promptParser()
			if simulated && cluster != "" {
				return errors.New("--live runs on a simulation; specify either --live or --cluster, not both")
			}
			path := "."
			if len(args) == 1 && source != "" {
				return errors.New("specify either a file or --source, not both")
			} else if len(args) == 1 {
				source = args[0]
			}
			if source != "" {
				file, files, err := f.openProgram(cmd, source, toInspect)
				if err != nil {
					return err
				}
				if o.Files, err = files.Read(); err != nil {
					return f.notThere(file, err)
				}
				path, o.Read = file, func() ([]exercises.File, error) { return filesOf(file, toInspect) }
			}
			address, isLocal := f.programCluster(cluster, path)
			dir, err := f.where(path)
			if err != nil {
				return err
			}
			o.Address, o.Cluster = address, &clustercmd.Runner{Home: clustercmd.Target{Dir: workshop.Around(dir)}}
			if address != "" && !isLocal {
				o.Cluster.Home = clustercmd.At(address, os.Getenv(program.TLSVariable))
			}
			o.History = workshop.TypedIn(workshop.Around(dir))
			err = repl.Run(cmd.Context(), repl.Terminal{
				In: cmd.InOrStdin(), Out: cmd.OutOrStdout(), Err: cmd.ErrOrStderr(), Plain: f.plain, Interrupts: interrupts,
				Escape: func(w io.Writer) io.Writer { return &escaper{w: w} },
			}, o)
			if errors.Is(err, repl.ErrInterrupted) {
				return exit(interrupted{syscall.SIGINT}.say(err))
			}
			if errors.Is(err, repl.ErrFailed) {
				return exit(exitNotYet)
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&simulated, "live", false,
		"launch the modules on a simulation, and replay the inputs after a save")
	cmd.Flags().StringVar(&source, "source", "", "package directory or Go file to load, instead of the argument")
	cmd.Flags().StringVar(&cluster, "cluster", "",
		"node address for the predefined cluster variable c (default: the cluster of --dir, RAMAWORKSHOP_CLUSTER, or "+
			"the workshop folder's cluster)")
	return cmd
}

// consoles returns the options for the REPL pane of the terminal UI.
func (f *flags) consoles() tui.ConsoleOptions {
	return tui.ConsoleOptions{
		Read: func(file string) ([]exercises.File, error) { return filesOf(file, toInspect) }, Help: wordHelp,
		Parse: promptParser(),
		Cluster: func(file string) string {
			address, _ := f.programCluster("", file)
			return address
		},
	}
}
