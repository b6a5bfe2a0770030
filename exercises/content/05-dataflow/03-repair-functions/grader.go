//go:build exercise

package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// mistake is what is wrong with a function, and where.
type mistake struct{ code, why, at string }

// call is one call of a function, and what came of it.
type call struct {
	args    []any
	got     any
	err     error
	printed string
	want    any
	span    grade.Span
}

// function is one of the three.
type function struct {
	name   string
	define func() *Fn
	calls  []call
	// known recognises a mistake by what came of the calls.
	known func(f function) mistake
}

func Grade(t *grade.T) {
	n := int(t.Seed())
	for _, f := range []function{
		{"Area", Area, []call{
			{args: L{3, 4}, want: 12}, {args: L{n, n + 2}, want: n * (n + 2)}, {args: L{7, 0}, want: 0},
			{args: L{-2, 5}, want: -10}, {args: L{2.5, 0.5}, want: 1.25},
		}, areaMistake},
		{"Price", Price, []call{{args: L{true}, want: 8}, {args: L{false}, want: 12}, {args: L{nil}, want: 12}}, priceMistake},
		{"Greeting", Greeting, []call{{args: L{"Ada"}, want: "Hello, Ada"}, {args: L{"Bob"}, want: "Hello, Bob"}},
			greetingMistake},
	} {
		fn, m := define(f)
		if fn != nil {
			callAll(t, fn, &f)
			m = f.mistake()
		}
		t.Check(f.name, func(k *grade.C) {
			if m.code == "" {
				return
			}
			c := f.failing()
			k.During(c.span)
			k.FailAt(m.at, 0, m.code, "%s", m.why)
			if fn != nil && c.err == nil {
				k.Equal(c.got, c.want, "")
			}
		})
	}
}

// define defines a function, or says why it is none.
func define(f function) (fn *Fn, m mistake) {
	defer func() {
		if r := recover(); r != nil {
			err, ok := r.(error)
			if !ok {
				err = fmt.Errorf("%v", r)
			}
			m = refused(f.name, err)
		}
	}()
	if fn = f.define(); fn == nil {
		return nil, mistake{code: "no-function", why: f.name + " returns nil. It must return the function that RamaFn " +
			"defines."}
	}
	return fn, mistake{}
}

// refused explains why a body is no function.
func refused(name string, err error) mistake {
	var de *DefinitionError
	var ue *UnboundVarError
	switch {
	case errors.As(err, &ue):
		return mistake{"not-bound-there", name + " was rejected: " + ue.Error(), ue.At}
	case !errors.As(err, &de):
		return mistake{"panic", name + " could not be defined: " + err.Error(), ""}
	case grade.HasCode(err, "never-emits"):
		return mistake{"never-emits", name + " never emits, so its caller would never get a result.", de.At}
	case grade.HasCode(err, "emits-twice"):
		return mistake{"emits-twice", "One branch of " + name + " emits twice. A function must emit exactly once.", de.At}
	case grade.HasCode(err, "statement-after-emit"):
		return mistake{"works-after-emit", name + " has a statement after its emit. The emit must be a function's last " +
			"action.", de.At}
	}
	return mistake{"refused", name + " was rejected: " + de.Reason, de.At}
}

// callAll calls a function in a module, whose journal tells what it prints.
func callAll(t *grade.T, fn *Fn, f *function) {
	m := Module("Calls", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*calls", Random)
		s := topologies.Stream("calls")
		args := []any{LocalSelect("*args", Nth(0)), LocalSelect("*args", Nth(1))}
		s.Source("*calls", "*args",
			fn.Call(args[:len(f.calls[0].args)]...).Out("*emitted"),
			AckReturn(L{"*emitted"}),
		)
	})
	c := t.Cluster()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.NoError(f.name+" can be called in a module", err)
	}
	for i := range f.calls {
		one := &f.calls[i]
		before := len(t.Printed())
		var acks map[string]any
		var err error
		one.span = t.Span(func() { acks, err = c.Depot("Calls", "*calls").Append(t.Context(), one.args) })
		if one.printed = strings.TrimSpace(t.Printed()[before:]); err != nil {
			one.err = err
			continue
		}
		one.got = acks["calls"].([]any)[0]
	}
}

// failing returns the first call that failed or had a wrong result, or else the first call.
func (f function) failing() call {
	i := slices.IndexFunc(f.calls, func(c call) bool { return c.err != nil || !Equal(c.got, c.want) })
	return f.calls[max(0, i)]
}

// right reports whether all calls emitted what they should.
func (f function) right() bool {
	for _, c := range f.calls {
		if c.err != nil || !Equal(c.got, c.want) {
			return false
		}
	}
	return true
}

