package link

import (
	"fmt"
	"go/constant"
	"go/types"
	"io"
	"reflect"

	"github.com/ramaworkshop/ramaworkshop/internal/golines"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/host"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/lower"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/made"
	"github.com/ramaworkshop/ramaworkshop/interp/internal/symbols"
)

// Options are where a program writes, and who is told what becomes of it.
type Options struct {
	Stdout, Stderr io.Writer
	Cell           *host.Cell
	Crash          func(*host.Thrown)
	// Before is how many statements earlier programs have that run on in this process: the marks of this one follow
	// theirs.
	Before int64
	// Stop ends the program when it is not 0; nil for one that cannot be stopped.
	Stop *host.Cell
	// Kept are the types and variables that this program has in common with earlier ones; nil for none.
	Kept *Kept
	// Func receives the function values that lower.Config.Func asks for. It is nil if that is nil.
	Func func(number int, fn any)
	// Lines receives the reports of the unit's probes. It is nil if Func is.
	Lines *golines.Recorder
}

// Linked is a program's surroundings.
type Linked struct {
	// Values are what the text of the program can name.
	Values map[string]reflect.Value
	// Globals are pointers to the program's package variables.
	Globals []reflect.Value
	Host    *host.Host
}

type linker struct {
	*builder
	unit *lower.Unit
	vals map[string]reflect.Value
	host *host.Host

	interfaces map[reflect.Type][]host.Interface
}

// Link prepares everything that a lowered program names.
func Link(u *lower.Unit, o Options) (*Linked, error) {
	if err := made.Fits(); err != nil {
		return nil, err
	}
	l := &linker{builder: newBuilder(u), unit: u, vals: map[string]reflect.Value{},
		interfaces: map[reflect.Type][]host.Interface{}}
	l.kept = o.Kept
	p := host.Program{HasMethod: l.hasMethod, Interfaces: l.interfaces}
	for i, t := range u.Types {
		r := l.rtype(t)
		p.Types = append(p.Types, r)
		l.vals[fmt.Sprintf("T%d", i)] = reflect.Zero(reflect.PointerTo(r))
	}
	for _, t := range u.Impls {
		p.Impls = append(p.Impls, l.impl(t))
	}
	p.Tables = l.receivers()
	l.host = host.New(p, o.Stdout, o.Stderr, o.Cell, o.Crash)
	globals := l.globals()
	l.consts()
	l.conversions()
	l.marks(o.Cell, o.Before)
	if o.Stop != nil {
		l.vals["Stop"] = reflect.ValueOf(o.Stop).Elem()
	}
	l.vals["Discarded"] = reflect.ValueOf(runenv.WarnOfDiscarded)
	l.vals["MissingKey"] = reflect.ValueOf(runenv.WarnOfMissingKey)
	if o.Func != nil {
		l.vals["NoteFunc"] = reflect.ValueOf(func(number int, fn any) any {
			o.Func(number, fn)
			return fn
		})
		watching := &host.Cell{}
		o.Lines.Probes, o.Lines.Active = u.Probes, &watching.N
		o.Lines.Alone = func() bool { return !u.HidesGoroutines && l.host.Alone() }
		l.vals["Watching"], l.vals["Resume"] = reflect.ValueOf(watching).Elem(), reflect.ValueOf(o.Lines.Resume)
		l.vals["Reached"], l.vals["Saw"] = reflect.ValueOf(o.Lines.Reached), reflect.ValueOf(o.Lines.Saw)
		l.vals["Unwinds"] = reflect.ValueOf(func(f *host.Frame, call int) { f.Unwind = o.Lines.Unwinder(call) })
		l.vals["ReturnsPath"] = reflect.ValueOf(runenv.NotePath)
	}
	l.functions()
	if err := l.syms(); err != nil {
		return nil, err
	}
	if l.err != nil {
		return nil, l.err
	}
	if err := l.methodsOfAll(); err != nil {
		return nil, err
	}
	l.keep(globals)
	return &Linked{Values: l.vals, Globals: globals, Host: l.host}, nil
}

func (l *linker) impl(t types.Type) host.Impl {
	var im host.Impl
	i := t.Underlying().(*types.Interface)
	for m := range i.Methods() {
		if m.Exported() {
			im.Methods = append(im.Methods, host.ImplMethod{Name: m.Name(), Type: l.rtype(m.Signature())})
		} else {
			im.Methods = append(im.Methods, host.ImplMethod{Name: "\x00" + m.Name(), Type: l.rtype(m.Signature())})
		}
	}
	return im
}

func (l *linker) globals() []reflect.Value {
	var out []reflect.Value
	for i, t := range l.unit.Globals {
		v := l.variable(i, l.rtype(t))
		out = append(out, v)
		l.vals[fmt.Sprintf("G%d", i)] = v
	}
	return out
}

func (l *linker) consts() {
	for i, c := range l.unit.Consts {
		l.vals[fmt.Sprintf("C%d", i)] = l.constant(c)
	}
}

func (l *linker) constant(c lower.Const) reflect.Value {
	v := reflect.New(l.rtype(c.Type)).Elem()
	if c.Val != nil {
		l.setConstant(v, c.Val)
	}
	return v
}

