package dataflow

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

// Ref is the number of an object of a module: a PState or a depot.
type Ref int

// Names is what a module declares, as far as dataflow refers to it.
type Names interface {
	// PState returns the number of a PState, and whether this topology may write it. An
	// error says why it cannot be used.
	PState(name string) (ref Ref, writable bool, err error)
	// PStates lists the names, for suggestions.
	PStates() []string
	// PStateKey reports whether a text can be the name of a key in a PState, first or further down: one that its
	// schema has, or any where it says nothing of keys.
	PStateKey(pstate, key string, first bool) bool
	// Object returns what a name stands for: a depot, a task global, a PState, or a mirror.
	Object(name string) (o Object, ok bool)
	// Objects lists the names of depots and PStates, for suggestions.
	Objects() []string
	// Tasks reports whether there are tasks at all.
	Tasks() bool
	// Batches reports whether many rows are there at a time, for a Batch.
	Batches() bool
	// Origin reports whether there is a place where this began, for OriginPartition: in a query.
	Origin() bool
	// Acks reports whether there is an appender to return values to.
	Acks() bool
}

// noNames is the surrounding of a function, and of Run: there are no objects and no tasks.
type noNames struct{}

func (noNames) PState(name string) (Ref, bool, error)  { return 0, false, errUnknown }
func (noNames) PStates() []string                      { return nil }
func (noNames) PStateKey(_, _ string, first bool) bool { return !first }
func (noNames) Object(string) (Object, bool)           { return Object{}, false }
func (noNames) Objects() []string                      { return nil }
func (noNames) Tasks() bool                            { return false }
func (noNames) Batches() bool                          { return true }
func (noNames) Origin() bool                           { return false }
func (noNames) Acks() bool                             { return false }

// anyTasks is the surrounding of a RamaOp, which may be called where there are tasks.
type anyTasks struct{ noNames }

func (anyTasks) Tasks() bool   { return true }
func (anyTasks) Batches() bool { return false }

// inFn is the surrounding of a LocalFn: it sees the PStates, and stays in its event.
type inFn struct{ Names }

func (inFn) Tasks() bool { return false }
func (inFn) Acks() bool  { return false }

// scope maps the variables in scope to their slots. A scope is copied where branches part.
type scope map[string]int

func (s scope) clone() scope { return maps.Clone(s) }

func (s scope) names() []string { return slices.Sorted(maps.Keys(s)) }

// UnboundVarError is a variable that is used where nothing has bound it. Nearest is a bound
// variable with a similar name, "" when there is none. Why says what has become of it, "" when
// nothing has. InScope lists variables that are bound there, separated by commas.
type UnboundVarError struct{ Name, Nearest, At, Why, InScope string }

// dottedPattern matches a variable name that is written like the selection of a field, such as "*user.address.city".
var dottedPattern = regexp.MustCompile(`^\*[^.]+(\.[\pL_][\pL\d_]*)+$`)

// unboundVar returns the error for a name that is not among the bound ones. A bound variable followed by fields is not
// a misspelling, so it gets no similar name.
func unboundVar(name, nearest, at, why string, bound []string) *UnboundVarError {
	parts := strings.Split(name, ".")
	if why == "" && dottedPattern.MatchString(name) && slices.Contains(bound, parts[0]) {
		get := strconv.Quote(parts[0])
		for _, field := range parts[1:] {
			get = fmt.Sprintf("ops.Get(%s, %q)", get, value.FieldKey(field))
		}
		nearest, why = "", "a variable has no dot syntax; to read a field, write "+get+", or bind the field with Keys"
	}
	return &UnboundVarError{Name: name, Nearest: nearest, At: at, Why: why, InScope: inScope(bound)}
}

// inScope lists the first of the variables that the program itself has named.
func inScope(names []string) string {
	const maxListed = 12
	names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		// The compiler's variables have a space in their names, and those of GenVar have two underscores.
		return !strings.HasPrefix(name, "*") || strings.Contains(name, " ") || strings.Contains(name, "__")
	})
	if len(names) > maxListed {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), len(names)-maxListed)
	}
	return strings.Join(names, ", ")
}

// ErrorInfo implements errcode.Coded.
func (e *UnboundVarError) ErrorInfo() errcode.Info {
	if e.Why == batch.NotInEveryBranch {
		return errcode.UnboundAfterUnify.About(e.Name)
	}
	return errcode.Info{Code: errcode.Unbound, Name: e.Name, Want: e.Nearest}
}

func (e *UnboundVarError) Error() string {
	s := fmt.Sprintf("%s%s is not bound here", place(e.At), e.Name)
	switch {
	case e.Why != "":
		s += ": " + e.Why
	case e.Nearest != "" && strings.TrimLeft(e.Nearest, "*") == strings.TrimLeft(e.Name, "*"):
		s += fmt.Sprintf("; did you mean %s? Use the same spelling in both places, because the asterisks are part of the "+
			"name (two asterisks if the value can be nil)", e.Nearest)
	case e.Nearest != "":
		s += fmt.Sprintf("; did you mean %s?", e.Nearest)
	case strings.HasPrefix(e.Name, "$$"):
		s += ": no topology in this module declares it with DeclarePState"
	case strings.HasPrefix(e.Name, "%"):
		s += "; bind it first with LocalFn, LocalOp or Out"
	default:
		s += fmt.Sprintf("; bind it first with Out, or write Lit(%q) if you meant a literal string", e.Name)
		if e.InScope != "" {
			s += " (in scope: " + e.InScope + ")"
		}
	}
	return s
}
