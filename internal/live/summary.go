package live

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// maxRouteTasks is the number of events above which a summary counts them instead of listing their tasks.
const maxRouteTasks = 6

// greet says what the prompt has loaded.
func (p *process) greet() {
	if len(p.files) == 0 || p.problem != "" {
		return
	}
	var loaded []string
	for _, m := range p.catalog.Modules {
		loaded = append(loaded, m.Name+" on "+plural.Count(m.Tasks, "task"))
	}
	for _, name := range p.catalog.TestPStates {
		loaded = append(loaded, "PState "+name)
	}
	p.emit(Note, "Loaded from %s: %s. Enter help for the commands.", p.files[0].Name,
		cmp.Or(strings.Join(loaded, ", "), "its declarations"))
	if len(p.calls) > 0 {
		p.emit(Note, "Call your functions as in %s.", p.calls[0])
	}
}

func (p *process) status() string {
	switch {
	case p.realData && p.c.InMemory:
		return "simulated · REAL DATA in other variables"
	case p.realData:
		return "REAL DATA"
	case !p.o.Simulated:
		return ""
	}
	var parts []string
	if names := p.moduleNames(); len(names) > 0 {
		parts = append(parts, cmp.Or(p.module, strings.Join(names, ", ")))
	}
	parts = append(parts, "simulated")
	if p.catalog.Elapsed > 0 {
		parts = append(parts, p.catalog.Elapsed.String())
	}
	if len(p.catalog.Faults) > 0 {
		parts = append(parts, "fault pending")
	}
	if p.catalog.Unfinished {
		parts = append(parts, "retry pending")
	}
	return strings.Join(parts, " · ")
}

// summarize says in a line what a command did. c is the zero value for Go code.
func (p *process) summarize(c syntax.Command, a *program.Answer) {
	if a.StateAt > 0 {
		p.emit(Note, "This input did too much to record. The panes show only the final state.")
	}
	for _, e := range a.Entries {
		if e.Kind == journal.Fault && (c.Word != "" || p.isCall(p.current)) {
			p.emit(Result, "%s", describeFault(e))
		}
	}
	if c.Word == "append" && a.StateAt == 0 {
		defer p.explainAppend(c, a.Entries)
	}
	if p.current.failed {
		return
	}
	next := "Now append a record."
	if len(p.calls) > 0 {
		next = "Now call a function."
	}
	switch c.Word {
	case "":
		if p.isCall(p.current) && a.Ran { // it has not run to its end if it was interrupted
			p.summarizeCall(a.Entries)
		}
	case "append":
		p.summarizeAppend(a.Entries)
	case "use":
		p.emit(Result, "Commands now prefer %s.", p.module)
	case "load":
		p.emit(Result, "Appended %s from Main.", plural.Count(len(p.main.Records), "record"))
		if p.main.Partial {
			p.emit(Note, "Main was stopped at its limit of one second, 10,000 records or 4 MB.")
		}
	case "crash":
		p.emit(Result, "%s will crash after its next write. %s", p.crashingTask(c), next)
	case "lose":
		p.emit(Result, "The next hop will be lost. %s", next)
	case "wait":
		p.summarizeWait(a)
	}
}

// explainAppend says why an append did not have an effect that the user probably expects.
func (p *process) explainAppend(c syntax.Command, entries []*journal.Entry) {
	has := map[journal.Kind]bool{}
	for _, e := range entries {
		has[e.Kind] = true
	}
	crash := slices.IndexFunc(entries, func(e *journal.Entry) bool { return isFault(e) && e.Why == string(sched.Stop) })
	streamWrote := has[journal.Write] && !has[journal.Phase]
	typed := slices.IndexFunc(p.catalog.Examples, func(r program.Record) bool {
		return r.Depot == p.current.name && recordType(r.Text) != ""
	})
	switch {
	case streamWrote && crash >= 0 && !p.catalog.Unfinished:
		p.emit(Note, "%s", describeRecovery(entries, entries[crash], p.retriedEvents()))
	case len(p.catalog.Faults) > 0 && !has[journal.Fault]:
		p.emit(Note, "This record did not trigger the fault, which is still pending.")
		if f := p.catalog.Faults[0]; f.Kind == sched.Stop && f.Task != sched.AnyTask {
			p.emit(Note, "It will crash task %d. To add a crash of another task, enter crash TASK.", f.Task)
		}
	case !has[journal.Write] && typed >= 0 && strings.HasPrefix(goValues(c.Args), "M{"):
		p.emit(Note, "No PState changed. This record is a map, and the module reads structs such as %s{…}.",
			recordType(p.catalog.Examples[typed].Text))
	}
}

