package task

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/trace"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

// noObjects is a dataflow.Names without any depots or PStates. The dataflow in these tests refers to none.
type noObjects struct{ dataflow.Names }

func (noObjects) Object(string) (o dataflow.Object, ok bool) { return o, false }
func (noObjects) Tasks() bool                                { return true }
func (noObjects) Batches() bool                              { return true }

// hashingProgram returns a program whose dataflow partitions each record by the record's hash. The program has one
// topology of each kind.
func hashingProgram(t testing.TB) *Program {
	t.Helper()
	u := dataflow.NewUnit()
	_, err := u.Source("t", "", noObjects{}, dataflow.Bind{Var: "*r"}, []dataflow.Stmt{
		&dataflow.Call{Op: dataflow.PartitionOp{Kind: dataflow.PartHash}, Args: []any{dataflow.Var("*r")}},
		&dataflow.Call{Op: dataflow.PartitionOp{Kind: dataflow.PartHash}, Args: []any{dataflow.Var("*r")}},
	}, false)
	if err != nil {
		t.Fatal(err)
	}
	_, err = u.Source("t", "", noObjects{}, dataflow.Bind{Var: "%r"}, []dataflow.Stmt{&dataflow.Batch{}}, false)
	if err != nil {
		t.Fatal(err)
	}
	return &Program{
		Name: "M", Tasks: 4, Threads: 2, Depots: []Depot{{Definition: &depot.Definition{Name: "*d"}}},
		PStates: []PState{{Definition: &pstate.Definition{Name: "$$p"}}}, Streams: []Stream{{Topology: Topology{Name: "t", Unit: u}}},
		Microbatches: []Microbatch{{Topology: Topology{Name: "mb", Unit: u}, Sources: make([]Source, 1)}},
		Queries:      []Query{{Topology: Topology{Name: "q", Unit: u}}},
	}
}

