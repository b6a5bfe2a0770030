package link

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
)

// version of what is written in the package comment.
const version = 1

const magic = "ramalink"

// A Peer is a process: a name that it keeps, and that no other one has at the same time, and which start of it this is.
type Peer struct {
	ID string
	// Incarnation grows with each start of a process with this ID: who comes with a larger one has taken the
	// place of the one before.
	Incarnation uint64
}

func (p Peer) String() string { return p.ID }

// A hello is what the one who dials says first.
type hello struct {
	from     Peer
	number   uint64 // of the link, among those that the process has dialed
	attempt  uint64 // to connect it: of two connections, the one with the larger is the later one
	want     string // the ID that it expects, or nothing
	met      bool   // it has talked to the process with the incarnation knew
	knew     uint64
	taken    progress
	greeting []byte
}

// progress is how far a side has come with the frames of the other one.
type progress struct {
	accepted uint64 // the last frame that has arrived: what comes next is the one behind it
	handled  uint64 // the last frame whose messages the handler is done with
}

// A welcome is the answer to a hello: who is there and how far it has come, or why not.
type welcome struct {
	from  Peer
	taken progress
	no    *ending
}

func (h *hello) encode() []byte {
	b := binary.AppendUvarint([]byte(magic), version)
	b = appendPeer(b, h.from)
	b = binary.AppendUvarint(binary.AppendUvarint(b, h.number), h.attempt)
	b = appendBytes(b, []byte(h.want))
	met := byte(0)
	if h.met {
		met = 1
	}
	b = binary.AppendUvarint(append(b, met), h.knew)
	b = appendProgress(b, h.taken)
	return appendBytes(b, h.greeting)
}

var errCut = errors.New("the data is truncated")

// preamble takes off what every greeting and every answer begins with.
func preamble(b []byte) (*reader, uint64, error) {
	rest, ok := bytes.CutPrefix(b, []byte(magic))
	if !ok {
		return nil, 0, fmt.Errorf("unexpected prefix %q", b[:min(len(b), 16)])
	}
	r := &reader{b: rest}
	v := r.number()
	return r, v, r.err()
}

func decodeHello(b []byte) (*hello, error) {
	r, v, err := preamble(b)
	if err != nil {
		return nil, err
	}
	h := &hello{from: r.peer()}
	if v != version && !r.cut {
		return nil, &otherVersion{h.from, v}
	}
	h.number, h.attempt, h.want = r.number(), r.number(), string(r.bytes())
	h.met, h.knew = r.byte() != 0, r.number()
	h.taken, h.greeting = r.progress(), r.bytes()
	return h, r.end()
}

// otherVersion says that the other side speaks another version.
type otherVersion struct {
	who    Peer
	theirs uint64
}

// tell names both versions; self is who speaks this one.
func (o *otherVersion) tell(self Peer) string {
	return fmt.Sprintf("%s uses version %d of the link protocol, but %s uses version %d: run the same release of "+
		"ramaworkshop on both sides", o.who, o.theirs, self, version)
}

func (o *otherVersion) Error() string {
	return fmt.Sprintf("unsupported link protocol version %d", o.theirs)
}

func (w *welcome) encode() []byte {
	b := binary.AppendUvarint([]byte(magic), version)
	if w.no != nil {
		return append(binary.AppendUvarint(b, codeOf(w.no.kind)), w.no.text...)
	}
	return appendProgress(appendPeer(binary.AppendUvarint(b, 0), w.from), w.taken)
}

func decodeWelcome(b []byte) (*welcome, error) {
	r, v, err := preamble(b)
	if err != nil {
		return nil, err
	}
	if code := r.number(); code != 0 {
		return &welcome{no: &ending{kindOf(code), string(r.b)}}, r.err()
	}
	w := &welcome{from: r.peer()}
	if v != version && !r.cut {
		return nil, &otherVersion{w.from, v}
	}
	w.taken = r.progress()
	return w, r.end()
}

const (
	kindMessages  = 1
	kindPart      = 2
	kindConfirmed = 3
	kindEnd       = 4
)

// A head is what stands before the messages of a frame.
type head struct {
	kind          byte
	confirmed     uint64
	number        uint64
	total, offset uint64 // of a part: the length of the whole message, and where in it this one begins
}

// longestHead is more than any head takes.
const longestHead = 1 + 4*binary.MaxVarintLen64

func (h *head) append(b []byte) []byte {
	b = binary.AppendUvarint(append(b, h.kind), h.confirmed)
	if h.kind == kindConfirmed {
		return b
	}
	b = binary.AppendUvarint(b, h.number)
	if h.kind == kindPart {
		b = binary.AppendUvarint(binary.AppendUvarint(b, h.total), h.offset)
	}
	return b
}

// decodeFrame returns the head of a frame and what stands behind it, or the end that the other side tells.
func decodeFrame(b []byte) (h head, rest []byte, end *ending, err error) {
	r := &reader{b: b}
	switch h.kind = r.byte(); h.kind {
	case kindMessages, kindPart:
		h.confirmed, h.number = r.number(), r.number()
		if h.kind == kindPart {
			h.total, h.offset = r.number(), r.number()
		}
		return h, r.b, nil, r.err()
	case kindConfirmed:
		h.confirmed = r.number()
		return h, nil, nil, r.end()
	case kindEnd:
		code := r.number()
		return h, nil, &ending{kindOf(code), string(r.b)}, r.err()
	}
	if r.cut {
		return h, nil, nil, errors.New("empty frame")
	}
	return h, nil, nil, fmt.Errorf("unknown frame kind %d", h.kind)
}

func encodeEnd(e *ending) []byte {
	return append(binary.AppendUvarint([]byte{kindEnd}, codeOf(e.kind)), e.text...)
}

// count returns the number of messages in a frame, or why it cannot be split.
func count(b []byte) (n int, err error) {
	r := reader{b: b}
	for ; len(r.b) > 0; n++ {
		r.bytes()
	}
	return n, r.err()
}

// split appends the messages of a frame to out. They lie in b, each with no room behind it.
func split(b []byte, out [][]byte) [][]byte {
	r := reader{b: b}
	for len(r.b) > 0 {
		out = append(out, r.bytes())
	}
	return out
}

func appendBytes(b, s []byte) []byte { return append(binary.AppendUvarint(b, uint64(len(s))), s...) }

func appendPeer(b []byte, p Peer) []byte {
	return binary.AppendUvarint(appendBytes(b, []byte(p.ID)), p.Incarnation)
}

func appendProgress(b []byte, p progress) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, p.accepted), p.handled)
}

// A reader takes fields off the front of b, until there is too little for one.
type reader struct {
	b   []byte
	cut bool
}

func (r *reader) number() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.b, r.cut = nil, true
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.cut = true
		return 0
	}
	c := r.b[0]
	r.b = r.b[1:]
	return c
}

func (r *reader) bytes() []byte {
	n := r.number()
	if n > uint64(len(r.b)) {
		r.b, r.cut = nil, true
		return nil
	}
	s := r.b[:n:n]
	r.b = r.b[n:]
	return s
}

func (r *reader) peer() Peer { return Peer{ID: string(r.bytes()), Incarnation: r.number()} }

func (r *reader) progress() progress { return progress{accepted: r.number(), handled: r.number()} }

func (r *reader) err() error {
	if r.cut {
		return errCut
	}
	return nil
}

// end is err, and also an error when something is left.
func (r *reader) end() error {
	if !r.cut && len(r.b) > 0 {
		return fmt.Errorf("%d unexpected trailing bytes", len(r.b))
	}
	return r.err()
}