func (l *linker) setConstant(v reflect.Value, c constant.Value) {
	switch {
	case v.Kind() == reflect.Bool:
		v.SetBool(constant.BoolVal(c))
	case v.Kind() == reflect.String && c.Kind() == constant.String:
		v.SetString(constant.StringVal(c))
	case v.CanInt():
		i, _ := constant.Int64Val(constant.ToInt(c))
		v.SetInt(i)
	case v.CanUint():
		u, _ := constant.Uint64Val(constant.ToInt(c))
		v.SetUint(u)
	case v.Kind() == reflect.Float32:
		f, _ := constant.Float32Val(constant.ToFloat(c))
		v.SetFloat(float64(f))
	case v.Kind() == reflect.Float64:
		f, _ := constant.Float64Val(constant.ToFloat(c))
		v.SetFloat(f)
	case v.CanComplex():
		c = constant.ToComplex(c)
		re, _ := constant.Float64Val(constant.Real(c))
		im, _ := constant.Float64Val(constant.Imag(c))
		v.SetComplex(complex(re, im))
	}
}

func (l *linker) marks(cell *host.Cell, before int64) {
	l.vals["Pos"] = reflect.ValueOf(cell).Elem()
	for i := range l.unit.Marks {
		l.vals[fmt.Sprintf("P%d", i)] = reflect.ValueOf(host.Cell{N: before + int64(i+1)})
	}
}

func (l *linker) syms() error {
	for i, s := range l.unit.Syms {
		v := l.symbol(s)
		if !v.IsValid() {
			return fmt.Errorf("%s.%s is not available in the interpreter", s.Path, s.Name)
		}
		l.vals[fmt.Sprintf("F%d", i)] = v
	}
	return nil
}

func (l *linker) symbol(s lower.Sym) reflect.Value {
	if s.Path == "fmt" {
		if f := l.host.Fmt()[s.Name]; f != nil {
			return reflect.ValueOf(f)
		}
	}
	if s.Path == "encoding/json" {
		if f := l.host.JSON()[s.Name]; f != nil {
			return reflect.ValueOf(f)
		}
	}
	if s.Path == "errors" && s.Name == "As" {
		return reflect.ValueOf(l.host.ErrorAs)
	}
	if f := l.clock(s); f != nil {
		return reflect.ValueOf(f)
	}
	if p := symbols.Lookup(s.Path); p != nil {
		return p.Value(s.Name)
	}
	return reflect.Value{}
}

// conversions makes the functions that convert to compiled interfaces.
func (l *linker) conversions() {
	boolType := reflect.TypeFor[bool]()
	for i, t := range l.unit.Ifaces {
		it := l.rtype(t)
		l.vals[fmt.Sprintf("A%d", i)] = reflect.MakeFunc(
			reflect.FuncOf([]reflect.Type{anyRtype}, []reflect.Type{it, boolType}, false),
			func(in []reflect.Value) []reflect.Value {
				v, ok := l.host.Adapt(in[0].Interface(), it)
				return []reflect.Value{asInterface(v, it), reflect.ValueOf(ok)}
			})
		l.vals[fmt.Sprintf("W%d", i)] = reflect.MakeFunc(
			reflect.FuncOf([]reflect.Type{anyRtype}, []reflect.Type{it}, false),
			func(in []reflect.Value) []reflect.Value {
				v, ok := l.host.Adapt(in[0].Interface(), it)
				if !ok && !in[0].IsNil() {
					panic(fmt.Errorf("interp: cannot convert %v to %v", in[0].Elem().Type(), it))
				}
				return []reflect.Value{asInterface(v, it)}
			})
	}
}

func asInterface(v any, it reflect.Type) reflect.Value {
	r := reflect.New(it).Elem()
	if v != nil {
		r.Set(reflect.ValueOf(v))
	}
	return r
}

// functions are the operations of the host.
func (l *linker) functions() {
	h := l.host
	sel, await := l.blocking()
	l.vals["Frame"] = reflect.ValueOf((*host.Frame)(nil))
	for name, f := range map[string]any{
		"NewFrame": h.NewFrame, "Run": host.Run, "Defer": host.Defer, "Recover": host.Recover,
		"Deferred": h.Deferred, "Taken": h.Taken, "Go": h.Go,
		"Panic": h.Panic, "Equal": host.Equal, "Dynamic": host.Dynamic, "Is": h.Is,
		"AssertFailed": h.AssertFailed, "OutOfRange": h.OutOfRange, "CheckSlice": h.CheckSlice,
		"Absent": host.Absent, "NegativeShift": h.NegativeShift, "NilMethod": h.NilMethod, "Invoke": h.Invoke,
		"Implements": h.Implements, "Method": h.Method, "Probe": h.Probe, "Runes": host.Runes,
		"Select": sel, "Await": await, "Clear": host.Clear, "PrintBuiltin": h.PrintBuiltin, "Min": host.Min,
		"Max": host.Max, "Complex": host.Complex, "Real": host.Real, "Imag": host.Imag,
		"Exhausted": h.Exhausted,
		"Stopped":   h.Stopped, "Text": h.Text, "JSONDecode": h.JSONDecode, "NilReceiver": h.NilReceiver,
		"Variadic":          h.Variadic,
		"VerifyCertificate": host.VerifyCertificate, "ReadForm": host.ReadForm,
	} {
		l.vals[name] = reflect.ValueOf(f)
	}
}