// everyKind returns a test case for each kind of Message: a sample message and its expected behavior.
//
// The "does" field lists the message's expected properties. For example, a message may be encodable, expect a reply, or
// store data.
//
// The breaksAt field lists the cases in which the network may lose the message: "outside" if a client sends it, and
// "far" if a task on another thread sends it.
func everyKind(t testing.TB, p *Program) []struct {
	m              Message
	does, breaksAt string
} {
	t.Helper()
	frames, err := p.Streams[0].Unit.DecodeMessage(value.AppendBody([]byte{1, 0, 0, 0}, "record"))
	if err != nil {
		t.Fatal(err)
	}
	nav, err := path.Compile([]path.Nav{{Name: "All"}})
	if err != nil {
		t.Fatal(err)
	}
	u := p.Streams[0].Unit
	f, mb := NewFuture(), Root{Task: 1, Topology: 1}
	return []struct {
		m              Message
		does, breaksAt string
	}{
		{&Append{Task: 1, Value: "v", Key: "k", Reply: f}, "travels asks stores lasts names mirrored sent", "outside"},
		{&Hop{Task: 1, ID: 5, Frames: frames}, "travels sent event", "outside far"},
		{&Page{Task: 1, ID: 5, Frames: frames, Vals: []any{int64(1)}, Rest: nav}, "travels sent event", ""},
		{&Done{Root: Root{Task: 1}, Acks: []any{"ack"}, Fail: &Failure{}}, "travels sent", "outside far"},
		{&Select{Task: 1, Path: nav, Reply: f}, "travels asks names mirrored", "outside"},
		{&Watch{Task: 1, Path: nav, ID: 3, Feed: f}, "travels asks names", ""},
		{&Unwatch{Task: 1, ID: 3}, "travels lasts", ""},
		{&Read{Task: 1, To: 10, Reply: f}, "travels asks names", "outside"},
		{&Info{Task: 1, Reply: f}, "travels asks names", "outside"},
		{&Replay{Task: 1}, "travels", ""},
		{&Follow{Task: 1, From: 3, Reply: f}, "travels asks names mirrored", "outside"},
		{&Pulled{Task: 1, Followed: Followed{3, []depot.Record{{Offset: 2, Value: "v"}}, []int64{2}, 1}}, "travels", ""},
		{&Failing{Task: 1, Reply: f}, "travels asks names", "outside"},
		{&Skip{Task: 1, Reply: f}, "travels asks stores names", "outside"},
		{&Configure{Task: 1, Options: []Option{{Target: "t", Name: "option", Value: int64(1)}}, Version: 2, Reply: f},
			"travels asks", "outside"},
		{&Phase{Task: 1, Root: mb, Step: priming, Part: true, From: 2, To: 5, Committed: 7}, "travels sent", "outside far"},
		{&Ready{Root: mb, Step: priming, From: 1, Records: 3, Only: "it"}, "travels sent", "outside far"},
		{&Body{Root: mb, ID: 5}, "travels sent event", ""},
		{&Each{Task: 1, From: 1, Root: mb, ID: 5, Frames: frames}, "travels sent event", "outside far"},
		{&Round{Task: 1, Root: mb, ID: 5, Block: u.Block(0), Outer: []any{int64(1)}}, "travels sent event", "outside far"},
		{&Packet{Task: 1, Root: mb, ID: 5, Block: u.Block(0), Puts: []int{0}, Rows: [][]any{{"v"}}}, "travels sent event",
			"outside far"},
		{&Ask{Task: 1, Topology: 2, From: FromClient, Args: []any{int64(1)}, Reply: f}, "travels asks names mirrored sent", "outside"},
		{&Route{Task: 1, Message: &Select{Task: 1, Path: nav, Reply: f}, Key: "k"}, "travels asks names mirrored", "outside"},
		{&Locate{Task: 1, Key: "k", Reply: f}, "travels asks names mirrored", "outside"},
		{&Await{Task: 1, Offset: 3, Reply: f}, "travels asks names", "outside"},
		{&FindAppend{Task: 1, ID: depot.AppendID{Client: 7, Seq: 3}, Reply: f}, "travels asks names", "outside"},
		{&Migrations{Task: 1, Reply: f}, "travels asks", "outside"},
		{&Sample{Task: 1, Object: "$$p", Node: 1, First: 2, Last: 3, Of: ConvertedRows, Reply: f}, "travels asks", "outside"},
		{&Broken{Task: 1}, "travels", ""},
		{&silenceReport{Task: 1, Module: "Users"}, "travels sent", ""},
		{&probe{Task: 1}, "travels sent", "far"},
		{&probeAnswer{Asker: Root{Task: 1}, Keys: []topology.Key{{Offset: 3}}}, "travels sent", "far"},
		{&visitCheck{Root: Root{Task: 1, Topology: 2}}, "travels sent", ""},
		{&Preview{Task: 1, Most: 10, Room: 100, Reply: f}, "travels asks names", "outside"},
		{&ExportDepot{Task: 1, From: 2, To: 5, Reply: f}, "travels asks names", "outside"},
		{&ExportPState{Task: 1, ID: 7, After: []any{"k"}, Reply: f}, "travels asks names", "outside"},
		{&Processed{Topology: 1, N: 3, Reply: f}, "travels asks names", "outside"},
		{&Pause{Topology: 1, On: true, Reply: f}, "travels asks stores names", "outside"},
		{&Progress{Task: 1, Topology: 1, Reply: f}, "travels asks names", "outside"},

		{&Async{}, "", ""},
		{&Away{Message: &Select{Reply: f}}, "asks", "outside"},
		{&owed{w: &waiting{reply: f}}, "asks", "outside"},
		{&Wake{}, "", ""},
		{&Measure{}, "", ""},
		{&wakeUp{}, "", ""},
		{&rerunRecords{}, "", ""},
		{&streamTimeoutTimer{}, "", ""},
		{&trimNow{}, "", ""},
		{&exportTimer{}, "", ""},
		{&Resume{}, "", ""},
		{&migrateTimer{}, "", ""},
		{&rewriteTimer{}, "", ""},
		{&morePages{}, "", ""},
		{&tick{}, "", ""},
		{&pull{}, "", ""},
		{&notifyTimer{}, "", ""},
		{&applyTimer{p: &Phase{}}, "", ""},
		{&runnerTimer{}, "", ""},
		{&queryTimer{}, "", ""},
		{&requestTimer{}, "", ""},
	}
}

