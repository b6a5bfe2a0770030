package live_test

import (
	"math"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
)

const pasteSource = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Line struct {
	Name  string ` + "`rama:\"title\"`" + `
	cache int
	Price float64
}

type Lines []*Line

type Box[T any] struct{ Items []T }

type Order struct {
	ID     UUIDValue
	Parent *UUIDValue
	Lines  Lines
	Tags   map[string]struct{}
	Counts map[int][]int
	Limit  *int
	Data   []byte
	Box[string]
	Extra any
	Sizes Set
	At struct{ X, Y float32 }
}

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	topologies.Stream("core").Source("*in", "*record", AckReturn(L{"*record"}))
})
`

// hashableKeys reports whether the maps in v can be Go maps.
func hashableKeys(v any) bool {
	for e := range brief.Elements(v) {
		isScalar := brief.IsLeaf(e.Key) && value.KindOf(e.Key) != value.KindBytes
		if value.KindOf(v) == value.KindMap && !isScalar || !hashableKeys(e.Value) {
			return false
		}
	}
	return value.KindOf(v) != value.KindRecord // the program does not declare the generated types
}

func TestShownRecordsCanBeAppended(t *testing.T) {
	t.Parallel()
	var ack live.Output
	u := open(t, pasteSource, func(o *live.Options) {
		emit := o.Emit
		o.Emit = func(o live.Output) {
			if o.Kind == live.Value {
				ack = o
			}
			emit(o)
		}
	})
	appended := func(text string) any {
		ack.Value = nil
		u.enter("append " + text)
		v, ok := brief.At(ack.Value, "core", int64(0))
		if !ok {
			t.Fatalf("append %s:\n%s", text, u.out.String())
		}
		return v
	}
	order := appended(`Order{ID: NewUUID(), Parent: new(NewUUID()), Lines: Lines{{Name: "a\n", Price: 2}, nil}, ` +
		`Tags: map[string]struct{}{"x": {}}, Counts: map[int][]int{1: {2, 3}}, Limit: new(-4), Data: []byte{0, 255}, ` +
		`Box: Box[string]{[]string{"b"}}, Extra: L{Line{}}, Sizes: Set{1, "s"}}`).(*value.Record)
	records := []any{order, appended("Order{}"), value.MapOf("a", 1.0), value.MapOf("a", nil, "b", order),
		value.NewList("a", math.NaN(), math.Inf(-1), 1e21)}
	for seed := range 8 {
		v := valuetest.Any(3).Filter(hashableKeys).Example(seed)
		records = append(records, value.MapOf("k", v), order.SetAt(8, v))
	}
	for _, want := range records {
		text := brief.Printer{Names: ack.Names.Apply}.Record(want, 1<<16)
		if got := appended(text); !value.Equal(got, want) {
			t.Errorf("append %s stored\n%v, want\n%v", text, got, want)
		}
	}

	// On a real cluster, the prompt passes the record to the command append.
	source := &bundle.Source{Files: []bundle.File{{Name: "main.go", Text: pasteSource}}}
	got, err := cliargs.Value(brief.Printer{}.Record(order, 1<<16), func() (*bundle.Source, error) { return source, nil })
	if err != nil || !value.Equal(got, order) {
		t.Errorf("the command reads %v, %v; want %v", got, err, order)
	}
}

func TestAppendUsesDeclarationsOfThePrompt(t *testing.T) {
	t.Parallel()
	p := openAnswer(t, []byte(pasteSource))
	for _, c := range []struct{ declaration, record, want string }{
		{`Inf, NaN := 7, "x"`, `L{-Inf, NaN}`, `[-7 "x"]`},
		{`type R struct{ A []int }`, `R{L{1}}`, `R{a: [1]}`},
		{`x := 1; type R struct{ A L } // again`, `R{L{"a"}}`, `R{a: ["a"]}`},
		{`func f() { type R struct{ A []int } }`, `R{L{"b"}}`, `R{a: ["b"]}`},
		{"type T struct{ S struct{ A int `rama:\"z\"` } }", `T{{1}}`, `{z: 1}`},
	} {
		p.enter(c.declaration)
		p.want(p.enter("append "+c.record), c.want)
	}
}
