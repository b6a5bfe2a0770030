package program

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// SessionOptions configures a Session.
type SessionOptions struct {
	// Stdout and Stderr receive the program's output as it is printed.
	Stdout, Stderr io.Writer
	// Files are the source files whose declarations are in scope.
	Files []exercises.File
	// Cluster is the address of a running cluster. The REPL's predefined variable c connects to this address. If
	// Cluster is empty, c is an in-process cluster.
	Cluster string
	// Show is called with the value of each expression.
	Show func(Shown)
	// Grace is how long interrupted code may take to stop. After that, the session's child process is killed. The
	// default is one second.
	Grace time.Duration
	// Simulated, if set, makes c a deterministic simulation whose clock is stopped. Cluster is then only the default
	// address of OpenCluster.
	Simulated *Simulation
	// By default, only a typed input may call OpenCluster and OnDisk. RealData also permits that while the files load,
	// and in goroutines. ReadOnly permits it to no code.
	RealData, ReadOnly bool
}

// Simulation configures a simulated Session.
type Simulation struct {
	// Launches has the sizes of modules, by name. The default is four tasks.
	Launches map[string]rama.Launch
	// Manual turns off the automatic launch of modules.
	Manual bool
	Seed   uint64
}

// Input is code for a Session.
type Input struct {
	// Name takes the place of a file name in source positions. The default is a name such as "typed-3".
	Name, Text string
	// Automatic is set unless the user has just typed the input. See SessionOptions.RealData.
	Automatic bool
	// Setup is set for code that prepares later inputs. Its modules are launched, and its deferred calls never run.
	Setup bool
}

// Session runs REPL input in a child process, which keeps the definitions between inputs.
type Session struct {
	o   SessionOptions
	ctx context.Context
	box *sandbox.Sandbox
	run *sandbox.Run
	// definitions holds the definitions that the child process has reported, keyed by sequence number.
	definitions map[int]interp.Definition
	// pendingOutput holds program output that has not been printed yet, for example because it arrived during a
	// completion request. The next call of awaitAnswer or Flush prints this output.
	pendingOutput []sandbox.Frame
	numInputs     int
	inputName     string // the name of the running input
	// inputs maps the name of each REPL input, such as "typed-3", to its text. Source positions use that name as the
	// file name.
	inputs  map[string]string
	journal liveJournal // of a simulated session

	frozen runenv.Freeze // the argument of Freeze
}

// Answer is the result of running one REPL input.
type Answer struct {
	Mistakes []dataflow.Mistake
	// Warnings describe likely mistakes.
	Warnings []dataflow.Mistake
	// Notes are other messages, mainly about declarations that were removed.
	Notes []string
	// When the session's files are reloaded, Changed lists the names that were added or redefined, and Removed lists
	// those that were deleted.
	Changed, Removed []string

	// Rejected is set if the input did not compile, and Ran if any part of it ran.
	Rejected, Ran bool
	// RealData is set once a session without the option RealData has opened a real cluster or data on disk.
	RealData bool
	// C describes the variable c. It is nil if the child process did not answer.
	C *ClusterKind
	// Assigned is set if the input has stored another *rama.Cluster in c, or if c is nil after a failed OpenCluster.
	Assigned bool
	// Restarted is set if the child process was replaced, which resets c.
	Restarted bool
	// Catalog is set in each answer of a simulated session that has no RealData, and by an empty Request.
	Catalog *Catalog

	// The remaining fields apply to simulated sessions.

	// LaunchErrors are the errors of the automatic launch.
	LaunchErrors []dataflow.Mistake
	// Entries are the new journal entries. If there were too many, StateAt is the ID of the last one instead.
	Entries []*journal.Entry `json:"-"`
	StateAt int64
	// Exited is set if the child process has exited. The session must then be closed.
	Exited bool
	// Waited, Matches, Keys, Peeked, Literals and Main are the results of requests.
	Waited   time.Duration
	Matches  []byte
	Keys     []string
	Peeked   *Peeked
	Literals []string
	Main     *MainCalls
}

// sessionTimeout is the time limit of a session. It is effectively infinite, and exists only because the sandbox
// requires a limit.
const sessionTimeout = 10 * 365 * 24 * time.Hour

// NewSession starts a session that lasts until ctx is done. If o.Files have errors, NewSession returns a nil session
// and an Answer that describes the errors.
func NewSession(ctx context.Context, o SessionOptions) (*Session, *Answer, error) {
	if o.Grace == 0 {
		o.Grace = time.Second
	}
	s := &Session{
		o: o, ctx: ctx, inputs: map[string]string{}, box: &sandbox.Sandbox{MemoryMB: sessionMB, OutputKB: 1 << 40},
	}
	a, err := s.start()
	if err != nil || len(a.Mistakes) > 0 || a.Exited {
		s.Close()
		return nil, a, err
	}
	return s, a, nil
}

