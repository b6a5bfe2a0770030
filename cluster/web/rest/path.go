package rest

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// readPath parses a path that is written as a JSON list of keys and navigators, such as ["alice", ["must", "age"]]. A
// navigator may use its Java, Clojure or Go name.
//
// The list may start with ["pkey", KEY] to select a partition. In that case, KEY is the second result.
func readPath(b []byte) (*path.Compiled, *any, error) {
	v, err := valuejson.Parse(b, valuejson.Plain)
	if err != nil {
		return nil, nil, badf("invalid path %s: %w", excerpt(b), err)
	}
	l, ok := v.(*value.List)
	if !ok {
		return nil, nil, badf(`the request body must be a path, such as ["alice", ["must", "age"]], but got %s`, excerpt(b))
	}
	steps := value.ElemsOf(l)
	var key *any
	if len(steps) > 0 {
		if first, ok := steps[0].(*value.List); ok && first.Len() == 2 && first.At(0) == "pkey" {
			k, err := valuejson.Untag(first.At(1))
			if err != nil {
				return nil, nil, &badRequest{err}
			}
			key, steps = &k, steps[1:]
		}
	}
	nav, err := parseSteps(steps)
	for i := 0; err == nil && i < len(nav); i++ {
		err = path.CheckNesting(nav[i])
	}
	if w := firstWriteNav(nav); err == nil && w != "" {
		err = fmt.Errorf(`%s modifies data, but a select is read-only: use this navigator only inside a "transformed" `+
			"navigator", w)
	}
	var p *path.Compiled
	if err == nil {
		p, err = path.Compile(nav)
	}
	if err != nil {
		return nil, nil, &badRequest{err}
	}
	return p, key, nil
}

// firstWriteNav returns the name of the first navigator in p that writes data, or "" if there is none. Writes inside a
// Transformed navigator do not count, because they leave the stored data unchanged.
func firstWriteNav(p []path.Nav) string {
	for _, n := range p {
		if n.Name == "Transformed" {
			continue
		}
		if path.IsTerminal(n.Name) {
			return n.Name
		}
		for _, in := range n.Paths {
			if w := firstWriteNav(in); w != "" {
				return w
			}
		}
	}
	return ""
}

func parseSteps(steps []any) ([]path.Nav, error) {
	out := make([]path.Nav, 0, len(steps))
	for _, s := range steps {
		n, err := parseStep(s)
		if err != nil {
			return nil, err
		}
		out = append(out, n...)
	}
	return out, nil
}

// parseStep parses one step of a path: a navigator, a predicate or a key. It returns a slice because a "withPageSize"
// step can expand to several navigators.
func parseStep(v any) ([]path.Nav, error) {
	if l, ok := v.(*value.List); ok {
		return parseNavigator(value.ElemsOf(l))
	}
	if isFunction(v) {
		n := path.Nav{Name: "Pred"}
		return single(n, parseFunction(&n, "a path", []any{v}))
	}
	k, err := valuejson.Untag(v)
	return single(path.Nav{Name: "Key", Args: []any{k}}, err)
}

func single(n path.Nav, err error) ([]path.Nav, error) { return []path.Nav{n}, err }

// parseSubpath parses a path that is the argument of a navigator. A list is read as a sequence of steps, and any other
// value as a single step.
func parseSubpath(v any) ([]path.Nav, error) {
	if l, ok := v.(*value.List); ok {
		return parseSteps(value.ElemsOf(l))
	}
	return parseStep(v)
}

func parseNavigator(l []any) ([]path.Nav, error) {
	if len(l) == 0 {
		return nil, fmt.Errorf(`a list in a path must start with a navigator name, as in ["mapVals"]`)
	}
	navName, ok := l[0].(string)
	if !ok {
		return nil, fmt.Errorf("a list in a path must start with a navigator name, but got %s; to use a list as a key, "+
			`write ["key", [1, 2]]`, value.Brief(l[0]))
	}
	args := l[1:]
	switch normalizeName(navName) {
	case "pkey":
		return nil, fmt.Errorf(`["pkey", KEY] is allowed only as the first step of the whole path, and takes exactly one key`)
	case "filternotequal", "prednot=":
		equal, err := parseNavigator(append([]any{"filterEqual"}, args...))
		return single(path.Nav{Name: "NotSelected", Paths: [][]path.Nav{equal}}, err)
	case "withpagesize": // ignore the number, because page sizes are chosen automatically
		if len(args) != 2 {
			return nil, fmt.Errorf(`%s takes a number and a path, as in [%[1]q, 100, [["mapVals"]]]`, navName)
		}
		return parseSubpath(args[1])
	}
	n := path.Nav{Name: navigators().goNames[normalizeName(navName)]}
	if n.Name == "" {
		return nil, fmt.Errorf("unknown navigator %q%s", navName, navigators().suggestion(navName))
	}
	return single(n, parseArgs(&n, navName, args))
}

