package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// code is what a process loads before its inputs.
type code struct {
	files  []exercises.File
	main   program.MainCalls
	sample *lessons.Sample
	// failure, if set, supplies the sizes of the modules and the names of IDs.
	failure *Failure
}

// input is an input and its latest outcome.
type input struct {
	text string
	// name is the depot, PState or query that a short command used. A replay prefers it if several fit.
	name string
	// waited is the time that a wait took.
	waited time.Duration
	// start is the number of journal entries before the input.
	start int64
	// result has the values, errors and printed text, for comparison with a replay.
	result string
	// value is the last value in result, or "".
	value            string
	failed, rejected bool
	// assigned is set if the input has assigned a cluster to c.
	assigned bool
	// appended is set for a call of a brief's function that has appended a record.
	appended bool
	// held is set for an append whose ack needs time to pass.
	held bool
	// loaded is set for an input of a Failure, and isFault if it requests a fault. want is the correct result, or "".
	loaded, isFault bool
	want            string
}

// outcome is what a check compares. It omits the printed text of an input that has a value.
func (in *input) outcome() string { return cmp.Or(in.value, strings.TrimSpace(in.result)) }

// process is a child process and the inputs that it has run.
type process struct {
	code
	o       *Options
	session *program.Session
	cancel  context.CancelFunc
	version int

	setup  input // the outcome of the sample's code
	inputs []*input
	// current is the running input, and word its short command or "".
	current *input
	word    string
	// expansion is set while a short command runs as Go code.
	expansion expansion
	// verbose is unset while output is only collected.
	verbose bool

	// calls has an example for each function of a brief.
	calls   []string
	catalog program.Catalog
	names   *idnames.Table
	module  string // the argument of "use"
	problem string // see State.Problem
	// c describes that variable, and bound is the version of the target that it holds, or -1.
	c     program.ClusterKind
	bound int
	// entries is the length of the journal, and from its length before the last input.
	entries, from              int64
	realData, exited, hasTasks bool
	// explainedAck is set once the user has been told that a microbatch runs after the ack.
	explainedAck bool
}

// loadLimit ends code that never finishes loading, such as an endless loop in an initializer or a sample.
const loadLimit = 30 * time.Second

// maxResultBytes is the size above which the rest of an input's output is not compared.
const maxResultBytes = 64 << 10

// start starts a process, and runs the code of its sample. Errors in the code are emitted, and reported as ErrFailed.
// The result is never nil.
func (r *Run) start(ctx context.Context, c code, verbose bool) (p *process, err error) {
	p = &process{code: c, o: &r.o, verbose: verbose, names: c.initialNames()}
	p.current = &p.setup
	if r.p != nil {
		p.version = r.p.version + 1
	}
	if r.o.IsBrief {
		p.calls = exampleCalls(c.files)
	}
	o := program.SessionOptions{
		Stdout: p, Stderr: cmp.Or[io.Writer](r.o.Stderr, p), Show: p.show, Files: c.files, Cluster: r.o.Address,
		RealData: !r.o.Interactive && !r.o.Simulated, ReadOnly: r.cluster.ReadOnly,
	}
	if r.o.Simulated {
		o.Simulated = &program.Simulation{Launches: c.launches()}
		o.Simulated.Manual = c.sample != nil && ownLaunch.MatchString(sampleText(c.sample))
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, loadLimit)
		defer cancel()
	}
	var life context.Context
	life, p.cancel = context.WithCancel(r.ctx)
	keep := context.AfterFunc(ctx, p.cancel)
	var a *program.Answer
	p.session, a, err = program.NewSession(life, o)
	if p.session != nil && c.sample != nil {
		p.loaded(a)
		a, err = p.session.RunInput(life, program.Input{
			Name: SampleFile, Text: sampleText(c.sample), Automatic: true, Setup: true,
		})
	}
	if !keep() && r.ctx.Err() == nil {
		a, err = &program.Answer{Exited: true, Mistakes: []dataflow.Mistake{{
			Text: r.codeName() + " was stopped before it finished loading; check it for an endless loop",
		}}}, nil
	}
	if err == nil && !p.loaded(a) {
		err = ErrFailed
	}
	if err != nil {
		p.close()
	}
	return p, err
}

