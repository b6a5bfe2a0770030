package program

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"runtime"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// ServeIfChild does a job and exits when this process is the child of another; else it returns
// at once. It has to be the first thing that main, or TestMain, does.
func ServeIfChild() {
	jobs := map[string]sandbox.Job{
		"grade": gradeJob, "run": runJob, "explain": explainJob, "session": sessionJob, "grade-bulk": bulkJob,
		"clojure": clojureJob, "review": reviewJob,
	}
	for name, job := range jobs {
		jobs[name] = func(ctx context.Context, req []byte, l *sandbox.Link) error {
			runenv.GuardRealData(runenv.DenyRealData) // until the job finds a permission in its request
			runenv.Interpreted.Store(true)
			return job(ctx, req, l)
		}
	}
	sandbox.Main(jobs, ahead)
}

// ahead checks and loads a program that does nothing: the types of the DSL are read then, and the tables of the
// interpreter made, which takes longer than the check of a learner's file.
func ahead() {
	files := []interp.File{{Name: "ahead.go", Text: []byte(`package main

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

func Grade(*grade.T) {}

func Main(context.Context) error { return Run(ops.Inc(1)) }
`)}}
	checked, _ := interp.Check(files, interp.CheckOptions{Extra: map[string][]string{"ahead.go": {gradePackage}}})
	if checked != nil {
		_, _ = checked.Load(interp.LoadOptions{}) // the job loads its own program, and says what is wrong
		runtime.GC()                              // so that it need not be done with the job
	}
}

// The frames of a job.
const (
	frameEntries    = sandbox.FirstKind + iota // entries of the journal
	frameResult                                // the result, as JSON
	frameLoaded                                // the program is interpreted, and its package variables have their values
	frameTyped                                 // to a session: a text that it runs
	frameStop                                  // to a session: end what runs
	frameShown                                 // of a session: a value
	frameComplete                              // to a session: a text that goes on
	frameCompleted                             // of a session: how it may
	frameTell                                  // to a session: tell what the last text did on tasks
	frameStory                                 // of a session: what it tells, before the entries
	frameRequest                               // to a session: a Request
	frameFreeze                                // to a session: the argument of Session.Freeze
	frameReopen                                // to a session: its files have changed
	frameChances                               // where something can go wrong, as JSON
	framePast                                  // what came of the histories until now, as JSON
	frameLastWords                             // what is to be known about a program that does not end, as JSON
	frameSearch                                // the progress of a fault search before one of its runs, as JSON
	frameJournalEnd                            // the entries so far are one complete journal
)

// stillAt tells where the dataflow of a program is that does not end: the interpreter only knows the statement
// that waits for it. It looks whether entries are recorded, or loops turn, in the learner's own files, since what
// a grader does says nothing to them; "" is that no dataflow runs there.
func stillAt(own func(at string) bool) string {
	j := runenv.Get().Journal
	entries, _ := j.Progress()
	turns, _ := dataflow.Looping()
	for range 50 {
		time.Sleep(time.Millisecond)
		if n, at := dataflow.Looping(); n > turns && own(string(at)) {
			return string(at)
		}
		if n, at := j.Progress(); n > entries && own(at) {
			return at
		}
	}
	return ""
}

func sendResult(l *sandbox.Link, v any) error { return sendAs(l, frameResult, v) }

func sendAs(l *sandbox.Link, kind byte, v any) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return l.Send(kind, b)
}

// sourceOf describes a checked program for its warnings. own are the learner's files.
func sourceOf(c *interp.Checked, own ownFiles) runenv.Source {
	s := c.Source()
	s.Own = own.has
	s.Warnings = slices.DeleteFunc(s.Warnings, func(w dataflow.Mistake) bool { return !own.has(w.At) })
	return s
}

// load evaluates a checked program, which prints to stdout, in this process, which is a child. It starts to collect the
// program's warnings.
func load(l *sandbox.Link, c *interp.Checked, source runenv.Source, stdout io.Writer) (*interp.Program, error) {
	if err := l.Places(c.Places()); err != nil {
		return nil, err
	}
	l.Still(func() string { return stillAt(source.Own) })
	runenv.CollectWarnings()
	runenv.WarnAbout(source)
	p, err := c.Load(interp.LoadOptions{
		Stdout: stdout, Stderr: l.Stderr(), Mark: l.Mark(),
		Crash: func(p *interp.Panic) {
			if exits := runenv.Get().Exits; exits != nil {
				exits()
			}
			l.Crash(p.At(), short(p.Message))
		},
	})
	if p != nil {
		dataflow.ExplainPanic = func(recovered any) (string, dataflow.Pos) {
			e := p.Explain(recovered)
			return e.Message + dataflow.InFunctions(e.Stack), dataflow.Pos(e.At())
		}
	}
	if err == nil {
		err = l.Send(frameLoaded, nil)
	}
	return p, err
}

// mistakes tells of what a check found.
func mistakes(ps []interp.Problem) []dataflow.Mistake {
	out := make([]dataflow.Mistake, len(ps))
	for i, p := range ps {
		out[i] = dataflow.Mistake{At: p.At(), Text: p.Message}
	}
	return out
}

// mistakesOf tells of an error of a program that was run. The mistakes of definitions carry
// their places in themselves.
func mistakesOf(err error) []dataflow.Mistake {
	var problem interp.Problem
	var p *interp.Panic
	var te *rama.TopologyError
	switch {
	case errors.As(err, &problem):
		return mistakes([]interp.Problem{problem})
	case errors.As(err, &te):
		return []dataflow.Mistake{{At: te.At, Text: "topology " + te.Topology + " failed: " + te.Text}}
	case errors.As(err, &p) && !isDefinition(err):
		return []dataflow.Mistake{{At: p.At(), Text: p.Message}}
	}
	return dataflow.Mistakes(err)
}

// guard runs a function of the program and turns its panic into an error.
func guard(p *interp.Program, f func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			e := p.Explain(r)
			err = e
			if cause, ok := e.Value.(error); ok && isDefinition(cause) {
				err = cause
			}
		}
	}()
	return f()
}

// isDefinition reports whether an error is a mistake in a definition: the DSL panics with those.
func isDefinition(err error) bool {
	var de *dataflow.DefinitionError
	var ue *dataflow.UnboundVarError
	return errors.As(err, &de) || errors.As(err, &ue)
}

func decode[T any](b []byte) (T, error) {
	var v T
	err := json.Unmarshal(b, &v)
	return v, err
}

// ended reports whether a context's end is what an error is about.
func ended(ctx context.Context, err error) bool { return ctx.Err() != nil && errors.Is(err, ctx.Err()) }
