package sandbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
)

// Job does one piece of work in a child. Its error means that the work could not be done; what
// the learner did wrong belongs in a frame.
type Job func(ctx context.Context, req []byte, link *Link) error

// Exit statuses of a child.
const (
	exitDone     = 0
	exitBroken   = 70
	exitMemory   = 71
	exitOrphan   = 72
	exitDeadline = timelimit.ExitStatus
	exitCrash    = 74
)

// Main does one of the jobs and exits, when this process is a child; otherwise it returns at
// once. It must be the first thing that main, or TestMain, does. A child that waits for its job calls ahead before, if
// there is one: what every job needs is ready then.
func Main(jobs map[string]Job, ahead func()) {
	text, ok := os.LookupEnv(envVar)
	if !ok {
		return
	}
	os.Unsetenv(envVar)
	var c config
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		fmt.Fprintln(os.Stderr, "sandbox: read configuration:", err)
		os.Exit(exitBroken)
	}
	if !c.Ahead || ahead == nil {
		ahead = func() {}
	}
	os.Exit(child(c, jobs, ahead))
}

func child(c config, jobs map[string]Job, ahead func()) int {
	f := newFrames(os.Stdin, os.Stdout)
	os.Stdout = os.Stderr // what prints there by mistake must not disturb the frames
	l := &Link{frames: f, recv: make(chan Frame, 16), mark: openMark(c.Mark)}
	l.out = NewOutput(sent{f, Stdout}, c.OutputKB<<10)
	l.err = NewOutput(sent{f, Stderr}, c.OutputKB<<10)
	limitMemory(c.MemoryMB)
	if err := f.write(kindReady, nil); err != nil {
		return exitOrphan
	}
	ahead()
	first, err := f.read()
	if err != nil || first.Kind != kindRequest {
		return exitOrphan
	}
	if err := f.write(kindTaken, nil); err != nil {
		return exitOrphan
	}
	var req Work
	if err := json.Unmarshal(first.Data, &req); err != nil {
		return report(l, fmt.Errorf("read request: %w", err))
	}
	job := jobs[req.Job]
	if job == nil {
		return report(l, fmt.Errorf("unknown job %q", req.Job))
	}
	go l.receive()
	go watchMemory(uint64(c.MemoryMB)<<20, 10*time.Millisecond) // not while it waits: that would cost
	withTimeout := context.WithTimeout
	if req.Allowance > 0 {
		withTimeout = timelimit.WithTimeout
	}
	ctx, cancel := withTimeout(context.Background(), req.Deadline)
	defer cancel()
	seen := make(chan lastMoments, 1) // before the deadline ends what the program waits for
	looks := min(req.Deadline/5, time.Second/2)
	soon, cancelSoon := withTimeout(context.Background(), req.Deadline-looks)
	defer cancelSoon()
	defer context.AfterFunc(soon, func() { seen <- l.look(looks * 9 / 10) })()
	told := make(chan struct{})
	go func() {
		defer close(told)
		<-ctx.Done()
		if ctx.Err() == context.DeadlineExceeded {
			l.frames.write(kindStuck, encode(l.stuck(<-seen))) // the parent has other means to tell
		}
	}()
	err = job(ctx, req.Data, l)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() != nil {
		<-told
		return exitDeadline
	}
	return report(l, err)
}

// report ends the job; an empty text means that all went well.
func report(l *Link, err error) int {
	text, status := "", exitDone
	if err != nil {
		text, status = err.Error(), exitBroken
	}
	if l.frames.write(kindDone, []byte(text)) != nil {
		return exitOrphan
	}
	return status
}
