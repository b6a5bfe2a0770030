package rest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// A dictionary translates the name of a navigator or function from any of its spellings (Go, Clojure or Java) to the Go
// spelling.
type dictionary struct {
	goNames map[string]string // maps a normalized name to the Go name
	// spellings maps a normalized name to the spelling that error messages suggest, such as "MAP-VALS".
	spellings map[string]string
}

func (d *dictionary) add(name, goName string) {
	d.goNames[normalizeName(name)], d.spellings[normalizeName(name)] = goName, name
}

// suggestion returns a "did you mean" suffix for an error message, or "" if no known name is similar.
func (d *dictionary) suggestion(name string) string {
	if closest := near.Name(normalizeName(name), slices.Sorted(maps.Keys(d.goNames))); closest != "" {
		return fmt.Sprintf("; did you mean %q?", d.spellings[closest])
	}
	return ""
}

var nameSeparators = regexp.MustCompile(`[^a-z0-9<>=+*/!?]+`)

// normalizeName converts a name to lowercase and removes word separators, so that MAP-VALS matches mapVals.
func normalizeName(name string) string {
	word := strings.ReplaceAll(strings.ToLower(name), "->", "to") // for example, NIL->LIST must match NilToList
	if word = nameSeparators.ReplaceAllString(word, ""); word != "" {
		return word
	}
	// The name consists only of separators. Keep it, because "-" names the subtraction function.
	return name
}

// namespacePrefix matches the namespace prefixes of Rama's and Clojure's functions.
var namespacePrefix = regexp.MustCompile(
	`^(clojure\.core/|(com\.rpl\.rama\.)?ops/|(com\.rpl\.rama\.ops\.)?Ops\.|ops\.)`)

// newDictionary builds a dictionary from the Clojure and Java names of each Go name. In a conflict, a Go name wins:
// "submap" means Submap, although it is also the Clojure name of SubmapOf.
func newDictionary(ramaNames map[string][]string) *dictionary {
	d := &dictionary{map[string]string{}, map[string]string{}}
	goNames := slices.Sorted(maps.Keys(ramaNames))
	for _, n := range goNames {
		for _, name := range ramaNames[n] {
			d.add(name, n)
		}
	}
	for _, n := range goNames {
		if d.goNames[normalizeName(n)] != n {
			d.add(n, n)
		}
	}
	return d
}

// navigators returns the navigators that a JSON path may use.
var navigators = sync.OnceValue(func() *dictionary {
	names := map[string][]string{}
	for _, def := range path.Defs() {
		if !def.Has(path.NeedsCode) {
			names[def.Name] = strings.Fields(def.Clojure + " " + def.Java)
		}
	}
	return newDictionary(names)
})

// functions returns a dictionary of the functions in package ops, for use in JSON paths.
var functions = sync.OnceValue(func() *dictionary {
	names := map[string][]string{}
	for _, n := range op.Names() {
		names[n] = op.RamaNames(n)
	}
	return newDictionary(names)
})

// lookupOp returns the operation with the given name, or nil.
func lookupOp(name string) *op.Op {
	d, word := functions(), normalizeName(namespacePrefix.ReplaceAllString(name, ""))
	alias := strings.TrimSuffix(word, "long") // treat Java's INC_LONG as INC, because all integers are Longs here
	if stem, ok := strings.CutSuffix(word, "?"); ok {
		alias = "is" + stem // for example, Clojure's string? must match IsString
	}
	for _, w := range []string{word, alias} {
		if goName := d.goNames[w]; goName != "" {
			return op.Get(goName)
		}
	}
	return nil
}
