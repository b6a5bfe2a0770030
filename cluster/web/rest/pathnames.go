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

var (
	codeSpan = regexp.MustCompile("`[^`]+`")
	// namespacePrefix matches the namespace prefixes of Rama's and Clojure's functions.
	namespacePrefix = regexp.MustCompile(
		`^(clojure\.core/|(com\.rpl\.rama\.)?ops/|(com\.rpl\.rama\.ops\.)?Ops\.|ops\.)`)
	navNamePattern = regexp.MustCompile(`[A-Za-z][\w<>=?-]*`)
)

// loadDictionary builds a dictionary that finds the Go name for a Clojure, Java or Go spelling. For example, "MAP-VALS"
// and "mapVals" both give "MapVals". Only the names in goNames are included.
//
// The spellings come from a table in the given section of the DSL reference. The table's cells hold code snippets, and
// extractName picks the name out of a snippet.
func loadDictionary(section string, extractName func(code string) string, goNames []string) *dictionary {
	d := &dictionary{map[string]string{}, map[string]string{}}
	for _, t := range lessons.NameTables() {
		if t.Title != section {
			continue
		}
		for _, r := range t.Rows {
			inGo := codeSpan.FindAllString(r.Cells[0], -1)
			for _, cell := range r.Cells[1:] {
				if strings.HasPrefix(cell, "(") { // skip a cell that holds a remark instead of a name
					continue
				}
				for i, c := range codeSpan.FindAllString(cell, -1) {
					if i < len(inGo) && slices.Contains(goNames, extractName(inGo[i])) {
						d.add(extractName(c), extractName(inGo[i]))
					}
				}
			}
		}
	}
	for _, n := range goNames {
		if d.goNames[normalizeName(n)] != n {
			d.add(n, n)
		}
	}
	return d
}

// navigators returns the navigators that a JSON path may use. It excludes those that need custom code or recursion.
var navigators = sync.OnceValue(func() *dictionary {
	goNames := slices.DeleteFunc(path.Names(), func(n string) bool {
		return n == "CustomNav" || n == "RecursivePath" || n == "Self"
	})
	return loadDictionary("Paths", navNamePattern.FindString, goNames)
})

// functions returns a dictionary of the functions in package ops, for use in JSON paths.
var functions = sync.OnceValue(func() *dictionary {
	return loadDictionary("Operations", func(code string) string {
		return namespacePrefix.ReplaceAllString(strings.Trim(code, "`"), "")
	}, op.Names())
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