// emits reports whether the calls emit what g returns for them.
func (f function) emits(g func(c call) any) bool {
	for _, c := range f.calls {
		if c.err != nil || !Equal(c.got, g(c)) {
			return false
		}
	}
	return true
}

// mistake says what is wrong with a function that could be defined.
func (f function) mistake() mistake {
	if m := f.known(f); m.code != "" {
		return m
	}
	for _, c := range f.calls {
		switch {
		case grade.HasCode(c.err, "missing-emit"):
			return mistake{"a-way-without", fmt.Sprintf("For the arguments %v, the function %s finishes without emitting. "+
				"This mistake could not be detected when the function was defined, so the call fails at run time. Every branch "+
				"of a function must end with an emit.",
				Value(c.args), f.name), placeOf(c.err)}
		case c.err != nil:
			return mistake{"call-fails", fmt.Sprintf("The call with the arguments %v failed: "+
				"%v", Value(c.args), c.err), placeOf(c.err)}
		case !Equal(c.got, c.want):
			return mistake{code: "other-value", why: fmt.Sprintf("For the arguments %v, %s emitted %v; expected "+
				"%v.", Value(c.args), f.name,
				shown(c.got), shown(c.want))}
		}
	}
	return mistake{}
}

// placeOf is where a call failed.
func placeOf(err error) string {
	var te *TopologyError
	if errors.As(err, &te) {
		return te.At
	}
	return ""
}

func areaMistake(f function) mistake {
	printed := f.calls[0].printed != ""
	isNil := f.emits(func(call) any { return nil })
	switch {
	case isNil && printed:
		return mistake{code: "emits-what-println-returns", why: "Area prints a line, but emits nil instead of the area."}
	case isNil:
		return mistake{code: "empty-emit", why: "The caller of Area gets nil instead of the area."}
	case f.emits(func(c call) any { return c.args[0] }):
		return mistake{code: "emits-a-parameter", why: "The caller of Area gets the width instead of the area."}
	case f.emits(func(c call) any { return sum(c.args) }):
		return mistake{code: "area-added", why: "Area emits the sum of the width and height instead of their product."}
	case f.emits(func(call) any { return "area" }):
		return mistake{code: "emits-a-text", why: `Area emits the string "area". A variable name needs its * prefix.`}
	}
	return mistake{}
}

func priceMistake(f function) mistake {
	switch {
	case f.emits(func(call) any { return 12 }):
		return mistake{code: "everyone-pays-12", why: "Price always emits 12, even for members."}
	case f.emits(func(c call) any { return fmt.Sprint(c.want) }):
		return mistake{code: "price-in-quotes", why: "Price emits a string instead of a number."}
	case f.emits(func(call) any { return 8 }):
		return mistake{code: "everyone-pays-8", why: "Price always emits 8, even for non-members."}
	case f.emits(func(c call) any { return 20 - c.want.(int) }):
		return mistake{code: "prices-turned", why: "The prices are swapped: your code charges members 12 and everyone " +
			`else 8. The price must be 8 when "*member" is true.`}
	}
	return mistake{}
}

func greetingMistake(f function) mistake {
	printed := ""
	for i, c := range f.calls {
		want := []string{"greeted Ada", "greeted Bob"}[i]
		if c.printed != want && printed == "" {
			printed = fmt.Sprintf("it printed %q instead of %q", c.printed, want)
		}
	}
	isNil := f.emits(func(call) any { return nil })
	switch {
	case isNil && f.calls[0].printed != "":
		return mistake{code: "emits-the-print", why: "Greeting prints a line, but emits nil instead of the greeting."}
	case f.right() && f.calls[0].printed == "":
		return mistake{code: "prints-nothing", why: "Greeting emits the correct string but prints nothing."}
	case f.emits(func(call) any { return "text" }):
		return mistake{code: "text-for-variable", why: `Greeting emits the string "text" for every name. ` +
			`A variable name needs its * prefix.`}
	case f.emits(func(c call) any { return c.args[0] }):
		return mistake{code: "emits-the-name", why: "Greeting emits only the name instead of the whole greeting."}
	case f.right() && strings.Contains(f.calls[0].printed, "name"):
		return mistake{code: "prints-the-word", why: "Greeting emits the correct string, but " + printed + "."}
	case f.right() && printed != "":
		return mistake{code: "prints-something-else", why: "Greeting emits the correct string, but " + printed + "."}
	}
	return mistake{}
}

// sum adds two numbers of the same type.
func sum(vs []any) any {
	if x, ok := vs[0].(float64); ok {
		return x + vs[1].(float64)
	}
	return vs[0].(int) + vs[1].(int)
}
