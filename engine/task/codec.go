package task

import (
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
)

// ErrCodec is what DecodeMessage returns for bytes that EncodeMessage did not write.
var ErrCodec = errors.New("malformed message between tasks")

// travellers are the kinds of messages that travel. An encoded one begins with the place of its kind here.
var travellers = [...]travelling{
	(*Append)(nil), (*Hop)(nil), (*Done)(nil), (*Select)(nil), (*Read)(nil), (*Info)(nil), (*Replay)(nil), (*Page)(nil),
	(*Watch)(nil), (*Unwatch)(nil), (*Follow)(nil), (*Pulled)(nil), (*Failing)(nil), (*Skip)(nil), (*Configure)(nil),
	(*Phase)(nil), (*Ready)(nil), (*Body)(nil), (*Each)(nil), (*Processed)(nil), (*Pause)(nil), (*Progress)(nil),
	(*Round)(nil), (*Packet)(nil), (*Ask)(nil), (*Route)(nil), (*Locate)(nil), (*Await)(nil), (*Migrations)(nil),
	(*Broken)(nil), (*Preview)(nil), (*ExportDepot)(nil), (*ExportPState)(nil), (*FindAppend)(nil),
	(*silenceReport)(nil), (*probe)(nil), (*probeAnswer)(nil), (*visitCheck)(nil), (*Sample)(nil),
}

// EncodeMessage appends a message for a task of p. What is only known in this process is not
// in it: the Reply, which DecodeMessage takes from its caller, and the functions of paths that
// fn gives names to.
func EncodeMessage(b []byte, p *Program, m Message, fn func(*path.Func) (string, error)) ([]byte, error) {
	return (&wire{p: p, nameOf: fn, b: b}).encodeMessage(m)
}

func (w *wire) encodeMessage(m Message) ([]byte, error) {
	if w.message(&m); w.err != nil {
		return nil, w.err
	}
	return w.b, nil
}

// NotSent returns what is to be sent in the place of an event that cannot be sent, nil for another message and without
// a reason: its record fails.
func NotSent(m Message, why error) Message {
	if event, ok := m.(rooted); ok && why != nil {
		return &Done{Root: event.root(), From: SenderOf(m), Fail: failureOf("", why)}
	}
	return nil
}

// message takes or gives a whole message.
func (w *wire) message(m *Message) {
	kind := -1
	if !w.reads {
		kind = slices.IndexFunc(travellers[:], func(t travelling) bool { return reflect.TypeOf(t) == reflect.TypeOf(*m) })
		if kind < 0 {
			w.fail(fmt.Errorf("%w: %T cannot be sent between processes", ErrCodec, *m))
			return
		}
	}
	if w.below(&kind, len(travellers)); w.err != nil {
		return
	}
	if w.reads {
		*m = reflect.New(reflect.TypeOf(travellers[kind]).Elem()).Interface().(travelling)
	}
	(*m).(travelling).fields(w)
	if to := (*m).Dest(); w.err == nil && (to < 0 || to >= w.p.Tasks) {
		w.fail(ErrCodec)
	}
}

// DecodeMessage reads a message that EncodeMessage wrote.
func DecodeMessage(
	b []byte, p *Program, reply Reply, fn func(name string) (*path.Func, error),
) (Message, error) {
	return (&wire{p: p, named: fn, reads: true, b: b}).decodeMessage(reply)
}

func (w *wire) decodeMessage(reply Reply) (Message, error) {
	var m Message
	w.message(&m)
	if err := w.end(); err != nil {
		return nil, err
	}
	if a, ok := m.(asking); ok {
		*a.reply() = reply
	}
	return m, nil
}

// unitFunc finds a path's function that travels by name.
func unitFunc(name string) *path.Func { return dataflow.BuiltinFunc(name) }
