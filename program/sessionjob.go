package program

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/cluster/sameuser"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// sessionRequest is the initial state that a Session sends to its child process.
type sessionRequest struct {
	Files       []exercises.File
	Cluster     string
	Definitions []interp.Definition
	Simulated   *Simulation
	RealData    bool
	ReadOnly    bool
	Frozen      runenv.Freeze
}

// completionRequest asks for completions of the name that ends at offset At in Text.
type completionRequest struct {
	Text string
	At   int
}

type completionResult struct {
	From int
	List []interp.Candidate
}

// Shown is the value of an expression, prepared for display.
type Shown struct {
	// Value is the encoded value, if it is a Rama value.
	Value []byte
	// Text is the printed form of a value that is not a Rama value.
	Text string
	// If the value is an error, Errors holds its messages and their source positions.
	Errors []dataflow.Mistake
	// IsError is set for every error, including one that has only Text.
	IsError bool
	// Held is set for the error of a call that cannot finish while the simulated clock is stopped.
	Held bool
	// Unroutable is set for the error of a select that names no partition.
	Unroutable bool
	// Subindexed is set for the error of a select that ends at a subindexed collection.
	Subindexed bool
}

// sessionChanges tells the parent process which REPL definitions were added and removed. The parent needs this
// information to restore the definitions if the child restarts. If All is true, New replaces all earlier definitions.
type sessionChanges struct {
	New  []interp.Definition
	Gone []int
	All  bool
}

// sessionResult is the child process's response to one REPL input.
type sessionResult struct {
	Answer
	Changes *sessionChanges // nil if no definition changed
}

// sessionChild is the part of a REPL Session that runs in the child process.
type sessionChild struct {
	*interp.Session
	l       *sandbox.Link
	out     atomic.Pointer[sandbox.Output] // replaced for each input, to reset the output limit
	files   []exercises.File               // those that the session started with
	journal *sessionJournal
	sim     *simulation // nil unless the session is simulated
	// typed is set while a typed input runs, and realData once such an input has opened real data.
	typed, realData atomic.Bool
	readOnly        bool
	trusted         bool          // see SessionOptions.RealData
	unavailable     *rama.Cluster // stands in for the last target that could not be opened
	// literalTypes caches the results of literalType until a declaration changes.
	literalTypes map[string]reflect.Type

	mu        sync.Mutex
	inputName string          // the name of the running input, or ""
	ctx       context.Context // the value of the REPL's predefined variable ctx
	cancel    context.CancelFunc
}

// Write implements io.Writer.
func (s *sessionChild) Write(b []byte) (int, error) { return s.out.Load().Write(b) }

// sessionJob is the main function of the REPL's child process. It runs the user's inputs until the parent process stops
// the child.
func sessionJob(ctx context.Context, req []byte, l *sandbox.Link) error {
	r, err := decode[sessionRequest](req)
	if err != nil {
		return err
	}
	s := &sessionChild{l: l, files: r.Files, journal: newSessionJournal(), readOnly: r.ReadOnly, trusted: r.RealData}
	s.out.Store(sandbox.NewOutput(l.Stdout(), 0))
	s.Session = interp.NewSession(interp.LoadOptions{
		Stdout: s, Stderr: l.Stderr(), Mark: l.Mark(),
		Crash: func(p *interp.Panic) { l.Crash(p.At(), short(p.Message)) },
		Loaded: func(p *interp.Program) {
			dataflow.ExplainPanic = func(recovered any) (string, dataflow.Pos) {
				e := p.Explain(recovered)
				return e.Message + dataflow.InFunctions(e.Stack), dataflow.Pos(e.At())
			}
		},
	})
	env := runenv.Settings{Stdout: s, Where: s.Where, Journal: s.journal.rec, Tests: true}
	if r.Simulated != nil {
		s.sim = newSimulation(*r.Simulated)
		s.sim.configure(&env)
	}
	runenv.GuardRealData(s.guardRealData)
	runenv.FreezeRealData(r.Frozen)
	runenv.Set(env)
	if err := s.start(ctx, r); err != nil {
		return err
	}
	work := make(chan func() error) // unbuffered, because the parent sends one request at a time
	go func() {
		for f := range l.Recv() {
			switch f.Kind {
			case frameTyped:
				if t, err := decode[Input](f.Data); err == nil {
					s.setRunning(t.Name)
					work <- func() error { return s.run(ctx, t) }
				}
			case frameComplete:
				if t, err := decode[completionRequest](f.Data); err == nil {
					work <- func() error {
						from, list := s.Complete(t.Text, t.At)
						return sendAs(l, frameCompleted, completionResult{from, list})
					}
				}
			case frameRequest:
				if r, err := decode[Request](f.Data); err == nil {
					s.setRunning(requestName)
					work <- func() error { return s.do(ctx, r) }
				}
			case frameTell:
				work <- func() error { return s.journal.send(l) }
			case frameReopen:
				if files, err := decode[[]exercises.File](f.Data); err == nil {
					s.setRunning(reloadRequestName)
					work <- func() error { return s.reopen(ctx, files) }
				}
			case frameFreeze:
				if freeze, err := decode[runenv.Freeze](f.Data); err == nil {
					runenv.FreezeRealData(freeze)
				}
			case frameStop:
				s.stop(string(f.Data))
			}
		}
	}()
	for do := range work {
		if err := do(); err != nil {
			return err
		}
	}
	return nil
}

