package review

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file prints an input as a call of ramatest.Replay, and replays such an input.

// Step has the fields of ramatest.Step.
type Step struct {
	Depot               string
	Record              any
	Batched, Concurrent bool
	Schedule            uint64
	Wait                time.Duration
	Fault               string
	Setup               bool
}

// setup returns Main's calls that set up modules: those before the first record, and the others.
func (g *generator) setup() (first, later input) {
	n := max(0, slices.IndexFunc(g.main, step.isRecord))
	if len(g.records) == 0 {
		n = len(g.main)
	}
	isSetup := func(s step) bool { return !s.isWait() && s.isSetup() }
	return filter(g.main[:n], isSetup), filter(g.main[n:], isSetup)
}

// testOf returns a Go test that replays an input.
func (g *generator) testOf(name string, in input) string {
	var b strings.Builder
	b.WriteString("func Test")
	separates := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for _, word := range strings.FieldsFunc(name, separates) {
		letters := []rune(word)
		b.WriteString(string(unicode.ToUpper(letters[0])) + string(letters[1:]))
	}
	if b.String() == "func TestMain" { // go test reserves that name
		b.WriteString("Invariant")
	}
	b.WriteString("(t *testing.T) {\n\tramatest.Replay(t, Main, []ramatest.Step{\n")
	_, later := g.setup()
	for _, s := range in {
		var fields []string
		add := func(ok bool, format string, args ...any) {
			if ok {
				fields = append(fields, fmt.Sprintf(format, args...))
			}
		}
		if s.isRecord() {
			add(len(g.modules) == 1, "Depot: %q", s.name)
			add(len(g.modules) > 1, "Depot: %q", s.module+"/"+s.name)
			add(true, "Record: %s", goLiteral(reflect.ValueOf(&s.args[0]).Elem()))
			add(s.join == batched, "Batched: true")
			add(s.join == concurrently, "Concurrent: true")
			add(s.schedule != 0, "Schedule: %d", s.schedule)
		}
		add(s.isWait(), "Wait: %d * time.Millisecond", s.wait)
		add(later.has(func(o step) bool { return o.call == s.call }), "Setup: true")
		for _, f := range s.faults {
			add(true, "Fault: %q", f)
		}
		if len(fields) > 0 {
			fmt.Fprintf(&b, "\t\t{%s},\n", strings.Join(fields, ", "))
		}
	}
	return b.String() + "\t})\n}\n"
}

// goTypeNames has the names of types in a program that imports package rama. Other packages are taken for its own.
var (
	goTypeNames = map[string]string{
		"value.SetLit": "rama.Set", "uuid.UUID": "rama.UUIDValue", "interface {}": "any",
		"map[interface {}]interface {}": "rama.M",
	}
	goTypeName = regexp.MustCompile(`^map\[interface \{\}\]interface \{\}$|interface \{\}|\w+\.\w+`)
)

func goType(t reflect.Type) string {
	return goTypeName.ReplaceAllStringFunc(t.String(), func(name string) string {
		pkg, short, _ := strings.Cut(name, ".")
		if pkg == "time" || pkg == "rama" {
			return name
		}
		return cmp.Or(goTypeNames[name], short)
	})
}

