package program

import (
	"context"
	"encoding/json"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// Grader grades files in child processes.
type Grader struct{ box *sandbox.Sandbox }

var _ exercises.Grader = (*Grader)(nil)

// NewGrader makes a grader.
func NewGrader() *Grader {
	return &Grader{&sandbox.Sandbox{MemoryMB: memoryMB}}
}

// memoryMB is how much memory a learner's program may take.
const memoryMB = 512

// Warm implements exercises.Grader: it keeps a child ready.
func (g *Grader) Warm() error { return g.box.Warm() }

// Close ends the child that is kept ready.
func (g *Grader) Close() error { return g.box.Close() }

// Grade implements exercises.Grader.
func (g *Grader) Grade(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	start := time.Now()
	if o.Timeout == 0 {
		o.Timeout = exercises.DefaultTimeout + time.Duration(len(o.Seeds))*time.Second
	}
	var v *exercises.Verdict
	var err error
	files := filesIn("", answerSource(file, o.Beside, false, e.Grader))
	o.Beside = files.Beside
	strangers := exercises.Strangers(ownFile, file, o.Beside)
	switch {
	case len(strangers) > 0:
		v = exercises.NewVerdict(e)
		v.Result = exercises.NotRun("it compiles", "compile", strangers...)
	case o.Native:
		v, err = gradeNative(ctx, e, file, o)
	default:
		v, err = g.interpreted(ctx, e, file, o)
	}
	if err != nil {
		return nil, err
	}
	v.DurationMS, v.Omitted = time.Since(start).Milliseconds(), files.ImportNotes[:len(files.FrontEnd)]
	v.LinkLessons(o.Chapters)
	return v, nil
}

// gradeNative grades with the compiler. The compiler does not report which of the learner's declarations an error in
// the grader involves, so the interpreter's type checker locates such errors if it supports the program.
func gradeNative(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	v, err := exercises.GradeNative(ctx, e, file, o)
	if err != nil || !v.FailsInGrader() {
		return v, err
	}
	own := append([]exercises.File{{Name: ownFile, Text: file}}, o.Beside...)
	_, problems := interp.Check(gradeRequest{Own: own, Grader: e.GraderFor(file, o.Beside...)}.files())
	var located []dataflow.Mistake
	for _, p := range problems {
		if p.Kind != interp.Type && p.Kind != interp.Missing {
			return v, nil
		}
		located = append(located, dataflow.Mistake{At: p.At(), Text: p.Message})
	}
	if located != nil {
		v.Result = exercises.NotRun("it compiles", "compile", located...)
	}
	return v, nil
}

func (g *Grader) interpreted(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	own := ownFiles(append([]exercises.File{{Name: ownFile, Text: file}}, o.Beside...))
	req, err := json.Marshal(gradeRequest{
		Own: own, Grader: e.GraderFor(file, o.Beside...), Seeds: o.Seeds, Folder: o.Folder,
		OnCluster: e.Commands != "", ThirdParty: e.ThirdParty, IsBrief: e.IsBrief,
	})
	if err != nil {
		return nil, err
	}
	run, err := g.box.Start(ctx, sandbox.Work{
		Job: "grade", Data: req, Deadline: o.Timeout, Allowance: timelimit.Allowance,
	})
	if err != nil {
		return nil, err
	}
	v := exercises.NewVerdict(e)
	judged, loaded := false, false
	var broken error
	var output strings.Builder
	var happened received
	for f := range run.Frames() {
		switch f.Kind {
		case sandbox.Stdout, sandbox.Stderr:
			output.Write(f.Data)
		case frameEntries:
			if err := happened.take(f.Data); err != nil {
				broken = err
			}
		case frameSearch:
			if s, err := decode[Search](f.Data); err == nil && o.Progress != nil {
				if s.Step == "" {
					s.Step = searching(s.Covered)
				}
				o.Progress(s.Step)
			}
		case frameLoaded:
			loaded = true
		case frameResult:
			v.Result = grade.Result{}
			if err := json.Unmarshal(f.Data, &v.Result); err != nil {
				broken = err
			}
			judged = true
		}
	}
	out := run.Wait()
	v.Output, v.Journal = output.String(), happened.entries
	v.Labels, v.Result.Labels = v.Result.Labels, grade.Labels{}
	switch {
	case out.Kind == sandbox.Cancelled:
		return nil, context.Cause(ctx)
	case judged && broken == nil:
		return v, nil
	case broken != nil || out.Kind == sandbox.Done || out.Kind == sandbox.Broken:
		v.Status = grade.CouldNotJudge
		if broken != nil {
			out.Message += " " + broken.Error()
		}
		v.Reason = strings.TrimSpace(out.Message + " " + out.Stderr)
		return v, nil
	}
	if !loaded {
		name, size := own.largest()
		out = whileLoading(out, name, size, o.Timeout)
	}
	out.Message = whatItWaitsFor(out)
	if out.Pos != "" && !own.has(out.Pos) { // what the grader does is no place to look at
		out.Message = strings.Replace(out.Message, " at "+out.Pos, "", 1)
		out.Pos = ""
	}
	if name := own.functionAt(out.Pos); e.IsBrief && name != "" {
		out.Message = "in " + name + ", " + out.Message
	}
	v.Result = exercises.NotRun("it runs to "+
		"completion", string(out.Kind), dataflow.Mistake{At: out.Pos, Text: out.Message})
	return v, nil
}