// loaded handles the answer to loading code, and reports whether the process can run inputs.
func (p *process) loaded(a *program.Answer) bool {
	// The inputs of a sample that stopped halfway would only bury its error under their own.
	incomplete := a.Rejected || len(a.Mistakes) > 0 && len(sampleInputs(p.sample)) > 0
	usable := p.session != nil && !incomplete && !a.Exited
	failures := a.LaunchErrors
	if !usable {
		failures, a.Mistakes = append(a.Mistakes, failures...), nil
	}
	for _, m := range failures {
		p.o.Emit(Output{Kind: Problem, Text: p.formatMistake(m)})
		p.problem = strings.TrimPrefix(p.problem+"\n"+p.formatMistake(m), "\n")
		p.setup.result += m.Text + "\n"
	}
	p.answered(a)
	return usable
}

func (p *process) close() {
	if p.session != nil {
		_ = p.session.Close() // the process is killed, and nothing of it is needed
	}
	p.cancel()
}

// parse is like Parse, but a name that the user has declared is not a command.
func (p *process) parse(text string) (syntax.Command, bool) {
	if c, ok := syntax.Parse(text); ok && !p.session.Declares(c.Word) {
		return c, true
	}
	return syntax.Command{}, false
}

// enter runs an input, and stores its outcome in it. typed is set if the user has just entered it.
func (p *process) enter(ctx context.Context, in *input, typed bool) error {
	c, _ := p.parse(in.text)
	p.current, p.word, in.start = in, c.Word, p.entries
	defer func() { p.current, p.word, p.expansion = &input{}, "", expansion{} }()
	a, err := p.evaluate(ctx, c, typed)
	if refused, ok := errors.AsType[refusal](err); ok {
		a, err = &program.Answer{Mistakes: []dataflow.Mistake{{Text: string(refused)}}, Rejected: true}, nil
	}
	if err != nil {
		return err
	}
	in.rejected, in.assigned = a.Rejected && !a.Ran, a.Assigned
	p.answered(a)
	in.appended = p.isCall(in) && slices.ContainsFunc(a.Entries, isClientAppend)
	isRead := c.Word == "select" || p.isCall(in) && !in.appended
	isFailedRead := in.loaded && isRead // the panes keep showing the record before it
	if p.entries > in.start && !isFailedRead {
		p.from = in.start
	}
	if !a.Rejected && !a.Exited {
		p.summarize(c, a)
	}
	return nil
}

// evaluate runs the current input. c is the zero value for Go code.
func (p *process) evaluate(ctx context.Context, c syntax.Command, typed bool) (*program.Answer, error) {
	if !p.verbose && p.catalog.Simulated { // a replay, which shows no Go code
		if l := p.literalAppend(ctx, c); l != nil {
			a, err := p.session.Do(ctx, program.Request{Literal: l})
			if err != nil || a.Ran || a.Exited {
				return a, err
			}
			p.track(a)
		}
	}
	if err := p.declareNames(ctx, p.current.text); err != nil {
		return nil, err
	}
	if c.Word != "" {
		return p.command(ctx, c, typed)
	}
	return p.session.RunInput(ctx, program.Input{Text: p.current.text, Automatic: !typed})
}

// A refusal is an error in a short command. The run continues.
type refusal string

func (r refusal) Error() string { return string(r) }

