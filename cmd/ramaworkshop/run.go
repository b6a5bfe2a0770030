package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func newRun(f *flags) *cobra.Command {
	o := program.RunOptions{}
	journalFile, native := "", false
	cmd := &cobra.Command{
		Use: "run FILE.go", Short: "Run a Go program on an in-process engine", Args: cobra.ExactArgs(1),
		Long: "Run a Go file on an in-process engine. The file must declare\nfunc Main(ctx context.Context) error, or func " +
			"main() in package main.\n\nBy default the program uses the real clock and real threads. The following " +
			"flags\nrun the program in a simulation instead:\n\n  --faults  Injects faults. \"stop\" crashes a machine. " +
			"\"lose\" drops a message\n            between tasks, \"double\" duplicates it, and \"delay\" delays it.\n  " +
			"          \"crash leader\", \"partition leader\" and \"partition follower\" affect\n            the replicas " +
			"of a module whose ReplicationFactor is above 1.\n  " +
			"--seed    Selects one simulated run. The same seed reproduces the same run,\n            provided that only one " +
			"goroutine uses the cluster.\n  --seeds   Tries many seeds until Main returns an error or panics, and then\n     " +
			"       reports the faults that are needed to reproduce the failure.\n\nWith --faults alone, events run in the " +
			"same order as in \"ramaworkshop step\".\nYou can therefore reproduce a fault that you injected in the stepper.",
		Example: "  ramaworkshop run main.go\n" +
			"  ramaworkshop run main.go --journal run.jsonl\n" +
			"  ramaworkshop run main.go --faults 'stop task 3 after write 2; lose hop 5'\n" +
			"  ramaworkshop run main.go --faults 'stop; lose; double; delay' --seeds 1000",
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := f.goFile(args[0])
			if err != nil {
				return err
			}
			o.Stdout, o.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
			o.Journal = journalFile != ""
			set := cmd.Flags().Changed
			switch {
			case o.Timeout <= 0:
				return noTime(o.Timeout)
			case set("seeds") && o.Histories < 1:
				return errors.New("--seeds must be at least 1")
			case set("faults") && strings.Trim(o.Faults, "; ") == "":
				_, err := sched.ParseFaults("")
				return err
			case !set("seeds") && set("seed"):
				o.Histories = 1
			case !set("seeds"):
				o.Ordered = set("faults") // as in the stepper, which says where
			}
			out, err := f.runFile(cmd.Context(), file, o, native)
			if err != nil {
				return err
			}
			if o.Journal {
				note, err := writeJournal(journalFile, out.Journal)
				if err != nil {
					return err
				}
				out.Note = cmp.Or(out.Note, note)
			}
			return tellOutcome(cmd.ErrOrStderr(), file, out)
		},
	}
	cmd.Flags().StringVar(&journalFile, "journal", "", "write the run's journal (the record of everything that "+
		"happened) to this file, as JSON Lines")
	cmd.Flags().DurationVar(&o.Timeout, "timeout", time.Minute, "stop the program after this duration")
	cmd.Flags().BoolVar(&native, "native", false, "run with the Go compiler instead of the interpreter")
	cmd.Flags().StringVar(&o.Faults, "faults", "", "faults to inject, such as 'stop; lose; double; delay'")
	cmd.Flags().Uint64Var(&o.Seed, "seed", 0, "simulate one run with this seed (1 or greater)")
	cmd.Flags().IntVar(&o.Histories, "seeds", 0, "simulate up to this many runs, and stop at the first failure")
	for _, flag := range []string{"journal", "faults", "seed", "seeds"} {
		cmd.MarkFlagsMutuallyExclusive(flag, "native")
	}
	cmd.MarkFlagsMutuallyExclusive("journal", "seeds")
	return cmd
}

// noTime refuses a time limit.
func noTime(limit time.Duration) error {
	return fmt.Errorf("invalid value %v for --timeout: expected a positive duration, such as 30s or 5m", limit)
}

// runFile runs a Go file. In a workshop folder an exercise's main.go runs with its package; elsewhere, as with the go
// command, a file that is named is the whole program.
func (f *flags) runFile(
	ctx context.Context, file string, o program.RunOptions, native bool,
) (_ *program.Outcome, err error) {
	if filepath.Base(file) == "main.go" && workshop.Around(file) != "" {
		if o.Beside, err = exercises.Beside(file); err != nil {
			return nil, err
		}
	}
	// A program inherits RAMAWORKSHOP_CLUSTER, so only a local cluster is passed to it.
	if address, isLocal := f.programCluster("", file); isLocal {
		o.Cluster = address
	} else if address == "" {
		o.Cluster = clusterAround(file) // the folder that --dir names has no cluster
	}
	if native {
		return program.RunNative(ctx, file, o)
	}
	return program.Run(ctx, file, o)
}

func completeGo(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return []string{"go"}, cobra.ShellCompDirectiveFilterFileExt
}

// writeJournal writes a line for each entry. Values that share their parts are written out in full each time, so
// a file may have no room where the journal had; note says so.
func writeJournal(path string, es []*journal.Entry) (note string, err error) {
	f, err := os.Create(path)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	w := bufio.NewWriterSize(f, 1<<20)
	enc := json.NewEncoder(w)
	var room journal.Room
	for _, e := range es {
		if err := enc.Encode(room.Fit(e)); err != nil {
			return "", err
		}
	}
	return room.Note(), w.Flush()
}

// tellOutcome says what went wrong in a run, with places that terminals make links of.
func tellOutcome(w io.Writer, file string, out *program.Outcome) error {
	if out.Note != "" {
		fmt.Fprintln(w, out.Note)
	}
	for _, m := range out.Warnings {
		m.At, m.Text = at(file, m.At), "warning: "+m.Text
		fmt.Fprintln(w, m)
	}
	for _, m := range out.Hindered {
		m.At = at(file, m.At)
		fmt.Fprintln(w, m)
	}
	if len(out.Mistakes) == 0 {
		return nil
	}
	for _, m := range out.Mistakes {
		m.At = at(file, m.At)
		fmt.Fprintln(w, m)
	}
	return exit(exitNotYet)
}
