package program

import (
	"context"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/cost"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/overview"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// clusterVariable is where OpenCluster looks when it is given no address.
const clusterVariable = "RAMAWORKSHOP_CLUSTER"

// runRequest asks to run a program's Main.
type runRequest struct {
	Own     ownFiles // the one that is run first
	Journal bool
	Ordered bool // simulated, event by event in the order of causes
	Seed    uint64
	Skip    []journal.Work
	Cluster string
	// Histories and Faults are those of RunOptions.
	Histories int
	Faults    string
	Past      past
	// Explore and MaxRuns are those of RunOptions.
	Explore, MaxRuns int
	Cost, Isolated   bool
	RealData         bool
}

// past is what came of the histories that went well before those that are asked for.
type past struct {
	Done, Faults int
	// Faultless counts the runs that had no site for a fault. Forced is the fault added to the run in progress, if any.
	Faultless int
	Forced    string
	Happened  []sched.Fault // of those that are asked for by number
	// Hindered are the topologies that failed at the end of the first history in which some did, which Again repeats.
	Hindered []dataflow.Mistake
	Again    string
}

// check applies a request's permission and checks its program; without one the result is sent already.
func (r runRequest) check(l *sandbox.Link, o interp.CheckOptions) (*interp.Checked, error) {
	if r.RealData {
		runenv.GuardRealData(runenv.AllowRealData)
	}
	checked, problems := interp.Check(checkable(r.Own), o)
	if len(problems) > 0 {
		return nil, sendResult(l, runResult{Mistakes: mistakes(problems)})
	}
	return checked, nil
}

// runResult is what came of it.
type runResult struct {
	Mistakes []dataflow.Mistake `json:"mistakes,omitempty"`
	Warnings []dataflow.Mistake `json:"warnings,omitempty"`
	Hindered []dataflow.Mistake `json:"hindered,omitempty"`
	Note     string             `json:"note,omitempty"`
	Cut      string             `json:"cut,omitempty"`
	Search   *Search            `json:"search,omitempty"`
	Cost     *cost.Report       `json:"cost,omitempty"`

	Overviews []*overview.Module `json:"overviews,omitempty"`
	IDs       []grade.NamedID    `json:"ids,omitempty"`
}

// runJob runs a program: its result is a runResult.
func runJob(ctx context.Context, req []byte, l *sandbox.Link) error {
	r, err := decode[runRequest](req)
	if err != nil {
		return err
	}
	checked, err := r.check(l, interp.CheckOptions{FuncSources: true})
	if checked == nil {
		return err
	}
	source := sourceOf(checked, r.Own)
	source.Reviewed = r.Isolated
	if r.Cluster != "" {
		if err := os.Setenv(clusterVariable, r.Cluster); err != nil {
			return err
		}
	}
	env := runenv.Settings{Stdout: l.Stdout(), Seed: r.Seed, Where: where(l, checked)}
	if len(r.Skip) > 0 {
		env.Skip = func(w journal.Work) bool { return slices.Contains(r.Skip, w) }
	}
	if r.Isolated {
		env.Record = func(cfg engine.Config) (*engine.Cluster, engine.Client, error) {
			cfg.Dir = ""
			c, err := engine.New(cfg)
			return c, c, err
		}
	}
	var meters runenv.Meters
	if r.Cost {
		env.Metered = meters.Add
	}
	stdout := l.Stdout()
	happened := &sender{l: l}
	namer := &idNamer{}
	if r.Journal {
		namer = newIDNamer(r.Own, env.Where)
		env.MadeUUID = namer.made
		env.Journal = journal.NewRecorder(0, happened.add)
		env.Journal.Steps = r.Histories <= 1
		env.Tests = true
		stdout = printer{stdout, env}
		go happened.run(ctx) // it ends with the process, which does nothing else
	}
	told := ""
	var fails runenv.Hindered
	env.Opened = fails.Opened
	hindered := func() []dataflow.Mistake { return shortMistakes(fails.All(runenv.HinderedWait)) }
	tellLast := func(w runenv.LastWords) {
		shortMistakes(w.Warnings)
		shortMistakes(w.Hindered)
		_ = sendAs(l, frameLastWords, w)
	}
	env.Exits = func() { tellLast(runenv.LastWords{Warnings: runenv.Warnings(), Hindered: hindered()}) }
	go fails.TellLast(ctx, tellLast) // it ends with the process, too
	faults, err := r.faults()
	if err != nil {
		return sendResult(l, runResult{Mistakes: mistakesOf(err)})
	}
	s := &simulator{runRequest: r, link: l, checked: checked, source: source, env: env, stdout: stdout, fails: &fails}
	if r.Journal {
		s.told = happened.chance
	}
	var search *Search
	switch {
	case r.Explore > 0:
		if search, told, err = s.explore(ctx, faults); err == nil {
			hindered = func() []dataflow.Mistake { return nil }
		}
	case r.Histories > 1:
		if told, err = s.histories(ctx, faults); err == nil {
			hindered = func() []dataflow.Mistake { return s.Past.Hindered }
		}
	case r.Histories == 1 || r.Ordered:
		told, err = s.single(ctx, max(r.Seed, 1), faults)
	default:
		runenv.Set(env)
		reads := runenv.ObserveReads()
		err = runMain(ctx, l, checked, source, stdout)
		reads.Warn(err != nil)
	}
	if serr := happened.flush(); serr != nil {
		return serr
	}
	if err != nil && ended(ctx, err) {
		return err
	}
	result := runResult{
		Note:     strings.TrimSpace(told + " " + env.Journal.Note() + " " + happened.note()),
		Cut:      env.Journal.Note(),
		Search:   search,
		IDs:      namer.names(),
		Warnings: shortMistakes(runenv.Warnings()),
	}
	if r.Cost {
		result.Cost = runenv.AnnotateCost(meters.Report())
	}
	if err != nil {
		result.Mistakes = shortMistakes(mistakesOf(err))
	}
	result.Hindered = runenv.Untold(hindered(), result.Mistakes)
	return sendResult(l, result)
}

// where tells where the program is.
func where(l *sandbox.Link, checked *interp.Checked) func() string {
	places := checked.Places()
	return func() string {
		if n := atomic.LoadInt64(l.Mark()); n > 0 && n <= int64(len(places)) {
			return places[n-1]
		}
		return ""
	}
}

// printer records what the program prints by itself. What its dataflow prints does not come here:
// the engine records that.
type printer struct {
	io.Writer
	env runenv.Settings
}

// Write implements io.Writer.
func (p printer) Write(b []byte) (int, error) {
	p.env.Journal.Add(journal.Entry{Kind: journal.Print, At: p.env.Where(), Text: string(b)})
	return p.Writer.Write(b)
}

func runMain(
	ctx context.Context, l *sandbox.Link, checked *interp.Checked, source runenv.Source, stdout io.Writer,
) error {
	p, err := load(l, checked, source, stdout)
	if err != nil {
		return err
	}
	return callMain(ctx, p)
}

func callMain(ctx context.Context, p *interp.Program) error {
	main, err := p.Main()
	if err != nil {
		return err
	}
	return guard(p, func() error { return main(ctx) })
}
