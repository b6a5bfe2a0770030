package rama_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// scriptCase matches the value and the path of a case in a script.
var scriptCase = regexp.MustCompile(`(?m)^(?:select|transform)\b.*\n(.+)\n((?:.+\n)+?)----`)

// TestNavigatorLocations checks that the locations that a navigator reports hold the values that it selects. Its
// examples are the navigators of the scripts, each with every input that it receives there.
func TestNavigatorLocations(t *testing.T) {
	covered := map[string]bool{}
	check := func(v any, navs ...Nav) {
		compiled, err := ramabridge.Path(navs)
		if err != nil {
			return // the case tests an invalid path
		}
		root, _ := value.From(v)
		for i, n := range compiled.Nav() {
			inputs, _ := uncollected(t, compiled.Nav()[:i]...).SelectAll(new(path.Env), root)
			for _, input := range inputs {
				if path.IsTerminal(n.Name) || checkLocations(t, input, n) {
					covered[n.Name] = true
				}
			}
		}
	}
	files, _ := filepath.Glob("testdata/navigators/*.txt")
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range scriptCase.FindAllStringSubmatch(string(text), -1) {
			check(readValue(t, m[1]), readPath(t, m[2])...)
		}
	}
	check(L{1}, CustomNav{Name: "Zero", Select: func(_ any, _ []any, next func(any)) { next(0) }}.Nav())
	check(L{1}, NoneToVal(0))
	covered["Self"] = covered["RecursivePath"] // it cannot run alone
	for _, def := range path.Defs() {
		if !covered[def.Name] {
			t.Errorf("%s needs a case in testdata/navigators in which it visits a value, outside any inner path", def.Name)
		}
	}
}

// uncollected compiles a path whose results include no collected values.
func uncollected(t *testing.T, navs ...path.Nav) *path.Compiled {
	c, err := path.Compile(append(slices.Clip(navs), path.Nav{Name: "Dispense"}))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// checkLocations checks one navigator on one input, and reports whether that was a meaningful example.
func checkLocations(t *testing.T, input any, n path.Nav) bool {
	def, c := path.DefOf(n.Name), uncollected(t, n)
	selected, err := c.SelectAll(new(path.Env), input)
	hasDefault := input == nil && def.Has(path.Defaults)
	mixesValues := def.Move != path.Stays && !computes(n) && slices.ContainsFunc(n.Paths, addsValues)
	renumbers := n.Name == "IndexedVals" && len(n.Args) > 0
	if err != nil || mixesValues || renumbers {
		return false
	}
	locations, _, err := c.Locate(input, 1e6)
	if err != nil {
		t.Fatalf("%s in %s: %v", n, show(input), err)
	}
	want := selected
	if computes(n) || hasDefault { // a computed value has the location of its input
		want = slices.Repeat([]any{input}, len(selected))
	}
	if rest, ok := consume(input, locations, want); !ok || len(rest) > 0 {
		t.Errorf("%s selects %s in %s, but reports the locations %v", n, show(selected), show(input), locations)
	}
	for _, location := range locations {
		if !fitsMove(input, n, location) {
			t.Errorf("%s leads to %v in %s, which contradicts its Move", n, location, show(input))
		}
	}
	return len(selected) > 0 || n.Name == "Stop" || inserts(input, n)
}

// computes reports whether the results of n have the location of its input. SRangeDynamic's bounds are not tracked.
func computes(n path.Nav) bool {
	return path.DefOf(n.Name).Move == path.Computes || n.Name == "SRangeDynamic"
}

// addsValues reports whether a path can select values that its input does not contain.
func addsValues(p []path.Nav) bool {
	return slices.ContainsFunc(p, func(n path.Nav) bool {
		return computes(n) || path.DefOf(n.Name).Has(path.Collects|path.Defaults) || slices.ContainsFunc(n.Paths, addsValues)
	})
}

// inserts reports whether a navigator that selects nothing visits a new element in a transform.
func inserts(input any, n path.Nav) bool {
	c, _ := path.Compile([]path.Nav{n, {Name: "TermVal", Args: []any{"new"}}})
	out, err := c.Transform(new(path.Env), input)
	return err == nil && !value.Equal(out, input)
}

func fitsMove(input any, n path.Nav, location []any) bool {
	switch path.DefOf(n.Name).Move {
	case path.Stays:
		return len(location) == 0
	case path.ToKeys, path.ToIndexes:
		return slices.EqualFunc(location, n.Args, value.Equal)
	case path.ToElements:
		return len(location) == 1
	case path.ToMapKeys, path.ToMapValues:
		return len(location) == 1 && value.KindOf(input) == value.KindMap
	}
	return true
}

// consume matches values with the leading locations, and returns the other locations. A collection that a navigator has
// assembled has the locations of its elements, and the nil of a missing key has none.
func consume(root any, locations [][]any, values []any) (rest [][]any, ok bool) {
	for _, v := range values {
		if len(locations) > 0 && holds(root, locations[0], v) {
			locations = locations[1:]
			continue
		}
		elements, err := selectIn(v, path.Nav{Name: "All"})
		if err != nil && v != "" { // Beginning and End select "" in a string
			return nil, false
		}
		if locations, ok = consume(root, locations, elements); !ok {
			return nil, false
		}
	}
	return locations, true
}

// holds reports whether v is the value at a location, its key, or the pair of both.
func holds(root any, location []any, v any) bool {
	if len(location) == 0 {
		return value.Equal(root, v)
	}
	found, _ := selectIn(root, path.Nav{Name: "Key", Args: location})
	if len(found) != 1 {
		return false
	}
	key := location[len(location)-1]
	isKey := found[0] != nil && value.Equal(v, key)
	return value.Equal(v, found[0]) || isKey || value.Equal(v, value.NewList(key, found[0]))
}

func selectIn(v any, n path.Nav) ([]any, error) {
	c, err := path.Compile([]path.Nav{n})
	if err != nil {
		return nil, err
	}
	return c.SelectAll(new(path.Env), v)
}
