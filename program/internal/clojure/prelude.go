package clojure

import (
	_ "embed"
	"strings"
)

// prelude is the source of the namespace workshop.prelude, which the output calls ws.
//
//go:embed prelude.clj
var prelude string

const preludeAlias = "ws"

func fromPrelude(name string) *form { return atom(preludeAlias + "/" + name) }

// inPrelude reports whether the prelude defines the named operation of package ops.
func inPrelude(name string) bool { return strings.Contains(prelude, "\n(defn "+name+" ") }

// sameInClojure lists operations of the prelude that equal Clojure's own function for some kinds of first argument.
var sameInClojure = map[string]traits{
	"First": isList, "Second": isList, "Last": isList, "Nth": isList, "ToSet": isList,
	"ToList": isList, "Frequencies": isList,
}

// needsPrelude reports whether an operation with the given inputs must be translated to its function in the prelude.
func (t *translator) needsPrelude(name string, ins *shape) bool {
	in := ins.nth(0)
	switch name {
	case "Lt", "Le", "Gt", "Ge": // if the inference is wrong, Clojure throws
		return !in.isOnly(isNumber) && !ins.nth(1).isOnly(isNumber)
	case "Get", "GetIn", "Assoc", "AssocIn": // these differ only for a key that the value cannot have
		return t.exact
	case "Count":
		return t.exact || in.has(isString)
	}
	return inPrelude(name) && (t.exact || !in.isOnly(sameInClojure[name]))
}
