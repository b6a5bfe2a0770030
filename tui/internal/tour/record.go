package tour

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

//go:embed friends.go.txt
var source string

// The name of the tour's program, and the lines of its module.
const (
	FileName            = "friends.go"
	FirstLine, LastLine = 10, 20
)

// Version is a version of the tour's program.
type Version int

// The versions. Each includes the changes of the previous one.
const (
	Buggy Version = iota
	Fixed
	Replicated
)

// Source returns the text of the program.
func (v Version) Source() string {
	text := source
	if v >= Fixed {
		const a, b = `HashPartition("*a")`, `HashPartition("*b")`
		text = strings.NewReplacer(a, b, b, a).Replace(text)
	}
	if v >= Replicated {
		text = strings.Replace(text, "Threads: 4", "Threads: 4, ReplicationFactor: 3", 1)
	}
	return text
}

// Record runs the program on the simulator, and returns its journal. In the Replicated version, the leader crashes
// after it has stored the last record.
func (v Version) Record(ctx context.Context) ([]*journal.Entry, error) {
	out, err := v.run(ctx, program.RunOptions{Journal: true})
	if err == nil && v == Replicated {
		entries, repeat := stepper.Entries(out.Journal), stepper.Repeat{Chances: out.Chances}
		crash, ok := repeat.FaultAt(entries, entries.ByID(int64(last(journal.Append)(entries))), sched.CrashLeader)
		if !ok {
			return nil, errors.New("the tour's program has no replicated write at which the leader could crash")
		}
		out, err = v.run(ctx, program.RunOptions{Journal: true, Faults: crash.String()})
	}
	if err != nil {
		return nil, fmt.Errorf(`cannot run the tour's program: %w; run "ramaworkshop doctor" to check the environment`, err)
	}
	return out.Journal, nil
}

func (v Version) run(ctx context.Context, o program.RunOptions) (*program.Outcome, error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-tour-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, FileName)
	if err := os.WriteFile(file, []byte(v.Source()), 0o600); err != nil {
		return nil, err
	}
	o.Ordered, o.Stdout, o.Stderr = true, io.Discard, io.Discard
	out, err := program.Run(ctx, file, o)
	if err == nil && len(out.Mistakes) > 0 {
		err = errors.New(out.Mistakes[0].Text)
	}
	return out, err
}

// SuggestedName is appended if the learner types no name. Its task is neither Ada's nor the one on which the record
// arrives.
const SuggestedName = "max"

// Input returns the input that makes someone Ada's friend. literal is the name as a Go string.
func Input(literal string) string { return `append L{"ada", ` + literal + "}" }

// RecordName enters the Input for a typed name on a live run of the Buggy version, and returns the journal.
func RecordName(ctx context.Context, name string) ([]*journal.Entry, error) {
	if strings.TrimSpace(name) == "" {
		name = SuggestedName
	}
	run, err := live.Open(ctx, live.Options{
		Files: []exercises.File{{Name: FileName, Text: []byte(source)}}, Simulated: true, Emit: func(live.Output) {},
	})
	if err != nil {
		return nil, fmt.Errorf("cannot run the tour's program: %w", err)
	}
	defer run.Close()
	if _, err := run.Enter(ctx, Input(strconv.Quote(name))); err != nil {
		return nil, err
	}
	state, err := run.State()
	if err != nil {
		return nil, err
	}
	return state.Entries, nil
}