// start starts a REPL session. It loads the requested files, and predefines the variables ctx and c (a cluster). It
// then tells the parent process whether this succeeded.
func (s *sessionChild) start(ctx context.Context, r sessionRequest) error {
	var out sessionResult
	files := checkable(r.Files)
	runenv.CollectWarnings()
	runenv.WarnAbout(runenv.Source{}) // so that the files' definitions are noted while they load
	problems, err := s.Open(files)
	runenv.WarnAbout(s.Source())
	out.Warnings = shortMistakes(runenv.Warnings())
	if err != nil {
		out.Mistakes = mistakesOf(err)
	}
	if out.Mistakes = append(out.Mistakes, mistakes(problems)...); len(out.Mistakes) > 0 {
		return sendResult(s.l, out)
	}
	prelude := "import \"context\"\n"
	for _, v := range [][2]string{{"ctx", "context.Context"}, {"c", "*" + s.DSL("Cluster")}} {
		if _, taken := s.Variable(v[0]); !taken {
			prelude += fmt.Sprintf("var %s %s\n", v[0], v[1])
		}
	}
	if p, err := s.Run("", prelude, func(interp.Typed) {}); len(p) > 0 || err != nil {
		return fmt.Errorf("start the prompt: %v %w", p, err)
	}
	s.renewContext(ctx)
	var c *rama.Cluster
	if r.Cluster != "" {
		// Make this cluster the default for the user's own calls to OpenCluster.
		if err := os.Setenv(clusterVariable, r.Cluster); err != nil {
			return err
		}
	}
	if r.Cluster != "" && s.sim == nil {
		c, err = s.open(ctx, Connection{Address: r.Cluster, TLSDir: os.Getenv(TLSVariable)})
		if errors.Is(err, sameuser.ErrOtherUser) { // the cluster may be running, so writes must not seem to reach it
			return err
		}
		if err != nil {
			out.Notes = append(out.Notes, "Using an in-process cluster for c: "+err.Error())
		}
	}
	if c == nil {
		c = rama.NewCluster()
	}
	s.setVariable("c", c)
	removed, err := s.Restore(r.Definitions)
	for _, g := range removed {
		out.Notes = append(out.Notes, "Removed "+g)
	}
	if err != nil {
		out.Notes = append(out.Notes, "Your declarations could not be restored: "+err.Error())
	}
	s.settle()
	if s.sim != nil {
		out.LaunchErrors = s.launchModules()
		s.settle()
		out.Warnings = shortMistakes(runenv.Warnings())
	}
	return s.finish(out)
}

// finish adds the state of the session to a result, and sends it.
func (s *sessionChild) finish(out sessionResult) error {
	out.Changes, out.RealData, out.C = s.changes(), s.realData.Load(), new(s.clusterKind())
	if s.sim != nil {
		if !out.RealData {
			out.Catalog = s.catalog()
		}
		out.Entries, out.StateAt = s.sim.log.take()
		if err := sendEntries(s.l, out.Entries); err != nil {
			return err
		}
	}
	return sendResult(s.l, out)
}

// setVariable assigns a value to a predefined REPL variable, unless the user has redeclared the variable with an
// incompatible type.
func (s *sessionChild) setVariable(name string, v any) {
	if variable, ok := s.Variable(name); ok && v != nil && reflect.TypeOf(v).AssignableTo(variable.Type()) {
		variable.Set(reflect.ValueOf(v))
	}
}

// renewContext gives the REPL's predefined ctx variable a new context if the previous one has been canceled.
func (s *sessionChild) renewContext(ctx context.Context) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx == nil || s.ctx.Err() != nil {
		old := s.ctx
		s.ctx, s.cancel = context.WithCancel(ctx)
		if variable, ok := s.Variable("ctx"); ok && (old == nil || variable.Interface() == any(old)) {
			s.setVariable("ctx", s.ctx)
		}
	}
}

