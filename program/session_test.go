package program_test

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// prompt wraps a session and formats its answers as text.
type prompt struct {
	t *testing.T
	s *program.Session
	bytes.Buffer
	onOutput func() // if set, called on the next output
}

func (p *prompt) Write(b []byte) (int, error) {
	if p.onOutput != nil {
		p.onOutput()
		p.onOutput = nil
	}
	return p.Buffer.Write(b)
}

func newPrompt(t *testing.T, grace time.Duration, files ...exercises.File) *prompt {
	p := &prompt{t: t}
	s, a, err := program.NewSession(t.Context(), program.SessionOptions{
		Stdout: p, Stderr: p, Files: files, Grace: grace,
		Show: func(v program.Shown) {
			x, err := value.Decode(v.Value)
			if err != nil {
				fmt.Fprintln(p, v.Text)
				return
			}
			fmt.Fprintln(p, value.String(x))
		},
	})
	if err != nil || len(a.Mistakes) > 0 {
		t.Fatal(err, a)
	}
	p.s = s
	t.Cleanup(func() { s.Close() })
	return p
}

// run runs text as REPL input, with the given timeout. It returns the output, followed by any error messages and notes.
func (p *prompt) run(text string, timeout time.Duration) string {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), timeout)
	defer cancel()
	return p.runContext(ctx, text)
}

func (p *prompt) runContext(ctx context.Context, text string) string {
	p.t.Helper()
	p.Reset()
	a, err := p.s.Run(ctx, text)
	if err != nil {
		p.t.Fatalf("%s: %v", text, err)
	}
	for _, m := range a.Mistakes {
		fmt.Fprintln(p, m)
	}
	for _, n := range a.Notes {
		fmt.Fprintln(p, n)
	}
	return p.String()
}

// runAndInterrupt runs code at the REPL, and interrupts it shortly after it first prints. The delay lets the code get
// past its print statement.
func (p *prompt) runAndInterrupt(text string) string {
	p.t.Helper()
	ctx, stop := context.WithCancel(p.t.Context())
	defer stop()
	p.onOutput = func() { time.AfterFunc(300*time.Millisecond, stop) }
	return p.runContext(ctx, text)
}

func (p *prompt) expect(text, want string) {
	p.t.Helper()
	if got := p.run(text, time.Minute); strings.TrimSpace(got) != want {
		p.t.Errorf("%s gives %q, want %q", text, got, want)
	}
}

// TestSessionGoesOnAfterAnEndlessLoop checks that an endless loop can be interrupted. All variables remain usable,
// including ctx.
func TestSessionGoesOnAfterAnEndlessLoop(t *testing.T) {
	t.Parallel()
	p := newPrompt(t, time.Minute)
	p.expect("x := 1", "")
	for _, endless := range []string{
		"for {\n\tx++\n}",
		"func forever() { for { func() { defer func() { recover() }(); x++ }() } }\nforever()",
		"<-ctx.Done()",
		strings.Repeat("x++\n", 5000),
		"func fib(n int) int { if n < 2 { return n }; return fib(n-1) + fib(n-2) }\nfib(90)",
	} {
		if got := p.run(endless, 100*time.Millisecond); strings.Contains(got, "lost") || strings.Contains(got, "Removed") ||
			strings.Contains(got, "restored") {
			t.Errorf("%s: %s", endless, got)
		}
		p.expect("x > 0 && ctx.Err() == nil", "true")
	}
}

// TestSessionBeginsAgain checks that a REPL session restarts if the running code ignores an interrupt. Go variables are
// lost, but other declarations, such as types and functions, are restored.
func TestSessionBeginsAgain(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	p := newPrompt(t, 50*time.Millisecond, exercises.File{Name: "own.go", Text: []byte(
		"package main\n\nvar start = 5\n\nfunc Twice(n int) int { return 2 * n }\n")})
	p.expect("start++\nTwice(start)", "12")
	p.expect("type T struct{ N int }\nfunc (t T) Next() T { return T{t.N + 1} }\nx := T{3}", "")
	p.expect(`fn := RamaFn("fn", In("*x"), Emit(ops.Inc("*x")))`, "")
	p.expect("func usesX() T { return x.Next() }\nx.Next()", "T{n: 4}")
	got := p.runAndInterrupt("fmt.Println(\"begun\"); time.Sleep(time.Hour)")
	for _, want := range []string{"was killed", "Variables lost: x", "variables in own.go", "usesX: "} {
		if !strings.Contains(got, want) {
			t.Errorf("after the end it says %q, without %q", got, want)
		}
	}
	p.expect("T{1}.Next()", "T{n: 2}")
	p.expect("Twice(start)", "10")
	p.expect("fn.Invoke(1)", "2")
	if got := p.run("go func() { panic(\"in the background\") }()\ntime.Sleep(time.Minute)", time.Minute); !strings.Contains(got,
		"in the background") {
		t.Errorf("a panic in a goroutine gives %q", got)
	}
	p.expect("T{1}.Next()", "T{n: 2}")
	if got := p.run("func down(n int) int { return down(n+1) + 1 }\ndown(0)", time.Minute); !strings.Contains(got, "stack overflow") {
		t.Errorf("an endless recursion gives %q", got)
	}
	p.expect("T{1}.Next()", "T{n: 2}")
}

