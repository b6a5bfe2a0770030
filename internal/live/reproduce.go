package live

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// maxFailureRecords is the number of records above which a save could not replay a failure within its time limit.
const maxFailureRecords = 300

// loadFailure is the input that confirms an offer.
const loadFailure = "load failure"

// Offer replaces the inputs with those of a failure. If the user has typed inputs, or if the prompt cannot express the
// fault of a finding, it only says how to do that. f may be nil.
func (r *Run) Offer(ctx context.Context, f *Failure) error {
	if f == nil {
		r.note("That run has no records to repeat.")
		return nil
	}
	if err := r.Reload(ctx); err != nil {
		return err
	}
	r.offered = f
	if i := slices.IndexFunc(f.entries, lacksCommand); i >= 0 && f.what == theFinding { // a check has a Prospect
		r.note("The prompt cannot repeat the finding, because its run has the fault %q. Open the finding to step "+
			"through that run, or enter %s to replace your inputs with its records.", f.entries[i].Text, loadFailure)
		return nil
	}
	typed := lists.Filter(r.p.inputs, func(in *input) bool { return !in.loaded })
	if len(typed) == 0 && !r.p.realData {
		_, err := r.loadOffered(ctx)
		return err
	}
	r.note("Enter %s to replace your %s with those of %s.", loadFailure, plural.Count(len(typed), "input"), f.what)
	return nil
}

// loadOffered replays the offered failure, and reports whether that reproduced it. If it did not, the faults are
// omitted.
func (r *Run) loadOffered(ctx context.Context) (reproduced bool, err error) {
	f := r.offered
	if f == nil {
		r.o.Emit(Output{Kind: Problem, Text: "there is no failure to load; press 8 on a failed check or a finding"})
		return false, nil
	}
	var records []*journal.Entry
	if f.calls == nil {
		records = lists.Filter(f.entries, isClientAppend)
	}
	if len(records) > maxFailureRecords {
		r.note("The run of %s has %d records, but the prompt loads at most %d.", f.what, len(records), maxFailureRecords)
		return false, nil
	}
	shown, typed, err := r.p.spellings(ctx, records)
	if err != nil {
		return false, err
	}
	inputs := f.inputs(records, shown)
	how := rerun{code: r.p.code, inputs: inputs, verbose: true, limit: loadLimit}
	how.failure = f

	// The output is held back until it is known which replay to show.
	var held []Output
	emit := r.o.Emit
	r.o.Emit = func(o Output) { held = append(held, o) }
	ok, err := r.rerun(ctx, how)
	if ok && slices.ContainsFunc(r.p.inputs, func(in *input) bool { return in.rejected }) {
		inputs = f.inputs(records, typed)
		held, how.inputs = nil, inputs
		ok, err = r.rerun(ctx, how)
	}
	reproduced = ok && r.p.reproduces(f)
	how.inputs = lists.Filter(inputs, func(in *input) bool { return !in.isFault })
	if ok && f.certain && !reproduced && len(how.inputs) < len(inputs) {
		held = nil
		ok, err = r.rerun(ctx, how)
	}
	r.o.Emit = emit
	for _, o := range held {
		if ok && o.Kind != Expansion || o.Kind == Problem {
			emit(o)
		}
	}
	switch {
	case !ok:
		r.note("The inputs of %s were not loaded, because their replay failed or took over %v.", f.what, how.limit)
	case reproduced:
		r.note("These inputs reproduce %s. A save replays them.", f.what)
	case f.untested != "":
		r.note("These are the calls of %s, made one after another. They do not repeat that check, because %s. Only the "+
			"verdict shows whether a save fixes it.", f.what, f.untested)
	case !f.certain:
		r.note("These inputs may not reproduce %s, which is not about the result of one read.", f.what)
	case f.isCall && len(r.p.inputs) > 0 && r.p.inputs[len(r.p.inputs)-1].failed:
		r.note("These inputs end with the call of %s, which fails here. A save replays them.", f.what)
	default:
		r.note("These inputs do not reproduce %s: %s.", f.what, f.obstacle())
	}
	return reproduced, err
}

// spellings returns the appended records as verdicts show them, and with their Go types. The prompt needs the latter
// if it cannot find the declaration of a type.
func (p *process) spellings(ctx context.Context, appends []*journal.Entry) (shown, typed []string, err error) {
	var records [][]byte
	for _, e := range appends {
		records = append(records, value.Encode(nil, e.New))
		shown = append(shown, brief.Printer{}.Record(e.New, math.MaxInt/2))
	}
	a, err := p.session.Do(ctx, program.Request{Literals: records})
	if err != nil || len(a.Literals) != len(records) {
		return shown, shown, err
	}
	return shown, a.Literals, nil
}

