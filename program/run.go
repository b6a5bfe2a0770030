package program

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// RunOptions say how a program runs.
type RunOptions struct {
	// Stdout and Stderr take what it prints, while it runs.
	Stdout, Stderr io.Writer
	// Beside are the other files of its package. FrontEnd is Files.FrontEnd.
	Beside, FrontEnd []exercises.File
	// Cluster is the address that OpenCluster opens when it is given none; "" leaves that to the environment.
	Cluster string
	// Timeout ends it; 0 means a minute.
	Timeout time.Duration
	// Journal records what its clusters do.
	Journal bool
	// Ordered simulates them, event by event in the order of causes, as a stepper needs it.
	Ordered bool
	// Seed decides what is random, such as the partition of a record; 0 takes a random one.
	Seed uint64
	// Histories simulates so many of them, with Seed and those after it, up to the first that fails. 0 runs on real
	// threads.
	Histories int
	// Faults is what goes wrong where it is simulated, in the words of rama.Faults; "" for nothing.
	Faults string
	// Explore, if above 0, runs the program with every placement of up to that many of Faults. The runs are Ordered,
	// unless Histories is 1. Timeout and MaxRuns limit the whole search; a MaxRuns of 0 means sched.DefaultMaxRuns.
	Explore, MaxRuns int
	// Progress, if not nil, receives a line of text after each of several runs.
	Progress func(text string)
	// Skip are records that are skipped as soon as they fail.
	Skip []journal.Work
	// Cost simulates the program in the order of causes, and counts what its operations cost.
	Cost bool
	// RealData permits the program to use real data. Without it, OpenCluster fails, and OnDisk is ignored. Set it only
	// for a run that the user has asked for. A compiled program always has the permission.
	RealData bool
	// Isolated runs the program as a review does.
	Isolated bool
	// Explain prints what its definitions were compiled to instead; its Main is not run.
	Explain bool
}

// Outcome is what came of a run.
type Outcome struct {
	// Mistakes are what went wrong, none when all is well.
	Mistakes []dataflow.Mistake
	// Warnings are what looks like a slip, whether something went wrong or not.
	Warnings []dataflow.Mistake
	// Hindered are the topologies that failed when the program ended, where Mistakes do not tell of them.
	Hindered []dataflow.Mistake
	Journal  []*journal.Entry
	// IDs are the UUIDs that the program assigned to variables, if it has a Journal.
	IDs []grade.NamedID
	// Chances are where in the journal of an Ordered run something can go wrong.
	Chances []sched.Chance
	// Note is something to know about the journal, "" for nothing.
	Note string
	// Cut says, also in Note, that the journal ends before the run does; "" where it has all of it.
	Cut string
	// Search is the result of Explore. It is nil if the search did not start.
	Search *Search
	// Cost is the result of RunOptions.Cost. It is nil if the program did not run to its end.
	Cost *cost.Report
	// Overviews is set by RunOptions.Explain. It has an entry for each package-level module that compiles.
	Overviews []*overview.Module
}

// ErrEnough is the cause of a context that ends a program, but not the interest in it: the outcome has what it did.
var ErrEnough = errors.New("the program was stopped early")

