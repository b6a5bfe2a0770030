package program

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/program/internal/clojure"
	"github.com/ramaworkshop/ramaworkshop/program/internal/scenario"
)

// ClojureProject is a Leiningen project for Rama.
type ClojureProject = clojure.Project

// exportTimeout covers Main and the replays of its calls.
const exportTimeout = 5 * time.Minute

// ExportClojure is like Clojure, but returns a Translation with a Project. It runs Main in a simulation.
func ExportClojure(ctx context.Context, files []exercises.File) (*Translation, error) {
	return translate(ctx, clojureRequest{Own: files, Export: true}, exportTimeout)
}

// recordMain runs a program's Main, and returns what a test can repeat. problem says why the recording is incomplete.
func recordMain(
	ctx context.Context, p *interp.Program, where func() string, examples *exampleLog,
) (r *clojure.Recording, problem string, err error) {
	r = &clojure.Recording{}
	if _, err := p.Main(); err != nil {
		return r, "all calls, because the program has no Main", nil
	}
	r.Clusters, err = scenario.Record(ctx, func(ctx context.Context) error { return callMain(ctx, p) }, where)
	if err != nil {
		problem = "the rest of Main, which failed: " + short(err.Error())
	}
	examples.stopAdding()
	for _, calls := range r.Clusters {
		if err := scenario.Generalize(ctx, calls); err != nil {
			return nil, "", err
		}
	}
	r.Examples = examples.bySource(p.SourceOf)
	return r, problem, nil
}

// The limits on the recorded calls of a Go function, which keep its test readable.
const (
	maxExamples    = 5
	maxExampleText = 1000
)

// exampleLog collects calls of Go functions.
type exampleLog struct {
	mu      sync.Mutex
	calls   map[reflect.Value][]clojure.Example
	order   []reflect.Value
	stopped bool
	// impure has the functions that returned different results for the same arguments.
	impure map[reflect.Value]bool
}

// observeFunctions returns a log of the calls of the Go functions that are defined from now on.
func observeFunctions() *exampleLog {
	log := &exampleLog{calls: map[reflect.Value][]clojure.Example{}, impure: map[reflect.Value]bool{}}
	dataflow.Observe(log) // until the process exits
	return log
}

// Called implements dataflow.Observer.
func (l *exampleLog) Called(g *dataflow.GoFunc, args []any) (returned func(results []any)) {
	return func(results []any) { l.add(g, args, results) }
}

func (l *exampleLog) add(g *dataflow.GoFunc, args, results []any) {
	fn, args := g.Func(), slices.Clone(args)
	isOpaque := func(v any) bool { return value.KindOf(v) == value.KindNone || value.ReferenceIn(v) != nil }
	key := reflect.ValueOf(fn)
	hasHiddenArgument := !key.Type().IsVariadic() && key.Type().NumIn() != len(args) // as the context of Async
	if len(results) != 1 || hasHiddenArgument || slices.ContainsFunc(args, isOpaque) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	e := clojure.Example{Args: args, Result: results[0]}
	known, conflicts := findExample(l.calls[key], e)
	l.impure[key] = l.impure[key] || conflicts
	if known || l.stopped || len(l.calls[key]) == maxExamples {
		return
	}
	if len(value.String(value.NewList(slices.Concat(args, results)...))) <= maxExampleText {
		if l.calls[key] == nil {
			l.order = append(l.order, key)
		}
		l.calls[key] = append(l.calls[key], e)
	}
}

// findExample reports whether a list has a call with the arguments of e, and whether that call had another result.
func findExample(list []clojure.Example, e clojure.Example) (known, conflicts bool) {
	i := slices.IndexFunc(list, func(o clojure.Example) bool { return slices.EqualFunc(o.Args, e.Args, value.Equal) })
	return i >= 0, i >= 0 && !value.Equal(list[i].Result, e.Result)
}

// stopAdding makes later calls only confirm or contradict the recorded ones.
func (l *exampleLog) stopAdding() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.stopped = true
}

// bySource returns the calls of the functions whose results depend only on their arguments.
func (l *exampleLog) bySource(sourceOf clojure.SourceFunc) map[interp.FuncSource][]clojure.Example {
	l.mu.Lock()
	defer l.mu.Unlock()
	out, impure := map[interp.FuncSource][]clojure.Example{}, map[interp.FuncSource]bool{}
	for _, fn := range l.order {
		source, _ := sourceOf(fn.Interface()) // several closures can have one source
		// One stub cannot match closures with different values, so it gets the calls of the last one.
		if source.Captured != "" {
			delete(out, source)
		}
		for _, e := range l.calls[fn] {
			known, conflicts := findExample(out[source], e)
			impure[source] = impure[source] || conflicts || l.impure[fn]
			if !known && len(out[source]) < maxExamples {
				out[source] = append(out[source], e)
			}
		}
	}
	maps.DeleteFunc(out, func(source interp.FuncSource, _ []clojure.Example) bool { return impure[source] })
	return out
}
