package program

import (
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
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// SessionOptions say what a prompt begins with.
type SessionOptions struct {
	// Stdout and Stderr take what is printed, while it runs.
	Stdout, Stderr io.Writer
	// Files are those of a package whose declarations are there.
	Files []exercises.File
	// Cluster is the address that c is open at; "" makes a cluster of the session's own.
	Cluster string
	// Show takes the values of expressions, as they come.
	Show func(Shown)
	// Grace is how long a piece may take to end when it is to stop; 0 means a second.
	Grace time.Duration
}

// Session is a child process that runs what is typed at a prompt, and keeps what that defines.
type Session struct {
	o    SessionOptions
	ctx  context.Context
	box  *sandbox.Sandbox
	run  *sandbox.Run
	kept map[int]interp.Definition // as the child has told of them
	late []sandbox.Frame           // what was printed while a name was completed
	n    int
	runs string            // what the child calls that which runs
	said map[string]string // what was typed, by its name in positions
}

// Answer is what came of a text.
type Answer struct {
	Mistakes []dataflow.Mistake
	// Warnings are what looks like a slip.
	Warnings []dataflow.Mistake
	// Notes are what else is to be known: what is gone, above all.
	Notes []string
	// Changed and Removed are names that files declare anew, or no more.
	Changed, Removed []string
}

// sessionLimit is how long a session may last: the sandbox wants a limit.
const sessionLimit = 10 * 365 * 24 * time.Hour

// NewSession starts one, which ends with the context. What is wrong with the files is in the answer, and there is no
// session then.
func NewSession(ctx context.Context, o SessionOptions) (*Session, *Answer, error) {
	if o.Grace == 0 {
		o.Grace = time.Second
	}
	s := &Session{o: o, ctx: ctx, said: map[string]string{}, box: &sandbox.Sandbox{MemoryMB: sessionMB, OutputKB: 1 << 40}}
	a, err := s.start()
	if err != nil || len(a.Mistakes) > 0 {
		s.Close()
		return nil, a, err
	}
	return s, a, nil
}

// sessionMB is how much memory a session may take: it keeps all that it has run.
const sessionMB = 2 * memoryMB

// start starts a child that has what was defined until now.
func (s *Session) start() (*Answer, error) {
	ds, _, _ := s.keeps()
	req, err := json.Marshal(sessionRequest{s.o.Files, s.o.Cluster, ds})
	if err != nil {
		return nil, err
	}
	s.run, err = s.box.Start(s.ctx, sandbox.Work{Job: "session", Data: req, Deadline: sessionLimit})
	if err != nil {
		return nil, err
	}
	return s.answer(s.ctx)
}

// Run runs a text. When ctx ends, so does what runs, and the session goes on.
func (s *Session) Run(ctx context.Context, text string) (*Answer, error) {
	if !utf8.ValidString(text) {
		return &Answer{Mistakes: []dataflow.Mistake{{Text: "the input is not valid UTF-8; Go source code must be " +
			"UTF-8"}}}, nil
	}
	s.n++
	name := fmt.Sprintf("typed-%d", s.n)
	s.said[name] = text
	return s.ask(ctx, name, frameTyped, typedText{name, text})
}

// Typed is what was typed, by what positions call it.
func (s *Session) Typed(name string) (text string, ok bool) {
	text, ok = s.said[name]
	return text, ok
}

// Reopen takes the files of the session as they are now. With mistakes everything is as before.
func (s *Session) Reopen(ctx context.Context, files []exercises.File) (*Answer, error) {
	a, err := s.ask(ctx, filesRun, frameReopen, files)
	if err == nil && len(a.Mistakes) == 0 {
		s.o.Files = files
	}
	return a, err
}

// filesRun is what the child calls files that it reads anew.
const filesRun = "files"

// ask has the child run something that it knows by a name.
func (s *Session) ask(ctx context.Context, name string, kind byte, what any) (*Answer, error) {
	b, err := json.Marshal(what)
	if err != nil {
		return nil, err
	}
	s.runs = name
	if err := s.run.Send(kind, b); err != nil { // it has ended in between, by a goroutine that panicked
		return s.again(s.run.Wait())
	}
	return s.answer(ctx)
}

// Complete lists what can stand in the place of the name that ends at a place in a text, from its beginning. It may be
// called while nothing runs.
func (s *Session) Complete(text string, at int) (from int, list []interp.Candidate) {
	b, err := json.Marshal(begunText{text, at})
	if err != nil || s.run.Send(frameComplete, b) != nil {
		return at, nil // the next text tells that the child has ended
	}
	for f := range s.run.Frames() {
		if f.Kind == frameCompleted {
			c, err := decode[completed](f.Data)
			if err != nil {
				return at, nil
			}
			return c.From, c.List
		}
		s.late = append(s.late, f)
	}
	return at, nil
}

// print passes on what a program prints.
func (s *Session) print(f sandbox.Frame) {
	switch f.Kind {
	case sandbox.Stdout:
		s.o.Stdout.Write(f.Data)
	case sandbox.Stderr:
		s.o.Stderr.Write(f.Data)
	}
}

// answer passes on what the child says, up to its answer.
func (s *Session) answer(ctx context.Context) (*Answer, error) {
	for _, f := range s.late {
		s.print(f)
	}
	s.late = nil
	stop := ctx.Done()
	var late <-chan time.Time
	for {
		select {
		case <-stop:
			stop, late = nil, time.After(s.o.Grace)
			_ = s.run.Send(frameStop, []byte(s.runs)) // if it cannot hear that, it is ended
		case <-late:
			late = nil
			s.run.Kill()
		case f, ok := <-s.run.Frames():
			if !ok {
				return s.again(s.run.Wait())
			}
			switch f.Kind {
			case sandbox.Stdout, sandbox.Stderr:
				s.print(f)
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
					s.take(r.Changes)
				}
				return &Answer{r.Mistakes, r.Warnings, r.Notes, r.Changed, r.Removed}, nil
			}
		}
	}
}

// take notes what the child declares.
func (s *Session) take(c *sessionChanges) {
	if c.All {
		s.kept = map[int]interp.Definition{}
	}
	for _, n := range c.Gone {
		delete(s.kept, n)
	}
	for _, d := range c.New {
		s.kept[d.N] = d
	}
}

// keeps are what another child can have of what was typed, in order, and the variables that it cannot have. changeable
// says that the files declare some, too.
func (s *Session) keeps() (ds []interp.Definition, variables []string, changeable bool) {
	for _, n := range slices.Sorted(maps.Keys(s.kept)) {
		switch d := s.kept[n]; {
		case d.Opened:
			changeable = changeable || d.Value
		case !d.Value:
			ds = append(ds, d)
		default:
			variables = append(variables, d.Names...)
		}
	}
	return ds, slices.DeleteFunc(variables, func(v string) bool { return v == "ctx" || v == "c" }), changeable
}

// again starts anew when a child has ended, and says what is gone.
func (s *Session) again(end sandbox.Outcome) (*Answer, error) {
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
	ds, variables, changeable := s.keeps()
	a, err := s.start()
	if err != nil {
		return nil, err
	}
	if len(a.Mistakes) > 0 {
		return nil, errors.New("cannot restart the prompt: " + a.Mistakes[0].String())
	}
	note := "Your declarations were restored."
	if len(ds) == 0 {
		note = ""
	}
	if len(variables) > 0 {
		note += " Variables lost: " + strings.Join(variables, ", ") + "."
	}
	if changeable {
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

// Whole reports whether a text can run as it is; otherwise it goes on in the next line.
func Whole(text string) bool { return interp.Whole(text) }
