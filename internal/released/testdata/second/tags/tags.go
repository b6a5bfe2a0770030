// Package tags has modules that store a struct with MarshalBinary, which v0.2.0 ignored.
package tags

import . "github.com/ramaworkshop/ramaworkshop/rama"

// Tag has an exported and an unexported field.
type Tag struct {
	ID   int
	note string
}

// New returns a tag whose unexported field has data.
func New(id int) Tag { return Tag{id, "note"} }

func (t Tag) MarshalBinary() ([]byte, error) { return []byte(t.note), nil }

func (t *Tag) UnmarshalBinary(b []byte) error {
	t.note = string(b)
	return nil
}

// Post has a field that hides its contents from a schema.
type Post struct{ Tags any }

// Rows is the number of rows in Elements. The row Middle is too far from both ends to be in a sample. It is the only
// row of the other modules.
const Rows, Middle = 3000, 1500

func asKey(id int, t Tag) Post {
	if id == Middle {
		return Post{Set{t}}
	}
	return Post{}
}

func asValue(_ int, t Tag) Post { return Post{t} }

func untagged(int, Tag) Post { return Post{} }

// hidden does not show the type Tag in its signature.
func hidden(id int) any { return Set{New(id)} }

func posts(name string, schema Schema, post any, more func(*Setup)) *ModuleDef {
	return Module(name, func(setup *Setup, topologies *Topologies) {
		more(setup)
		setup.DeclareDepot("*ids", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$posts", MapSchema(Long, schema))
		s.Source("*ids", "*id", LocalTransform("$$posts", Key("*id"), TermVal(post)))
	})
}

// Elements stores one tag as a set element. schema is that of a row, and more adds declarations.
func Elements(schema Schema, more func(*Setup)) *ModuleDef {
	return posts("Elements", schema, Call(asKey, "*id", Call(New, "*id")), more)
}

var (
	// Values stores tags only as values.
	Values = posts("Values", Object, Call(asValue, "*id", Call(New, "*id")), func(*Setup) {})
	// Untagged has a function that takes a tag, and none that takes the stored type.
	Untagged = posts("Untagged", Object, Call(untagged, "*id", Call(New, "*id")), func(*Setup) {})
	// Hidden stores tags as set elements, but its definition does not refer to their type.
	Hidden = posts("Hidden", Object, Call(hidden, "*id"), func(*Setup) {})
)
