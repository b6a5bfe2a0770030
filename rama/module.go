package rama

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
)

// ModuleDef is a module: what is deployed and launched as one.
type ModuleDef struct {
	Name   string
	Define func(*Setup, *Topologies)

	at                dataflow.Pos
	settings, secrets map[string]string
}

// Module defines a module. define is called at each launch: setup declares depots, topologies
// the topologies with their PStates.
//
//	var Greetings = Module("Greetings", func(setup *Setup, topologies *Topologies) {
//		setup.DeclareDepot("*names", Random)
//		topologies.Stream("greet").Source("*names", "*name", ops.Println("hello", "*name"))
//	})
func Module(name string, define func(setup *Setup, topologies *Topologies)) *ModuleDef {
	m := &ModuleDef{Name: name, Define: define, at: placeOf(name)}
	runenv.Defined(func() (any, error) { return m.buildWith(inputs{noSecrets: true, noSettings: true}) })
	return m
}

func init() {
	ramabridge.Module = func(def any) (*engine.Module, error) {
		m, ok := def.(*ModuleDef)
		if !ok {
			return nil, ramabridge.ErrNone
		}
		return m.build()
	}
	ramabridge.Deployed = func(def any, d ramabridge.Deployment) (*engine.Module, error) {
		m, ok := def.(*ModuleDef)
		if !ok {
			return nil, ramabridge.ErrNone
		}
		return m.deployed(d)
	}
	ramabridge.Path = func(navs any) (*path.Compiled, error) {
		ns, ok := navs.([]Nav)
		if !ok {
			return nil, ramabridge.ErrNone
		}
		return compiled(ns)
	}
}

// build calls the module's function and collects what it declares.
func (m *ModuleDef) build() (*engine.Module, error) {
	if m == nil {
		return m.buildWith(inputs{})
	}
	return m.buildWith(inputs{settings: m.settings, secrets: m.secrets})
}

// buildWith is build with the settings and secrets that the function can read.
func (m *ModuleDef) buildWith(in inputs) (out *engine.Module, err error) {
	if m == nil || m.Define == nil {
		return nil, fmt.Errorf("the module is nil: define it with Module")
	}
	out = &engine.Module{Name: m.Name, At: m.at, Rebuild: m.build, ProgramTypes: value.ProgramTypes()}
	if m.Name == "" {
		return nil, &DefinitionError{At: string(m.at), Reason: "a module needs a name"}
	}
	defer func() {
		r := recover()
		told, _ := r.(error)
		var de *DefinitionError
		var ue *UnboundVarError
		switch {
		case r == nil:
		case errors.As(told, &de), errors.As(told, &ue):
			err = told // of a definition inside
		default:
			err = fmt.Errorf("module %s: %w", m.Name, dataflow.PanicError(r))
		}
	}()
	m.Define(&Setup{out, &in}, &Topologies{out})
	return out, nil
}

// Option of a declaration, or of an append.
type Option any

// optionName names in errors what was given as an option.
func optionName(o any) string {
	if s, ok := o.(fmt.Stringer); ok {
		return fmt.Sprint(s) // which a nil pointer survives
	}
	if _, ok := o.(*Expr); ok {
		return "a dataflow statement"
	}
	if v, err := value.From(o); err == nil {
		return value.Brief(v)
	}
	return fmt.Sprintf("a Go %T", o)
}

// noOption tells that something is no option of what is declared or done.
func noOption(o any, of string) string {
	s := fmt.Sprintf("%s is not a valid option for %s", optionName(o), of)
	switch o := o.(type) {
	case string:
		for _, known := range []any{Global, Private, FullAck, AppendAck, NoAck} {
			if strings.EqualFold(optionName(known), o) {
				s += fmt.Sprintf("; write %s without quotes", optionName(known))
			}
		}
	case partitioner:
		s += "; a depot's partitioner must come before its options"
	}
	return s
}

type globalOption struct{}
type privateOption struct{}
type initialOption struct {
	v   any
	err error // of the conversion
}
type keyPartitionerOption struct{ fn func(n int, key any) int }

// String names the option in errors.
func (globalOption) String() string         { return "Global" }
func (privateOption) String() string        { return "Private" }
func (initialOption) String() string        { return "InitialValue" }
func (keyPartitionerOption) String() string { return "KeyPartitioner" }

var (
	// Global makes a depot or PState with a single partition, on task 0.
	Global Option = globalOption{}
	// Private makes a PState that only topologies of its module can read.
	Private Option = privateOption{}
)

// InitialValue is what every partition of a PState of a class starts with.
//
//	s.DeclarePState("$$total", Long, Global, InitialValue(0))
func InitialValue(v any) Option {
	c, err := value.From(v)
	return initialOption{c, err}
}

// KeyPartitioner says which of n partitions of a PState has a key. Select, PathPartition and
// clients go by it; HashPartition does not.
func KeyPartitioner(fn func(n int, key any) int) Option { return keyPartitionerOption{fn} }