// inputs returns the inputs that repeat a failure, given its appends and the text of their records.
func (f *Failure) inputs(appends []*journal.Entry, records []string) (inputs []*input) {
	add := func(format string, args ...any) *input {
		inputs = append(inputs, &input{text: f.names.Apply(strings.TrimSpace(fmt.Sprintf(format, args...))), loaded: true})
		return inputs[len(inputs)-1]
	}
	now, longest := int64(sched.SimStart), maxWait
	if slices.ContainsFunc(f.entries, func(e *journal.Entry) bool { return e.Kind == journal.Phase }) {
		longest = time.Hour // an idle microbatch topology keeps running, so days would take minutes
	}
	awaitRetries := false // the lag that a brief allows starts only after them
	waitUntil := func(millis int64) {
		if millis > now {
			if awaitRetries {
				add("wait").isFault, awaitRetries = true, false
			}
			add("wait %v", min(longest, time.Duration(millis-now)*time.Millisecond))
			now = millis
		}
	}
	// A fault must be requested before the record that it hits, and a microbatch paused before its first record.
	var lastAppend *input
	lastBatch := map[string]*input{}
	calls := f.calls
	for position, e := range f.entries {
		for ; len(calls) > 0 && calls[0].From <= position; calls = calls[1:] {
			waitUntil(e.Millis)
			lastAppend = add("%s", calls[0].Text)
		}
		command := faultCommand(e)
		if slices.Contains(f.interrupts, position) { // losing the hop to an event also makes it fail before it begins
			command = "lose"
		}
		batch := e.Module + " " + e.Topology
		switch i := slices.Index(appends, e); {
		case i >= 0:
			waitUntil(e.Millis)
			lastAppend = add("append %s %s", e.Object, records[i])
		case command != "" && f.untested == "":
			fault := &input{text: command, loaded: true, isFault: true}
			inputs = slices.Insert(inputs, max(0, slices.Index(inputs, lastAppend)), fault)
			awaitRetries = f.calls != nil
		case f.calls != nil && len(calls) == 0: // the failed call must remain the last input
		case e.Kind == journal.Phase && e.Why == journal.PhaseWorks && e.To == 1:
			if e.Partition > 1 && len(inputs) > 0 && lastBatch[batch] != inputs[len(inputs)-1] {
				call := fmt.Sprintf("Microbatch(ctx, %q, %q)", e.Module, e.Topology)
				pause := &input{text: "c.Pause" + call, loaded: true}
				inputs = slices.Insert(inputs, 1+slices.Index(inputs, lastBatch[batch]), pause)
				waitUntil(e.Millis)
				lastAppend = add("c.Resume%s", call)
			}
			if len(inputs) > 0 {
				lastBatch[batch] = inputs[len(inputs)-1]
			}
		}
	}
	for _, call := range calls { // these made no request
		add("%s", call.Text)
	}
	if f.calls == nil && (f.input != "" || !f.certain) {
		waitUntil(f.entries[len(f.entries)-1].Millis)
	}
	if f.input != "" {
		add("%s", f.input)
	}
	inputs[len(inputs)-1].want = f.want
	return inputs
}

// faultCommand returns the command that is closest to the fault in an entry, or "".
func faultCommand(e *journal.Entry) string {
	switch {
	case isFault(e) && e.Why == string(sched.Stop):
		return "crash " + strconv.Itoa(e.Task)
	case isFault(e) && e.Why == string(sched.Lose):
		return "lose"
	}
	return ""
}

// lacksCommand reports whether an entry is a fault that the prompt cannot request.
func lacksCommand(e *journal.Entry) bool { return isFault(e) && faultCommand(e) == "" }

// launches returns the sizes of the modules: those in the failure's run, and otherwise those of Main.
func (c code) launches() map[string]rama.Launch {
	if c.failure == nil {
		return c.main.Launches
	}
	sizes := map[string]rama.Launch{}
	for _, e := range c.failure.entries {
		if e.Kind == journal.Launch {
			sizes[e.Module] = rama.Launch{Tasks: e.To, Threads: e.Partition}
		}
	}
	return sizes
}

// reproduces reports whether the last input has the same wrong outcome as in a failure.
func (p *process) reproduces(f *Failure) bool {
	if !f.certain || len(p.inputs) == 0 {
		return false
	}
	if f.eventError == "" {
		last := p.inputs[len(p.inputs)-1]
		result := last.outcome()
		return result == f.got || last.failed && strings.Contains(f.finding, result)
	}
	steps, _ := p.session.Steps() // see process.state
	return slices.ContainsFunc(steps.Entries, func(e *journal.Entry) bool {
		return isEventError(e) && e.Text == f.eventError
	})
}

// obstacle says what is known about why a replay differs from the failure.
func (f *Failure) obstacle() string {
	fault := slices.IndexFunc(f.entries, isFault)
	switch {
	case fault >= 0:
		return "the prompt cannot repeat its fault (" + f.entries[fault].Text + ")"
	case len(f.interrupts) > 0:
		return "the prompt cannot make the same event fail"
	case f.calls != nil && f.got == "":
		return "there, the last call failed"
	case f.eventError != "":
		return "there, a record failed with " + strconv.Quote(f.eventError)
	}
	return "there, the result was " + excerpt(f.names.Apply(f.got))
}
