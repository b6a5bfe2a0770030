package program

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// BulkGrader grades many files in one child process, which is much faster than starting a child for each file. It is
// not safe for concurrent use.
//
// Grading stops at the first failed check, and verdicts include no output and no journal. A module that fails to launch
// gets the finding code "definition". Options.Native and Options.Folder are ignored.
type BulkGrader struct {
	box    *sandbox.Sandbox
	child  *sandbox.Run
	graded int // number of files that the current child has graded
}

var _ exercises.Grader = (*BulkGrader)(nil)

// filesPerChild is the number of files that one child process grades before it is replaced. Replacing the process frees
// any memory and goroutines that those files have leaked.
const filesPerChild = 8

// NewBulkGrader returns a BulkGrader, which the caller must close.
func NewBulkGrader() *BulkGrader { return &BulkGrader{box: &sandbox.Sandbox{MemoryMB: memoryMB}} }

// Warm implements exercises.Grader. It starts the child process, unless one is already running.
func (g *BulkGrader) Warm() (err error) {
	// The child gets a very long deadline, because it enforces a separate deadline for each file.
	if g.child == nil {
		g.child, err = g.box.Start(context.Background(), sandbox.Work{Job: "grade-bulk", Deadline: 24 * time.Hour})
	}
	return err
}

// Close stops the child.
func (g *BulkGrader) Close() error {
	g.stop()
	return g.box.Close()
}

func (g *BulkGrader) stop() {
	if g.child != nil {
		g.child.Kill()
		g.child.Wait()
	}
	g.child, g.graded = nil, 0
}

// Grade implements exercises.Grader.
func (g *BulkGrader) Grade(
	ctx context.Context, e *exercises.Exercise, file []byte, o exercises.Options,
) (*exercises.Verdict, error) {
	own := append([]exercises.File{{Name: ownFile, Text: file}}, o.Beside...)
	timeout := cmp.Or(o.Timeout, exercises.DefaultTimeout)
	req, err := json.Marshal(gradeRequest{
		Own: own, Grader: e.GraderFor(file, o.Beside...), Seeds: o.Seeds, Timeout: timeout, ThirdParty: e.ThirdParty,
		IsBrief: e.IsBrief,
	})
	if err != nil {
		return nil, err
	}
	if g.graded == filesPerChild {
		g.stop()
	}
	if err := g.Warm(); err != nil {
		return nil, err
	}
	g.graded++
	start, reused := time.Now(), g.graded > 1
	v := exercises.NewVerdict(e)
	v.Result, err = g.roundTrip(ctx, req, timeout)
	if err != nil {
		g.stop()
		return nil, err
	}
	timedOut := len(v.Checks) > 0 && v.Checks[0].Code == string(sandbox.Deadline)
	// If the child process crashed, retry with a new one. The crash may have been caused by a file that was graded
	// earlier.
	if reused && g.child == nil && !timedOut {
		return g.Grade(ctx, e, file, o)
	}
	v.DurationMS = time.Since(start).Milliseconds()
	return v, nil
}

// roundTrip sends a request to the child and waits for the result.
func (g *BulkGrader) roundTrip(ctx context.Context, req []byte, timeout time.Duration) (grade.Result, error) {
	abort := func(kind sandbox.Kind, message string) (grade.Result, error) {
		g.stop()
		if kind == sandbox.Done || kind == sandbox.Broken {
			return grade.Result{Status: grade.CouldNotJudge, Reason: message}, nil
		}
		return exercises.NotRun("it runs to completion", string(kind), dataflow.Mistake{Text: message}), nil
	}
	if err := g.child.Send(frameTyped, req); err != nil {
		return grade.Result{}, fmt.Errorf("send a file to the grading process: %w", err)
	}
	deadline := time.NewTimer(timeout + timelimit.Allowance)
	defer deadline.Stop()
	for {
		select {
		case <-ctx.Done():
			return grade.Result{}, context.Cause(ctx)
		case <-deadline.C:
			return abort(sandbox.Broken, timelimit.Starved(timeout+timelimit.Allowance))
		case f, ok := <-g.child.Frames():
			if !ok {
				out := g.child.Wait()
				if out.Kind == sandbox.Deadline {
					out.Message = fmt.Sprintf("the program did not finish within %v", timeout)
				}
				return abort(out.Kind, out.Message)
			}
			if f.Kind == frameResult {
				return decode[grade.Result](f.Data)
			}
		}
	}
}