func refuse(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

// track updates the process from any answer of its session.
func (p *process) track(a *program.Answer) {
	p.entries = max(p.entries+int64(len(a.Entries)), a.StateAt)
	p.realData, p.exited = p.realData || a.RealData, p.exited || a.Exited
	if a.C != nil {
		p.c = *a.C
	}
	if a.Restarted {
		p.bound = -1
	}
	if a.Catalog != nil {
		p.catalog = *a.Catalog
	}
	p.trackNames(a)
	appended := slices.ContainsFunc(a.Entries, func(e *journal.Entry) bool { return e.Kind == journal.Append })
	p.hasTasks = p.hasTasks || appended || len(p.catalog.Modules) > 0
}

// answered tracks an answer, and emits its messages.
func (p *process) answered(a *program.Answer) {
	p.track(a)
	for _, m := range a.Mistakes {
		p.emitResult(Output{Kind: Problem, Text: p.formatMistake(m)}, m.Text+"\n")
	}
	for _, m := range a.Warnings {
		m.Text = "warning: " + m.Text
		p.emit(Problem, "%s", p.formatMistake(m))
	}
	for _, n := range a.Notes {
		p.emit(Note, "%s", n)
	}
}

func (p *process) emit(kind Kind, format string, args ...any) {
	if p.verbose {
		p.o.Emit(Output{Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
}

// emitResult emits output that belongs to the result of the current input. text stands for it in comparisons, and has
// no source position, because an edit moves lines.
func (p *process) emitResult(o Output, text string) {
	in := p.current
	in.failed = in.failed || o.Kind == Error || o.Kind == Problem
	if len(in.result) < maxResultBytes {
		in.result += text
	}
	if p.verbose {
		p.o.Emit(o)
	}
}

// Write receives the program's output.
func (p *process) Write(b []byte) (int, error) {
	p.emitResult(Output{Kind: Printed, Text: string(b)}, string(b))
	return len(b), nil
}

// show receives the value of an expression.
func (p *process) show(v program.Shown) {
	x, err := value.Decode(v.Value)
	switch {
	case v.Value != nil && err == nil:
		p.showValue(x)
	case v.Held && p.word == "append":
		p.current.held = true // the summary reports this after its cause
	case v.Held && p.isCall(p.current):
		p.showText(Error, "The call failed, because a request cannot finish while the clock is stopped. Enter wait.")
	case v.Held && p.o.Simulated:
		p.showText(Error, "No answer yet, because the clock is stopped. Enter wait.")
	case len(v.Errors) > 0:
		for _, m := range v.Errors {
			p.emitResult(Output{Kind: Error, Text: p.formatMistake(m)}, m.Text+"\n")
		}
	case v.IsError:
		p.showText(Error, v.Text)
		if v.Subindexed && p.o.BrowseHint != "" {
			p.emit(Note, "%s", p.o.BrowseHint)
		}
		if v.Unroutable && p.word == "select" {
			p.emit(Note, `In this command, PKey is a flag: add --pkey "a" to read the partition of "a".`)
		}
	default:
		p.showText(Result, v.Text)
	}
}

func (p *process) showText(kind Kind, text string) {
	p.emitResult(Output{Kind: kind, Text: text}, text+"\n")
}

// showValue shows a value. For the short commands, it omits an empty ack and the list around a single selected value.
func (p *process) showValue(v any) {
	o := Output{Kind: Value, Value: v, Names: p.names}
	if p.o.Simulated {
		p.names.Add(v)
	}
	if acks, ok := v.(*value.Map); ok && p.word == "append" && acks.Len() == 0 {
		return
	}
	if selected, ok := v.(*value.List); ok && p.word == "select" {
		if selected.Len() == 1 {
			o.Value = value.ElemsOf(selected)[0]
		} else {
			o.Text = plural.Count(selected.Len(), "value")
		}
	}
	if id, ok := v.(uuid.UUID); ok && p.word == "" && p.o.Simulated {
		o.Text = id.String() // a screen shows the value by its name
	}
	if want := p.current.want; want != "" {
		o.Text = wantRemark(want, o.Value, p.names)
	}
	p.current.value = value.String(o.Value)
	p.emitResult(o, p.current.value+"\n")
}
