package grade

import (
	"reflect"
	"regexp"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// CollideKeys finds each key that the module stores beside a string argument of the calls, such as "best" in a map of
// IDs. It then makes the calls twice, with that key in place of the argument.
//
// The task must accept any word as a string argument: a letter, followed by up to 31 letters and digits.
func (q Requirement) CollideKeys(calls ...Invocation) {
	q.t.requireValid(q.brief, calls...)
	var keys []storedKey
	q.t.Separately(q.scenario(func(r *briefRun) {
		r.sendAll(calls)
		r.settle()
		keys = r.t.storedWords()
	}))
	var tried []substitution
	for _, fixed := range keys {
		for _, other := range keys {
			s := substitution{other.word, fixed.word}
			collides := fixed.level == other.level && hasArgument(calls, s.argument) && !hasArgument(calls, s.key)
			if collides && !slices.Contains(tried, s) && len(tried) < maxPoints {
				tried = append(tried, s)
				q.playWith(s, calls)
			}
		}
	}
}

// A substitution replaces each string argument that equals argument with key.
type substitution struct{ argument, key string }

// playWith makes the calls twice. The substitution also applies to the brief's reads.
func (q Requirement) playWith(s substitution, calls []Invocation) {
	substituted, reads := *q.brief, q.brief.Reads
	substituted.Reads = func(model any) []Invocation { return s.apply(reads(model)) }
	q.brief = &substituted
	q.Play(s.apply(slices.Concat(calls, calls))...)
}

func (s substitution) apply(calls []Invocation) (changed []Invocation) {
	for _, in := range calls {
		in.args = slices.Clone(in.args)
		for i, a := range in.args {
			if isString(a, s.argument) {
				in.args[i] = reflect.ValueOf(s.key).Convert(a.Type())
			}
		}
		changed = append(changed, in)
	}
	return changed
}

// A keyLevel is a level of nesting in a PState.
type keyLevel struct {
	pstate string
	depth  int
}

type storedKey struct {
	level keyLevel
	word  string
}

var keyWord = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9]{0,31}$`)

// storedWords returns the distinct keys that the module has written and that match keyWord.
func (t *T) storedWords() (keys []storedKey) {
	add := func(level keyLevel, key any) {
		word, _ := key.(string)
		if k := (storedKey{level, word}); keyWord.MatchString(word) && !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	var addNested func(level keyLevel, v any)
	addNested = func(level keyLevel, v any) {
		if kind := value.KindOf(v); kind != value.KindMap && kind != value.KindSet {
			return
		}
		for e := range brief.Elements(v) {
			add(level, e.Key)
			addNested(keyLevel{level.pstate, level.depth + 1}, e.Value)
		}
	}
	t.entries(journal.Write, func(e *journal.Entry) {
		for depth, key := range e.Path {
			add(keyLevel{e.Object, depth}, key)
		}
		addNested(keyLevel{e.Object, len(e.Path)}, e.New)
	})
	return keys
}

func isString(argument reflect.Value, s string) bool {
	return argument.Kind() == reflect.String && argument.String() == s
}

func hasArgument(calls []Invocation, s string) bool {
	return slices.ContainsFunc(calls, func(in Invocation) bool {
		return slices.ContainsFunc(in.args, func(a reflect.Value) bool { return isString(a, s) })
	})
}
