package interp

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
)

// Panic is a panic of the program, told to the one who wrote it.
type Panic struct {
	File      string
	Line, Col int
	Message   string

	// Stack are the program's functions that were running, the innermost first.
	Stack []string
	// Value is what the program panicked with; for a failure of the language it is an error.
	Value any
}

// At is where it is, file:line:col, or empty when that is not known.
func (p *Panic) At() string {
	if p.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Col)
}

// Error is the position and the message.
func (p *Panic) Error() string {
	if p.File == "" {
		return p.Message
	}
	return p.At() + ": " + p.Message
}

// Unwrap gives the error that the program panicked with, if it was one.
func (p *Panic) Unwrap() error {
	err, _ := p.Value.(error)
	return err
}

// Explain makes a Panic of what recover returned after a call into the program. It must be
// called before the program runs on, as it asks where the program is.
func (p *Program) Explain(recovered any) *Panic {
	if e, ok := recovered.(*Panic); ok {
		return e
	}
	return p.explain(p.linked.Host.Caught(recovered))
}

func (p *Program) explain(t *host.Thrown) *Panic {
	out := &Panic{Message: p.sentence(t), Value: t.Value}
	pos := p.checked.unit.Mark(t.Mark - p.before)
	for _, name := range p.trace.take() {
		pl, ok := p.checked.unit.Places[name]
		if !ok {
			continue
		}
		if len(out.Stack) == 0 && pos.IsValid() && (pos < pl.Pos || pos > pl.End) {
			pos = pl.Pos // another goroutine has moved the mark since
		}
		if n := len(out.Stack); n == 0 || out.Stack[n-1] != pl.Name {
			out.Stack = append(out.Stack, pl.Name)
		}
	}
	at := p.checked.fset.Position(pos)
	if !pos.IsValid() {
		at = p.position(t.Mark)
	}
	out.File, out.Line, out.Col = at.Filename, at.Line, at.Column
	return out
}

// crash is what the host calls for a panic in a goroutine of the program.
func (p *Program) crash(f func(*Panic)) func(*host.Thrown) {
	return func(t *host.Thrown) {
		e := p.explain(t)
		if f != nil {
			f(e)
		}
		panic(e)
	}
}

// writtenTypes gives types the names that a program can write.
var writtenTypes = strings.NewReplacer("value.SetLit", "Set", "value.Record", "Record", "uuid.UUID", "UUIDValue",
	"interface {}", "any", "main.", "")

var failures = []rewrite{
	rw(`runtime error: index out of range \[(\d+)\] with length 0`, "index $1 is out of range: the length is 0"),
	rw(`runtime error: index out of range \[(-\d+)\]`, "index $1 is out of range: an index cannot be negative"),
	rw(`runtime error: index out of range`, "index out of range"),
	rw(`runtime error: slice bounds out of range \[:(\d+)\] with (?:capacity|length) (\d+)`,
		"slice bounds out of range: the end index is $1, but the maximum is $2"),
	rw(`runtime error: slice bounds out of range \[(\d+):(\d+)\]`, "slice bounds out of range: the start index $1 is "+
		"greater than the end index $2"),
	rw(`runtime error: slice bounds out of range.*`, "slice bounds out of range"),
	rw(`runtime error: invalid memory address or nil pointer dereference`,
		"nil pointer dereference: a pointer, interface or function is nil"),
	rw(`runtime error: integer divide by zero`, "integer division by zero"),
	rw(`assignment to entry in nil map`,
		"assignment to entry in nil map; create the map first, with make or a map literal"),
	rw(`interface conversion: .+ is nil, not (.+)|interface conversion: interface is nil, not (.+)`,
		"type assertion failed: the value is nil, not $1$2; to check the type first, use v, ok := x.($1$2)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is (?:main\.)?(.+), not .+ \(types from different scopes\)`,
		"type assertion failed: the value has a different type that is also named $1. Either that type was declared in "+
			"another scope, or you added methods to the type after you created the value. Create the value again"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is int64, not int$`,
		"type assertion failed: the value is int64, not int; a Long is an int64 in Go, so use x.(int64)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is map\[interface \{\}\]interface \{\}, not (.+)`,
		"type assertion failed: the value is map[any]any, not $1; a Map is a map[any]any in Go, so use x.(map[any]any)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is \[\]interface \{\}, not (.+)`,
		"type assertion failed: the value is []any, not $1; a List is a []any in Go, so use x.([]any)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is \*value\.Record, not (.+)`,
		"type assertion failed: the value is *Record, not $1; a record in an any is a *Record, so give the parameter "+
			"the struct's type, or use x.(*Record).As(&v)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is value\.SetLit, not (.+)`,
		"type assertion failed: the value is Set, not $1; a Set is a slice with a type of its own, so use x.(Set)"),
	rw(`interface conversion: (?:interface \{\}|[\w.]+) is (.+), not (.+)`,
		"type assertion failed: the value is $1, not $2; to check the type first, use v, ok := x.($2)"),
	rw(`interface conversion: (.+) is not (\S+): missing method (\w+)`, "type assertion failed: $1 does not implement "+
		"$2 (missing method $3)"),
	rw(`send on closed channel`, "send on closed channel"),
	rw(`close of closed channel`, "close of closed channel"),
	rw(`close of nil channel`, "close of nil channel"),
	rw(`runtime error: makeslice: len out of range`, "the length passed to make is negative or too large"),
	rw(`runtime error: hash of unhashable type (.+)`, "a value of type $1 cannot be used as a map key"),
	rw(`runtime error: comparing uncomparable type (.+)`, "values of type $1 cannot be compared"),
}

var indexed = regexp.MustCompile(`^runtime error: index out of range \[(\d+)\] with length (\d+)$`)

// sentence tells what happened.
func (p *Program) sentence(t *host.Thrown) string {
	if !t.Runtime {
		if err, ok := t.Value.(error); ok {
			return err.Error()
		}
		return "panic: " + fmt.Sprint(t.Value)
	}
	text := t.Error()
	if m := indexed.FindStringSubmatch(text); m != nil && m[2] != "0" {
		return fmt.Sprintf("index %s is out of range: the length is %s, and indexes start at 0", m[1], m[2])
	}
	for _, r := range failures {
		if r.match().MatchString(text) {
			return writtenTypes.Replace(r.match().ReplaceAllString(text, r.text))
		}
	}
	return strings.TrimPrefix(text, "runtime error: ")
}
