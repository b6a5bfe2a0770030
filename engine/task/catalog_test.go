package task

import (
	"bytes"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestCatalog(t *testing.T) {
	byLength := func(v any, n int) (int, any, error) { return len(v.(string)) % n, nil, nil }
	p := hashingProgram(t)
	p.ID = 7
	p.Depots = []Depot{
		{Definition: &depot.Definition{Name: "*random", Disallow: true}},
		{Definition: &depot.Definition{Name: "*by", Field: "k", Partition: depot.HashBy("", "k")}},
		{Definition: &depot.Definition{Name: "*code", Partition: byLength}},
		{Definition: &depot.Definition{Name: "*tick", Every: time.Second}},
		{Definition: &depot.Definition{Name: "*far"}, Mirror: &Mirror{"N", "*d"}},
	}
	text, number := &pstate.Schema{Class: value.KindString}, &pstate.Schema{Class: value.KindLong}
	item := &pstate.Schema{Class: value.KindRecord, Record: value.RecordTypeOf("todo.Item", "id", "done")}
	schema := &pstate.Schema{Kind: pstate.MapSchema, Key: text, Elem: pstate.Fixed(map[string]*pstate.Schema{
		"n": number, "any": {Class: value.KindNone}, "items": {Kind: pstate.ListSchema, Elem: item},
		"tags": {Kind: pstate.SetSchema, Elem: text, Subindexed: true, NoSize: true},
	})}
	p.PStates = []PState{
		{Definition: &pstate.Definition{Name: "$$p", Global: true, Private: true, Schema: schema}, Owner: 1},
		{Definition: &pstate.Definition{Name: "$$code", KeyPartitioner: func(int, any) int { return 0 }}},
	}
	p.Streams[0].Sources = []Source{{Depot: 2, ID: "a"}}
	b := EncodeCatalog(nil, p)
	got, err := DecodeCatalog(b)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(EncodeCatalog(nil, got), b) {
		t.Error("a catalog that was decoded is another one")
	}
	rec := value.MapOf("k", "key")
	want, _, _ := p.Depots[1].PartitionOf(rec, 4)
	if to, key, err := got.Depots[1].PartitionOf(rec, 4); err != nil || to != want || key != "key" {
		t.Errorf("*by: task %d, key %v, %v; want %d", to, key, err, want)
	}
	if d := got.Depots; !d[2].Routed || d[1].Routed || d[0].Routed || d[3].Every != time.Second || *d[4].Mirror != *p.Depots[4].Mirror {
		t.Errorf("%+v", d)
	}
	if s := got.PStates; !s[1].Routed || s[0].Routed || !s[0].Private || !s[0].Global || s[0].Owner != 1 {
		t.Errorf("%+v", s)
	}
	if s := got.PStates; s[0].Schema.String() != schema.String() || s[1].Schema != nil {
		t.Errorf("schemas %s and %s, want %s and none", s[0].Schema, s[1].Schema, schema)
	}
	// Workers have stored catalogs in earlier versions. Version 1 omits the schemas.
	for version := 1; version < catalogVersion; version++ {
		old, err := DecodeCatalog(encodeCatalog(nil, p, version))
		if err != nil || (old.PStates[0].Schema == nil) != (version == 1) || old.Streams[0].Sources[0].ID != "a" {
			t.Errorf("version %d: %+v, %v", version, old, err)
		}
	}
	for _, cut := range [][]byte{nil, b[:len(b)/2], value.Encode(nil, value.NewList(int64(0)))} {
		if _, err := DecodeCatalog(cut); err == nil {
			t.Errorf("%x is a catalog", cut)
		}
	}
}

func TestMigratedDepotIsRouted(t *testing.T) {
	p := hashingProgram(t)
	d := &p.Depots[0]
	d.Field, d.Partition = "k", depot.HashBy("", "k")
	d.Migration = &depot.Migration{ID: "m"}
	got, err := DecodeCatalog(EncodeCatalog(nil, p))
	if err != nil || !got.Depots[0].Routed {
		t.Errorf("the catalog is %+v: %v", got, err)
	}
}
