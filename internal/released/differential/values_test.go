//go:build unix && medium

package differential

import (
	"fmt"
	"strings"
)

// The role of a destination's field is a part of its key in the result.
const (
	absent   = "(absent)"   // the source can have the field, but does not
	foreign  = "(foreign)"  // the source's record type or FixedKeys schema lacks it
	unstored = "(unstored)" // unexported, or tagged rama:"-"
	loose    = "(loose)"    // the source has it under another spelling, or outside its embedded struct
)

// A pair is a value and a destination for it, as Go source.
type pair struct {
	value, schema string
	// typ is the type of the destination, preset is its value before the call, and other is another value of the type.
	typ, preset, other string
	// show returns statements that report the variable v. key is an expression.
	show func(v, key string) string
}

type valueGenerator struct {
	generator
	// types has the declarations of the current probe, and names counts those of all probes.
	types strings.Builder
	names int
}

// valueProbes generates calls that read a value into a Go variable.
func valueProbes(random generator, n int) goProbes {
	g, probes := &valueGenerator{generator: random}, map[string]string{}
	for i := range n {
		g.types.Reset()
		var p pair
		method := pick(random, "SelectInto", "SelectInto", "SelectAllInto", "TestPState", "InvokeInto", "Acks.Into",
			"Record.As", "parameter")
		hasSchema := method == "SelectInto" || method == "SelectAllInto" || method == "TestPState"
		switch {
		case method == "SelectAllInto":
			p = g.list(g.pair(2, true), "L", "[]")
		case method == "Record.As":
			p = g.structure(2, "record", false)
		default:
			p = g.pair(g.IntN(4), hasSchema)
		}
		call := fmt.Sprintf("p.read(%q, %s, %s, &d)", method, p.schema, p.value)
		switch method {
		case "Record.As":
			call = fmt.Sprintf("check(Value(%s).(*Record).As(&d))", p.value)
		case "parameter":
			call = fmt.Sprintf("check(Run(Call(func(v %s) bool { d = v; return true }, Lit(%s)).Out(\"*ok\")))", p.typ, p.value)
		}
		id := fmt.Sprint("value", i)
		probes[id] = fmt.Sprintf("%sfunc %s(p *probe) {\nvar d %s = %s\n%s\np.show(\"read\", true)\n_ = d\n%s}\n",
			&g.types, id, p.typ, p.preset, call, p.show("d", `"d"`))
	}
	return goProbes{"values", probes}
}

func (g *valueGenerator) name(prefix string) string {
	g.names++
	return fmt.Sprint(prefix, g.names)
}

// pair returns a destination that usually fits the value. hasSchema is set if the value's place can have a schema.
func (g *valueGenerator) pair(depth int, hasSchema bool) pair {
	if depth == 0 {
		return g.scalar()
	}
	switch g.IntN(9) {
	case 0:
		return g.list(g.pair(depth-1, false), pick(g.generator, "L", "Set"), pick(g.generator, "[]", "[]", "[2]"))
	case 1:
		return g.mapping(g.pair(depth-1, hasSchema))
	case 2:
		return g.pointer(g.pair(depth-1, hasSchema))
	case 3:
		return g.scalar()
	default:
		sources := []string{"map", "map", "record", "same"}
		if hasSchema {
			sources = append(sources, "fixed", "fixed")
		}
		return g.structure(depth, pick(g.generator, sources...), hasSchema)
	}
}

func showLeaf(v, key string) string { return fmt.Sprintf("p.show(%s, %s)\n", key, v) }

var scalars = []struct {
	typ, preset, other string
	values             []string
}{
	{"string", `"preset"`, `"other"`, []string{`"ann"`, `""`, `"é\n"`}},
	{"Name", `"preset"`, `"other"`, []string{`"bob"`}},
	{"int", "77", "5", []string{"1", "0", "-4", "int64(1) << 60"}},
	{"int8", "77", "5", []string{"3", "-128", "127"}},
	{"uint", "77", "5", []string{"9", "300"}},
	{"float64", "77", "0.5", []string{"1.5", "2", "2.0", "1e300"}},
	{"float32", "77", "0.5", []string{"0.1", "7", "1e300", "1e-300"}},
	{"bool", "true", "false", []string{"true", "false"}},
	{"[]byte", "[]byte{77}", "[]byte{5}", []string{"[]byte{1, 2}", "[]byte{}", "L{1, 2}", "nil"}},
	{"[2]byte", "[2]byte{77}", "[2]byte{5}", []string{"[]byte{1, 2}", "L{1, 2}"}},
	{"UUIDValue", "UUIDValue{77}", "UUIDValue{5}", []string{"UUIDValue{1}"}},
	{"any", `"preset"`, `"other"`, []string{"nil", "1", `L{1, "a"}`, "Set{2}", `M{"a": L{}}`, "Box{1}", "MapOf(L{1}, 2)"}},
	{"struct{}", "struct{}{}", "struct{}{}", []string{`M{"a": 1}`, "true", "nil"}},
	{"map[string]bool", `map[string]bool{"preset": true}`, "nil", []string{`Set{"a"}`, `L{"a"}`, `M{"a": false}`, "nil"}},
	{"map[float32]int", "nil", "nil", []string{"MapOf(1, 1, 2.5, 2)", "MapOf(1, 1, 1.0, 2)"}},
	{"map[any]any", `map[any]any{"preset": 77}`, "nil", []string{`M{"a": M{"b": 1}}`, "Box{L{1}}", "MapOf(1, nil)"}},
}

