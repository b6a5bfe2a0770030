package review

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/inputs"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file prints an input as a call of ramatest.Replay, and replays such an input.

// Step has the fields of ramatest.Step.
type Step struct {
	Depot               string
	Record              any
	Batched, Concurrent bool
	Schedule            uint64
	Wait                time.Duration
	Fault               string
	Setup               bool
	FailedEvent         int
}

// setup returns Main's calls that set up modules: those before the first record, and the others.
func (g *inputSearch) setup() (first, later inputs.Input) {
	n := max(0, slices.IndexFunc(g.gen.Main, inputs.Step.IsRecord))
	if len(g.gen.Records) == 0 {
		n = len(g.gen.Main)
	}
	isSetup := func(s inputs.Step) bool { return !s.IsWait() && s.IsSetup() }
	return lists.Filter(g.gen.Main[:n], isSetup), lists.Filter(g.gen.Main[n:], isSetup)
}

// testOf returns a Go test that replays an input, and its imports.
func (g *inputSearch) testOf(name string, in inputs.Input) (string, []string) {
	printer := govalue.Printer{Imports: []string{"testing", govalue.DSL + "/ramatest"}}
	if in.Has(inputs.Step.IsWait) {
		printer.Imports = append(printer.Imports, "time")
	}
	var b strings.Builder
	b.WriteString("func Test")
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for _, word := range strings.FieldsFunc(name, separates) {
		letters := []rune(word)
		b.WriteString(string(unicode.ToUpper(letters[0])) + string(letters[1:]))
	}
	if b.String() == "func TestMain" { // go test reserves that name
		b.WriteString("Invariant")
	}
	b.WriteString("(t *testing.T) {\n\tramatest.Replay(t, Main, []ramatest.Step{\n")
	_, later := g.setup()
	for _, s := range in {
		var parts []string
		add := func(ok bool, format string, args ...any) {
			if ok {
				parts = append(parts, fmt.Sprintf(format, args...))
			}
		}
		if s.IsRecord() {
			add(len(g.Modules) == 1, "Depot: %q", s.Name)
			add(len(g.Modules) > 1, "Depot: %q", s.Module+"/"+s.Name)
			add(true, "Record: %s", printer.Literal(s.Args[0]))
			add(s.Join == inputs.Batched, "Batched: true")
			add(s.Join == inputs.Concurrently, "Concurrent: true")
			add(s.Schedule != 0, "Schedule: %d", s.Schedule)
			add(s.FailedEvent != 0, "FailedEvent: %d", s.FailedEvent)
		}
		add(s.IsWait(), "Wait: %d * time.Millisecond", s.Wait)
		add(later.Has(func(o inputs.Step) bool { return o.Call == s.Call }), "Setup: true")
		for _, f := range s.Faults {
			add(true, "Fault: %q", f)
		}
		if len(parts) > 0 {
			fmt.Fprintf(&b, "\t\t{%s},\n", strings.Join(parts, ", "))
		}
	}
	slices.Sort(printer.Imports)
	return b.String() + "\t})\n}\n", slices.Compact(printer.Imports)
}

// replayInput replays the input of ramatest.Replay.
func (g *inputSearch) replayInput(steps []Step) {
	g.try(g.gen.Main, trialOptions{unfiltered: true, end: g.findReplicated})
	in, later := g.setup()
	for i, given := range steps {
		s, err := g.stepOf(given, &later)
		if err != nil {
			g.misused("", "Step %d of the input cannot be replayed: %v.", i+1, err)
			return
		}
		in = append(in, s)
	}
	g.Generated = nil // the records have the IDs that this replay generates
	t := g.try(in, trialOptions{invariants: g.open(), allTicks: true, traces: true})
	g.report.Inputs++
	for _, r := range t.refused {
		// A test prints this message, so the record is spelled as a program would print it.
		g.misused(r.by.at, "This assumption refuses %s, so the input was not replayed as given.",
			fields.Printed(r.Call.Args[0], fields.ShownWidth))
	}
	switch {
	case t.violation != nil || t.Poison != nil:
		g.reportFailure(t, false)
		for i := range g.report.Findings {
			g.report.Findings[i].Level = Error
		}
	case t.Err != nil:
		g.misused("", "The replay stopped at %s: %v.", t.Current.Call, t.Err)
	case len(t.Faults) > 0 && !t.Sim.InjectedFault():
		g.gap("", "The fault %q was not injected, because the step no longer has that hop or write.", t.Faults[0])
	}
}

// stepOf converts a step. later has the setup calls that are still to be made.
func (g *inputSearch) stepOf(given Step, later *inputs.Input) (s inputs.Step, err error) {
	if given.Fault != "" {
		if s.Faults, err = sched.ParseFaults(given.Fault); err != nil {
			return s, err
		}
	}
	switch {
	case given.Setup && len(*later) == 0:
		return s, errors.New("it has Setup, but Main makes no further Launch, Update or SetOption")
	case given.Setup:
		s, *later = (*later)[0], (*later)[1:]
		return s, nil
	case (given.Depot == "") == (given.Wait <= 0):
		return s, errors.New("it needs either a Depot or a positive Wait")
	case given.Depot == "":
		s.Wait = given.Wait.Milliseconds()
		return s, nil
	}
	depots := lists.Filter(slices.Collect(maps.Keys(g.Depots)), func(o replay.Object) bool {
		return o.IsNamed(given.Depot)
	})
	if len(depots) != 1 {
		return s, fmt.Errorf("the modules have %s named %q", plural.Count(len(depots), "depot"), given.Depot)
	}
	record, err := value.From(given.Record)
	s.Call = &replay.Call{Kind: replay.AppendCall, Object: depots[0], Args: []any{record}, Version: replay.AnyVersion}
	s.Schedule, s.FailedEvent = given.Schedule, given.FailedEvent
	if given.Batched {
		s.Join = inputs.Batched
	} else if given.Concurrent {
		s.Join = inputs.Concurrently
	}
	return s, err
}
