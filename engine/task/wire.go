package task

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// WireVersion is that of everything that processes tell each other here. A change of what a message or answer has, or
// in which order, is another version.
const WireVersion = 2

// wire takes the fields of a message one by one from its bytes, or gives them: a message says once which it has.
type wire struct {
	p      *Program
	nameOf func(*path.Func) (string, error)
	named  func(name string) (*path.Func, error)

	reads bool
	b     []byte // what is left to read, or what is written
	// routed is set while the message inside a Route is encoded. Routes cannot be nested.
	routed bool
	err    error
}

func (w *wire) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// end refuses bytes behind the last field.
func (w *wire) end() error {
	if len(w.b) > 0 {
		w.fail(ErrCodec)
	}
	return w.err
}

// value takes or gives any value.
func (w *wire) value(v *any) {
	if !w.reads {
		w.b = value.AppendBody(w.b, *v)
		return
	}
	if w.err == nil {
		*v, w.b, w.err = value.ReadBody(w.b)
	}
}

// integer takes or gives a whole number of any kind.
func integer[T ~int | ~uint8 | ~uint32 | ~int64 | ~uint64](w *wire, v *T) {
	if !w.reads {
		w.b = binary.AppendVarint(w.b, int64(*v))
		return
	}
	n, used := binary.Varint(w.b)
	if used <= 0 || int64(T(n)) != n {
		w.fail(ErrCodec)
	}
	if w.err == nil {
		*v, w.b = T(n), w.b[used:]
	}
}

func (w *wire) long(v *int64) { integer(w, v) }

func (w *wire) flag(v *bool) {
	n := uint8(0)
	if *v {
		n = 1
	}
	if integer(w, &n); n > 1 {
		w.fail(ErrCodec)
	}
	if w.reads {
		*v = n == 1
	}
}

// count takes or gives how many there are, each of which takes a byte at least.
func (w *wire) count(n int) int {
	if integer(w, &n); w.reads && (w.err != nil || n < 0 || n > len(w.b)) {
		w.fail(ErrCodec)
		return 0
	}
	return n
}

// bytes takes or gives bytes. What is taken belongs to the message.
func (w *wire) bytes(b *[]byte) {
	n := w.count(len(*b))
	if w.reads {
		*b, w.b = w.b[:n:n], w.b[n:]
	} else {
		w.b = append(w.b, *b...)
	}
}

func (w *wire) text(v *string) {
	n := w.count(len(*v))
	if w.reads {
		*v, w.b = string(w.b[:n]), w.b[n:]
	} else {
		w.b = append(w.b, *v...)
	}
}

func (w *wire) list(vs *[]any) {
	n := w.count(len(*vs))
	if w.reads {
		*vs = nil
		if n > 0 {
			*vs = make([]any, n)
		}
	}
	for i := 0; i < n && w.err == nil; i++ {
		w.value(&(*vs)[i])
	}
}

// each takes or gives elements.
func each[T any](w *wire, vs *[]T, fields func(w *wire, v *T)) {
	n := w.count(len(*vs))
	if w.reads {
		*vs = make([]T, 0, min(n, 64)) // a count may be wrong
	}
	for i := 0; i < n && w.err == nil; i++ {
		if w.reads {
			*vs = append(*vs, *new(T))
		}
		fields(w, &(*vs)[i])
	}
}

// optional takes or gives fields, or nil.
func optional[T any](w *wire, v **T, fields func(w *wire, v *T)) {
	some := *v != nil
	if w.flag(&some); w.reads {
		*v = nil
		if some && w.err == nil {
			*v = new(T)
		}
	}
	if *v != nil {
		fields(w, *v)
	}
}

// stream takes or gives the number of a stream topology, and topology that of any.
func (w *wire) stream(n *int)   { w.below(n, len(w.p.Streams)) }
func (w *wire) topology(n *int) { w.below(n, w.p.topologies()) }

