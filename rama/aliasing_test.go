package rama_test

import (
	"bytes"
	"crypto/rsa"
	"errors"
	"math/big"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type attachment struct {
	Data  []byte
	Parts [][]byte
}

// TestBytesAreNotShared checks that byte slices are copied between user code and the engine. Every function in the test
// modifies the bytes that it receives, and the client modifies the bytes that it has sent or read.
func TestBytesAreNotShared(t *testing.T) {
	mutate := func(b []byte) bool { b[0]++; return true }
	mutateRecord := func(r *Record) bool {
		return mutate(r.Get("data").([]byte)) && mutate(r.Get("parts").(interface{ At(int) any }).At(0).([]byte))
	}
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", HashBy(func(r *Record) bool { return mutateRecord(r) }))
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, Object))
		s.Source("*d", "*a",
			LocalTransform("$$p", Key("k"), TermVal("*a")),
			LocalSelect("$$p", Key("k"), Pred(mutateRecord), Key("data"), Pred(mutate), View(mutate)),
			Let("*a").Out(Keys("*data")),
			Call(mutate, "*data"),
			Call(func(v any) bool { return mutateRecord(v.(*Record)) }, "*a"),
			GoOp("op", func(emit Emitter, b []byte) { mutate(b); emit("") }).Call("*data"),
			AckReturn("*a"))
	})
	c, ctx := NewCluster(), t.Context()
	defer c.Close()
	if err := c.Launch(ctx, m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	sent := Value(attachment{[]byte{1}, [][]byte{{2}}}).(*Record)
	acks, err := c.Depot("M", "*d").Append(ctx, sent)
	if err != nil {
		t.Fatal(err)
	}
	mutateRecord(sent)
	mutateRecord(acks["s"].(*Record))
	p := c.PState("M", "$$p")
	for range 2 {
		var data []byte
		got, err := p.SelectOne(ctx, Key("k"))
		if err := errors.Join(err, p.SelectInto(ctx, &data, Key("k"), Key("data"))); err != nil {
			t.Fatal(err)
		}
		if !Equal(got, attachment{[]byte{1}, [][]byte{{2}}}) {
			t.Fatalf("got %v", got)
		}
		mutate(data)
		mutateRecord(got.(*Record))
	}
}

// bitset is a test type with an unexported field. The field survives encoding only if MarshalBinary and UnmarshalBinary
// are used.
type bitset struct {
	Name string
	bits []byte
}

func (b bitset) MarshalBinary() ([]byte, error)     { return b.bits, nil }
func (b *bitset) UnmarshalBinary(data []byte) error { b.bits = data; return nil }

func TestChangesInPlaceAreAppliedOnce(t *testing.T) {
	t.Parallel()
	var calls atomic.Int64
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		mb := topologies.Microbatch("mb")
		mb.DeclarePState("$$raw", MapSchema(String, Bytes))
		mb.DeclarePState("$$sets", MapSchema(String, ClassOf(bitset{})))
		mb.Source("*d", "%mb", Invoke("%mb").Out("*k"), HashPartition("*k"),
			LocalTransform("$$raw", Key("*k"), NilToVal([]byte{0}), Term(func(b []byte) []byte { b[0]++; return b })),
			LocalTransform("$$sets", Key("*k"), NilToVal(bitset{"n", []byte{0}}),
				Term(func(b *bitset) *bitset { b.bits[0]++; return b })),
			Call(func() error {
				if calls.Add(1) == 2 {
					return errors.New("retry")
				}
				return nil
			}))
	})
	c, ctx := NewCluster(), t.Context()
	defer c.Close()
	if err := c.Launch(ctx, m, Launch{Tasks: 2}); err != nil {
		t.Fatal(err)
	}
	for i, k := range []string{"a", "a", "b"} {
		_, err := c.Depot("M", "*d").Append(ctx, k)
		if err := errors.Join(err, c.WaitForMicrobatch(ctx, "M", "mb", i+1)); err != nil {
			t.Fatal(err)
		}
	}
	for k, want := range map[string][]byte{"a": {2}, "b": {1}} {
		var raw []byte
		var set bitset
		err := errors.Join(
			c.PState("M", "$$raw").SelectInto(ctx, &raw, Key(k)), c.PState("M", "$$sets").SelectInto(ctx, &set, Key(k)))
		if err != nil || !bytes.Equal(raw, want) || !bytes.Equal(set.bits, want) {
			t.Errorf("%s: got %v and %+v, %v; want %v", k, raw, set, err, want)
		}
	}
}

