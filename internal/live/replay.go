package live

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// latest returns the code as it was last saved.
func (r *Run) latest(ctx context.Context) code {
	c := code{files: r.o.Files, sample: r.o.Sample}
	if r.p != nil {
		c.failure = r.p.failure
	}
	if r.o.Simulated {
		ctx, cancel := context.WithTimeout(ctx, loadLimit)
		defer cancel()
		c.main = program.ObserveMain(ctx, c.files)
	}
	return c
}

func (r *Run) codeName() string {
	if len(r.o.Files) == 0 {
		return "The sample"
	}
	return r.o.Files[0].Name
}

// replay runs copies of earlier inputs. It continues past those that fail, and stops if the process exits.
func (p *process) replay(ctx context.Context, inputs []*input) error {
	for _, old := range inputs {
		if ctx.Err() != nil || p.exited {
			return nil
		}
		in := &input{text: old.text, name: old.name, waited: old.waited, loaded: old.loaded, want: old.want}
		p.emit(Input, "%s", in.text)
		if err := p.enter(ctx, in, false); err != nil {
			return err
		}
		p.inputs = append(p.inputs, in)
		p.markChange(old, in)
	}
	return nil
}

// markChange adds the previous result of an input to a result that has just been emitted, if they differ.
func (p *process) markChange(old, now *input) {
	if old.result == "" || old.result == now.result {
		return
	}
	was, is := strings.Split(strings.TrimSpace(old.result), "\n"), strings.Split(strings.TrimSpace(now.result), "\n")
	same := 0
	for same < min(len(was), len(is)) && was[same] == is[same] {
		same++
	}
	if same == len(was) {
		p.emit(Changed, "(was %s)", plural.Count(same, "line"))
	} else {
		before, _ := resultPair(strings.Join(was[same:], "; "), strings.Join(is[same:], "; "), p.names)
		p.emit(Changed, "(was %s)", before)
	}
}

// A rerun describes a replay.
type rerun struct {
	code
	inputs []*input
	// verbose shows the inputs and their output, as if they were typed.
	verbose bool
	// limit bounds the time for the inputs, if it is not 0.
	limit time.Duration
}

// rerun replays inputs in a new process, which then replaces the current one. If that fails, it emits the reason and
// returns false.
func (r *Run) rerun(ctx context.Context, how rerun) (bool, error) {
	p, err := r.start(ctx, how.code, how.verbose)
	if err != nil && !errors.Is(err, ErrFailed) {
		return false, err
	}
	if err != nil || p.problem != "" && r.p.problem == "" {
		if r.p.problem != "" {
			r.p.problem = p.problem
		}
		p.close()
		return false, nil
	}
	p.markChange(&r.p.setup, &p.setup)
	if how.limit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, how.limit)
		defer cancel()
	}
	err = p.replay(ctx, how.inputs)
	switch {
	case err != nil:
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		r.replayStopped = true
		r.note("The replay was still at input %d after %v. Enter replay to run it without a limit.", len(p.inputs), how.limit)
	case ctx.Err() != nil:
		r.replayStopped = true
		r.note("The replay was interrupted. Enter replay to start it again.")
	case p.exited:
		last := p.inputs[len(p.inputs)-1]
		text := "The replay ended at " + excerpt(last.text) + ": " + strings.TrimSpace(last.result)
		r.o.Emit(Output{Kind: Problem, Text: text})
	default:
		r.p.close()
		r.p, p.verbose, p.explainedAck = p, true, r.p.explainedAck
		return true, nil
	}
	p.close()
	return false, err
}

// restore replaces the process by one that has run only the kept inputs, and returns their number.
func (r *Run) restore() (kept int, err error) {
	how := rerun{code: r.p.code, inputs: r.p.inputs}
	ok, err := r.rerun(r.ctx, how)
	// An earlier input can end the process, for example in a goroutine. Doubling the step bounds the number of replays.
	for drop := 1; err == nil && !ok && len(how.inputs) > 0; drop *= 2 {
		how.inputs = how.inputs[:max(0, len(how.inputs)-drop)]
		ok, err = r.rerun(r.ctx, how)
	}
	if !ok {
		return 0, cmp.Or(err, errors.New("the prompt could not be restarted"))
	}
	return len(how.inputs), nil
}