// parseArgs parses a navigator's arguments into n. Error messages use navName.
func parseArgs(n *path.Nav, navName string, args []any) (err error) {
	def := path.DefOf(n.Name)
	switch {
	case def.Path:
		n.Paths = make([][]path.Nav, 1)
		n.Paths[0], err = parseSteps(args)
		return err
	case def.Paths:
		for _, g := range args {
			p, err := parseSubpath(g)
			if err != nil {
				return err
			}
			n.Paths = append(n.Paths, p)
		}
		return nil
	case def.Fn:
		return parseFunction(n, navName, args)
	case def.Has(path.Range):
		if len(args) == def.Args+1 {
			if n.Range, err = parseRangeOptions(n.Name, navName, args[def.Args]); err != nil {
				return err
			}
			args = args[:def.Args]
		}
	// A request may pass all keys as one list, as in Clojure. The navigator needs them as separate arguments.
	case len(args) == 1 && (n.Name == "Submap" || n.Name == "Subset"):
		if l, ok := args[0].(*value.List); ok {
			args = value.ElemsOf(l)
		}
	}
	n.Args, err = valuejson.UntagAll(args)
	return err
}

// isFunction reports whether v is a string that names a function. Such a string starts with valuejson.FunctionTag. For
// example, "#__fcount" names the function count.
func isFunction(v any) bool {
	s, ok := v.(string)
	return ok && strings.HasPrefix(s, valuejson.FunctionTag)
}

// parseFunction sets the function that navigator n calls. args[0] names the function. When the path runs, the function
// receives the current value, followed by args[1:].
func parseFunction(n *path.Nav, navName string, args []any) (err error) {
	if n.Name == "SRangeDynamic" {
		if len(args) != 2 {
			return fmt.Errorf("%s takes two functions. The first receives the list and returns the start index. The second "+
				"receives the list and the start index, and returns the end index", navName)
		}
		if n.Fn, err = resolveFunction(navName, args[0], 1); err == nil {
			n.Fn2, err = resolveFunction(navName, args[1], 2)
		}
		return err
	}
	if len(args) == 0 {
		return fmt.Errorf(`%s takes a function, as in [%[1]q, "#__fcount"]`, navName)
	}
	if n.Args, err = valuejson.UntagAll(args[1:]); err != nil {
		return err
	}
	arity := 1 + len(n.Args)
	// Skip the arity check for Term, whose function also receives an unknown number of collected values.
	if n.Name == "Term" {
		arity = -1
	}
	n.Fn, err = resolveFunction(navName, args[0], arity)
	return err
}

// resolveFunction looks up the function named by v and checks its arity. An arity of -1 skips the check. navName is
// used only in error messages.
func resolveFunction(navName string, v any, arity int) (*path.Func, error) {
	if !isFunction(v) {
		return nil, fmt.Errorf(`%s takes a function, such as "#__fcount", but got %s`, navName, value.Brief(v))
	}
	name := strings.TrimPrefix(v.(string), valuejson.FunctionTag)
	o := lookupOp(name)
	if o == nil {
		return nil, fmt.Errorf("unknown function %q: expected the Go, Clojure or Java name of a function in package "+
			"ops%s", name,
			functions().suggestion(name))
	}
	if arity >= 0 {
		if err := o.CheckArity(arity); err != nil {
			return nil, fmt.Errorf("%s: %w (the path passes its current value to the function as the first "+
				"argument)", navName, err)
		}
	}
	return dataflow.PathFunc(dataflow.Builtin{Op: o})
}

// parseRangeOptions parses the optional last argument of a sorted-range navigator. The argument is either a maximum
// count or an object of options.
func parseRangeOptions(goName, navName string, v any) (o path.RangeOptions, err error) {
	m, ok := v.(*value.Map)
	if !ok {
		o.Max, err = valuejson.Untag(v)
		return o, err
	}
	for k, v := range m.All() {
		on, isBool := v.(bool)
		option := normalizeName(fmt.Sprint(k))
		if option == "inclusive?" {
			option = "inclusivestart?"
			if strings.HasSuffix(goName, "To") {
				option = "inclusiveend?"
			}
		}
		switch {
		case option == "maxamt" || option == "max":
			if o.Max, err = valuejson.Untag(v); err != nil {
				return o, err
			}
		case isBool && option == "inclusivestart?":
			o.ExcludeStart = !on
		case isBool && option == "excludestart":
			o.ExcludeStart = on
		case isBool && (option == "inclusiveend?" || option == "includeend"):
			o.IncludeEnd = on
		default:
			return o, fmt.Errorf(`%s: invalid option %s: %s; the options are "max-amt" (a number) and "inclusive?", `+
				`"inclusive-start?" and "inclusive-end?" (true or false)`, navName, value.Brief(k), value.Brief(v))
		}
	}
	return o, nil
}