// TestSessionSteps checks the journal that a REPL session provides to the stepper. The journal must cover the last REPL
// input that ran dataflow code. It must also include the state from before that input.
func TestSessionSteps(t *testing.T) {
	file := exercises.File{Name: "own.go", Text: []byte(`package main

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Words = Module("Words", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*words", Random)
	s := topologies.Stream("count")
	s.DeclarePState("$$counts", MapSchema(String, Long))
	s.Source("*words", "*word", HashPartition("*word"), LocalTransform("$$counts", Key("*word"), NilToVal(0), Term(ops.Inc)))
})
`)}
	p := newPrompt(t, time.Minute, file)
	steps := func(text, source string, kinds ...journal.Kind) *program.Steps {
		t.Helper()
		s, err := p.s.Steps()
		if err != nil {
			t.Fatal(err)
		}
		var got []journal.Kind
		for i, e := range s.Entries {
			if e.ID != int64(i+1) || e.Event > e.ID || e.Cause > e.ID {
				t.Errorf("entry %d is %+v", i+1, e)
			}
			if slices.Contains(kinds, e.Kind) {
				got = append(got, e.Kind)
			}
		}
		if s.Text != text || s.Source.Name != source || !slices.Equal(got, kinds) {
			t.Errorf("got %q in %q: %v, want %q in %q: %v", s.Text, s.Source.Name, got, text, source, kinds)
		}
		return s
	}
	steps("", "")
	p.expect("c.Launch(ctx, Words, Launch{Tasks: 4})", "")
	steps("c.Launch(ctx, Words, Launch{Tasks: 4})", "", journal.Launch)
	p.expect(`c.Depot("Words", "*words").Append(ctx, "a")`, "{}")
	secondAppend := `words := c.Depot("Words", "*words"); words.Append(ctx, "a")`
	p.expect(secondAppend, "{}")
	p.expect(`c.PState("Words", "$$counts").SelectOne(ctx, Key("a"))`, "2")
	s := steps(secondAppend, "own.go", journal.Append, journal.Write, journal.Select)
	stateAfter := func(es []*journal.Entry) (out string) {
		m := journal.At(es, len(es)).Modules["Words"]
		for _, v := range m.PStates["$$counts"].Tasks {
			out += value.String(v)
		}
		for _, rs := range m.Depots["*words"].Records {
			out += fmt.Sprint(" ", len(rs))
		}
		return out
	}
	if got := stateAfter(s.Before); !strings.HasPrefix(got, `{"a": 1}`) {
		t.Errorf("it began with %s", got)
	}
	if got := stateAfter(append(s.Before, s.Entries...)); !strings.HasPrefix(got, `{"a": 2}`) {
		t.Errorf("it ended with %s", got)
	}
	p.expect(`Run(ops.Plus(1, 2).Out("*v"))`, "")
	steps(`Run(ops.Plus(1, 2).Out("*v"))`, "typed-5", journal.Run, journal.Bind)
}

// TestSessionReopens checks that reloading a file updates its declarations and keeps the session's variables. A file
// with errors must leave the session unchanged.
func TestSessionReopens(t *testing.T) {
	file := func(by string) exercises.File {
		return exercises.File{Name: "own.go", Text: []byte("package main\n\nfunc By() int { return " + by + " }\n")}
	}
	p := newPrompt(t, 50*time.Millisecond, file("2"))
	p.expect("x := By()\nx", "2")
	a, err := p.s.Reopen(t.Context(), []exercises.File{file("3")})
	if err != nil || !reflect.DeepEqual(*a, program.Answer{Changed: []string{"By"}, C: &program.ClusterKind{InProcess: true}}) {
		t.Fatal(a, err)
	}
	p.expect("x + By()", "5")
	if a, err = p.s.Reopen(t.Context(), []exercises.File{file("no")}); err != nil || len(a.Mistakes) != 1 {
		t.Fatal(a, err)
	}
	p.run("time.Sleep(time.Hour)", 50*time.Millisecond)
	p.expect("By()", "3")
}

func TestSessionRecognizesClojure(t *testing.T) {
	p := newPrompt(t, time.Minute)
	for text, want := range map[string]string{
		`(local-select> (keypath *k) $$p :> *v)`:              "names 'local-select>'",
		`[(keypath "a") ALL]`:                                 "names 'keypath'",
		"; it's a module\n(defmodule M [setup topologies]\n)": "names 'defmodule'",
		`(+ 1 2)`:             "names '+'",
		`(|hash *k)`:          "names '|hash'",
		`(use 'com.rpl.rama)`: "ramaworkshop names",
		`(my-op *x :> *y)`:    "ramaworkshop names",
	} {
		if got := p.run(text, time.Minute); !strings.Contains(got, want) {
			t.Errorf("%s gives %q, want %q", text, got, want)
		}
	}
	p.expect("count, n := 2, 3", "")
	p.expect("(count *n)", "6")
	for _, text := range []string{"(count + )", "(n 1)", "[]int{1 2}"} {
		if got := p.run(text, time.Minute); got == "" || strings.Contains(got, "Clojure") {
			t.Errorf("%s gives %q, want a Go error", text, got)
		}
	}
}