// microbatch takes or gives the number of a microbatch topology.
func (w *wire) microbatch(n *int) {
	if w.topology(n); *n < len(w.p.Streams) || *n >= len(w.p.Streams)+len(w.p.Microbatches) {
		w.fail(ErrCodec)
	}
}

// source takes or gives the number of a source of a microbatch topology.
func (w *wire) source(topology int, n *int) {
	sources := 0
	if i := topology - len(w.p.Streams); w.err == nil && i >= 0 && i < len(w.p.Microbatches) {
		sources = len(w.p.Microbatches[i].Sources)
	}
	w.below(n, sources)
}

// task takes or gives the number of a task.
func (w *wire) task(n *int) { w.below(n, w.p.Tasks) }

func (w *wire) below(n *int, end int) {
	if integer(w, n); *n < 0 || *n >= end {
		w.fail(ErrCodec)
	}
}

func (w *wire) key(k *topology.Key) {
	integer(w, &k.Source)
	w.long(&k.Offset)
	integer(w, &k.Attempt)
}

func (w *wire) root(r *Root) {
	w.task(&r.Task)
	w.topology(&r.Topology)
	w.key(&r.Key)
	start := r.Start
	if r.Traced {
		start |= tracedBit
	}
	integer(w, &start)
	r.Start, r.Traced = start&^tracedBit, start&tracedBit != 0
}

// tracedBit says in what travels of Root.Start that the record is traced. Workers of releases that do not know it
// send the number back as it is.
const tracedBit = 1 << 63

func (w *wire) path(c **path.Compiled) {
	var b []byte
	if !w.reads {
		var err error
		if b, err = path.Encode(nil, (*c).Nav(), w.nameOf); err != nil {
			w.fail(err)
		}
	}
	if w.bytes(&b); !w.reads || w.err != nil {
		return
	}
	nav, err := path.Decode(b, w.named)
	if err == nil {
		*c, err = path.Compile(nav)
	}
	w.fail(err)
}

// frames takes or gives the frames of an event of a record.
func (w *wire) frames(root Root, m **dataflow.Message) {
	if w.err != nil {
		return
	}
	unit := w.p.Topology(root.Topology).Unit
	var b []byte
	var err error
	if !w.reads {
		b, err = unit.EncodeMessage(nil, *m)
		w.fail(err)
	}
	if w.bytes(&b); w.reads && w.err == nil {
		*m, err = unit.DecodeMessage(b)
		w.fail(err)
	}
}

// block takes or gives a Batch of a topology.
func (w *wire) block(root Root, b **dataflow.Block) {
	if w.err != nil {
		return
	}
	unit := w.p.Topology(root.Topology).Unit
	n := 0
	if !w.reads {
		n = unit.BlockID(*b)
	}
	if w.below(&n, unit.Blocks()); w.reads && w.err == nil {
		*b = unit.Block(n)
	}
}

// slots takes or gives the values of variables.
func (w *wire) slots(root Root, vs *[]any) {
	if w.err != nil {
		return
	}
	unit := w.p.Topology(root.Topology).Unit
	var b []byte
	var err error
	if !w.reads {
		b, err = unit.EncodeSlots(nil, *vs)
		w.fail(err)
	}
	if w.bytes(&b); w.reads && w.err == nil {
		*vs, err = unit.DecodeSlots(b)
		w.fail(err)
	}
}

func (w *wire) failure(f **Failure) {
	optional(w, f, func(w *wire, f *Failure) {
		w.text(&f.Topology)
		w.text(&f.At)
		w.text(&f.Text)
		w.text((*string)(&f.Cause))
		optional(w, &f.Schema, func(w *wire, s *pstate.SchemaError) {
			w.list(&s.Path)
			w.text(&s.Want)
			w.text(&s.Got)
		})
	})
}

func (w *wire) records(rs *[]depot.Record) { each(w, rs, (*wire).record) }

func (w *wire) record(r *depot.Record) {
	w.long(&r.Offset)
	w.long(&r.Millis)
	w.value(&r.Value)
}