func describeFault(e *journal.Entry) string {
	switch sched.FaultKind(e.Why) {
	case sched.Stop:
		return fmt.Sprintf("Task %d crashed after its write, and restarted.", e.Task)
	case sched.Lose:
		return fmt.Sprintf("The hop to task %d was lost.", e.Task)
	}
	return "Fault: " + e.Text + "."
}

func (p *process) crashingTask(c syntax.Command) string {
	if c.Args != "" {
		return "Task " + strings.TrimPrefix(c.Args, "task ")
	}
	for _, f := range p.catalog.Faults {
		if f.N == 0 && f.Task != sched.AnyTask {
			return fmt.Sprintf("Task %d", f.Task)
		}
	}
	return "A task"
}

func (p *process) summarizeAppend(entries []*journal.Entry) {
	if p.current.held {
		p.showText(Result, "No ack yet. Enter wait.")
		return
	}
	if len(entries) == 0 {
		p.emit(Result, "acknowledged")
		return
	}
	var microbatches []string
	for _, e := range entries {
		if e.Kind == journal.Phase && !slices.Contains(microbatches, e.Topology) {
			microbatches = append(microbatches, e.Topology)
		}
	}
	ack := slices.IndexFunc(entries, func(e *journal.Entry) bool { return e.Kind == journal.Ack })
	if ack < 0 {
		return
	}
	streams := p.route(entries, func(e *journal.Entry) bool { return !slices.Contains(microbatches, e.Topology) })
	text := "processed: " + streams
	if streams == "" {
		text = fmt.Sprintf("acknowledged: stored on task %d", entries[ack].Task)
	}
	if len(microbatches) == 0 {
		p.emit(Result, "%s", text)
		return
	}
	outcome := func(name string) string { return name + " " + microbatchOutcome(entries, name) }
	p.emit(Result, "%s; after the ack, microbatch %s", text, lists.Join(microbatches, ", ", outcome))
	if !p.explainedAck && p.verbose {
		p.explainedAck = true
		p.emit(Note, "This prompt waits for the microbatch. A real client does not, and may miss it.")
	}
}

func microbatchOutcome(entries []*journal.Entry, topology string) string {
	for _, e := range slices.Backward(entries) {
		switch {
		case e.Kind != journal.Phase || e.Topology != topology:
		case e.Why == journal.PhaseFailed:
			return "failed: " + e.Text
		case e.Why == journal.PhaseDone:
			return "ran"
		}
	}
	return "started"
}

// route lists the tasks of the events that satisfy include, such as "task 3 → task 2".
func (p *process) route(entries []*journal.Entry, include func(*journal.Entry) bool) string {
	var tasks []string
	separator, previous := p.o.Notation.To(), int64(0)
	causes := map[int64]int64{} // the event in which each hop happened
	for _, e := range entries {
		if e.Kind == journal.Hop {
			causes[e.ID] = e.Event
		}
		if e.Kind != journal.Event || !include(e) {
			continue
		}
		if previous != 0 && causes[e.Cause] != previous { // the events do not form one chain
			separator = ", "
		}
		tasks, previous = append(tasks, "task "+strconv.Itoa(e.Task)), e.ID
	}
	if len(tasks) > maxRouteTasks {
		return plural.Count(len(tasks), "event")
	}
	return strings.Join(slices.Compact(tasks), separator)
}

func (p *process) summarizeWait(a *program.Answer) {
	if a.Waited == 0 {
		p.emit(Result, "Nothing is waiting for a retry. To move the clock, give a duration: wait 1m")
		return
	}
	text := a.Waited.String() + " passed"
	retried := p.retriedEvents()
	if tasks := p.route(a.Entries, func(e *journal.Entry) bool { return retried[e.ID] }); tasks != "" {
		text += "; retried: " + tasks
	}
	if tasks := p.route(a.Entries, func(e *journal.Entry) bool { return !retried[e.ID] }); tasks != "" {
		text += "; ran: " + tasks
	}
	if p.catalog.Unfinished {
		text += "; a record is still unfinished"
		if a.Waited >= maxRetryWait {
			text += ". If it keeps failing, fix the code or enter reset."
		}
	}
	p.emit(Result, "%s", text)
}
