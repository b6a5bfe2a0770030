package bench

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// reviewedProgram has a stream topology, a microbatch topology and a query. It has no bug, so no check stops early.
//
//go:embed review.go.txt
var reviewedProgram string

const maxReviewMB = 300

// reviewModule measures "ramaworkshop review", including its child process.
func reviewModule(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "review", What: "CPU time of the review of a module with 12 records", Unit: "ms", AtMost: 2000,
		Peer: "one simulated run of the same program",
	}
	runner, err := newProgramRunner(ctx)
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(runner.dir)
	measure := func(records string, args ...string) (cpuMillis, peakMB float64) {
		source := strings.Replace(reviewedProgram, "records = 12", "records = "+records, 1)
		var times []float64
		for range 3 {
			_, seconds, memory := runner.run(ctx, source, args...)
			times, peakMB = append(times, seconds*1000), max(peakMB, memory)
		}
		return median(times), peakMB
	}
	cpu, memory := measure("12", "review")
	largeCPU, largeMemory := measure("1200", "review")
	f.Value = cpu
	f.PeerValue, _ = measure("12", "run", "--seed=1")
	f.Note = fmt.Sprintf("peak memory %.0f MB; with 1,200 records, %.0f ms and %.0f MB", memory, largeCPU, largeMemory)
	if memory > maxReviewMB {
		f.Failed = fmt.Sprintf("the review used more than %d MB", maxReviewMB)
	}
	return f, runner.err
}

// reviewedShop has 30 records and three invariants, which hold, so the search uses its whole budget.
//
//go:embed reviewshop.go.txt
var reviewedShop string

// reviewInputs measures a review that spends most of its time on generated inputs.
func reviewInputs(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "review-inputs", What: "CPU time of a review with three invariants", Unit: "ms", AtMost: 5000,
		Peer: "one run of the same program",
	}
	const maxMB = 250
	runner, err := newProgramRunner(ctx)
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(runner.dir)
	_, once, _ := runner.run(ctx, reviewedShop, "run")
	f.PeerValue = once * 1000
	out, seconds, memory := runner.run(ctx, reviewedShop, "review", "--json", "--timeout=10m")
	var report struct{ Inputs int }
	if runner.err == nil {
		runner.err = json.Unmarshal(out, &report)
	}
	f.Value, f.Note = seconds*1000, fmt.Sprintf("%d generated inputs, peak memory %.0f MB", report.Inputs, memory)
	if memory > maxMB {
		f.Failed = fmt.Sprintf("the review used more than %d MB", maxMB)
	}
	return f, runner.err
}

// programRunner runs commands on a program in a temporary directory. It does nothing after its first error.
type programRunner struct {
	dir, exe string
	err      error
}

func newProgramRunner(ctx context.Context) (*programRunner, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return nil, err
	}
	exe, err := executable(ctx, dir)
	if err != nil {
		os.RemoveAll(dir)
		return nil, err
	}
	return &programRunner{dir: dir, exe: exe}, nil
}

// run returns the standard output of a command, and the CPU time and memory of the command and its child process.
func (r *programRunner) run(ctx context.Context, source string, args ...string) (out []byte, seconds, peakMB float64) {
	file := filepath.Join(r.dir, "main.go")
	if r.err == nil {
		r.err = os.WriteFile(file, []byte(source), 0o644)
	}
	if r.err != nil {
		return nil, 0, 0
	}
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, r.exe, append(args, file)...)
	cmd.Stderr = &stderr
	forgetPeakMemory()
	out, err := cmd.Output()
	if err != nil {
		r.err = fmt.Errorf("%s: %w: %s%s", args[0], err, out, &stderr)
		return nil, 0, 0
	}
	s := cmd.ProcessState
	return out, (s.UserTime() + s.SystemTime()).Seconds(), peakMemoryOf(s)
}
