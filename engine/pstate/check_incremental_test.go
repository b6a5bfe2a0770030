package pstate

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestOnlyEdited checks that validating only the edited parts of a value gives the same verdict as validating the whole
// value.
func TestOnlyEdited(t *testing.T) {
	defer func(n int) { smallElems = n }(smallElems)
	smallElems = -1
	long, text := &Schema{Class: value.KindLong}, &Schema{Class: value.KindString}
	of := func(k SchemaKind, elem *Schema) *Schema { return &Schema{Kind: k, Key: text, Elem: elem} }
	schema := of(MapSchema, Fixed(map[string]*Schema{
		"map":   of(MapSchema, of(MapSchema, long)),
		"list":  of(ListSchema, of(ListSchema, long)),
		"set":   of(MapSchema, of(SetSchema, long)),
		"mixed": of(ListSchema, Fixed(map[string]*Schema{"n": long, "m": of(MapSchema, of(SetSchema, text))})),
	}))
	keys := rapid.SampledFrom([]any{"a", "b", "n", int64(0), int64(1)})
	accepted, rejected := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		db, err := storage.Open(storage.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		d := &Definition{Name: "$$p", Schema: schema}
		if err := d.Prepare(); err != nil {
			t.Fatal(err)
		}
		p := Open(db, 1, 0, 1, d)
		var want any = value.EmptyMap
		for range rapid.IntRange(1, 12).Draw(t, "steps") {
			nav := []path.Nav{{Name: "Key", Args: []any{"a"}}}
			at := schema.Elem
			for at.Kind != ClassSchema && at.Kind != SetSchema && rapid.IntRange(0, 3).Draw(t, "deeper") > 0 {
				k := keys.Draw(t, "key")
				if at.Kind == FixedSchema {
					k = rapid.SampledFrom(at.Fields).Draw(t, "field").Key
					at = at.field(k)
				} else {
					at = at.Elem
				}
				nav = append(nav, path.Nav{Name: "Key", Args: []any{k}})
			}
			val := path.Nav{Name: "TermVal"}
			switch rapid.IntRange(0, 5).Draw(t, "way") {
			case 0:
				val = path.Nav{Name: "None"}
			case 1, 2:
				add := map[SchemaKind]string{ListSchema: "AfterElem", SetSchema: "NoneElem"}[at.Kind]
				if add != "" {
					nav, at = append(nav, path.Nav{Name: add}), at.Elem
				}
			case 3:
				nav = append(nav, path.Nav{Name: "NilToVal", Args: []any{genMatching(t, at)}})
				if at.Elem != nil && at.Kind != SetSchema {
					nav, at = append(nav, path.Nav{Name: "Key", Args: []any{keys.Draw(t, "inside")}}), at.Elem
				}
			}
			if val.Name == "TermVal" {
				val.Args = []any{genMatching(t, at)}
			}
			nav = append(nav, val)
			c, err := path.Compile(nav)
			if err != nil {
				t.Fatal(err)
			}
			next, plain := c.Transform(&path.Env{}, want)
			if plain == nil {
				plain = schema.check(next)
			}
			stored := p.Transform(c, &path.Env{})
			if (plain == nil) != (stored == nil) {
				t.Fatalf("%s in %s: all of it says %v, what has changed %v", path.String(nav), value.String(want), plain, stored)
			}
			if stored != nil {
				rejected++
				p.Abort()
				continue
			}
			accepted++
			b := db.NewBatch()
			p.Flush(b)
			if err := db.Apply(b); err != nil {
				t.Fatal(err)
			}
			p.Settle()
			want = next
		}
	})
	if accepted < 20 || rejected < 20 {
		t.Errorf("%d transforms were taken and %d refused: that says little", accepted, rejected)
	}
}

// genMatching generates a value that usually matches a schema.
func genMatching(t *rapid.T, s *Schema) any {
	one := rapid.IntRange(0, 2)
	if rapid.IntRange(0, 9).Draw(t, "misfit") == 0 {
		return rapid.SampledFrom([]any{nil, 0.5, value.NewList(0.5), value.NewSet(0.5)}).Draw(t, "what")
	}
	var vs []any
	var es []value.Entry
	for range one.Draw(t, "elements") {
		switch s.Kind {
		case MapSchema:
			es = append(es,
				value.Entry{K: rapid.SampledFrom([]any{"a", "b", "c"}).Draw(t, "key"), V: genMatching(t, s.Elem)})
		case SetSchema, ListSchema:
			vs = append(vs, genMatching(t, s.Elem))
		}
	}
	switch s.Kind {
	case MapSchema:
		return value.NewMap(es...)
	case SetSchema:
		return value.NewSet(vs...)
	case ListSchema:
		return value.NewList(vs...)
	case FixedSchema:
		for _, f := range s.Fields {
			if one.Draw(t, "field") > 0 {
				es = append(es, value.Entry{K: f.Key, V: genMatching(t, f.Schema)})
			}
		}
		return value.NewMap(es...)
	}
	if s.Class == value.KindLong {
		return rapid.Int64Range(0, 2).Draw(t, "long")
	}
	return rapid.SampledFrom([]any{"x", "y"}).Draw(t, "text")
}
