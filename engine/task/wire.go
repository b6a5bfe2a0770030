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

// wire is both the encoder and the decoder for messages, so that each message type lists its fields only once. The
// reads flag selects decoding.
//
// Any change to the kinds of messages and answers, or to their fields, requires a new protocol.Number.
type wire struct {
	p      *Program
	nameOf func(*path.Func) (string, error)
	named  func(name string) (*path.Func, error)

	reads bool
	// When decoding, b is the remaining input. When encoding, b is the output so far.
	b []byte
	// routed is true while a Route message is being processed, so that nested Routes can be rejected.
	routed bool
	err    error
}

func (w *wire) fail(err error) {
	if w.err == nil {
		w.err = err
	}
}

// end finishes decoding and returns the first error, if any. Unread input also counts as an error.
func (w *wire) end() error {
	if len(w.b) > 0 {
		w.fail(ErrCodec)
	}
	return w.err
}

// value encodes or decodes any value.
func (w *wire) value(v *any) {
	if !w.reads {
		w.b = value.AppendBody(w.b, *v)
		return
	}
	if w.err == nil {
		*v, w.b, w.err = value.ReadBody(w.b)
	}
}

// integer encodes or decodes an integer of any type.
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

// count encodes or decodes the length of a sequence. Each element must occupy at least one byte, because the decoder
// rejects a length that exceeds the remaining input.
func (w *wire) count(n int) int {
	if integer(w, &n); w.reads && (w.err != nil || n < 0 || n > len(w.b)) {
		w.fail(ErrCodec)
		return 0
	}
	return n
}

// bytes encodes or decodes a byte slice. The decoded slice aliases the input.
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

// The each function encodes or decodes a slice. It calls the given function to encode or decode every element.
func each[T any](w *wire, vs *[]T, fields func(w *wire, v *T)) {
	n := w.count(len(*vs))
	if w.reads {
		*vs = make([]T, 0, min(n, 64)) // limit the allocation, because the count may be corrupt
	}
	for i := 0; i < n && w.err == nil; i++ {
		if w.reads {
			*vs = append(*vs, *new(T))
		}
		fields(w, &(*vs)[i])
	}
}

// optional encodes or decodes a pointer that may be nil.
func optional[T any](w *wire, v **T, fields func(w *wire, v *T)) {
	present := *v != nil
	if w.flag(&present); w.reads {
		*v = nil
		if present && w.err == nil {
			*v = new(T)
		}
	}
	if *v != nil {
		fields(w, *v)
	}
}

// stream encodes or decodes the index of a stream topology.
func (w *wire) stream(n *int)   { w.below(n, len(w.p.Streams)) }
func (w *wire) topology(n *int) { w.below(n, w.p.topologies()) }

// microbatch encodes or decodes the index of a microbatch topology.
func (w *wire) microbatch(n *int) {
	if w.topology(n); *n < len(w.p.Streams) || *n >= len(w.p.Streams)+len(w.p.Microbatches) {
		w.fail(ErrCodec)
	}
}

// source encodes or decodes the index of a microbatch topology's source.
func (w *wire) source(topology int, n *int) {
	sources := 0
	if i := topology - len(w.p.Streams); w.err == nil && i >= 0 && i < len(w.p.Microbatches) {
		sources = len(w.p.Microbatches[i].Sources)
	}
	w.below(n, sources)
}

// task encodes or decodes a task ID.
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
	integer(w, &r.Start)
	w.flag(&r.Traced)
	integer(w, &r.ForRecord)
}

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

// frames encodes or decodes the dataflow frames of an event.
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

// block encodes or decodes a reference to a Batch block, as the block's ID within its topology.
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

// slots encodes or decodes the values of variables.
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
		w.text(&f.Mirror)
		w.text(&f.Text)
		w.text((*string)(&f.Cause))
		optional(w, &f.Schema, func(w *wire, s *pstate.SchemaError) {
			w.list(&s.Path)
			w.text(&s.Want)
			w.text(&s.Got)
		})
		w.text((*string)(&f.info.Code))
		w.text(&f.info.Name)
		w.text(&f.info.Want)
		w.text(&f.info.Got)
		w.text(&f.info.Value)
		w.flag(&f.external)
	})
}

func (w *wire) records(rs *[]depot.Record) { each(w, rs, (*wire).record) }

func (w *wire) record(r *depot.Record) {
	w.long(&r.Offset)
	w.long(&r.Millis)
	w.value(&r.Value)
}