func (g *valueGenerator) scalar() pair {
	dst := pick(g.generator, scalars...)
	if g.oneIn(2) {
		dst = pick(g.generator, scalars[:3]...)
	}
	src := dst
	if g.oneIn(12) {
		src = pick(g.generator, scalars...)
	}
	show := showLeaf
	if dst.typ == "any" {
		show = func(v, key string) string { return showLeaf("typed("+v+")", key) }
	}
	return pair{pick(g.generator, src.values...), "Object", dst.typ, dst.preset, dst.other, show}
}

func (g *valueGenerator) list(e pair, source, prefix string) pair {
	p := pair{schema: "Object", typ: prefix + e.typ}
	p.value = fmt.Sprintf(pick(g.generator, "%s{%s, %[2]s}", "%s{%s, %[2]s}", "%s{%s}", "%s{%.0s}"), source, e.value)
	if e.schema != "Object" {
		p.schema = "ListSchema(" + e.schema + ")"
	}
	p.preset, p.other = p.typ+"{"+e.preset+"}", p.typ+"{"+e.other+"}"
	p.show = g.showElements(e, prefix == "[]")
	return p
}

func (g *valueGenerator) mapping(e pair) pair {
	p := pair{schema: "Object", typ: "map[" + pick(g.generator, "string", "Name", "any") + "]" + e.typ}
	p.value = pick(g.generator, `M{"a": `+e.value+"}", `M{"a": `+e.value+`, "b": `+e.value+"}", "M{}")
	if e.schema != "Object" {
		p.schema = "MapSchema(String, " + e.schema + ")"
	}
	p.preset, p.other = p.typ+`{"a": `+e.preset+`, "z": `+e.preset+"}", p.typ+`{"o": `+e.other+"}"
	p.show = g.showElements(e, true)
	return p
}

func (g *valueGenerator) showElements(e pair, canBeNil bool) func(v, key string) string {
	k, elem := g.name("k"), g.name("e")
	return func(v, key string) string {
		size := "len(" + v + ")"
		if canBeNil {
			size = fmt.Sprintf("fmt.Sprint(%s, %s == nil)", size, v)
		}
		return showLeaf(size, key) + fmt.Sprintf("for %s, %s := range %s {\n_, _ = %[1]s, %[2]s\n%[4]s}\n", k, elem, v,
			e.show(elem, fmt.Sprintf(`%s+fmt.Sprint("[", %s, "]")`, key, k)))
	}
}

func (g *valueGenerator) pointer(e pair) pair {
	address := func(v string) string { return fmt.Sprintf("func() *%s { var v %[1]s = %s; return &v }()", e.typ, v) }
	p := pair{e.value, e.schema, "*" + e.typ, pick(g.generator, "nil", address(e.preset)), address(e.other), nil}
	if g.oneIn(4) {
		p.value = "nil"
	}
	p.show = func(v, key string) string {
		return showLeaf(v+" == nil", key+`+" is nil"`) + fmt.Sprintf("if %s != nil {\n%s}\n", v, e.show("(*"+v+")", key))
	}
	return p
}

// fieldNames has a field's name, its key, and two other spellings.
var fieldNames = [][4]string{
	{"UserID", "userID", "user-id", "userId"}, {"Email", "email", "EMAIL", "e_mail"},
	{"PageSize", "pageSize", "page_size", "pagesize"}, {"Done", "done", "done?", "Done"}, {"ID", "id", "Id", "ID"},
}

