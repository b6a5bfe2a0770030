package clojure

import (
	"math/bits"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/op"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// builtin translates a call of an operation of package ops. outs is the tuple that the call emits.
func (t *translator) builtin(name string, args []any, outs *shape) *form {
	ins := t.place()
	in, out := ins.nth(0), outs.nth(0)
	if name == "Contains" && len(args) == 2 {
		return t.contains(args[0], args[1], in)
	}
	var operands []*form
	for i, a := range args {
		operands = append(operands, t.operand(name, i, a, ins, out))
	}
	relate(name, args, ins, outs)
	switch name {
	case "Explode", "ExplodeIndexed", "ExplodeMap", "Expand":
		return t.iteration(name, operands[0], in)
	case "IsA":
		return t.classTest(args, operands)
	}
	f := t.operation(name, operands)
	if inPrelude(name) && !t.needsPrelude(name, ins) {
		f = t.coreOperation(name, operands)
	}
	switch name {
	case "Count", "CurrentTaskID": // in Clojure, these return an Integer, which a Long schema rejects
		out.mark(isNumber)
		if !t.needsPrelude(name, ins) && (t.exact || out.has(stored)) {
			return list(atom("long"), f)
		}
	case "Hash":
		f.withNote(noteHash)
	case "Pow":
		f.withNote(notePow)
	case "ToMap", "ZipMap", "Frequencies", "Conj": // these make keys of strings
		if out.hasKeywords() && !(name == "ToMap" && in.isOnly(isMap)) {
			f.withNote(noteMixedKeys)
		}
	}
	return f
}

// iteration translates an operation that emits the elements of a collection of shape s.
func (t *translator) iteration(name string, collection *form, s *shape) *form {
	isOrdered := s.has(sorted) && !s.hasKeywords() || s.isOnly(isList) && !t.exact
	switch {
	case isOrdered:
	case !t.exact && !s.has(isSet|isMap|isString):
		collection.notes = append(collection.notes, note{text: noteOrder, once: true})
	case name == "ExplodeMap":
		collection = list(fromPrelude("in-key-order"), collection)
	default:
		collection = list(fromPrelude("ToList"), collection)
	}
	f := t.operation(name, forms(collection))
	if name == "Expand" { // the length of the list may be unknown
		f.withDifference("Expr.Out")
	}
	return f
}

// classTest translates ops.IsA, which takes the class and the value in either order.
func (t *translator) classTest(args []any, operands []*form) *form {
	for i, a := range args {
		c, _ := a.(dataflow.Const)
		if class, ok := op.ClassName(c.V); class == "Map" { // a Clojure record is a java.util.Map
			return t.operation("IsMap", forms(operands[1-i]))
		} else if ok {
			return t.operation("IsA", forms(operands[i], operands[1-i]))
		}
	}
	return t.operation("IsA", operands)
}

// operand translates argument i of an operation.
func (t *translator) operand(name string, i int, a any, ins, out *shape) *form {
	in := ins.nth(0)
	c, _ := a.(dataflow.Const)
	example, _ := c.V.(*value.Record)
	_, isClass := op.ClassName(c.V)
	switch {
	case name == "Get" && i == 1, name == "Assoc" && i%2 == 1, name == "Dissoc" && i > 0:
		return t.key(a, in)
	case name == "SortBy" && i == 1:
		return t.key(a, in.items())
	case i == 1 && slices.Contains([]string{"GetIn", "AssocIn", "SelectKeys"}, name):
		f, end := t.keyList(a, in, name != "SelectKeys")
		if unify(end, ins.nth(2)); name == "GetIn" {
			unify(end, out)
		}
		return f
	case name == "IsA" && i == 0 && example != nil && !isClass:
		return t.record(value.TypeOf(example))
	}
	return t.argument(a, ins.nth(i))
}

// relate records how values flow from an operation's inputs to its outputs.
func relate(name string, args []any, ins, outs *shape) {
	in, out := ins.nth(0), outs.nth(0)
	each := func(from int, relate func(i int, arg *shape)) {
		for i := from; i < len(args); i++ {
			relate(i, ins.nth(i))
		}
	}
	switch name {
	case "Identity":
		each(0, func(i int, arg *shape) { unify(outs.nth(i), arg) })
	case "Merge", "Union", "Intersection", "Difference", "Min", "Max":
		each(0, func(_ int, arg *shape) { unify(out, arg) })
	case "Eq", "NotEq", "IsSubset":
		each(1, func(_ int, arg *shape) { unify(in, arg) })
	case "Dissoc", "AssocIn", "SelectKeys", "RemoveAt", "Abs":
		unify(out, in)
	case "Get", "Nth":
		unify(out, in.at(args[1]))
		unify(out, ins.nth(2))
	case "Assoc":
		unify(out, in)
		for i := 2; i < len(args); i += 2 {
			unify(in.at(args[i-1]), ins.nth(i))
		}
	case "Conj", "Disj", "Prepend":
		unify(out, in)
		each(1, func(_ int, arg *shape) { unify(in.items(), arg) })
	case "IndexOf":
		unify(in.items(), ins.nth(1))
	case "InsertAt":
		unify(out, in)
		unify(in.items(), ins.nth(2))
	case "First":
		unify(out, in.nth(0))
	case "Second":
		unify(out, in.nth(1))
	case "Last", "Explode", "RandomElem", "MinOf", "MaxOf":
		unify(out, in.items())
	case "ExplodeIndexed":
		out.mark(isNumber)
		unify(outs.nth(1), in.items())
	case "ExplodeMap":
		unify(out, in.mark(isMap).keys())
		unify(outs.nth(1), in.values())
	case "Expand":
		for i := range max(in.length(), outs.length()) {
			unify(outs.nth(i), in.nth(i))
		}
	case "Tuple":
		each(0, func(i int, arg *shape) { unify(out.mark(isList).nth(i), arg) })
	case "Zip":
		each(0, func(i int, arg *shape) { unify(out.mark(isList).items().mark(isList).nth(i), arg.items()) })
	case "Concat":
		each(0, func(_ int, arg *shape) { unify(out.mark(isList).items(), arg.items()) })
	case "Take", "TakeLast", "Drop", "DropLast", "Slice": // of a string, these return a string
		unify(out.mark(isList|in.root().traits&isString).items(), in.items())
	case "ToList", "Seq", "Next", "Rest", "Reverse", "Sort", "SortBy", "Distinct", "Shuffle":
		unify(out.mark(isList).items(), in.items())
	case "ToSet":
		unify(out.mark(isSet).items(), in.items())
	case "ToMap":
		if !in.has(isMap) || !unify(out, in) {
			unify(out.mark(isMap).items(), in.items())
		}
	case "MapKeys":
		unify(out.mark(isList).items(), in.mark(isMap).keys())
	case "MapVals":
		unify(out.mark(isList).items(), in.mark(isMap).values())
	case "ZipMap", "Frequencies":
		unify(out.mark(isMap).keys(), in.items())
		unify(out.values(), ins.nth(1).items())
	case "Chunks":
		unify(out.mark(isList).items().mark(isList).items(), in.items())
	case "Flatten":
		relateLeaves(out.mark(isList).items(), in.items())
	case "Repeat":
		unify(out.mark(isList).items(), in)
	case "Split", "Words", "Lines", "RangeList":
		out.mark(isList)
	case "Str", "Show", "Upper", "Lower", "Trim", "Join", "Replace", "TypeName":
		out.mark(isString)
	case "Inc", "Dec", "Plus", "Minus", "Times", "Div", "Quot", "Mod", "Range", "NowMillis":
		out.mark(isNumber)
		each(0, func(_ int, arg *shape) { arg.mark(isNumber) })
	}
}

// relateLeaves records that Flatten turns an element into leaves. It opens only lists, but at any depth.
func relateLeaves(leaf, element *shape) {
	const others = isNumber | isString | isSet | isMap
	if !element.has(isList | others) { // most programs flatten a list of lists
		element = element.items()
	}
	for seen := map[*shape]bool{}; !seen[element.root()]; element = element.items() {
		seen[element.root()] = true
		if !element.isOnly(isList) {
			unify(leaf, element)
		}
		if !element.has(isList) {
			return
		}
	}
}

// contains translates ops.Contains. Clojure's contains? is equivalent only for maps and sets.
func (t *translator) contains(collection, x any, s *shape) *form {
	in, sought := t.argument(collection, s), t.place()
	what := t.argument(x, sought)
	c, isConstant := x.(dataflow.Const)
	name, isName := c.V.(string)
	kind := s.root().traits & (isList | isSet | isMap | isString)
	switch {
	case t.exact || bits.OnesCount(uint(kind)) != 1:
		if s.has(isList | isSet) {
			unify(sought, s.items())
		}
		if s.has(isMap) && !isName {
			unify(sought, s.lookups())
		}
		return t.operation("Contains", forms(in, what))
	case kind == isString:
		return list(atom("clojure.string/includes?"), in, what)
	case kind != isMap:
		unify(sought, s.items())
		if _, ok := collection.(dataflow.Const); ok && in.open == "[" {
			in = hashSet(in.kids...)
		} else if kind != isSet {
			in = list(atom("set"), in)
		}
	case isName:
		what = t.fieldKey(name, s)
	case !isConstant && s.hasKeywords():
		what = list(atom("keyword"), what)
	case !isConstant:
		unify(sought, s.lookups())
	}
	return t.call("ops.Contains", in, what)
}
