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

// A key that was stored without its unexported fields may or may not be the key that has them. Every use must fail,
// instead of missing the entry or adding a second one.
func TestKeyStoredWithoutUnexportedFields(t *testing.T) {
	stored, whole := sketch{K: 1}, sketch{1, "b"}
	const want = "may be this key, stored without its unexported fields"
	for name, nest := range map[string]func(any) any{
		"record":    func(k any) any { return k },
		"in a list": func(k any) any { return L{k, 1} },
		"in a map":  func(k any) any { return M{"k": k} },
	} {
		t.Run(name, func(t *testing.T) {
			p := NewTestPState(MapSchema(String, Object))
			defer p.Close()
			must(t, p.Transform(Key("map"), TermVal(MapOf(nest(stored), 7))))
			must(t, p.Transform(Key("set"), TermVal(Set{nest(stored)})))
			k := nest(whole)
			_, selected := p.SelectOne(Key("map", k))
			_, member := p.Select(Key("set"), SetElem(k))
			_, contained := p.SelectOne(Key("set"), View(ops.Contains, k))
			for use, err := range map[string]error{
				"select":   selected,
				"member":   member,
				"contains": contained,
				"write":    p.Transform(Key("map", k), TermVal(8)),
				"delete":   p.Transform(Key("map", k), None),
				"add":      p.Transform(Key("set"), NoneElem, TermVal(k)),
			} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s: got %v", use, err)
				}
			}
			if got, err := p.SelectOne(Key("map", nest(stored))); err != nil || got != int64(7) {
				t.Errorf("the stored key has %v, %v", got, err)
			}
			// Other keys are not in doubt.
			must(t, p.Transform(Key("map", nest(sketch{2, "a"})), TermVal(1)))
			must(t, p.Transform(Key("map", nest(sketch{2, "b"})), TermVal(2)))
			if got, err := p.SelectOne(Key("map"), View(ops.Count)); err != nil || got != int64(3) {
				t.Errorf("the map has %v entries, %v", got, err)
			}
		})
	}
}

// A client's doubtful lookup fails with an error, and leaves the task running.
func TestKeyStoredWithoutUnexportedFieldsInModule(t *testing.T) {
	c := NewCluster()
	defer c.Close()
	must(t, c.Launch(t.Context(), Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random, Global)
		s := topologies.Stream("t")
		s.DeclarePState("$$p", MapSchema(String, MapSchema(Object, Long)), Global)
		s.Source("*in", "*k", LocalTransform("$$p", Key("m", "*k"), TermVal(7)))
	}), Launch{Tasks: 1}))
	_, err := c.Depot("M", "*in").Append(t.Context(), sketch{K: 1})
	must(t, err)
	p := c.PState("M", "$$p")
	_, selected := p.SelectOne(t.Context(), Key("m", sketch{1, "b"}))
	_, scanned := p.Select(t.Context(), MapVals, Key(sketch{1, "b"}))
	_, watched := p.Proxy(t.Context(), Path(Key("m", sketch{1, "b"})), nil)
	for use, err := range map[string]error{"select": selected, "scan": scanned, "proxy": watched} {
		if err == nil || !strings.Contains(err.Error(), "stored without its unexported fields") {
			t.Errorf("%s: got %v", use, err)
		}
		t.Log(err)
	}
	if got, err := p.SelectOne(t.Context(), Key("m", sketch{K: 1})); err != nil || got != int64(7) {
		t.Errorf("the stored key has %v, %v", got, err)
	}
}
