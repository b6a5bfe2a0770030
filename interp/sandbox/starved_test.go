//go:build unix

package sandbox_test

import (
	"context"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

func init() {
	// This job waits for a frame, and then long enough for an expired limit to be noticed.
	jobs["resume"] = func(ctx context.Context, _ []byte, l *sandbox.Link) error {
		if err := l.Send(frameEcho, nil); err != nil {
			return err
		}
		<-l.Recv()
		time.Sleep(100 * time.Millisecond)
		return ctx.Err()
	}
}

// startSuspended starts a job and suspends its process, which is the extreme case of a machine without a free CPU.
func startSuspended(t *testing.T, w sandbox.Work) (run *sandbox.Run, resume func()) {
	t.Helper()
	run, err := (&sandbox.Sandbox{Grace: time.Millisecond}).Start(t.Context(), w)
	if err != nil {
		t.Fatal(err)
	}
	<-run.Frames()
	run.Signal(syscall.SIGSTOP)
	return run, func() { run.Signal(syscall.SIGCONT) }
}

func TestTimeWithoutCPUIsNotCharged(t *testing.T) {
	t.Parallel()
	const limit = 3 * time.Second
	run, resume := startSuspended(t, sandbox.Work{Job: "resume", Deadline: limit, Allowance: plenty})
	time.Sleep(limit + brief)
	resume()
	err := run.Send(frameBye, nil)
	if o := run.Wait(); o.Kind != sandbox.Done || err != nil {
		t.Errorf("got %s %q, %v", o.Kind, o.Message, err)
	}
}

func TestStarvedJobIsNotBlamed(t *testing.T) {
	t.Parallel()
	run, _ := startSuspended(t, sandbox.Work{Job: "loop", Deadline: 3 * time.Second, Allowance: brief})
	if o := run.Wait(); o.Kind != sandbox.Broken || !strings.Contains(o.Message, "too little CPU time") {
		t.Errorf("got %s %q", o.Kind, o.Message)
	}
}

func TestEndlessJobGetsNoAllowance(t *testing.T) {
	t.Parallel()
	for _, job := range []string{"loop", "wait", "steps"} {
		o, _ := do(t, &sandbox.Sandbox{Grace: time.Millisecond}, sandbox.Work{Job: job, Deadline: brief, Allowance: plenty})
		if o.Kind != sandbox.Deadline || o.Elapsed >= plenty {
			t.Errorf("%s: got %s %q after %v", job, o.Kind, o.Message, o.Elapsed)
		}
		t.Logf("%s: %v of CPU time in %v", job, o.CPU, o.Elapsed)
	}
}
