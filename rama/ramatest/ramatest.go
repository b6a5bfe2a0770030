// Package ramatest helps to test modules. Review finds design bugs, and Replay repeats the input of a finding. Send and
// Wait append and read in tests that inject faults.
package ramatest

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// T is the part of testing.TB that Review uses.
type T interface {
	Context() context.Context
	Error(args ...any)
	Helper()
	Log(args ...any)
	Setenv(key, value string)
}

// Review does what "ramaworkshop review" does, for a function that launches modules on rama.NewCluster, appends
// records and reads the results. The test fails if the review finds an error or cannot be completed. Advice is logged.
// The comments "//review:accept CODE reason" in the Go files of the test's directory accept findings.
//
//	func TestReview(t *testing.T) { ramatest.Review(t, Main) }
//
// options are an Effort, and pointers to the package variables that the modules change. Review resets the variables
// for each replay, and for each simulated restart. Every replay repeats all other side effects of the modules' Go
// functions.
//
// Review cannot be used in parallel tests. NewCluster, NowMillis and NewUUID take no context, so Review redirects them
// for the whole process.
func Review(t T, main func(ctx context.Context) error, options ...any) {
	t.Helper()
	run(t, review.Program{Main: main}, options)
}

// Effort is an option of Review that multiplies its budgets, like "ramaworkshop review --effort".
type Effort int

// Step is a part of the input of Replay: an append, a wait, or a call that sets up a module.
type Step struct {
	// Depot is the depot of Record. It may start with its module, as in "Shop/*orders".
	Depot  string
	Record any
	// Batched puts the record in the same microbatch as the previous one. Concurrent sends both at the same time, and
	// Schedule is in both cases the seed that orders their events.
	Batched, Concurrent bool
	Schedule            uint64
	// Wait lets simulated time pass.
	Wait time.Duration
	// Fault is injected into the append, or into the last tick of the wait. It has the syntax of rama.Faults.
	Fault string
	// Setup makes the next Launch, Update or SetOption among those that follow the first record of main.
	Setup bool
	// FailedEvent, if not 0, makes that event of the record's stream topologies fail once, counted from 1. Microbatches,
	// and a Concurrent record in the next step, proceed before the retry.
	FailedEvent int
}

// Replay sends one input to the modules of main, and fails the test if it breaks an invariant of main or makes a
// topology fail on every retry. "ramaworkshop review --test N" prints the call for a finding. The options and the
// restrictions are those of Review.
func Replay(t T, main func(ctx context.Context) error, input []Step, options ...any) {
	t.Helper()
	p := review.Program{Main: main, Input: []review.Step{}}
	for _, s := range input {
		p.Input = append(p.Input, review.Step(s))
	}
	run(t, p, options)
}

func run(t T, p review.Program, options []any) {
	t.Helper()
	t.Setenv(review.ReportFileEnv, "") // panics in a parallel test
	p.Compiled, p.Sources = true, map[string][]byte{}
	for i, v := range options {
		if effort, ok := v.(Effort); ok {
			if effort < 1 || effort > review.MaxEffort {
				t.Error(fmt.Sprintf("ramatest: the effort is %d; it must be from 1 to %d", effort, review.MaxEffort))
				return
			}
			p.Effort = int(effort)
			continue
		}
		pointer := reflect.ValueOf(v)
		if pointer.Kind() != reflect.Pointer || pointer.IsNil() {
			t.Error(fmt.Sprintf("ramatest: option %d is a %T; pass a variable's address, as in &cache", i+1, v))
			return
		}
		name := fmt.Sprintf("of type %v (option %d)", pointer.Type().Elem(), i+1)
		p.Variables = append(p.Variables, review.Variable{Name: name, Value: pointer.Elem()})
	}
	names, _ := filepath.Glob("*.go") // the pattern is valid
	for _, name := range names {
		var err error
		if p.Sources[name], err = textfile.ReadFile(name); err != nil {
			t.Log("ramatest cannot look for comments:", err)
		}
	}
	report := review.Run(t.Context(), p)
	var text strings.Builder
	report.Write(&text, nil, nil)
	for i, f := range report.Findings {
		if f.Test != "" && p.Input == nil {
			fmt.Fprintf(&text, "\nFinding %d as a test:\n\n%s", i+1, f.Test)
		}
	}
	if report.Errors() > 0 || len(report.Problems) > 0 {
		t.Error("\n" + text.String())
	} else {
		t.Log("\n" + text.String())
	}
}

// Send appends a record with [rama.Depot.AppendAtLeastOnce], so the module must tolerate a duplicate. It returns nil
// once the depot has the record, even if a topology still has to retry it.
func Send(ctx context.Context, d *rama.Depot, record any) error {
	_, err := d.AppendAtLeastOnce(ctx, record)
	if stored, _ := d.Stored(err); stored {
		return nil
	}
	return err
}

// Wait polls until the path has the wanted value. It gives up when ctx is done, or after five simulated minutes. On a
// cluster that runs in real time, it gives up after ten seconds. It does not advance a SimTime.
func Wait(ctx context.Context, p *rama.PState, want any, path ...rama.Nav) error {
	var got any
	for range 1000 {
		v, err := p.SelectOne(ctx, path...)
		switch {
		case err == nil && rama.Equal(v, want):
			return nil
		case err == nil:
			got = v
		case !errors.Is(err, rama.ErrUnanswered):
			return err
		}
		if sim := ramabridge.Simulation(p); sim == nil {
			time.Sleep(10 * time.Millisecond)
		} else if !sim.Held() {
			sim.Advance(300)
		}
	}
	return fmt.Errorf("want %v, got %v", rama.Value(want), rama.Value(got))
}