// sessionMB is the memory limit of a REPL session. It is higher than the limit for running a program, because a session
// retains all code that it has run.
const sessionMB = 2 * memoryMB

// start starts the session's child process, and restores the user's earlier definitions in it.
func (s *Session) start() (*Answer, error) {
	ds, _, _ := s.restorable()
	req, err := json.Marshal(sessionRequest{
		s.o.Files, s.o.Cluster, ds, s.o.Simulated, s.o.RealData, s.o.ReadOnly, s.frozen,
	})
	if err != nil {
		return nil, err
	}
	s.run, err = s.box.Start(s.ctx, sandbox.Work{Job: "session", Data: req, Deadline: sessionTimeout})
	if err != nil {
		return nil, err
	}
	return s.awaitAnswer(s.ctx)
}

// Run evaluates one REPL input. Canceling ctx interrupts the evaluation, but does not close the session.
func (s *Session) Run(ctx context.Context, text string) (*Answer, error) {
	return s.RunInput(ctx, Input{Text: text})
}

// RunInput is like Run, with options.
func (s *Session) RunInput(ctx context.Context, in Input) (*Answer, error) {
	reject := func(message string) (*Answer, error) {
		return &Answer{Mistakes: []dataflow.Mistake{{Text: message}}, Rejected: true}, nil
	}
	if !utf8.ValidString(in.Text) {
		return reject("the input is not valid UTF-8; Go source code must be UTF-8")
	}
	s.numInputs++
	in.Name = cmp.Or(in.Name, fmt.Sprintf("typed-%d", s.numInputs))
	s.inputs[in.Name] = in.Text
	if message := clojureInput(in.Text); message != "" {
		return reject(message)
	}
	return s.request(ctx, in.Name, frameTyped, in)
}

// Declares reports whether the files or the inputs have declared a name.
func (s *Session) Declares(name string) bool {
	for _, d := range s.definitions {
		if slices.Contains(d.Names, name) {
			return true
		}
	}
	return false
}

// Typed returns the text of an earlier REPL input. The name is the one that appears in source positions, such as
// "typed-3".
func (s *Session) Typed(name string) (text string, ok bool) {
	text, ok = s.inputs[name]
	return text, ok
}

// Reopen reloads the session's files. If they have errors, the session is unchanged.
func (s *Session) Reopen(ctx context.Context, files []exercises.File) (*Answer, error) {
	a, err := s.request(ctx, reloadRequestName, frameReopen, files)
	if err == nil && len(a.Mistakes) == 0 {
		s.o.Files = files
	}
	return a, err
}

// reloadRequestName is the name of the request that reloads the session's source files.
const reloadRequestName = "files"

// request sends a request to the child process and waits for the answer. name labels the request, so that an interrupt
// stops this request and no other.
func (s *Session) request(ctx context.Context, name string, kind byte, payload any) (*Answer, error) {
	b, err := json.Marshal(payload)
	if err != nil {
		return nil, err
	}
	s.inputName = name
	// A failed send means that the child process has died since the last input, for example from a panic in a
	// goroutine. Start a new child.
	if err := s.run.Send(kind, b); err != nil {
		a, err := s.restart(s.run.Wait())
		if err == nil && kind == frameTyped {
			a.Notes = slices.Insert(a.Notes, 0, "That happened before this input, which has not run. Enter it again.")
			if s.o.Simulated != nil {
				a.Notes[0] += " If a replayed input causes the error, remove that input with undo first."
			}
		}
		return a, err
	}
	return s.awaitAnswer(ctx)
}

// Complete lists the completions of the partial name at the end of text[:offset], and returns the offset at which that
// name starts. Do not call it while the session is running an input.
func (s *Session) Complete(text string, offset int) (start int, list []interp.Candidate) {
	b, err := json.Marshal(completionRequest{text, offset})
	if err != nil || s.run.Send(frameComplete, b) != nil {
		return offset, nil // the child process has exited; the next Run will report the error
	}
	for f := range s.run.Frames() {
		if f.Kind == frameCompleted {
			c, err := decode[completionResult](f.Data)
			if err != nil {
				return offset, nil
			}
			return c.From, c.List
		}
		s.pendingOutput = append(s.pendingOutput, f)
	}
	return offset, nil
}

// print forwards the program's output.
func (s *Session) print(f sandbox.Frame) {
	switch f.Kind {
	case sandbox.Stdout:
		s.o.Stdout.Write(f.Data)
	case sandbox.Stderr:
		s.o.Stderr.Write(f.Data)
	}
}

func (s *Session) printPending() {
	for _, f := range s.pendingOutput {
		s.print(f)
	}
	s.pendingOutput = nil
}

