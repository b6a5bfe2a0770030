package clojure

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// This file translates Go names to their names in Rama's Clojure API. It looks them up in the Clojure column of the DSL
// reference, lessons.Reference.

// missingNamespace marks a Go name that has no known equivalent in Rama. The Clojure output shows such a name as
// no-equivalent/NAME.
const missingNamespace = "no-equivalent/"

var token = regexp.MustCompile(`[(\[{]|[)\]}]|[^\s()\[\]{}]+`)

// equivalent looks up goName in the DSL reference and returns the matching Clojure code, or nil. It fills in that
// code's parameters from params. For example, if params maps n to 3, (take n x) becomes (take 3 x).
func equivalent(goName string, params map[string]*form) *form {
	e := lessons.EntryOf(goName)
	if e == nil || e.ClojureCode() == "" {
		return nil
	}
	stack := []*form{group()}
	for _, s := range token.FindAllString(e.ClojureCode(), -1) {
		top := stack[len(stack)-1]
		switch {
		case strings.Contains("([{", s):
			stack = append(stack, &form{open: s})
			top.add(stack[len(stack)-1])
		case strings.Contains(")]}", s):
			top.close, stack = s, stack[:len(stack)-1]
		case params[s] != nil:
			top.add(params[s])
		default:
			top.add(atom(s))
		}
	}
	return stack[0].kids[0]
}

// noEquivalent records that goName has no equivalent in Rama, and returns the symbol no-equivalent/NAME.
func (t *translator) noEquivalent(goName string) *form {
	if !slices.Contains(t.unknown, goName) {
		t.unknown = append(t.unknown, goName)
	}
	return atom(missingNamespace+goName).with(todo, "a replacement for "+goName+", which has no known equivalent")
}

// name returns the Clojure symbol or keyword that corresponds to a name in the Go DSL, such as "Module".
func (t *translator) name(goName string) *form {
	if navigator := path.DefOf(goName).Clojure; navigator != "" {
		return atom(navigator)
	}
	f := equivalent(goName, nil)
	if f == nil {
		return t.noEquivalent(goName)
	}
	for !f.isAtom() {
		f = f.kids[0]
	}
	return f
}

func (t *translator) call(goName string, args ...*form) *form {
	return list(t.name(goName)).add(args...)
}

// flag returns the Clojure map entry that turns on a boolean option, such as ":global? true".
func flag(goName string) *form { return group(equivalent(goName, nil).kids...) }

// option returns a Clojure map entry that sets the named option to v.
func (t *translator) option(goName string, v *form) *form { return group(t.name(goName), v) }

// withOptions appends a map of options to f, unless there are none.
func withOptions(f *form, entries []*form) *form {
	if len(entries) == 0 {
		return f
	}
	return f.add(hashMap(entries...))
}

// operation translates a call of a function in package ops.
func (t *translator) operation(name string, args []*form) *form {
	switch {
	case inPrelude(name):
		return list(fromPrelude(name)).add(args...)
	case name == "NumTasks":
		return list(fromPrelude("num-tasks"), list(atom("ops/module-instance-info")))
	case name == "CurrentTopologyType":
		return list(fromPrelude("key-name"), t.coreOperation(name, args))
	case name == "Minus" && len(args) == 1: // (- 0.0) would be -0.0
		return t.coreOperation(name, forms(integer(0), args[0]))
	case len(args) == 1 && slices.Contains([]string{"BitAnd", "BitOr", "BitXor"}, name): // Clojure needs two arguments
		return t.coreOperation("Identity", args)
	}
	return t.coreOperation(name, args)
}

// coreOperation is like operation, but uses the function that the DSL reference names, and reorders the arguments where
// necessary. For example, ops.Take(x, n) becomes (take n x).
func (t *translator) coreOperation(name string, args []*form) *form {
	name = "ops." + name
	if !isReordered(name) {
		return t.call(name, args...)
	}
	names := lessons.EntryOf(name).Parameters()
	if len(names) != len(args) {
		return list(t.noEquivalent(name)).add(args...)
	}
	params := map[string]*form{}
	for i, n := range names {
		params[n] = args[i]
	}
	return equivalent(name, params)
}

func isReordered(goName string) bool {
	f := equivalent(goName, nil)
	return f != nil && !f.isAtom()
}

// paramNames returns an operation's parameter names from the DSL reference. They are needed if Clojure takes the
// arguments in a different order than Go.
func paramNames(op string) []string { return lessons.EntryOf("ops." + op).Parameters() }

// reservedNames returns the Clojure symbols that the program's own definitions must not shadow.
func reservedNames() map[string]bool {
	names := map[string]bool{}
	// These are the symbols that the translator prints itself, and common words that Rama or java.lang defines.
	for name := range strings.FieldsSeq(`s mb setup topologies partial apply keyword mapv cond fn let def defn declare
		data current args v x self module path transform generator combiner accumulator
		String Long Double Boolean Object System Class Error Number Package Process Thread Character
		Byte Short Integer Float Enum Exception Math Runtime Void Comparable Iterable Override Compiler
		ns defrecord throw ex-info if do quote var new try catch recur loop set! & hash-map hash-set byte-array`) {
		names[name] = true
	}
	for _, e := range lessons.Reference() {
		if e.Section == "Operations" || e.Section == "Paths" {
			names[token.FindString(strings.TrimLeft(e.ClojureCode(), "(["))] = true
		}
	}
	return names
}