// edit runs undo, reset and replay, which are not themselves part of the list of inputs.
func (r *Run) edit(ctx context.Context, c syntax.Command) (ok bool, err error) {
	inputs, problem := r.p.inputs, ""
	switches := c.Word == "replay" && (c.Args == "on" || c.Args == "off")
	switch {
	case !r.o.Simulated:
		problem = needsSimulation(c).Error()
	case c.Args != "" && !switches:
		problem = c.Usage()
	case c.Word == "reset":
		how := rerun{code: r.p.code}
		if r.stale {
			how.code = r.latest(ctx)
		}
		how.failure = nil
		if ok, err = r.rerun(ctx, how); ok {
			r.stale = false
			r.cluster.Disconnect()
			r.note("Removed %s.", plural.Count(len(inputs), "input"))
		}
	case r.p.realData:
		problem = "this run has used real data, so its inputs cannot be replayed; enter reset for a new simulation"
	case c.Args == "off":
		r.manual, ok = true, true
		r.note("A save now only reloads the declarations. Call c.Update to deploy a changed module.")
	case c.Args == "on":
		r.manual, ok = false, true
		r.note("A save now replays the inputs.")
	case c.Word == "replay":
		return r.update(ctx, "", 0)
	case len(inputs) == 0:
		problem = "there is no input to undo"
	default:
		last := len(inputs) - 1
		text := brief.Text(oneLine(r.p.names.Apply(inputs[last].text)), 2*excerptWidth)
		if ok, err = r.rerun(ctx, rerun{code: r.p.code, inputs: inputs[:last]}); ok {
			r.note("Removed %s.", text)
		}
	}
	if problem != "" {
		r.o.Emit(Output{Kind: Problem, Text: problem})
	}
	return ok, err
}

// Reload reads the files. If they have changed, it replays the inputs on them, or else reloads their declarations.
func (r *Run) Reload(ctx context.Context) error {
	if r.o.Read == nil || r.connected() && r.replays() { // the simulation catches up when it is used again
		return nil
	}
	files, err := r.o.Read()
	if err != nil || slices.EqualFunc(files, r.o.Files, exercises.File.Equal) {
		return nil // ignore the error: a file can be missing briefly while an editor saves it
	}
	isNew := func(f exercises.File) bool { return !slices.ContainsFunc(r.o.Files, f.Equal) }
	changed := max(0, slices.IndexFunc(files, isNew))
	r.o.Files = files
	if r.replays() {
		_, err := r.update(ctx, files[changed].Name+" saved: ", r.o.ReplayLimit)
		return err
	}
	return r.reopen(ctx)
}

// update replays all inputs on the latest code, and reports what changed after the text intro.
func (r *Run) update(ctx context.Context, intro string, limit time.Duration) (bool, error) {
	old := r.p
	r.replayStopped = false
	ok, err := r.rerun(ctx, rerun{code: r.latest(ctx), inputs: old.inputs, limit: limit})
	r.stale = !ok
	if !ok {
		r.note("%sThe run is stale: it keeps the previous code and your inputs.", strings.Replace(intro, ":", ".", 1))
		return false, err
	}
	if len(old.inputs) == 0 {
		r.p.greet()
		return true, nil
	}
	changes := changedResults(old.inputs, r.p.inputs, r.p.names)
	outcome := plural.Count(len(changes), "result") + " changed"
	if len(changes) == 0 {
		changes, outcome = changedState(old.state(), r.p.state(), r.p.names, r.o.Notation), "the PStates changed"
	}
	if len(changes) == 0 {
		outcome = "no result changed"
	}
	r.note("%s%s replayed, %s.", intro, plural.Count(len(old.inputs), "input"), outcome)
	for _, line := range changes[max(0, len(changes)-maxShownChanges):] {
		r.o.Emit(Output{Kind: Changed, Text: line})
	}
	if len(changes) > 0 {
		r.explainChanges(old)
	}
	return true, nil
}

// reopen reloads the declarations, and leaves variables and running modules as they are.
func (r *Run) reopen(ctx context.Context) error {
	a, err := r.p.session.Reopen(ctx, r.o.Files)
	if err != nil {
		return err
	}
	name := r.codeName()
	var notes []string
	switch {
	case len(a.Mistakes) > 0:
		notes = append(notes, name+" was saved with an error. The declarations from the last version that loaded "+
			"are still in effect.")
	case len(a.Changed) > 0:
		notes = append(notes, "Reloaded from "+name+": "+strings.Join(a.Changed, ", ")+".")
	}
	if len(a.Mistakes) == 0 {
		r.p.files, r.p.problem, r.stale = r.o.Files, "", false
		if len(a.Removed) > 0 {
			notes = append(notes, "Removed from "+name+": "+strings.Join(a.Removed, ", ")+".")
		}
	}
	a.Notes = append(notes, a.Notes...)
	r.p.answered(a)
	return nil
}