// DepotPartitioner says which partition of a depot takes a record.
type DepotPartitioner any

type partitioner struct {
	by       string
	disallow bool
	key      string // of HashBy
	fn       func(v any, n int) (int, any, error)
	origin   dataflow.Callee // what fn calls
}

// String names the partitioner in errors.
func (p partitioner) String() string { return p.by }

// noPartitioner tells that a depot is declared with something else in the place of its partitioner.
func noPartitioner(depot string, p any) string {
	switch p := p.(type) {
	case string:
		if p == "Random" || p == "Disallow" {
			return fmt.Sprintf("%q is a string; write %s without quotes", p, p)
		}
		return fmt.Sprintf("%q is not a depot partitioner: to partition by the value at that key, use HashBy(%q)", p,
			strings.TrimLeft(p, "*%$"))
	case globalOption:
		return fmt.Sprintf("Global is an option and must come after the partitioner: DeclareDepot(%q, Random, Global)",
			depot)
	}
	return fmt.Sprintf(`depot %s needs a partitioner: Random, HashBy("key"), PartitionBy(fn) or Disallow`, depot)
}

var (
	// Random takes any partition.
	Random DepotPartitioner = partitioner{by: "Random"}
	// Disallow refuses the appends of clients.
	Disallow DepotPartitioner = partitioner{by: "Disallow", disallow: true}
)

// HashBy takes the partition of the hash of a part of the record: the value at a key, or what a
// function of the record returns.
//
//	setup.DeclareDepot("*visits", HashBy("page"))
func HashBy(key any) DepotPartitioner {
	if k, ok := key.(string); ok {
		return partitioner{by: fmt.Sprintf("HashBy(%q)", k), key: k}
	}
	c, err := callee(key)
	var f func(v any) (any, error)
	if err == nil {
		f, err = dataflow.GoCall(c)
	}
	return partitioner{by: "HashBy", origin: c, fn: func(v any, n int) (int, any, error) {
		if err != nil {
			return 0, nil, fmt.Errorf("HashBy: %w", err)
		}
		k, err := f(v)
		if err != nil {
			return 0, nil, err
		}
		return value.TaskOf(k, n), k, nil
	}}
}

// PartitionBy takes the partition that fn returns for a record and n partitions.
func PartitionBy(fn func(v any, n int) int) DepotPartitioner {
	origin, _ := callee(fn) // a nil function fails when it is called
	return partitioner{by: "PartitionBy", origin: origin, fn: func(v any, n int) (to int, key any, err error) {
		defer func() {
			if r := recover(); r != nil {
				err = dataflow.PanicError(r)
			}
		}()
		return fn(value.ToGo(v), n), nil, nil
	}}
}

// Setup declares what belongs to a module and to no topology.
type Setup struct {
	m  *engine.Module
	in *inputs
}

func (s *Setup) failf(at dataflow.Pos, format string, args ...any) {
	s.m.Errs = append(s.m.Errs, dataflow.Rejected(at, fmt.Errorf(format, args...)))
}

// argumentAt is where an argument stands that is none: an expression knows its place, and others stand in the
// call at that place.
func argumentAt(v any, call dataflow.Pos) dataflow.Pos {
	if e, ok := v.(*Expr); ok && e != nil && e.call.At != "" {
		return e.call.At
	}
	return call
}

// DeclareDepot declares a depot; its name begins with *.
//
//	setup.DeclareDepot("*words", HashBy("word"))
func (s *Setup) DeclareDepot(name string, p DepotPartitioner, opts ...Option) {
	d := engine.Depot{At: placeOf(name)}
	d.Name = name
	how, ok := p.(partitioner)
	if !ok {
		s.failf(argumentAt(p, d.At), "%s", noPartitioner(name, p))
	}
	if how.key != "" {
		how.fn = depot.HashBy(string(d.At), how.key)
		if dataflow.IsVar(how.key) {
			dataflow.Warnf(d.At, "HashBy takes a key name, not a variable; did you mean HashBy(%q)?",
				strings.TrimLeft(how.key, "*%$"))
		}
	}
	d.By, d.Partition, d.Field, d.Disallow = how.by, how.fn, how.key, how.disallow
	d.PartitionOrigin = how.origin
	for _, o := range opts {
		switch o := o.(type) {
		case globalOption:
			d.Global = true
			d.By = "Global"
		case depotMigration:
			d.Migration = o.migration()
		default:
			s.failf(argumentAt(o, d.At), "%s", noOption(o, "a depot"))
		}
	}
	s.m.Depots = append(s.m.Depots, d)
}

// Topologies declares the topologies of a module.
type Topologies struct{ m *engine.Module }

// Topology is what a macro that declares PStates of its own takes.
type Topology interface {
	DeclarePState(name string, s Schema, opts ...Option)
}
