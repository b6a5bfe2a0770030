package program

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/govalue"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// PStateRef names a PState of a module. If Module is "", Name is a variable that holds a TestPState.
type PStateRef struct{ Module, Name string }

// Preview asks what a path selects from the recorded state. It changes nothing, and sends no request to a cluster.
type Preview struct {
	PStateRef
	// Path is a list of navigators, and PKey is a partitioning key or "". Both are Go.
	Path, PKey string
}

// KeysRequest asks for the stored keys below the keys Parents that start with Prefix. The keys are printed by
// govalue.ForPrompt.
type KeysRequest struct {
	PStateRef
	Parents []string
	Prefix  string
}

const (
	maxPreviewVisits = 50_000
	maxKeys          = 50
)

var errImpure = errors.New(
	"a preview runs only literals, variables, navigators and pure ops; press enter to run this path")

// recorded returns the names under which the journal records a PState.
func (s *sessionChild) recorded(p PStateRef) (module, pstate string) {
	if test := variableAs[*rama.TestPState](s, p.Name); p.Module == "" && test != nil {
		return ramabridge.Recorded(test)
	}
	return p.Module, p.Name
}

// preview returns encoded matches; see Answer.DecodeMatches.
func (s *sessionChild) preview(p Preview) ([]byte, error) {
	navs, err := s.evaluatePure(s.DSL("Path") + "(" + p.Path + ")")
	if err != nil {
		return nil, err
	}
	compiled, err := ramabridge.Path(navs)
	if err != nil {
		return nil, err
	}
	if !isPurePath(compiled.Nav()) {
		return nil, errImpure
	}
	task, err := s.previewTask(p, compiled)
	if err != nil {
		return nil, err
	}
	module, pstate := s.recorded(p.PStateRef)
	s.sim.log.mu.Lock()
	defer s.sim.log.mu.Unlock()
	m, err := s.sim.log.state.Match(module, pstate, task, compiled, maxPreviewVisits)
	if err != nil {
		return nil, err
	}
	// The matches travel as a journal entry, whose codec handles values and steps.
	e := journal.Entry{Kind: journal.Select, Module: module, Object: pstate, Task: task, Steps: m.Steps}
	e.Removed = m.Truncated
	for _, location := range m.Locations {
		e.Vals = append(e.Vals, value.NewList(location...))
	}
	return journal.Encode(nil, &e), nil
}

// DecodeMatches returns the result of a Preview.
func (a *Answer) DecodeMatches() (*journal.Matches, error) {
	e, _, err := journal.Decode(a.Matches)
	if err != nil {
		return nil, err
	}
	m := &journal.Matches{Module: e.Module, PState: e.Object, Task: e.Task, Steps: e.Steps, Truncated: e.Removed}
	for _, v := range e.Vals {
		if location, ok := v.(*value.List); ok {
			m.Locations = append(m.Locations, value.ElemsOf(location))
		}
	}
	return m, nil
}

func (s *sessionChild) previewTask(p Preview, compiled *path.Compiled) (int, error) {
	client := s.simClient()
	if p.Module == "" || client == nil {
		return 0, nil
	}
	if p.PKey == "" {
		return client.TaskOfSelect(p.Module, p.Name, compiled, nil)
	}
	key, err := s.evaluatePure(p.PKey)
	if err == nil {
		key, err = value.From(key)
	}
	if err != nil {
		return 0, err
	}
	return client.TaskOfSelect(p.Module, p.Name, compiled, &key)
}

// evaluatePure evaluates an expression if it cannot have side effects.
func (s *sessionChild) evaluatePure(text string) (v any, err error) {
	expr, err := parser.ParseExpr(text)
	if err != nil {
		return nil, errors.New("the path is incomplete")
	}
	for n := range ast.Preorder(expr) {
		if !s.isPureNode(n) {
			return nil, errImpure
		}
	}
	problems, err := s.Run("", text, func(t interp.Typed) {
		if len(t.Values) > 0 {
			v = t.Values[0].Interface()
		}
	})
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	return v, err
}

// pureCalls are the functions, other than navigators, that a previewed path may call.
var pureCalls = []string{"Path", "Lit", "MapOf"}

func (s *sessionChild) isPureNode(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.FuncLit:
		return false
	case *ast.UnaryExpr:
		return n.Op != token.ARROW
	case *ast.CallExpr:
		name, isDSL := strings.CutPrefix(types.ExprString(n.Fun), s.DSL(""))
		isNavigator := path.DefOf(strings.TrimPrefix(name, "helpers.")).Name != ""
		// Recursive calls its argument while the path is built.
		return isDSL && name != "Recursive" && (isNavigator || slices.Contains(pureCalls, name))
	}
	return true
}

// isPurePath reports whether all functions of a path are built-in operations that depend only on their arguments.
func isPurePath(navs []path.Nav) bool {
	for _, n := range navs {
		for _, f := range []*path.Func{n.Fn, n.Fn2} {
			if f == nil {
				continue
			}
			name, builtIn := strings.CutPrefix(f.Name, "ops.")
			o := op.Get(name)
			pure := builtIn && o != nil && o.Here == nil
			if !pure || f.Custom != nil {
				return false
			}
		}
		if slices.ContainsFunc(n.Paths, func(inner []path.Nav) bool { return !isPurePath(inner) }) {
			return false
		}
	}
	return true
}

func (s *sessionChild) storedKeys(r KeysRequest) (keys []string) {
	module, pstate := s.recorded(r.PStateRef)
	s.sim.log.mu.Lock()
	defer s.sim.log.mu.Unlock()
	m := s.sim.log.state.Modules[module]
	if m == nil || m.PStates[pstate] == nil {
		return nil
	}
	for _, partition := range m.PStates[pstate].Tasks {
		keys = append(keys, keysBelow(partition, r.Parents, r.Prefix)...)
	}
	slices.Sort(keys)
	keys = slices.Compact(keys)
	return keys[:min(len(keys), maxKeys)]
}

func keysBelow(v any, parents []string, prefix string) (keys []string) {
	if r, ok := v.(*value.Record); ok {
		v = r.Map()
	}
	m, ok := v.(*value.Map)
	if !ok {
		return nil
	}
	for k, inner := range m.All() {
		switch text := govalue.ForPrompt(k); {
		case len(parents) > 0 && text == parents[0]:
			return keysBelow(inner, parents[1:], prefix)
		case len(keys) == maxKeys:
			return keys
		case len(parents) == 0 && len(text) <= maxExampleBytes && strings.HasPrefix(text, prefix):
			keys = append(keys, text)
		}
	}
	return keys
}