// Run runs the Main of a Go file.
func Run(ctx context.Context, file string, o RunOptions) (*Outcome, error) {
	text, err := textfile.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if o.Timeout == 0 {
		o.Timeout = time.Minute
	}
	own := ownFiles(append([]exercises.File{{Name: filepath.Base(file), Text: text}}, o.Beside...))
	if strangers := exercises.Strangers(own[0].Name, text, o.Beside); len(strangers) > 0 {
		return &Outcome{Mistakes: strangers}, nil
	}
	box := &sandbox.Sandbox{MemoryMB: memoryMB}
	defer box.Close()
	req := runRequest{
		Own: own, Journal: o.Journal, Ordered: o.Ordered || o.Cost, Seed: o.Seed, Skip: o.Skip, Cluster: o.Cluster,
		Histories: o.Histories, Faults: o.Faults, Explore: o.Explore, MaxRuns: o.MaxRuns, Cost: o.Cost, Isolated: o.Isolated,
		RealData: o.RealData,
	}
	if o.Histories == 0 && (req.Ordered || o.Explore > 0) {
		req.Seed = 1
	}
	r, err := runOnce(ctx, box, req, o)
	// The limit is that of one history: as long as some end in it, the others get as much.
	for err == nil && r.end.Kind == sandbox.Deadline && r.past.Done > req.Past.Done {
		req.Past = r.past
		req.Past.Forced = ""
		r, err = runOnce(ctx, box, req, o)
	}
	if err != nil {
		return nil, err
	}
	out, end := r.out, r.end
	switch {
	case end.Kind == sandbox.Cancelled && errors.Is(context.Cause(ctx), ErrEnough):
		out.Cut = "The program was stopped before it finished."
		return out, nil
	case end.Kind == sandbox.Cancelled:
		return nil, context.Cause(ctx)
	case r.finished:
		return out, nil
	case end.Kind == sandbox.Broken || end.Kind == sandbox.Done:
		return nil, fmt.Errorf("the program could not be run: %s %s", end.Message, end.Stderr)
	}
	if len(out.Journal) >= journal.DefaultLimit {
		out.Cut = fmt.Sprintf("The journal was truncated after the first %d entries.", len(out.Journal))
		out.Note = out.Cut
	}
	if !r.loaded {
		name, size := own.largest()
		end = whileLoading(end, name, size, o.Timeout)
	}
	if end.Kind == sandbox.Deadline && len(out.Hindered) > 0 {
		end.Message = whereTopologiesFail(end)
	} else {
		end.Message = whatItWaitsFor(end)
	}
	opensCluster := func(f exercises.File) bool { return bytes.Contains(f.Text, []byte("OpenCluster(")) }
	if end.Kind == sandbox.Deadline && slices.ContainsFunc(own, opensCluster) {
		end.Message += ". A call to a cluster can also block because a worker is down; check the workers with " +
			`"ramaworkshop modules"`
	}
	if o.Histories > 1 {
		done, does := max(r.past.Done, req.Past.Done), "failed"
		if end.Kind == sandbox.Deadline {
			does = "timed out"
		}
		faults := o.Faults
		if r.past.Forced != "" {
			faults += "; " + r.past.Forced
		}
		out.Note = fmt.Sprintf("Simulated run %d of %d %s. Reproduce it with %s", done+1, o.Histories, does,
			again(max(o.Seed, 1)+uint64(done), faults, faults != ""))
	}
	if r.search != nil {
		r.search.endedBy(end, out)
	}
	out.Mistakes = []dataflow.Mistake{{At: end.Pos, Text: end.Message}}
	return out, nil
}

// ranOnce is what came of a child that ran a program.
type ranOnce struct {
	out              *Outcome
	end              sandbox.Outcome
	past             past
	search           *Search // before the last run that started
	finished, loaded bool
}

// runOnce runs a program in a child, to the end of both.
func runOnce(ctx context.Context, box *sandbox.Sandbox, request runRequest, o RunOptions) (*ranOnce, error) {
	req, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	job := "run"
	if o.Explain {
		job = "explain"
	}
	run, err := box.Start(ctx, sandbox.Work{Job: job, Data: req, Deadline: o.Timeout})
	if err != nil {
		return nil, err
	}
	out := &Outcome{}
	once := &ranOnce{out: out, past: request.Past}
	var happened received
	for f := range run.Frames() {
		switch f.Kind {
		case sandbox.Stdout:
			o.Stdout.Write(f.Data)
		case sandbox.Stderr:
			o.Stderr.Write(f.Data)
		case frameEntries:
			if rerr := happened.take(f.Data); rerr != nil {
				err = rerr
			}
		case frameChances:
			cs, rerr := decode[[]sched.Chance](f.Data)
			if rerr != nil {
				err = rerr
			}
			out.Chances = append(out.Chances, cs...)
		case frameLoaded:
			once.loaded = true
		case framePast:
			p, rerr := decode[past](f.Data)
			if rerr != nil {
				err = rerr
			}
			if once.past = p; o.Progress != nil {
				o.Progress(fmt.Sprintf("Simulating: %d of %d runs passed, with %s", p.Done, o.Histories,
					plural.Count(p.Faults, "fault")))
			}
		case frameSearch:
			s, rerr := decode[Search](f.Data)
			if rerr != nil {
				err = rerr
			} else if once.search = &s; o.Progress != nil {
				o.Progress(searching(s.Covered))
			}
		case frameResult:
			r, rerr := decode[runResult](f.Data)
			if rerr != nil {
				err = rerr
			}
			out.Mistakes, out.Note, once.finished = r.Mistakes, r.Note, true
			out.Warnings, out.Hindered, out.Cut, out.Search = r.Warnings, r.Hindered, r.Cut, r.Search
			out.Cost, out.Overviews, out.IDs = r.Cost, r.Overviews, r.IDs
		case frameLastWords:
			w, rerr := decode[runenv.LastWords](f.Data)
			if rerr != nil {
				err = rerr
			}
			out.Warnings, out.Hindered = w.Warnings, w.Hindered
		}
	}
	once.end = run.Wait()
	out.Journal = happened.entries
	return once, err
}