// unread returns a destination for a field that the source does not have.
func (g *valueGenerator) unread() pair {
	audit := func(v, key string) string {
		return showLeaf(v+".By", key+`+".By"`) + showLeaf(v+".Cache", key+`+".Cache`+unstored+`"`)
	}
	return pick(g.generator,
		pair{typ: "string", preset: `"preset"`, show: showLeaf}, pair{typ: "int", preset: "77", show: showLeaf},
		pair{typ: "[]string", preset: `[]string{"preset"}`, show: showLeaf},
		pair{typ: "map[string]int", preset: `map[string]int{"preset": 77}`, show: showLeaf},
		pair{typ: "Audit", preset: `Audit{"preset", "preset"}`, show: audit})
}

// structure returns a struct for a source that is a plain "map", a map with a "fixed" set of keys, a "record" of
// another type, or a record of the "same" type.
func (g *valueGenerator) structure(depth int, source string, hasSchema bool) pair {
	prefix := "Hidden" // of a type without exported fields
	var fields, presets, others, entries, schema, recordFields, recordValues strings.Builder
	var shows []func(v, key string) string
	declare := func(name, tag, role string, f pair) {
		fmt.Fprintf(&fields, "%s %s %s; ", name, f.typ, tag)
		fmt.Fprintf(&presets, "%s: %s, ", name, f.preset)
		shows = append(shows, func(v, key string) string { return f.show(v+"."+name, key+`+".`+name+role+`"`) })
	}
	store := func(key string, f pair) {
		fmt.Fprintf(&entries, "%q: %s, ", key, f.value)
		fmt.Fprintf(&schema, "%q: %s, ", key, f.schema)
		fmt.Fprintf(&recordFields, "%s any `rama:%q`; ", g.name("F"), key)
		fmt.Fprintf(&recordValues, "%s, ", f.value)
	}
	for _, i := range g.Perm(len(fieldNames))[:1+g.IntN(3)] {
		name, key := fieldNames[i][0], fieldNames[i][1]
		inner := func() pair { return g.pair(g.IntN(depth), hasSchema && source == "fixed") }
		kind := g.IntN(12)
		if kind != 1 {
			prefix = "T"
		}
		switch {
		case kind == 0:
			declare(name, "`rama:\"-\"`", unstored, g.unread())
		case kind == 1:
			declare(key, "", unstored, g.unread())
		case kind < 6 || source == "same":
			f, tag := inner(), pick(g.generator, "", "", "", "`json:\"x\"`", "`rama:\"my-"+key+"\"`")
			if strings.Contains(tag, "my-") {
				key = "my-" + key
			}
			declare(name, tag, "", f)
			store(key, f)
			fmt.Fprintf(&others, "%s: %s, ", name, f.other)
			if g.oneIn(8) {
				store(fieldNames[i][2], g.scalar())
			}
		case kind == 6:
			f := inner()
			declare(name, "", loose, f)
			if g.oneIn(3) { // the key means something else
				f = g.scalar()
			}
			store(fieldNames[i][2], f)
			if g.oneIn(4) {
				store(fieldNames[i][3], f)
			}
		case kind == 7:
			f, embedded := g.scalar(), g.name("E")
			fmt.Fprintf(&g.types, "type %s struct{ %s %s }\n", embedded, name, f.typ)
			fmt.Fprintf(&fields, "%s; ", embedded)
			fmt.Fprintf(&presets, "%s: %[1]s{%s}, ", embedded, f.preset)
			shows = append(shows, func(v, key string) string { return f.show(v+"."+name, key+`+".`+name+loose+`"`) })
			store(key, f)
		case source == "map":
			declare(name, "", absent, g.unread())
		case source == "fixed" && g.oneIn(2):
			declare(name, "", absent, g.unread())
			fmt.Fprintf(&schema, "%q: Object, ", key)
		default:
			declare(name, "", foreign, g.unread())
		}
	}
	if source == "record" || g.oneIn(2) {
		store("unread", g.scalar())
	}
	typ := g.name(prefix)
	fmt.Fprintf(&g.types, "type %s struct{ %s}\n", typ, &fields)
	p := pair{"M{" + entries.String() + "}", "Object", typ, typ + "{" + presets.String() + "}", typ + "{" + others.String() + "}", nil}
	switch source {
	case "fixed":
		p.schema = "FixedKeys{" + schema.String() + "}"
	case "record":
		fmt.Fprintf(&g.types, "type %sSource struct{ %s}\n", typ, &recordFields)
		p.value = typ + "Source{" + recordValues.String() + "}"
	case "same":
		p.value = p.other
	}
	p.show = func(v, key string) (code string) {
		for _, show := range shows {
			code += show(v, key)
		}
		return code
	}
	return p
}