// Printed receives a signal when Flush may have output to forward. A restart replaces the channel.
func (s *Session) Printed() <-chan struct{} { return s.run.Arrived() }

// Flush forwards the output that has arrived since the last request. It does not wait.
func (s *Session) Flush() {
	s.printPending()
	for range len(s.run.Frames()) {
		s.print(<-s.run.Frames())
	}
}

// awaitAnswer waits for the child's Answer. Meanwhile, it forwards the output and the values that the child sends.
func (s *Session) awaitAnswer(ctx context.Context) (*Answer, error) {
	s.printPending()
	stop := ctx.Done()
	var got received
	var graceExpired <-chan time.Time
	for {
		select {
		case <-stop:
			stop, graceExpired = nil, time.After(s.o.Grace)
			// Ignore the error, because the child is killed anyway if it does not stop in time.
			_ = s.run.Send(frameStop, []byte(s.inputName))
		case <-graceExpired:
			graceExpired = nil
			s.run.Kill()
		case f, ok := <-s.run.Frames():
			if !ok {
				return s.restart(s.run.Wait())
			}
			switch f.Kind {
			case sandbox.Stdout, sandbox.Stderr:
				s.print(f)
			case frameEntries:
				if err := got.take(f.Data); err != nil {
					return nil, err
				}
			case frameShown:
				v, err := decode[Shown](f.Data)
				if err != nil {
					return nil, err
				}
				s.o.Show(v)
			case frameResult:
				r, err := decode[sessionResult](f.Data)
				if err != nil {
					return nil, err
				}
				if r.Changes != nil {
					s.applyChanges(r.Changes)
				}
				s.journal.add(got.entries, r.StateAt)
				if r.StateAt == 0 {
					r.Entries = got.entries
				}
				return &r.Answer, nil
			}
		}
	}
}

// applyChanges updates s.definitions with the changes that the child process has reported.
func (s *Session) applyChanges(c *sessionChanges) {
	if c.All {
		s.definitions = map[int]interp.Definition{}
	}
	for _, n := range c.Gone {
		delete(s.definitions, n)
	}
	for _, d := range c.New {
		s.definitions[d.N] = d
	}
}

// restorable reports what would survive a restart of the child process. defs are the definitions that would be
// restored, in order. lostVars names the variables declared at the prompt, which would be lost. resetsFileVars is true
// if the loaded files declare variables, which would be reset.
func (s *Session) restorable() (defs []interp.Definition, lostVars []string, resetsFileVars bool) {
	for _, n := range slices.Sorted(maps.Keys(s.definitions)) {
		switch d := s.definitions[n]; {
		case d.Opened:
			resetsFileVars = resetsFileVars || d.Value
		case !d.Value:
			defs = append(defs, d)
		default:
			lostVars = append(lostVars, d.Names...)
		}
	}
	return defs, slices.DeleteFunc(lostVars, func(v string) bool { return v == "ctx" || v == "c" }), resetsFileVars
}

// restart starts a new child process after the old one has exited. The Answer tells the user which session state was
// lost.
func (s *Session) restart(end sandbox.Outcome) (*Answer, error) {
	if s.ctx.Err() != nil {
		return nil, context.Cause(s.ctx)
	}
	if end.Kind == sandbox.Broken || end.Kind == sandbox.Done || s.run == nil {
		return nil, fmt.Errorf("the prompt exited: %s %s", end.Message, end.Stderr)
	}
	out := &Answer{}
	if end.Kind == sandbox.Cancelled {
		out.Notes = append(out.Notes, "The code did not respond to the interrupt and was killed.")
	} else {
		out.Mistakes = []dataflow.Mistake{{At: end.Pos, Text: short(end.Message)}}
	}
	if s.o.Simulated != nil { // the caller restores the state by replaying its inputs
		out.Exited = true
		return out, nil
	}
	out.Restarted = true
	defs, lostVars, resetsFileVars := s.restorable()
	a, err := s.start()
	if err != nil {
		return nil, err
	}
	if len(a.Mistakes) > 0 {
		return nil, errors.New("cannot restart the prompt: " + a.Mistakes[0].String())
	}
	note := "Your declarations were restored."
	if len(defs) == 0 {
		note = ""
	}
	if len(lostVars) > 0 {
		note += " Variables lost: " + strings.Join(lostVars, ", ") + "."
	}
	if resetsFileVars {
		note += " The variables in " + filepath.Base(s.o.Files[0].Name) + " were reset to their initial values."
	}
	if s.o.Cluster == "" {
		note += " The variable c is now a new cluster with no modules."
	}
	out.Notes = append(append(out.Notes, strings.TrimSpace(note)), a.Notes...)
	return out, nil
}

// Close ends the session.
func (s *Session) Close() error {
	if s.run != nil {
		s.run.Kill()
		s.run.Wait()
	}
	return s.box.Close()
}
