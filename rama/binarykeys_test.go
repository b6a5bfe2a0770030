package rama_test

import (
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

// sketch becomes a record with an exported field and the output of MarshalBinary.
type sketch struct {
	K    int
	bits string
}

func (s sketch) MarshalBinary() ([]byte, error) { return []byte(s.bits), nil }

func (s *sketch) UnmarshalBinary(b []byte) error {
	s.bits = string(b)
	return nil
}

// Keys that differ only in unexported fields stay apart inside a value. The key of a row cannot hold those fields.
func TestKeysWithUnexportedFields(t *testing.T) {
	a, b := sketch{1, "a"}, sketch{1, "b"}
	for name, test := range map[string]struct {
		schema  Schema
		path    []Nav
		refused bool
	}{
		"inline":           {MapSchema(String, SetSchema(Object)), Path(Key("k"), TermVal(Set{a, b})), false},
		"top-level key":    {MapSchema(Object, Long), Path(Key(a), TermVal(1)), true},
		"in a list":        {MapSchema(Object, Long), Path(Key(L{a}), TermVal(1)), true},
		"whole map":        {MapSchema(Object, Long), Path(TermVal(MapOf(a, 1))), true},
		"key of a parent":  {MapSchema(Object, MapSchema(Long, Long).Subindexed()), Path(Key(a, 1), TermVal(1)), true},
		"whole subindexed": {MapSchema(String, SetSchema(Object).Subindexed()), Path(Key("k"), TermVal(Set{a})), true},
		"above a subindexed set": {
			MapSchema(String, MapSchema(Object, SetSchema(Long).Subindexed())), Path(Key("k"), TermVal(MapOf(a, Set{1}))), true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := NewTestPState(test.schema)
			defer p.Close()
			err := p.Transform(test.path...)
			if (err != nil) != test.refused || err != nil && !strings.Contains(err.Error(), "only its exported fields") {
				t.Fatalf("got %v", err)
			}
			if test.refused {
				return
			}
			var got []sketch
			if err := p.SelectInto(&got, Key("k")); err != nil || len(got) != 2 || got[0] != a || got[1] != b {
				t.Errorf("got %v, %v", got, err)
			}
		})
	}
}

// A key with data in unexported fields must not reach the row of the key that has only the same exported fields.
func TestKeyWithUnexportedFieldsFindsNoOtherRow(t *testing.T) {
	stored, other := sketch{K: 1}, sketch{1, "b"}
	p := NewTestPState(MapSchema(Object, MapSchema(Long, Long).Subindexed()))
	defer p.Close()
	must(t, p.Transform(Key(stored, 1), TermVal(7)))
	_, selected := p.SelectOne(Key(other, 1))
	for name, err := range map[string]error{
		"select": selected,
		"write":  p.Transform(Key(other, 1), TermVal(8)),
		"range":  p.Transform(SortedMapRange(other, sketch{K: 2}), MapVals, None),
		"delete": p.Transform(Key(other), None),
	} {
		if err == nil || !strings.Contains(err.Error(), "only its exported fields") {
			t.Errorf("%s: got %v", name, err)
		}
	}
	if got, err := p.SelectOne(Key(stored, 1)); err != nil || got != int64(7) {
		t.Errorf("the stored key has %v, %v", got, err)
	}
}

// sketchBefore returns a sketch as it was before it had MarshalBinary.
func sketchBefore(k int) any {
	type sketch struct {
		K    int
		bits string `rama:"-"`
	}
	return sketch{k, "b"}
}

