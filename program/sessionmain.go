package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/internal/timelimit"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// MainCalls is what a program's Main launches and appends.
type MainCalls struct {
	Launches map[string]rama.Launch
	Records  []Record
	// IDs are the UUIDs that Main assigns to variables.
	IDs []grade.NamedID
	// Partial is set if Main reached a limit, so that later records are missing.
	Partial bool

	bytes int
}

// Record is a record for a depot.
type Record struct {
	Module, Depot string
	// Text is the record in the syntax of the prompt. It is "" for a record that is too large to suggest.
	Text string
	// Value is the encoded record. It is set only for the records of Main.
	Value []byte `json:",omitempty"`
}

// Limits on the hidden run of Main.
const (
	mainTimeLimit   = time.Second
	maxMainRecords  = 10_000
	maxMainBytes    = 4 << 20
	maxExampleBytes = 500
	// mainSeed differs from the seed of the prompt, so that a new UUID never equals one of Main's.
	mainSeed = 2
)

func (m *MainCalls) noteLaunch(module string, l engine.Launch) {
	if m != nil && m.Launches[module] == (rama.Launch{}) {
		m.Launches[module] = rama.Launch{
			Tasks: l.Tasks, Threads: l.Threads, Workers: l.Workers, ReplicationFactor: l.ReplicationFactor,
		}
	}
}

func (m *MainCalls) noteAppend(module, depot string, v any) {
	if m == nil || m.Partial {
		return
	}
	r := Record{Module: module, Depot: depot, Value: value.Encode(nil, v)}
	m.bytes += len(r.Value)
	if len(m.Records) == maxMainRecords || m.bytes > maxMainBytes {
		m.Partial = true
		return
	}
	if len(r.Value) <= maxExampleBytes {
		r.Text = govalue.ForPrompt(v)
	}
	m.Records = append(m.Records, r)
}

// ObserveMain runs the Main of a program on a simulation, without output, and returns its calls. If the program has no
// Main, or fails, the result has the calls made until then.
func ObserveMain(ctx context.Context, files []exercises.File) (calls MainCalls) {
	if len(files) == 0 || !exercises.HasMain(files[0].Text, files[1:]) {
		return calls
	}
	s, _, _ := NewSession(ctx, SessionOptions{
		Stdout: io.Discard, Stderr: io.Discard, Files: files, Show: func(Shown) {},
		Simulated: &Simulation{Seed: mainSeed, Manual: true},
	})
	if s == nil {
		return calls
	}
	defer s.Close()
	if a, err := s.Do(ctx, Request{ObserveMain: true}); err == nil && a.Main != nil {
		return *a.Main
	}
	return calls
}

// observeMain runs Main until it returns or reaches the time limit, and sends its calls. Main may still be running
// then, so the session is of no further use.
func (s *sessionChild) observeMain(ctx context.Context) error {
	calls := &MainCalls{Launches: map[string]rama.Launch{}}
	s.sim.mu.Lock()
	s.sim.main = calls
	s.sim.mu.Unlock()
	env := runenv.Get()
	namer := newIDNamer(s.files, s.Where)
	env.Journal, env.MadeUUID = nil, namer.made
	runenv.Set(env)
	limit, cancel := timelimit.WithTimeout(ctx, mainTimeLimit)
	defer cancel()
	returned := make(chan struct{})
	go func() {
		defer close(returned)
		_, _ = s.Run("", "Main(context.Background())", func(interp.Typed) {}) // running Main visibly reports its errors
	}()
	select {
	case <-returned:
	case <-limit.Done():
	}
	s.sim.mu.Lock()
	defer s.sim.mu.Unlock()
	calls.Partial, calls.IDs = calls.Partial || limit.Err() != nil, namer.names()
	return sendResult(s.l, sessionResult{Answer: Answer{Main: calls}})
}

// appendRecords appends records of Main, and returns a mistake if any append fails.
func (s *sessionChild) appendRecords(records []Record) error {
	var first error
	failed := 0
	for _, r := range records {
		v, err := value.Decode(r.Value)
		if err == nil {
			_, err = s.cluster().Depot(r.Module, r.Depot).Append(s.ctx, v)
		}
		if err != nil && !errors.Is(err, sched.ErrHeld) {
			first, failed = cmp.Or(first, err), failed+1
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d appends failed; the first error was: %s", failed, len(records), first)
	}
	return nil
}