// TestTaskGlobalBytesAreShared checks that a task global is never copied, even if it is a []byte. If one function
// modifies the bytes, the next function must see the change.
func TestTaskGlobalBytesAreShared(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		setup.DeclareTaskGlobal("*buffer", func(int) any { return []byte{0} })
		topologies.Stream("s").Source("*d", "*v",
			Call(func(b []byte) { b[0]++ }, "*buffer"),
			AckReturn(Call(func(b any) int { return int(b.([]byte)[0]) }, "*buffer")))
	})
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(t.Context(), m, Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	if acks, err := c.Depot("M", "*d").Append(t.Context(), 1); err != nil || acks["s"] != int64(1) {
		t.Errorf("got %v, %v", acks, err)
	}
}

type edit interface{ apply(text string) string }
type insertion struct{ Text string }
type undoable struct{ Edits []edit }

func (i insertion) apply(text string) string { return text + i.Text }

func (u *undoable) apply(text string) string {
	for _, e := range slices.Backward(u.Edits) {
		text = e.apply(text)
	}
	return text
}

func TestRecordAsInterfaceAfterHopAndStorage(t *testing.T) {
	m := Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$edits", MapSchema(String, Object))
		s.Source("*d", "*e", HashPartition("k"), LocalTransform("$$edits", Key("k"), TermVal("*e")))
		topologies.Query("apply", In("*text"), "*out",
			Select("$$edits", Key("k")).Out("*e"),
			ops.Identity(Call(edit.apply, "*e", "*text")).Out("*out"),
			OriginPartition())
	})
	c, ctx := NewCluster(), t.Context()
	defer c.Close()
	if err := c.Launch(ctx, m, Launch{Tasks: 4}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Depot("M", "*d").Append(ctx, &undoable{[]edit{insertion{"a"}, insertion{"b"}}}); err != nil {
		t.Fatal(err)
	}
	if got, err := c.Query("M", "apply").Invoke(ctx, ">"); err != nil || got != ">ba" {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestRecordInternalsAreNotShared(t *testing.T) {
	type playlist struct {
		Title string
		Songs []string
	}
	r := Value(playlist{"mix", []string{"a", "b"}}).(*Record)
	r.Get("songs").(interface{ Elems() []any }).Elems()[0] = "changed"
	typ := r.Type()
	name, fields := typ.Name, slices.Clone(typ.Fields)
	defer func() { typ.Name, typ.Fields = name, fields }()
	typ.Name = "changed"
	slices.Sort(typ.Fields)

	if got, want := r.String(), `playlist{title: "mix", songs: ["a" "b"]}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got, err := SelectIn(playlist{Title: "new"}, Key("title")); err != nil || !Equal(got, L{"new"}) {
		t.Errorf("another record of the type: got %v, %v", got, err)
	}
	if Value(playlist{}).(*Record).Type() != typ {
		t.Error("two records of one type have different types")
	}
}

func TestImportedTypeWithoutExportedFields(t *testing.T) {
	_, err := SelectIn(rsa.PublicKey{N: big.NewInt(77), E: 3}, Stay)
	for _, want := range []string{".n: type big.Int has no exported fields", "convert the value to a string"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestResultsOfOneSelectAreNotShared(t *testing.T) {
	list := make(L, 100)
	for i := range list {
		list[i] = i
	}
	c := NewCluster(Seed(1))
	defer c.Close()
	if err := c.Launch(t.Context(), edits(), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	append1(t, c, M{"k": "a", "v": list})
	results, err := c.PState("M", "$$p").Select(t.Context(), Key("a"), MultiPath(Path(Stay), Path(Stay)))
	if err != nil || len(results) != 2 {
		t.Fatal(results, err)
	}
	results[0].([]any)[0] = "changed"
	if !Equal(results[1], list) {
		t.Errorf("changing the first result changed the second: %v", results[1])
	}
}