// A key that was stored without its unexported fields would not match the key that has them.
func TestUpdateAddsUnexportedFieldsToKeys(t *testing.T) {
	const want = "$$p (key sketch) was sketch without some unexported fields"
	now := func(k int) any { return sketch{k, "b"} }
	module := func(s Schema, key func(int) any, nest func(any) any) *ModuleDef {
		return purses(s, func(k int) any { return nest(key(k)) }, declared(key(0)))
	}
	inSet := func(k any) any { return Set{k} }
	for name, test := range map[string]struct {
		nest func(any) any
		want string
	}{
		"set element":   {inSet, want},
		"map key":       {func(k any) any { return MapOf(k, 1) }, want},
		"part of a key": {func(k any) any { return Set{L{k, 1}} }, want},
		"value":         {func(k any) any { return M{"k": k} }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c, next := launchWith(t, module(Object, sketchBefore, test.nest), 1), module(Object, now, test.nest)
			wantDamage(t, c, next, test.want)
			update(t, c, next) // a confirmation is needed only once
		})
	}

	t.Run("migration", func(t *testing.T) {
		c := launchWith(t, module(Object, sketchBefore, inSet), 1)
		restore := func(keys []sketch) any { return Set{now(keys[0].K)} }
		update(t, c, module(Migrated(Object, "m", restore), now, inSet))
		finish(t, c)
		if found, err := c.PState("M", "$$p").Select(t.Context(), Key("ann"), SetElem(now(1))); err != nil || len(found) != 1 {
			t.Errorf("got %v, %v", found, err)
		}
	})

	t.Run("zero fields in new data", func(t *testing.T) {
		both := module(Object, now, func(k any) any { return Set{sketch{K: 1}, k} })
		c := launchWith(t, both, 1)
		wantWarning(t, c, both, "")
		if got, err := c.PState("M", "$$p").SelectOne(t.Context(), Key("ann"), View(ops.Count)); err != nil || got != int64(2) {
			t.Errorf("the set has %v elements, %v", got, err)
		}
	})
}

// binaryMethods gives a test's local struct the binary methods.
type binaryMethods struct{ Mark bool }

func (binaryMethods) MarshalBinary() ([]byte, error) { return nil, nil }

func (*binaryMethods) UnmarshalBinary([]byte) error { return nil }

// unmarshalMethod gives a test's local struct only UnmarshalBinary.
type unmarshalMethod struct{ Mark bool }

func (*unmarshalMethod) UnmarshalBinary([]byte) error { return nil }

// Each case stores a sketch as a set element, and then edits its unexported fields.
func TestUpdateEditsUnexportedFieldsOfKeys(t *testing.T) {
	var readOnly, none, one, two any
	{
		type sketch struct {
			unmarshalMethod `rama:"-"`
			K               int
		}
		readOnly = sketch{}
	}
	{
		type sketch struct {
			binaryMethods `rama:"-"`
			K             int
		}
		none = sketch{}
	}
	{
		type sketch struct {
			binaryMethods `rama:"-"`
			K             int
			renamed       string
		}
		one = sketch{renamed: ""}
	}
	{
		type sketch struct {
			binaryMethods `rama:"-"`
			K             int
			bits, more    string
		}
		two = sketch{bits: "", more: ""}
	}
	for name, test := range map[string]struct {
		stored sketch
		edited any
		want   string
	}{
		"drop a stored field":      {sketch{1, "b"}, none, "more or fewer of them"},
		"drop MarshalBinary":       {sketch{1, "b"}, readOnly, "more or fewer of them"},
		"add to a stored field":    {sketch{1, "b"}, two, "more or fewer of them"},
		"rename a stored field":    {sketch{1, "b"}, one, ""},
		"drop a field that's zero": {sketch{K: 1}, none, ""},
		"add to a zero field":      {sketch{K: 1}, two, "without some unexported fields"},
	} {
		t.Run(name, func(t *testing.T) {
			module := func(key any) *ModuleDef {
				return purses(Object, func(int) any { return Set{key} }, declared(key))
			}
			c := launchWith(t, module(test.stored), 1)
			wantDamage(t, c, module(test.edited), test.want)
			update(t, c, module(test.edited)) // a confirmation is needed only once
		})
	}
}
