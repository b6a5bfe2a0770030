package program

import (
	"context"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// gradeRequest asks for the verdict on a learner's files, main.go first.
type gradeRequest struct {
	Own, Grader []exercises.File
	Seeds       []uint64
	Folder      string
	OnCluster   bool // set for a cluster exercise
	ThirdParty  bool // set for an exercise of a third-party course
	IsBrief     bool
	Timeout     time.Duration // only for bulkJob, which has a limit for each request
}

const (
	ownFile      = "main.go" // its name in positions
	gradePackage = "github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// files are those of the program that grades the learner's.
func (r gradeRequest) files() ([]interp.File, interp.CheckOptions) {
	files := checkable(r.Own)
	o := interp.CheckOptions{Extra: map[string][]string{}, FuncSources: true}
	for _, f := range checkable(r.Grader) {
		files = append(files, f)
		o.Extra[f.Name] = []string{gradePackage}
		o.Required = append(o.Required, f.Name)
	}
	return files, o
}

// check checks the instrumented program. Problems are reported for the files as the learner wrote them.
func (r gradeRequest) check() (*interp.Checked, []interp.Problem) {
	if own, grader, ok := exercises.Instrument(r.Own, r.Grader, r.IsBrief); ok {
		if checked, problems := interp.Check(gradeRequest{Own: own, Grader: grader}.files()); len(problems) == 0 {
			return checked, nil
		}
	}
	return interp.Check(r.files())
}

// source describes the checked program for its warnings.
func (r gradeRequest) source(checked *interp.Checked) runenv.Source {
	s := sourceOf(checked, r.Own)
	s.Used = ownFiles(r.Own).usedBy(r.Grader)
	return s
}

func checkable(files []exercises.File) []interp.File {
	var out []interp.File
	for _, f := range files {
		out = append(out, interp.File{Name: f.Name, Text: f.Text})
	}
	return out
}

// permitLoading sets the access to real data during package initialization. Only the built-in exercises are known to
// need none.
func (r gradeRequest) permitLoading() {
	guard := runenv.DenyRealData
	if r.ThirdParty {
		guard = runenv.AllowRealData
	}
	runenv.GuardRealData(guard)
}

// permitGrader gives the grader's statements access to real data. In a cluster exercise and in a third-party course,
// the code that they call has it too. Call it after package initialization.
// where returns the position of the running statement.
func (r gradeRequest) permitGrader(where func() string) {
	runenv.GuardRealData(func(call string) error {
		if !r.ThirdParty && !r.OnCluster && ownFiles(r.Own).has(where()) {
			return runenv.DenyRealData(call)
		}
		return nil
	})
}

// progressEvery is how often a grader reports the progress of a fault search. The first report comes with the first
// run that has a fault.
const progressEvery = 150 * time.Millisecond

// gradeJob grades a file: its result is a grade.Result.
func gradeJob(ctx context.Context, req []byte, l *sandbox.Link) error {
	r, err := decode[gradeRequest](req)
	if err != nil {
		return err
	}
	own := ownFiles(r.Own)
	checked, problems := r.check()
	for _, p := range problems {
		if p.File != "" && !own.has(p.File) {
			return sendResult(l, grade.Result{Status: grade.CouldNotJudge, Reason: "error in the grader: " + p.Error()})
		}
	}
	if len(problems) > 0 {
		return sendResult(l, exercises.NotRun("it compiles", "compile", mistakes(problems)...))
	}
	runenv.Set(runenv.Settings{Stdout: l.Stdout()})
	r.permitLoading()
	p, err := load(l, checked, r.source(checked), l.Stdout())
	if err != nil {
		ms := shortMistakes(mistakesOf(err))
		return sendResult(l, exercises.NotRun("its definitions are valid", "definition", ms...))
	}
	v, ok := p.Lookup("Grade")
	if !ok {
		return fmt.Errorf("the grader has no Grade function")
	}
	grader, ok := v.Interface().(func(*grade.T))
	if !ok {
		return fmt.Errorf("the grader's Grade has type %s; expected func(*grade.T)", v.Type())
	}
	r.permitGrader(where(l, checked))
	report := time.Now().Add(progressEvery / 2) // loading the files has taken time too
	reported := false
	sources := map[string][]byte{}
	for _, f := range r.Own {
		sources[f.Name] = f.Text
	}
	result := grade.Run(ctx, grader, grade.Options{
		Progress: func(covered sched.Coverage) {
			if !reported && len(covered.Placements) > 1 || time.Now().After(report) {
				report, reported = time.Now().Add(progressEvery), true
				_ = sendAs(l, frameSearch, Search{Covered: covered}) // a broken link is reported with the result
			}
		},
		Measuring: func(step string) { _ = sendAs(l, frameSearch, Search{Step: step}) },
		Seeds:     r.Seeds, Folder: r.Folder, Where: where(l, checked), NameOf: nameIn(checked), Lines: p.Lines(),
		Sources: sources,
		Settled: func(r grade.Result) {
			if ctx.Err() == nil { // otherwise the checks may have failed only because of the time limit
				_ = sendResult(l, shortResult(r)) // the parent keeps the last result
			}
		},
		Journal: func(es []*journal.Entry) {
			err = sendEntries(l, es)
		},
		Explain: func(recovered any) (text, at string, inGrader bool) {
			e := p.Explain(recovered)
			if cause, ok := e.Value.(error); ok && isDefinition(cause) {
				m := mistakesOf(cause)[0]
				return m.Text, m.At, false
			}
			return e.Message, e.At(), !own.has(e.File)
		},
	})
	if err != nil {
		return err
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return sendResult(l, shortResult(result))
}
