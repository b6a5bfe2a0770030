//go:build unix && medium

package differential

import "fmt"

// rowProbe reads two rows into one variable. An error is a valid outcome, but a value of the first row is not.
const rowProbe = `func %s(p *probe) {
type Part struct{ %s int }
var d %s
p.read(%q, %s, %s, &d)
defer func() { p.show("stale", recover() == nil && d.%[2]s == 42) }()
p.read(%[4]q, %[5]s, %[7]s, &d)
}
`

// rowProbes generates reads that reuse their destination.
func rowProbes(g generator, n int) family {
	probes := map[string]string{}
	for i := range n {
		id, names := fmt.Sprint("row", i), pick(g, fieldNames...)
		key := pick(g, names[1:]...)
		schema := pick(g, "Object", fmt.Sprintf(`FixedKeys{%q: Object, "other": Long}`, key))
		first := fmt.Sprintf("M{%q: 42}", key)
		second := fmt.Sprintf("M{%q: %s}", key, pick(g, "nil", "nil", "7", `"text"`, "1.5", "L{}"))
		probes[id] = fmt.Sprintf(rowProbe, id, names[0], pick(g, "Part", "Part", "struct{ Part }"),
			pick(g, "SelectInto", "TestPState", "InvokeInto", "Acks.Into"), schema, first,
			pick(g, second, second, second, `M{"other": 1}`))
	}
	f := goProbes{"values", probes}.interpreted()
	f.name = "rows"
	return f
}
