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
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// A dictionary translates the name of a navigator or function from any of its spellings (Go, Clojure or Java) to the Go
// spelling.
type dictionary struct {
	goNames map[string]string // maps a normalized name to the Go name
	written map[string]string // maps a normalized name to its original spelling
}

func (d *dictionary) add(name, ours string) {
	d.goNames[normalizeName(name)], d.written[normalizeName(name)] = ours, name
}

// suggestion returns a "did you mean" suffix for an error message, or "" if no known name is similar.
func (d *dictionary) suggestion(name string) string {
	if meant := near.Name(normalizeName(name), slices.Sorted(maps.Keys(d.goNames))); meant != "" {
		return fmt.Sprintf("; did you mean %q?", d.written[meant])
	}
	return ""
}

var noWord = regexp.MustCompile(`[^a-z0-9<>=+*/!?]+`)

// normalizeName converts a name to lowercase and removes word separators, so that MAP-VALS matches mapVals.
func normalizeName(name string) string {
	word := strings.ReplaceAll(strings.ToLower(name), "->", "to") // for example, NIL->LIST must match NilToList
	if word = noWord.ReplaceAllString(word, ""); word != "" {
		return word
	}
	// The name consists only of separators. Keep it, because "-" names the subtraction function.
	return name
}

var (
	inCode = regexp.MustCompile("`[^`]+`")
	// packages matches the namespace prefixes of Rama's and Clojure's functions.
	packages = regexp.MustCompile(`^(clojure\.core/|(com\.rpl\.rama\.)?ops/|(com\.rpl\.rama\.ops\.)?Ops\.|ops\.)`)
	navName  = regexp.MustCompile(`[A-Za-z][\w<>=?-]*`)
)

// loadDictionary builds a dictionary from the Markdown tables in one section of the DSL reference. The callback
// extracts a name from a Markdown code span. The last argument lists the Go names to include.
func loadDictionary(section string, name func(code string) string, ours []string) *dictionary {
	d := &dictionary{map[string]string{}, map[string]string{}}
	for _, t := range lessons.NameTables() {
		if t.Title != section {
			continue
		}
		for _, r := range t.Rows {
			inGo := inCode.FindAllString(r.Cells[0], -1)
			for _, cell := range r.Cells[1:] {
				if strings.HasPrefix(cell, "(") { // skip a cell that holds a remark instead of a name
					continue
				}
				for i, c := range inCode.FindAllString(cell, -1) {
					if i < len(inGo) && slices.Contains(ours, name(inGo[i])) {
						d.add(name(c), name(inGo[i]))
					}
				}
			}
		}
	}
	for _, n := range ours {
		if d.goNames[normalizeName(n)] != n {
			d.add(n, n)
		}
	}
	return d
}

// navigators returns the navigators that a JSON path may use. It excludes those that need custom code or recursion.
var navigators = sync.OnceValue(func() *dictionary {
	ours := slices.DeleteFunc(path.Names(), func(n string) bool {
		return n == "CustomNav" || n == "RecursivePath" || n == "Self"
	})
	return loadDictionary("Paths", navName.FindString, ours)
})

// functions returns the dictionary of the operations in package ops.
var functions = sync.OnceValue(func() *dictionary {
	return loadDictionary("Operations", func(code string) string {
		return packages.ReplaceAllString(strings.Trim(code, "`"), "")
	}, op.Names())
})

// function returns the operation with the given name, or nil.
func function(name string) *op.Op {
	d, word := functions(), normalizeName(packages.ReplaceAllString(name, ""))
	also := strings.TrimSuffix(word, "long") // treat Java's INC_LONG as INC, because all integers are Longs here
	if is, ok := strings.CutSuffix(word, "?"); ok {
		also = "is" + is // for example, Clojure's string? must match IsString
	}
	for _, w := range []string{word, also} {
		if ours := d.goNames[w]; ours != "" {
			return op.Get(ours)
		}
	}
	return nil
}
