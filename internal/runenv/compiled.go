package runenv

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
)

// diagnosticsEnv is the environment variable that tells a compiled program when and where to write its warnings and
// topology errors.
const diagnosticsEnv = "RAMAWORKSHOP_LAST_WORDS"

// costFileEnv is the environment variable that tells a compiled program where to write its cost report.
const costFileEnv = "RAMAWORKSHOP_COST_FILE"

// sourceEnv is the environment variable that describes the source of a compiled program, as a compiledSource in JSON.
const sourceEnv = "RAMAWORKSHOP_SOURCE"

type compiledSource struct{ Own, Accepted []string }

// KeepSource returns an environment variable, as NAME=VALUE, for WarnAboutCompiled. own names the learner's files, and
// accepted is Source.Accepted.
func KeepSource(own, accepted []string) string {
	b, _ := json.Marshal(compiledSource{own, accepted}) // strings cannot fail to encode
	return sourceEnv + "=" + string(b)
}

// WarnAboutCompiled collects the warnings about this process's own program.
func WarnAboutCompiled() {
	CollectWarnings()
	var c compiledSource
	_ = json.Unmarshal([]byte(os.Getenv(sourceEnv)), &c) // without the variable, the defaults of Source apply
	s := Source{IsLiteral: differs.IsCompiledLiteral, Accepted: c.Accepted}
	if c.Own != nil {
		s.Own = func(at string) bool { return slices.Contains(c.Own, fileOf(at)) }
	}
	WarnAbout(s)
}

// KeepCost returns an environment variable, as NAME=VALUE, that makes a compiled program measure its costs. The program
// writes the report to the file as JSON when Main returns.
func KeepCost(file string) string { return costFileEnv + "=" + file }

// KeepLastWords returns an environment variable, as NAME=VALUE, that makes a compiled program save its diagnostics
// ([LastWords]). The program writes them to the given file as JSON when it exits, or shortly before the deadline.
func KeepLastWords(file string, deadline time.Time) string {
	return fmt.Sprintf("%s=%d %s", diagnosticsEnv, deadline.UnixMilli(), file)
}

// Compiled runs the Main of a compiled program. If Main returns an error, the process exits with status 1.
func Compiled(main func(ctx context.Context) error) {
	if err := runCompiled(main); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// RegisterTypes registers types with the engine. To register a type T, pass a value of type *T. Only compiled programs
// need this call, because the interpreter registers types automatically.
func RegisterTypes(pointers ...any) {
	types := slices.Clip(value.ProgramTypes())
	for _, p := range pointers {
		types = append(types, reflect.TypeOf(p).Elem())
	}
	value.RegisterProgram(types)
}

func runCompiled(main func(ctx context.Context) error) (err error) {
	ctx := context.Background()
	limit, file, ok := strings.Cut(os.Getenv(diagnosticsEnv), " ")
	if !ok { // the parent process did not ask for diagnostics
		return main(ctx)
	}
	if err := os.Unsetenv(diagnosticsEnv); err != nil {
		return err
	}
	millis, err := strconv.ParseInt(limit, 10, 64)
	if err != nil {
		return err
	}
	WarnAboutCompiled()
	k := &diagnosticsWriter{file: file}
	env := Get()
	env.Opened = k.onOpen
	if report := os.Getenv(costFileEnv); report != "" {
		var meters Meters
		env.Metered = meters.Add
		defer func() {
			FinishSims()
			b, _ := json.Marshal(AnnotateCost(meters.Report())) // plain fields cannot fail to encode
			err = errors.Join(err, os.WriteFile(report, b, 0o600))
		}()
	}
	Set(env)
	limited, cancel := context.WithDeadline(ctx, time.UnixMilli(millis))
	defer cancel()
	go k.failures.TellLast(limited, k.write)
	reads := ObserveReads()
	// Write the diagnostics in a deferred call, so that they are also written after a panic.
	defer func() {
		reads.Warn(err != nil)
		var reported []dataflow.Mistake
		if f := (*task.Failure)(nil); errors.As(err, &f) {
			reported = append(reported, dataflow.Mistake{At: f.At})
		}
		k.write(LastWords{Warnings(), Untold(k.failures.All(HinderedWait), reported)})
	}()
	return main(ctx)
}

// diagnosticsWriter saves a program's warnings and topology errors to a JSON file. The type LastWords defines the
// format.
type diagnosticsWriter struct {
	failures Hindered
	mu       sync.Mutex
	file     string
}

// onOpen arranges for the diagnostics file to be written when a newly opened cluster closes. Waiting for Main to return
// would not work, because the program may call os.Exit.
func (k *diagnosticsWriter) onOpen(listFailures func(within time.Duration) []dataflow.Mistake) (onClose func()) {
	collect := k.failures.Opened(listFailures)
	return func() {
		collect()
		if w := (LastWords{Warnings(), k.failures.All(0)}); len(w.Warnings)+len(w.Hindered) > 0 {
			k.write(w)
		}
	}
}

// write saves the diagnostics. It replaces the file atomically, because the program can be killed at any time. Write
// errors are ignored.
func (k *diagnosticsWriter) write(w LastWords) {
	k.mu.Lock()
	defer k.mu.Unlock()
	b, err := json.Marshal(w)
	if err == nil {
		err = os.WriteFile(k.file+".new", b, 0o600)
	}
	if err == nil {
		_ = os.Rename(k.file+".new", k.file)
	}
}

// Untold removes the failures that have already been reported, and returns the rest. Two failures count as the same if
// they have the same source position.
func Untold(failures, reported []dataflow.Mistake) []dataflow.Mistake {
	return slices.DeleteFunc(failures, func(h dataflow.Mistake) bool {
		return slices.ContainsFunc(reported, func(m dataflow.Mistake) bool { return m.At == h.At })
	})
}
