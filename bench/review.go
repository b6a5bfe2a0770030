package bench

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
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
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	exe, err := executable(ctx, dir)
	if err != nil {
		return f, err
	}
	measure := func(records string, args ...string) (cpuMillis, peakMB float64) {
		file := filepath.Join(dir, "tickets.go")
		source := strings.Replace(reviewedProgram, "records = 12", "records = "+records, 1)
		err = errors.Join(err, os.WriteFile(file, []byte(source), 0o644))
		var times []float64
		for range 3 {
			cmd := exec.CommandContext(ctx, exe, append(args, file)...)
			if out, failure := cmd.CombinedOutput(); failure != nil {
				err = errors.Join(err, fmt.Errorf("%s: %w: %s", args[0], failure, out))
				return 0, 0
			}
			s := cmd.ProcessState
			times, peakMB = append(times, (s.UserTime()+s.SystemTime()).Seconds()*1000), max(peakMB, peakMemoryOf(s))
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
	return f, err
}

// reviewedShop has 30 records and three invariants, which hold, so the search uses its whole budget.
//
//go:embed reviewshop.go.txt
var reviewedShop string

// reviewInputs measures the search with generated inputs, as the difference between reviews with and without
// invariants.
func reviewInputs(ctx context.Context) (Figure, error) {
	f := Figure{
		Name: "review-inputs", What: "generated inputs of a review, each checked against three invariants",
		Unit: "inputs per CPU-second", Peer: "a loop that launches a simulated cluster for each input", AtLeast: 3,
	}
	const loopInputs, maxSeconds, maxMB = 200, 5, 350
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	exe, err := executable(ctx, dir)
	if err != nil {
		return f, err
	}
	measure := func(constants string, args ...string) (inputs, seconds, peakMB float64) {
		file := filepath.Join(dir, "shop.go")
		source := strings.Replace(reviewedShop, "inputs = true, 0", "inputs = "+constants, 1)
		err = errors.Join(err, os.WriteFile(file, []byte(source), 0o644))
		cmd := exec.CommandContext(ctx, exe, append(args, "--timeout=10m", file)...)
		out, failure := cmd.Output()
		var report struct{ Inputs float64 }
		if failure == nil && args[0] == "review" {
			failure = json.Unmarshal(out, &report)
		}
		if failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w: %s", args[0], failure, out))
			return 0, 0, 0
		}
		s := cmd.ProcessState
		return report.Inputs, (s.UserTime() + s.SystemTime()).Seconds(), peakMemoryOf(s)
	}
	inputs, seconds, memory := measure("true, 0", "review", "--json")
	baseInputs, baseSeconds, _ := measure("false, 0", "review", "--json")
	_, loopSeconds, _ := measure(fmt.Sprint("false, ", loopInputs), "run", "--seed=1")
	_, startSeconds, _ := measure("false, 0", "run", "--seed=1")
	f.Value, f.PeerValue = (inputs-baseInputs)/(seconds-baseSeconds), loopInputs/(loopSeconds-startSeconds)
	f.Note = fmt.Sprintf("the whole review: %.0f inputs, %.1f CPU-seconds, %.0f MB", inputs, seconds, memory)
	if seconds > maxSeconds || memory > maxMB {
		f.Failed = fmt.Sprintf("the review used more than %d CPU-seconds or %d MB", maxSeconds, maxMB)
	}
	return f, err
}
