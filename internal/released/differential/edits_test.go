//go:build unix && medium

package differential

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A design is a version of a module with one depot of orders. All its aggregations are commutative.
type design struct {
	// fields are the declarations of the fields of Order. The field with the key "cents" is named cents.
	fields     []string
	cents      string
	hashBy     string
	migration  string
	topologies []*topology
	// deleted are the PStates that have been removed since the last update.
	deleted []string
	// serial numbers the names and the migrations.
	serial int
}

type topology struct {
	name, sourceID        string
	microbatch, beginning bool
	pstates               []*pstate
}

// A pstate maps each customer to a value of the given schema. migration is a format that wraps the schema, or "".
type pstate struct {
	name, schema, migration string
	// write and read continue a path from the customer.
	write, read string
}

var pstateKinds = []pstate{
	{schema: "Long", write: `NilToVal(0), plus("*cents")`},
	{schema: "Long", write: `NilToVal(0), plus(1)`},
	{schema: "MapSchema(String, Long)", write: `Key("*item"), NilToVal(0), plus(1)`, read: "All"},
	{schema: "SetSchema(Long).Subindexed()", write: `NoneElem, TermVal("*id")`, read: "All"},
	{schema: `FixedKeys{"n": Long}`, write: `Key("n"), NilToVal(0), plus(1)`},
	{schema: "MapSchema(Long, ClassOf(Order{}))", write: `Key("*id"), TermVal("*order")`, read: "All"},
}

func (d *design) name(prefix string) string {
	d.serial++
	return fmt.Sprint(prefix, d.serial)
}

func (d *design) addPState(g generator, t *topology) {
	p := pick(g, pstateKinds...)
	p.name = d.name("$$p")
	t.pstates = append(t.pstates, &p)
}

func (d *design) addTopology(g generator) {
	t := &topology{name: d.name("t"), microbatch: g.oneIn(3), beginning: g.oneIn(2)}
	d.topologies = append(d.topologies, t)
	for range 1 + g.IntN(2) {
		d.addPState(g, t)
	}
}

// migrate starts a migration of p or of the depot. It includes the effect of those that it has started before, so the
// result does not depend on how far they got.
func (d *design) migrate(p *pstate) {
	id := d.name("m")
	if p.schema == "Long" {
		p.migration = fmt.Sprintf("Migrated(%%s, %q, func(n int) int { return min(n, %d) })", id, 25-d.serial)
		return
	}
	d.migration = fmt.Sprintf(", DepotMigration(%q, func(o Order) any {\nif o.ID*3 < %d { return Tombstone }\nreturn o\n})",
		id, min(d.serial, 24))
}

// edit makes a random change, which may be one that an update must refuse.
func (d *design) edit(g generator) {
	t := pick(g, d.topologies...)
	p := pick(g, t.pstates...)
	replace := func(old, new string) { p.schema = strings.Replace(p.schema, old, new, 1) }
	retype := func(old, new string) {
		for i, f := range d.fields {
			d.fields[i] = strings.Replace(f, old, new, 1)
		}
	}
	pick(g,
		func() { d.addPState(g, t) },
		func() { d.addTopology(g) },
		func() { // delete or replace a PState
			t.pstates = slices.DeleteFunc(t.pstates, func(other *pstate) bool { return other == p })
			d.deleted = append(d.deleted, p.name)
			if len(t.pstates) == 0 {
				d.addPState(g, t)
			}
		},
		func() { // move a PState
			if to := pick(g, d.topologies...); len(t.pstates) > 1 {
				t.pstates = slices.DeleteFunc(t.pstates, func(other *pstate) bool { return other == p })
				to.pstates = append(to.pstates, p)
			}
		},
		func() { t.name = d.name("t") },
		func() { t.sourceID = d.name("s") },
		func() { t.beginning = !t.beginning },
		func() { t.name, t.microbatch = d.name("t"), !t.microbatch },
		func() { d.hashBy = pick(g, "customer", "item", "id") },
		func() { d.migrate(p) },
		func() { d.migration, p.migration = "", "" },
		func() {
			switch {
			case p.schema == "Long":
				p.migration = fmt.Sprintf("Migrated(%%s, %q, func(n int) int { return 100 * n })", d.name("m"))
			case strings.HasSuffix(p.schema, "Long)"):
				p.schema += ".Subindexed()"
				p.migration = fmt.Sprintf("Migrated(%%s, %q, ops.Identity, MigrateToSubindexed)", d.name("m"))
			}
		},
		func() { replace(pick(g, "Long)", "ClassOf(Order{}))"), "Object)") },
		func() { replace("FixedKeys{", fmt.Sprintf("FixedKeys{%q: String, ", d.name("key"))) },
		func() { replace(".Subindexed()", pick(g, ".Subindexed().WithoutSize()", "")) },
		func() { d.fields = append(d.fields, d.name("Note")+pick(g, " string", " *int", " []string")) },
		func() {
			d.fields = slices.DeleteFunc(d.fields, func(f string) bool { return strings.HasPrefix(f, "Note") })
		},
		func() { slices.Reverse(d.fields) },
		func() { retype("int32", pick(g, "int64", "int8", "uint")) },
		func() {
			d.cents = "Price"
			retype("Cents", "Price")
		},
	)()
}