func TestEveryKindOfMessage(t *testing.T) {
	p := hashingProgram(t)
	for _, k := range everyKind(t, p) {
		var does, breaks []string
		add := func(to *[]string, ok bool, what string) {
			if ok {
				*to = append(*to, what)
			}
		}
		is := func(ok bool, what string) { add(&does, ok, what) }
		_, ok := k.m.(travelling)
		is(ok, "travels")
		is(ReplyOf(k.m) != nil, "asks")
		_, ok = k.m.(storing)
		is(ok, "stores")
		_, ok = k.m.(lasting)
		is(ok, "lasts")
		_, ok = k.m.(naming)
		is(ok, "names")
		_, ok = k.m.(mirrored)
		is(ok, "mirrored")
		_, ok = k.m.(sent)
		is(ok, "sent")
		_, ok = k.m.(rooted)
		is(ok, "event")
		if _, ok := k.m.(*Async); !ok {
			add(&breaks, MayBeLost(p, FromClient, k.m), "outside")
			add(&breaks, MayBeLost(p, 2, k.m), "far")
		}
		if does, breaks := strings.Join(does, " "), strings.Join(breaks, " "); does != k.does || breaks != k.breaksAt {
			t.Errorf("%T: %q, breaks %q; want %q, %q", k.m, does, breaks, k.does, k.breaksAt)
		}
	}
}

// TestTraceContextTravels checks that a trace continues on another worker.
func TestTraceContextTravels(t *testing.T) {
	p := hashingProgram(t)
	of := trace.Record{Depot: "*theirs", Partition: 3, Offset: 8}
	for _, want := range []Message{
		&Append{Task: 1, By: "DepotAppend"},
		&Append{Task: 1, Group: []any{"a", nil}},
		&Append{Task: 1, By: "DepotAppend", after: &trace.Link{Module: "Theirs", Of: 7, Record: of, Span: 1 << 63}},
		&Done{Root: Root{Task: 1, Start: 1<<63 | 5}},
		&Done{Root: Root{Task: 1, Start: 5, Traced: true}},
	} {
		if got, err := CopyMessage(p, want, nil); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
}

// TestWireFormat notices a change to the encoding, which releases with the same protocol number must share.
func TestWireFormat(t *testing.T) {
	const want uint64 = 0x9ea787d4e9ae39c4
	p := hashingProgram(t)
	b := EncodeCatalog(nil, p)
	add := func(encoded []byte, err error) {
		if err != nil {
			t.Fatal(err)
		}
		b = append(b, encoded...)
	}
	for _, k := range everyKind(t, p) {
		if _, ok := k.m.(travelling); ok {
			add(EncodeMessage(nil, p, k.m, nil))
		}
	}
	for _, v := range everyAnswer() {
		add(EncodeAnswer(nil, v, nil))
	}
	for _, sentinel := range wireErrors {
		add(EncodeAnswer(nil, nil, markedError{errors.New("text"), sentinel}))
	}
	if got := xxhash.Sum64(b); got != want {
		t.Errorf("the samples have the hash %#x: update this test. If the encoding has changed, also raise "+
			"protocol.Number in internal/protocol, unless it has been raised since the latest release", got)
	}
}

// FuzzMessage checks that decoding arbitrary bytes returns either an error or a message that round-trips.
func FuzzMessage(f *testing.F) {
	p := hashingProgram(f)
	name := func(*path.Func) (string, error) { return "Inc", nil }
	named := func(name string) (*path.Func, error) { return dataflow.BuiltinFunc("Inc"), nil }
	for _, k := range everyKind(f, p) {
		b, err := EncodeMessage(nil, p, k.m, name)
		if _, travels := k.m.(travelling); !travels {
			if err == nil {
				f.Errorf("%T travels", k.m)
			}
			continue
		}
		if err != nil {
			f.Fatalf("%T: %v", k.m, err)
		}
		if _, err := DecodeMessage(b, p, nil, named); err != nil {
			f.Fatalf("%T: %v", k.m, err)
		}
		f.Add(b)
	}
	far := &Append{Task: 1, Value: "v", By: "DepotAppend", after: &trace.Link{Module: "Theirs", Span: 5}}
	if b, err := EncodeMessage(nil, p, far, name); err != nil {
		f.Fatal(err)
	} else {
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		valuetest.InProportion(t, len(b), func() {
			m, err := DecodeMessage(b, p, nil, named)
			if err != nil {
				return
			}
			encoded, err := EncodeMessage(nil, p, m, name)
			if err != nil {
				t.Fatalf("what was decoded does not encode: %v", err)
			}
			decoded, err := DecodeMessage(encoded, p, nil, named)
			if err != nil {
				t.Fatalf("what was encoded does not decode: %v", err)
			}
			if reencoded, err := EncodeMessage(nil, p, decoded, name); err != nil || !bytes.Equal(encoded, reencoded) {
				t.Errorf("%x came back as %x, %v", encoded, reencoded, err)
			}
		})
	})
}
