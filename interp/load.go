package interp

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"reflect"
	"slices"
	"testing/fstest"

	yaegi "github.com/traefik/yaegi/interp"

	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/fast"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/link"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/log"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/slog"
)

// LoadOptions are the surroundings of a program that runs.
type LoadOptions struct {
	// Stdout gets what the program prints; nil throws it away.
	Stdout io.Writer
	// Stderr gets what print and println write; nil throws it away.
	Stderr io.Writer
	// Mark receives the number of the running statement, which Checked.Places understands; it
	// may lie in memory that another process reads. Nil means memory of the program's own.
	Mark *int64
	// Crash is told of a panic in one of the program's goroutines. It must not return. Nil
	// panics again.
	Crash func(*Panic)
	// Loaded is told of a program before it runs; nil for nobody.
	Loaded func(*Program)

	slow bool // run every function on yaegi; tests compare the fast path with it
}

// Program is a program that has been evaluated: its package variables have their values.
type Program struct {
	checked *Checked
	linked  *link.Linked
	interp  *yaegi.Interpreter
	fast    map[string]reflect.Value // the functions that run as closures instead of on yaegi
	trace   *traces
	lines   *golines.Recorder
	session *Session // nil for a program of its own
	before  int64    // how many marks the programs before it have
}

// Load evaluates a checked program. What the program does, it does to the process: only a child
// process should call it. The error is a *Panic when the program panics while its package
// variables get their values, or else a Problem.
func (c *Checked) Load(o LoadOptions) (*Program, error) { return c.load(o, nil) }

func (c *Checked) load(o LoadOptions, s *Session) (*Program, error) {
	p := &Program{checked: c, trace: &traces{}, session: s}
	var cell *host.Cell
	if o.Mark != nil {
		cell = cellAt(o.Mark)
	} else {
		cell = newCell()
	}
	with := link.Options{Stdout: orDiscard(o.Stdout), Stderr: orDiscard(o.Stderr), Cell: cell, Crash: p.crash(o.Crash)}
	if s != nil {
		p.before = s.marked()
		with.Before, with.Stop, with.Kept = p.before, s.stop, &s.kept
		s.mark(c)
	}
	if c.funcs != nil {
		p.lines = &golines.Recorder{}
		with.Func, with.Lines = c.funcs.note, p.lines
	}
	l, err := link.Link(c.unit, with)
	if err != nil {
		return nil, c.failed(err)
	}
	p.linked = l
	l.Host.Begin = p.trace.reset
	p.resetLoggers()
	if err := p.evaluate(o.slow); err != nil {
		return nil, c.failed(err)
	}
	if o.Loaded != nil {
		o.Loaded(p)
	}
	if err := p.start(); err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Program) resetLoggers() {
	h := p.linked.Host
	log.Serve(log.Program{Stdout: h.Stdout, Place: p.place, Exit: h.Exit, Panic: h.Panic})
	slog.Reset()
}

// Lines returns the recorder of the program's statements. It is nil without CheckOptions.FuncSources.
func (p *Program) Lines() *golines.Recorder { return p.lines }

// CanRestart reports whether all goroutines of the program have ended.
func (p *Program) CanRestart() bool { return p.linked.Host.Alone() }

// Restart initializes the package variables again, which is much faster than loading the program again.
func (p *Program) Restart() error {
	for _, v := range p.linked.Globals {
		v.Elem().SetZero()
	}
	p.resetLoggers()
	return p.start()
}

// place is the file and line of the statement that runs.
func (p *Program) place() (string, int) {
	at := p.position(p.linked.Host.Mark())
	return at.Filename, at.Line
}

// position is that of the statement with a mark, which may be one of an earlier program of the session.
func (p *Program) position(mark int64) token.Position {
	if mark <= p.before && p.session != nil {
		return p.session.position(mark)
	}
	return p.checked.fset.Position(p.checked.unit.Mark(mark - p.before))
}

func (c *Checked) failed(err error) Problem {
	if u, ok := errors.AsType[made.Unsupported](err); ok {
		return Problem{File: c.own, Line: 1, Col: 1, Kind: Failed, Message: u.Error()}
	}
	return Problem{File: c.own, Line: 1, Col: 1, Kind: Failed, Message: failedSentence(err.Error())}
}

func orDiscard(w io.Writer) io.Writer {
	if w == nil {
		return io.Discard
	}
	return w
}

// evaluate compiles the lowered text: to closures where package fast supports a function, and
// otherwise with yaegi. The text declares functions and nothing else, so nothing of the program runs yet.
func (p *Program) evaluate(slow bool) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	p.interp = yaegi.New(yaegi.Options{
		Stdin: bytes.NewReader(nil), Stdout: io.Discard, Stderr: p.trace,
		SourcecodeFilesystem: fstest.MapFS{}, Env: []string{}, Args: []string{},
	})
	text := p.checked.unit.Source
	file, err := parser.ParseFile(p.interp.FileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	if !slow {
		p.fast = fast.Extract(file, fast.Program{Values: p.linked.Values, Host: p.linked.Host, Unwind: p.trace.add})
		maps.Copy(p.linked.Values, p.fast)
	}
	if err := p.interp.Use(yaegi.Exports{"k/k": p.linked.Values}); err != nil {
		return err
	}
	prog, err := p.interp.CompileAST(file)
	if err != nil {
		return err
	}
	if _, err := p.interp.Execute(prog); err != nil {
		return err
	}
	trim(prog)
	return nil
}

// start gives the package variables their values.
func (p *Program) start() (err error) {
	start, ok := p.function("Start")
	if !ok {
		return p.checked.failed(errors.New("the translated program has no Start function"))
	}
	defer func() {
		if r := recover(); r != nil {
			err = p.Explain(r)
		}
	}()
	start.Call(nil)
	return nil
}

// function is a function of the lowered text.
func (p *Program) function(name string) (reflect.Value, bool) {
	if v, ok := p.fast[name]; ok {
		return v, true
	}
	v, ok := p.interp.Symbols("main")["main"][name]
	return v, ok
}

// Lookup finds a function or variable of the program by its name. A variable is addressable.
func (p *Program) Lookup(name string) (reflect.Value, bool) {
	if i, ok := p.checked.unit.Vars[name]; ok {
		return p.linked.Globals[i].Elem(), true
	}
	if f, ok := p.checked.unit.Funcs[name]; ok {
		return p.function(f)
	}
	return reflect.Value{}, false
}

// Variables are the names of the program's package variables, in order.
func (p *Program) Variables() []string { return slices.Sorted(maps.Keys(p.checked.unit.Vars)) }

// Main is the function that runs the program: Main with a context, or main of package main.
func (p *Program) Main() (func(ctx context.Context) error, error) {
	if v, ok := p.Lookup("Main"); ok {
		if f, ok := v.Interface().(func(context.Context) error); ok {
			return f, nil
		}
	}
	if v, ok := p.Lookup("main"); ok && p.checked.pkg.Name() == "main" {
		if f, ok := v.Interface().(func()); ok {
			return func(context.Context) error { f(); return nil }, nil
		}
	}
	return nil, Problem{File: p.checked.own, Line: 1, Col: 1, Kind: Missing,
		Message: "nothing to run: add func Main(ctx context.Context) error"}
}
