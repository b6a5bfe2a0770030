package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Options configures a Run.
type Options struct {
	// Files are the source files whose declarations are in scope. Read returns their current contents, and is nil if
	// there are no files.
	Files []exercises.File
	Read  func() ([]exercises.File, error)
	// Sample, if set, runs before the user's inputs.
	Sample *lessons.Sample
	// IsBrief is set if the files answer a brief. The prompt then suggests calls of their functions instead of appends.
	IsBrief bool
	// Simulated selects a live run. Otherwise the clock is real, nothing is launched or replayed, and the variable c
	// connects to Address or is an empty in-process cluster. Address is also the default of OpenCluster.
	Simulated bool
	Address   string
	// Cluster holds the target, which the front end may also show. If it is nil, command lines are refused.
	Cluster *clustercmd.Runner
	// Parse is required for the commands of Cluster.
	Parse clustercmd.Parser
	// Start, if set, runs the commands of a real cluster in the background. Otherwise Enter waits for them.
	Start func(*Job)
	// Help returns Markdown about a term or a name, or "".
	Help func(word string) string
	// BrowseHint says how the front end shows a subindexed collection, if it can. It follows a failed select of one.
	BrowseHint string
	// Notation applies to the descriptions of routes and changes.
	Notation brief.Notation
	// Echo emits each input before its output.
	Echo bool
	// Interactive is set for a prompt that stays open while the files are edited. It starts even if they have errors,
	// and loading them cannot open real data.
	Interactive bool
	// Scripted is set if the inputs come from a pipe or a file. Commands that delete data then ask no question.
	Scripted bool
	// ReplayLimit bounds the replay of the inputs after a save. The default is two seconds.
	ReplayLimit time.Duration
	// Emit receives all output. Stderr, if set, receives the program's standard error instead.
	Emit   func(Output)
	Stderr io.Writer
}

// ErrFailed means that the files could not be loaded. The details have been emitted.
var ErrFailed = errors.New("the input has errors")

// Run is a sequence of inputs and the process that holds their state. It is not safe for concurrent use.
type Run struct {
	o   Options // with the latest files and sample, which p may not have
	ctx context.Context
	p   *process
	// cluster is never nil, unlike o.Cluster, because Go code can always open a cluster.
	cluster *clustercmd.Runner
	asked   *Job // the job that waits for confirmation, or nil
	// stale is set if p does not run the latest code.
	stale bool
	// replayStopped is set if a replay of the latest code ran out of time or was interrupted.
	replayStopped bool
	// manual is set by "replay off".
	manual bool
	// offered is the argument of the last call of Offer, or nil.
	offered *Failure
	sampled *idnames.Table // see AcceptNames
}

// Open starts a run that lasts until it is closed or ctx is done.
func Open(ctx context.Context, o Options) (*Run, error) {
	o.ReplayLimit = cmp.Or(o.ReplayLimit, 2*time.Second)
	r := &Run{o: o, ctx: ctx, cluster: cmp.Or(o.Cluster, &clustercmd.Runner{})}
	p, err := r.start(ctx, r.latest(ctx), true)
	if errors.Is(err, ErrFailed) && o.Interactive {
		problem := p.problem
		p, err = r.start(ctx, code{}, true)
		p.problem, r.stale = problem, true
		if len(o.Files) > 0 {
			r.note("%s has an error. Its declarations will be loaded when you fix the error and save the file.", r.codeName())
		}
	} else if err == nil {
		if o.Interactive && !r.connected() {
			p.greet()
		}
		err = p.replay(ctx, sampleInputs(o.Sample))
	}
	if err != nil {
		p.close()
		return nil, err
	}
	r.p, p.from = p, 0
	if p.c.Address != "" {
		r.cluster.Adopt(ctx, p.c.Address)
		p.bound = r.cluster.Selection().Version
	}
	return r, nil
}

// Close ends the run.
func (r *Run) Close() { r.p.close() }