// editSeveral makes the edits of one version.
func (d *design) editSeveral(g generator) {
	for range 1 + g.IntN(3) {
		d.edit(g)
	}
}

// source returns statements that declare the variables module and order.
func (d *design) source() string {
	var b strings.Builder
	fmt.Fprintf(&b, "type Order struct{ %s }\n", strings.Join(d.fields, "; "))
	fmt.Fprintf(&b, "order := func(id int, customer, item string) any {\n"+
		"o := Order{ID: id, Customer: customer, Item: item}\nfor i := 0; i <= id%%30; i++ { o.%s++ }\nreturn o\n}\n", d.cents)
	fmt.Fprintf(&b, "module := Module(\"Shop\", func(setup *Setup, topologies *Topologies) {\n"+
		"s.confirm(setup)\nsetup.DeclareTypes(Order{})\n"+
		"setup.DeclareDepot(\"*orders\", HashBy(%q)%s)\n", d.hashBy, d.migration)
	for _, t := range d.topologies {
		kind, binding, start := "Stream", `"*order"`, ""
		if t.microbatch {
			kind, binding = "Microbatch", `"%orders", Invoke("%orders").Out("*order")`
		}
		if t.beginning {
			start = ", StartFrom: Beginning"
		}
		fmt.Fprintf(&b, "%s := topologies.%s(%[1]q)\n", t.name, kind)
		writes := ""
		for _, p := range t.pstates {
			fmt.Fprintf(&b, "%s.DeclarePState(%q, MapSchema(String, "+cmp.Or(p.migration, "%s")+"))\n", t.name, p.name, p.schema)
			writes += fmt.Sprintf(",\nLocalTransform(%q, Key(\"*customer\"), %s)", p.name, p.write)
		}
		fmt.Fprintf(&b, "%s.SourceWith(SourceOptions{Depot: \"*orders\", ID: %q%s}, %s,\n"+
			`ops.Identity("*order").Out(Keys("*id", "*customer", "*item", "*cents")), HashPartition("*customer")%s)`+"\n",
			t.name, t.sourceID, start, binding, writes)
	}
	return b.String() + "})\n_ = order\n"
}

// editProbes generates the life of a module: a launch and a few versions, each applied by an update or a restart.
func editProbes(g generator, n int) goProbes {
	probes := map[string]string{}
	for i := range n {
		d := &design{
			fields: []string{"ID int", "Customer string", "Item string", "Cents int32 `rama:\"cents\"`"},
			cents:  "Cents", hashBy: "customer",
		}
		d.addTopology(g)
		d.addTopology(g)
		id, steps := fmt.Sprint("edit", i), 2+g.IntN(3)
		// The step with the number hurried starts a migration, and the next one follows before it has finished.
		hurried := -1
		if g.oneIn(4) {
			steps++
			hurried = 1 + g.IntN(steps-2)
		}
		var b strings.Builder
		var migrated *pstate
		fmt.Fprintf(&b, "func %s(p *probe) {\ns := &shop{p: p}\ndefer s.close()\n", id)
		for step := range steps {
			switch {
			case step == 0:
			case step == hurried:
				migrated = pick(g, pick(g, d.topologies...).pstates...)
				d.migrate(migrated)
			case step == hurried+1 && !g.oneIn(4):
				d.migrate(migrated)
			case step != hurried+1:
				d.editSeveral(g)
			}
			b.WriteString("{\n" + d.source())
			if step == 0 || g.oneIn(2) {
				b.WriteString("s.restart(module)\n")
			} else {
				fmt.Fprintf(&b, "s.update(module, %#v...)\n", d.deleted)
				d.deleted = nil
			}
			if step == hurried-1 {
				b.WriteString("s.awaitMigrations()\ns.fill(order)\n")
			}
			if step != hurried {
				b.WriteString(d.use(step))
			}
			b.WriteString("}\n")
		}
		b.WriteString("s.showDepot()\n")
		for _, t := range d.topologies {
			for _, p := range t.pstates {
				fmt.Fprintf(&b, "s.showPState(%q, %s)\n", p.name, p.read)
			}
		}
		probes[id] = b.String() + "}\n"
	}
	return goProbes{"edits", probes}
}

func (d *design) use(step int) string {
	var microbatches []string
	for _, t := range d.topologies {
		if t.microbatch {
			microbatches = append(microbatches, t.name)
		}
	}
	return fmt.Sprintf("s.use(%d, order, %#v...)\n", step, microbatches)
}