// setRunning records which REPL input is running.
func (s *sessionChild) setRunning(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inputName = name
}

// stop interrupts the REPL input with the given name, if that input is still running.
func (s *sessionChild) stop(name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inputName == name {
		s.cancel()
		s.Stop()
	}
}

func (s *sessionChild) changes() *sessionChanges {
	added, removed, all := s.Changes()
	if len(added) == 0 && len(removed) == 0 && !all {
		return nil
	}
	s.literalTypes = map[string]reflect.Type{}
	return &sessionChanges{added, removed, all}
}

func (s *sessionChild) run(ctx context.Context, t Input) error {
	s.out.Store(sandbox.NewOutput(s.l.Stdout(), 0))
	s.journal.beginInput(t.Name)
	runenv.ForgetWarnings()
	var out sessionResult
	var sendErr error
	reads := runenv.ObserveReads()
	s.typed.Store(!t.Automatic)
	s.SkipDeferred = t.Setup
	before, cluster := s.modules(), s.cluster()
	problems, err := s.Run(t.Name, t.Text, func(r interp.Typed) {
		out.Ran = true
		if t.Setup {
			out.LaunchErrors = append(out.LaunchErrors, s.launchModules()...)
		}
		for _, g := range r.Gone {
			out.Notes = append(out.Notes, "Removed "+g)
		}
		for _, v := range r.Defined {
			if at, ok := s.Variable(v); ok && at.Type() == reflect.TypeFor[error]() && !at.IsNil() {
				sendErr = s.show(shownError(at.Interface().(error)))
			}
		}
		for _, v := range resultsToShow(r.Values) {
			sendErr = s.show(s.toShown(v))
		}
	})
	s.typed.Store(false)
	if c, ok := s.Variable("c"); ok && c.Type() == reflect.TypeOf(cluster) {
		if s.cluster() == nil {
			out.Assigned = runenv.OpenFailed.Swap(false)
		} else if s.cluster() != cluster {
			out.Assigned = true
			runenv.OpenFailed.Store(false)
		}
	}
	out.Rejected = len(problems) > 0
	if !t.Setup && !strings.Contains(t.Text, ".Launch(") && !strings.Contains(t.Text, ".Update(") {
		after := s.modules()
		maps.DeleteFunc(before, func(name string, m *rama.ModuleDef) bool { return after[name] == m })
		out.Notes = append(out.Notes, s.outdatedModules(slices.Collect(maps.Keys(before)))...)
	}
	s.settle()
	reads.Warn(false)
	if sendErr != nil {
		return sendErr
	}
	return s.sendResult(ctx, out, problems, err)
}

// reopen reloads the session's files.
func (s *sessionChild) reopen(ctx context.Context, files []exercises.File) error {
	s.out.Store(sandbox.NewOutput(s.l.Stdout(), 0))
	runenv.ForgetWarnings()
	var out sessionResult
	r, problems, err := s.Reopen(checkable(files))
	if len(problems) == 0 {
		runenv.WarnAbout(s.Source())
	}
	out.Changed, out.Removed = r.Changed, r.Removed
	for _, g := range r.Gone {
		out.Notes = append(out.Notes, "Removed "+g)
	}
	out.Notes = append(out.Notes, s.outdatedModules(r.Changed)...)
	return s.sendResult(ctx, out, problems, err)
}

// sendResult sends the result of a finished request to the parent.
func (s *sessionChild) sendResult(ctx context.Context, out sessionResult, problems []interp.Problem, err error) error {
	switch {
	case interp.Stopped(err):
		out.Notes = append(out.Notes, "Stopped.")
	case err != nil:
		out.Mistakes = mistakesOf(err)
	}
	out.Mistakes = shortMistakes(append(out.Mistakes, mistakes(problems)...))
	out.Warnings = shortMistakes(runenv.Warnings())
	s.setRunning("")
	s.Continue()
	s.renewContext(ctx)
	return s.finish(out)
}

// resultsToShow selects which results of a call the REPL prints. If the last result is a non-nil error, only that error
// is printed. A nil error is omitted.
func resultsToShow(vs []reflect.Value) []reflect.Value {
	last := len(vs) - 1
	switch {
	case last < 0 || vs[last].Type() != reflect.TypeFor[error]():
		return vs
	case vs[last].IsNil():
		return vs[:last]
	}
	return vs[last:]
}

func (s *sessionChild) show(v Shown) error {
	return sendAs(s.l, frameShown, v)
}