// Printed receives a signal when code that runs between inputs, such as the callback of a proxy, may have printed. The
// receiver must then call Flush. An input or a reload can replace the channel.
func (r *Run) Printed() <-chan struct{} { return r.p.session.Printed() }

// Flush emits what has been printed since the last input. It does not wait.
func (r *Run) Flush() { r.p.session.Flush() }

func (r *Run) note(format string, args ...any) {
	r.o.Emit(Output{Kind: Note, Text: fmt.Sprintf(format, args...)})
}

// evaluate runs Go code or a short command in the child process, and reports whether it succeeded.
func (r *Run) evaluate(ctx context.Context, text string) (ok bool, err error) {
	hadRealData := r.usesRealData()
	if err := r.bind(ctx); err != nil {
		return false, err
	}
	p, in, address := r.p, &input{text: text, failed: r.p.exited}, r.p.c.Address
	if !p.exited {
		if err := p.enter(ctx, in, true); err != nil {
			return false, err
		}
	}
	r.follow(ctx, address)
	if in.assigned {
		r.trackAssignment(address)
	} else if in.rejected && r.connected() && syntax.OpensTarget(text) {
		r.freeze(clustercmd.OpenFailed)
	}
	if !r.o.Simulated {
		return !in.failed, nil
	}
	if p.realData && !hadRealData {
		r.note("This run now uses real data, so its inputs are no longer replayed. Enter reset for a new simulation.")
	}
	// An interrupted wait can be repeated, because its duration is known. Other interrupted inputs cannot.
	interrupted := ctx.Err() != nil && in.waited == 0
	if p.exited || interrupted && r.replays() {
		kept, err := r.restore()
		switch {
		case err != nil:
		case p.realData:
			r.note("The prompt has restarted, and lost the variables declared since it opened real data. What the input " +
				"has changed there remains.")
		default:
			r.note("The input was discarded. The run was restored with %s.", plural.Count(kept, "earlier input"))
		}
		return false, err
	}
	if !in.rejected && !interrupted && !p.realData {
		p.inputs = append(p.inputs, in)
	}
	return !in.failed, nil
}

func (r *Run) replays() bool { return r.o.Simulated && !r.manual && !r.p.realData }

// State is what a screen shows of a Run.
type State struct {
	*program.Steps
	// From is the position in Steps.Entries at which the last input started.
	From int
	// Starts has that position for each input. It is negative if the input's entries are no longer kept.
	Starts []int
	// Version changes when the run is replayed.
	Version int
	// Status names the module and the clock, such as "Guestbook · simulated · 30s".
	Status string
	// Problem is the error that kept the code from loading or launching, or "".
	Problem string
	// Stale is set if the run has older code than was last saved.
	Stale bool
	// ReplayStopped is set if the run is stale because its replay ran out of time or was interrupted.
	ReplayStopped bool
	// HasTasks is set if the run has launched a module.
	HasTasks bool
	// Suggestion is a likely next input, or "".
	Suggestion string
	// Asking is set while the next input answers a question.
	Asking bool
	// Names has the names of the run's IDs, which the inputs accept.
	Names *idnames.Table
}

// State returns the current state. The result is not modified later.
func (r *Run) State() (State, error) {
	p := r.p
	steps, err := p.session.Steps()
	if err != nil {
		return State{}, err
	}
	if p.sample != nil && len(p.files) == 0 {
		steps.Files = []exercises.File{{Name: SampleFile, Text: []byte(sampleText(p.sample))}}
	}
	s := State{
		Steps: steps, From: int(max(0, p.from-steps.Base)), Version: p.version, Status: p.status(), Problem: p.problem,
		Stale: r.stale, Suggestion: p.suggestion(), HasTasks: p.hasTasks, Asking: r.asked != nil,
		Names: p.names.Clone(), ReplayStopped: r.stale && r.replayStopped,
	}
	if r.connected() {
		s.Status, s.Suggestion = r.cluster.Status(r.o.Notation), ""
	}
	for _, in := range p.inputs {
		s.Starts = append(s.Starts, int(in.start-steps.Base))
	}
	return s, nil
}
