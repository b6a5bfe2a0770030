package grade

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// CollideKeys finds each key that the module stores beside a string argument of the calls, such as "best" in a map of
// IDs. It then makes the calls twice, with that key in place of the argument.
//
// allowed is a regular expression for the strings that the task allows as arguments. The earlier calls come first in
// each run, and keep their arguments. They should make the module store its keys on every task.
func (q Requirement) CollideKeys(allowed string, earlier []Invocation, calls ...Invocation) {
	all := slices.Concat(earlier, calls)
	q.t.requireValid(q.brief, all...)
	isAllowed, taken := regexp.MustCompile(`^(?:`+allowed+`)$`).MatchString, stringArguments(all)
	var keys []storedKey
	q.t.Separately(q.scenario(func(r *briefRun) {
		r.sendAll(all)
		r.settle()
		keys = r.t.storedKeys()
	}))
	tried := map[substitution]bool{}
	for _, c := range collisions(keys, stringArguments(calls)) {
		if !isAllowed(c.with) || slices.Contains(taken, c.with) || tried[c.substitution] || len(tried) == maxCollisions {
			continue
		}
		tried[c.substitution] = true
		changed := *q.brief
		changed.Reads = func(model any) []Invocation { return c.apply(q.brief.Reads(model)) }
		run := q
		run.brief = &changed
		run.fact = fmt.Sprintf("The grader chose the argument %q, because your module also has the key %q in %s.",
			c.with, c.key.text, c.key.level.pstate)
		run.Play(slices.Concat(earlier, c.apply(calls), c.apply(calls))...)
	}
}

// maxCollisions limits the runs for a module that stores many harmless keys beside the arguments, such as hashes.
const maxCollisions = 20

// A keyLevel is a level of nesting in a PState.
type keyLevel struct {
	pstate string
	depth  int
}

type storedKey struct {
	level keyLevel
	text  string
}

// storedKeys returns the distinct strings that the module has written as keys or as elements of sets.
func (t *T) storedKeys() (keys []storedKey) {
	add := func(level keyLevel, key any) {
		if text, isString := key.(string); isString && !slices.Contains(keys, storedKey{level, text}) {
			keys = append(keys, storedKey{level, text})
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

// A collision is a substitution that would make the module derive an existing key from an argument.
type collision struct {
	substitution
	key storedKey
}

// collisions compares each key with those on its level that contain an argument. For example, if "w1" is stored as
// "cw1" beside "catches", then the argument "atches" collides.
func collisions(keys []storedKey, arguments []string) (found []collision) {
	for _, key := range keys {
		for _, derived := range keys {
			if derived.level != key.level {
				continue
			}
			for _, argument := range arguments {
				prefix, suffix, isDerived := strings.Cut(derived.text, argument)
				rest, hasPrefix := strings.CutPrefix(key.text, prefix)
				if with, hasSuffix := strings.CutSuffix(rest, suffix); isDerived && hasPrefix && hasSuffix {
					found = append(found, collision{substitution{argument, with}, key})
				}
			}
		}
	}
	return found
}

func stringArguments(calls []Invocation) (arguments []string) {
	for _, in := range calls {
		for _, a := range in.args {
			if a.Kind() == reflect.String && !slices.Contains(arguments, a.String()) {
				arguments = append(arguments, a.String())
			}
		}
	}
	return arguments
}

// A substitution replaces each string argument that equals old.
type substitution struct{ old, with string }

func (s substitution) apply(calls []Invocation) (changed []Invocation) {
	for _, in := range calls {
		in.args = slices.Clone(in.args)
		for i, a := range in.args {
			if a.Kind() == reflect.String && a.String() == s.old {
				in.args[i] = reflect.ValueOf(s.with).Convert(a.Type())
			}
		}
		changed = append(changed, in)
	}
	return changed
}