// goLiteral returns a Go expression for a value.
func goLiteral(v reflect.Value) string {
	var parts []string
	switch v.Kind() {
	case reflect.Interface:
		return goLiteralOf(v.Interface())
	case reflect.Pointer:
		if v.IsNil() {
			return "nil"
		} else if v.Elem().Kind() == reflect.Struct && v.Elem().Type() != reflect.TypeFor[time.Time]() {
			return "&" + goLiteral(v.Elem())
		}
		return fmt.Sprintf("&[]%s{%s}[0]", goType(v.Type().Elem()), goLiteral(v.Elem()))
	case reflect.Struct:
		if t, ok := v.Interface().(time.Time); ok {
			return t.UTC().GoString()
		}
		for i := range v.NumField() {
			if f := v.Type().Field(i); f.IsExported() {
				parts = append(parts, f.Name+": "+goLiteral(v.Field(i)))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			parts = append(parts, goLiteral(v.Index(i)))
		}
	case reflect.Map:
		for k, e := range v.Seq2() {
			parts = append(parts, goLiteral(k)+": "+goLiteral(e))
		}
		slices.Sort(parts)
	case reflect.String:
		return strconv.Quote(v.String())
	default:
		return fmt.Sprintf("%#v", v)
	}
	return goType(v.Type()) + "{" + strings.Join(parts, ", ") + "}"
}

// goLiteralOf is goLiteral for a place of type any, which may hold one of the engine's values.
func goLiteralOf(v any) string {
	var parts []string
	switch x := v.(type) {
	case nil:
		return "nil"
	case float64:
		return fmt.Sprintf("float64(%v)", x)
	case *value.Record:
		v = natural(x)
		if v == any(x) { // its Go type is unknown
			return goLiteralOf(x.Map())
		}
	case *value.Map:
		for k, e := range x.All() {
			parts = append(parts, goLiteralOf(k)+": "+goLiteralOf(e))
		}
		return "rama.M{" + strings.Join(parts, ", ") + "}"
	case *value.List, *value.Set:
		v = value.ToGo(v)
	}
	return goLiteral(reflect.ValueOf(v))
}

// replayInput replays the input of ramatest.Replay.
func (g *generator) replayInput(steps []Step) {
	g.try(g.main, trialOptions{unfiltered: true, end: g.findReplicated})
	in, later := g.setup()
	for i, given := range steps {
		s, err := g.stepOf(given, &later)
		if err != nil {
			g.misused("", "Step %d of the input cannot be replayed: %v.", i+1, err)
			return
		}
		in = append(in, s)
	}
	g.generated = nil // the records have the IDs that this replay generates
	t := g.try(in, trialOptions{invariants: g.open(), allTicks: true, traces: true})
	g.report.Inputs++
	for _, r := range t.refused {
		g.misused(r.by.at, "This assumption refuses %s, so the input was not replayed as given.", r.call)
	}
	switch {
	case t.violation != nil || t.poison != nil:
		g.reportFailure(t, false)
		for i := range g.report.Findings {
			g.report.Findings[i].Level = Error
		}
	case t.err != nil:
		g.misused("", "The replay stopped at %s: %v.", t.current.call, t.err)
	case len(t.faults) > 0 && !t.sim.InjectedFault():
		g.gap("", "The fault %q was not injected, because the step no longer has that hop or write.", t.faults[0])
	}
}

// stepOf converts a step. later has the setup calls that are still to be made.
func (g *generator) stepOf(given Step, later *input) (s step, err error) {
	if given.Fault != "" {
		if s.faults, err = sched.ParseFaults(given.Fault); err != nil {
			return s, err
		}
	}
	switch {
	case given.Setup && len(*later) == 0:
		return s, errors.New("it has Setup, but Main makes no further Launch, Update or SetOption")
	case given.Setup:
		s, *later = (*later)[0], (*later)[1:]
		return s, nil
	case (given.Depot == "") == (given.Wait <= 0):
		return s, errors.New("it needs either a Depot or a positive Wait")
	case given.Depot == "":
		s.wait = given.Wait.Milliseconds()
		return s, nil
	}
	depots := filter(slices.Collect(maps.Keys(g.depots)), func(o object) bool { return o.isNamed(given.Depot) })
	if len(depots) != 1 {
		return s, fmt.Errorf("the modules have %s named %q", plural.Count(len(depots), "depot"), given.Depot)
	}
	record, err := value.From(given.Record)
	s.call = &call{kind: appendCall, object: depots[0], args: []any{record}, version: anyVersion}
	s.schedule = given.Schedule
	if given.Batched {
		s.join = batched
	} else if given.Concurrent {
		s.join = concurrently
	}
	return s, err
}
