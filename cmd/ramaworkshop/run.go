package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func newRun(f *flags) *cobra.Command {
	o := program.RunOptions{RealData: true}
	journalFile, native, asJSON := "", false, false
	cmd := &cobra.Command{
		Use: "run FILE.go|DIR", Short: "Run a Go program on an in-process engine", Args: cobra.ExactArgs(1),
		Long: "Run a Go file or package on an in-process engine. It must declare\nfunc Main(ctx context.Context) " +
			"error, or func main() in package main.\n\n" +
			"By default the program uses the real clock and real threads. The following " +
			"flags\nrun the program in a simulation instead:\n\n  --faults  Injects faults. \"stop\" crashes a machine. " +
			"\"lose\" drops a message\n            between tasks, \"double\" duplicates it, and \"delay\" delays it.\n  " +
			"          \"rerun\" processes finished stream records again, as Rama can.\n  " +
			"          \"crash leader\", \"partition leader\" and \"partition follower\" affect\n            the replicas " +
			"of a module whose ReplicationFactor is above 1.\n  " +
			"--seed    Selects one simulated run. The same seed reproduces the same run,\n            provided that only one " +
			"goroutine uses the cluster.\n  --seeds   Tries many seeds until Main returns an error or panics, and then\n     " +
			"       reports the faults that are needed to reproduce the failure. Every\n" +
			"            run has at least one of the faults.\n  " +
			"--explore Tries every placement of up to K of the faults, fewest first. It\n            reports the " +
			"shortest counterexample (exit status 1) or the runs\n            that it covered (0). If it reaches " +
			"--timeout or --max-runs, it\n            reports how far it got (3).\n\nIn a simulation, time.Sleep advances " +
			"simulated time, and a run with faults\ncontinues until its pending retries are done.\n\n" +
			"Without --seed and --seeds, events run in the " +
			"same order as in\n\"ramaworkshop step\". You can therefore reproduce a fault that you injected in\n" +
			"the stepper.\n\n" +
			"--cost simulates the program without faults, and then prints what each kind of\noperation and each line has " +
			"cost. With --json, the program's own output goes to\nstandard error.",
		Example: "  ramaworkshop run main.go\n" +
			"  ramaworkshop run main.go --cost\n" +
			"  ramaworkshop run main.go --journal run.jsonl\n" +
			"  ramaworkshop run main.go --faults 'stop task 3 after write 2; lose hop 5'\n" +
			"  ramaworkshop run main.go --faults 'stop; lose' --explore 2\n" +
			"  ramaworkshop run main.go --faults 'stop; lose; double; delay' --seeds 1000",
		ValidArgsFunction: completeGo,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, _, err := f.openProgram(cmd, args[0], runPurpose(native))
			if err != nil {
				return err
			}
			progress := newProgressLine(cmd.ErrOrStderr())
			o.Stdout, o.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
			if asJSON {
				o.Stdout = o.Stderr
			}
			if o.Explore > 0 || o.Histories > 1 {
				o.Stdout, o.Stderr, o.Progress = progress.before(o.Stdout), progress.before(o.Stderr), progress.show
			}
			o.Journal = journalFile != ""
			set := cmd.Flags().Changed
			switch {
			case o.Timeout <= 0:
				return noTime(o.Timeout)
			case asJSON && !o.Cost:
				return errors.New("--json requires --cost: it selects the format of the cost report")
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
			if err := checkSearch(o, set); err != nil {
				return err
			}
			out, err := f.runFile(cmd.Context(), file, o, native)
			if progress.clear(); err != nil {
				return err
			}
			if out.Search != nil {
				return tellSearch(cmd.ErrOrStderr(), file, o, out)
			}
			if o.Journal && len(out.Journal) == 0 && len(out.Mistakes) > 0 && hasContent(journalFile) {
				defer printLine(cmd.ErrOrStderr(), "The run recorded nothing, so %s is unchanged.", journalFile)
			} else if o.Journal {
				note, err := writeJournal(cmd.Context(), journalFile, out.Journal)
				if err != nil {
					return err
				}
				out.Note = cmp.Or(out.Note, note)
			}
			if out.Cost != nil && (asJSON || len(out.Cost.Operations) > 0 || len(out.Mistakes) == 0) {
				if err := printRunCost(cmd.OutOrStdout(), file, out.Cost, asJSON); err != nil {
					return err
				}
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
	cmd.Flags().IntVar(&o.Explore, "explore", 0, "try every placement of up to `K` of the faults")
	cmd.Flags().IntVar(&o.MaxRuns, "max-runs", sched.DefaultMaxRuns, "stop --explore after this many runs")
	cmd.Flags().BoolVar(&o.Cost, "cost", false, "print the hops, rows and bytes of each kind of operation")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the report of --cost as JSON")
	for _, flag := range []string{"faults", "seed", "seeds", "explore"} {
		cmd.MarkFlagsMutuallyExclusive(flag, "cost")
	}
	cmd.MarkFlagsMutuallyExclusive("explore", "seeds")
	cmd.MarkFlagsMutuallyExclusive("explore", "journal")
	for _, flag := range []string{"journal", "faults", "seed", "seeds", "explore"} {
		cmd.MarkFlagsMutuallyExclusive(flag, "native")
	}
	cmd.MarkFlagsMutuallyExclusive("journal", "seeds")
	return cmd
}

// checkSearch validates the flags of a fault search. set reports whether a flag was given.
func checkSearch(o program.RunOptions, set func(flag string) bool) error {
	switch {
	case !set("explore") && set("max-runs"):
		return errors.New("--max-runs requires --explore; to limit random runs, use --seeds")
	case !set("explore"):
		return nil
	case o.Explore < 1:
		return errors.New("--explore must be at least 1")
	case o.MaxRuns < 1:
		return errors.New("--max-runs must be at least 1")
	case !set("faults"):
		return errors.New("--explore requires the kinds of faults to place, such as --faults 'stop; lose'")
	}
	faults, err := sched.ParseFaults(o.Faults)
	if err != nil {
		return err
	}
	return sched.Search{Faults: faults, Depth: o.Explore}.Validate()
}

// tellSearch reports the result of a fault search, and returns its exit status.
func tellSearch(w io.Writer, file string, o program.RunOptions, out *program.Outcome) error {
	s := out.Search
	if s.Verdict == sched.Counterexample && s.NeedsReview && len(out.Mistakes) > 0 {
		out.Mistakes[0].Text = "Main failed: " + out.Mistakes[0].Text
	}
	_ = tellOutcome(w, file, out) // the verdict decides the status
	if s.HasRun {
		command := "ramaworkshop step " + shellPath(file) + seedFlag(o)
		if s.Faults != "" {
			command += " --faults '" + s.Faults + "'"
		}
		fmt.Fprintf(w, "To open this run in the stepper:\n  %s\n", command)
	}
	if s.NeedsReview {
		fmt.Fprintf(w, "To check the module without assertions or error handling in Main:\n  ramaworkshop review %s\n",
			shellPath(file))
	}
	switch s.Verdict {
	case sched.Covered:
		return nil
	case sched.Counterexample:
		return exit(exitNotYet)
	}
	return exit(exitBroken)
}

// seedFlag returns the flag that selects the schedule of a single run, with a leading space, or "".
func seedFlag(o program.RunOptions) string {
	if o.Histories != 1 {
		return ""
	}
	return fmt.Sprint(" --seed ", max(o.Seed, 1))
}

// noTime refuses a time limit.
func noTime(limit time.Duration) error {
	return fmt.Errorf("invalid value %v for --timeout: expected a positive duration, such as 30s or 5m", limit)
}

// runFile runs the program that a Go file or a directory stands for.
func (f *flags) runFile(ctx context.Context, file string, o program.RunOptions, native bool) (*program.Outcome, error) {
	p := runPurpose(native)
	if o.Explain {
		p = toInspect
	}
	files, err := findFiles(file, p)
	if err != nil {
		return nil, err
	}
	o.Beside = files.Beside
	// A program inherits RAMAWORKSHOP_CLUSTER, so only a local cluster is passed to it.
	if address, isLocal := f.programCluster("", file); isLocal {
		o.Cluster = address
	} else if address == "" {
		o.Cluster = clusterAround(file) // the folder that --dir names has no cluster
	}
	if native {
		o.FrontEnd = files.FrontEnd
		return program.RunNative(ctx, files.First, o)
	}
	return program.Run(ctx, files.First, o)
}

func completeGo(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return []string{"go"}, cobra.ShellCompDirectiveFilterFileExt
}

// writeJournal writes a line for each entry. Values that share their parts are written out in full each time, so
// a file may have no room where the journal had; note says so.
func writeJournal(ctx context.Context, path string, es []*journal.Entry) (note string, err error) {
	f, err := createOutput(ctx, path, 0o666)
	if err != nil {
		return "", err
	}
	defer func() { err = f.finish(err) }()
	f.compressByName()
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
	return tellOutcomeAs(w, file, file, out)
}

// tellOutcomeAs is tellOutcome for a file that is shown under another name than its path.
func tellOutcomeAs(w io.Writer, file, path string, out *program.Outcome) error {
	if out.Note != "" {
		fmt.Fprintln(w, out.Note)
	}
	report := func(label string, ms []dataflow.Mistake) {
		for _, m := range ms {
			fmt.Fprintln(w, dataflow.Mistake{At: at(file, m.At), Text: label + m.Text})
			fmt.Fprint(w, excerpt(path, m.At, "    "))
		}
	}
	report("warning: ", out.Warnings)
	report("", out.Hindered)
	report("", out.Mistakes)
	if len(out.Mistakes) == 0 {
		return nil
	}
	return exit(exitNotYet)
}
