package link

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

const magic = "ramalink"

// A Peer identifies a process. The ID is stable across restarts and unique among running processes.
type Peer struct {
	ID string
	// Incarnation increases with each restart. A process with a higher incarnation supersedes earlier ones with the
	// same ID.
	Incarnation uint64
}

func (p Peer) String() string { return p.ID }

// A hello is the dialer's handshake message.
type hello struct {
	from             Peer
	number           uint64 // the link's number, unique within the dialing process
	attempt          uint64 // increases with each connection attempt of the link
	wantID           string // the expected peer ID, or ""
	peerKnown        bool   // the link has connected before, so knownIncarnation is valid
	knownIncarnation uint64
	progress         progress
	greeting         []byte
}

// progress records how many of the peer's frames have been received and handled.
type progress struct {
	received uint64 // the number of the last frame received
	handled  uint64 // the number of the last frame that the handler has finished
}

// A welcome is the response to a hello: the listener's identity and progress, or the reason for a refusal.
type welcome struct {
	from     Peer
	progress progress
	refusal  *closeError
}

func (h *hello) encode() []byte {
	b := binary.AppendUvarint([]byte(magic), protocol.Number)
	b = appendBytes(appendPeer(b, h.from), []byte(protocol.Release))
	b = binary.AppendUvarint(binary.AppendUvarint(b, h.number), h.attempt)
	b = appendBytes(b, []byte(h.wantID))
	known := byte(0)
	if h.peerKnown {
		known = 1
	}
	b = binary.AppendUvarint(append(b, known), h.knownIncarnation)
	b = appendProgress(b, h.progress)
	return appendBytes(b, h.greeting)
}

var errTruncated = errors.New("the data is truncated")

// readPreamble consumes the magic string and the version at the start of a handshake message. It returns a reader for
// the rest of the message, and the version.
func readPreamble(b []byte) (*reader, uint64, error) {
	rest, ok := bytes.CutPrefix(b, []byte(magic))
	if !ok {
		return nil, 0, fmt.Errorf("unexpected prefix %q", b[:min(len(b), 16)])
	}
	r := &reader{b: rest}
	v := r.number()
	return r, v, r.err()
}

func decodeHello(b []byte) (*hello, error) {
	r, v, err := readPreamble(b)
	if err != nil {
		return nil, err
	}
	h := &hello{from: r.peer()}
	if r.truncated {
		return nil, errTruncated
	}
	version := protocol.Version{Number: int(v), Release: string(r.bytes())}
	if version.Number != protocol.Number {
		return nil, &versionMismatch{h.from, version}
	}
	h.number, h.attempt, h.wantID = r.number(), r.number(), string(r.bytes())
	h.peerKnown, h.knownIncarnation = r.byte() != 0, r.number()
	h.progress, h.greeting = r.progress(), r.bytes()
	return h, r.finish()
}

// versionMismatch is the error for a greeting with another protocol number.
type versionMismatch struct {
	peer    Peer
	version protocol.Version
}

// describe returns an error message that names both the peer and this process.
func (o *versionMismatch) describe(self Peer) string {
	return fmt.Sprintf("%v: rebuild a client with the nodes' release, and run the same release on all nodes",
		protocol.Mismatch(self.ID, protocol.Own, o.peer.ID, o.version))
}

func (o *versionMismatch) Error() string { return protocol.ErrMismatch.Error() }

func (w *welcome) encode() []byte {
	b := binary.AppendUvarint([]byte(magic), protocol.Number)
	if w.refusal != nil {
		return append(binary.AppendUvarint(b, codeOf(w.refusal.kind)), w.refusal.text...)
	}
	return appendProgress(appendPeer(binary.AppendUvarint(b, 0), w.from), w.progress)
}

func decodeWelcome(b []byte) (*welcome, error) {
	r, _, err := readPreamble(b) // a listener with another version always refuses
	if err != nil {
		return nil, err
	}
	if code := r.number(); code != 0 {
		return &welcome{refusal: &closeError{kindOf(code), string(r.b)}}, r.err()
	}
	w := &welcome{from: r.peer(), progress: r.progress()}
	return w, r.finish()
}

const (
	kindMessages  = 1
	kindPart      = 2
	kindConfirmed = 3
	kindEnd       = 4
)

type frameHeader struct {
	kind          byte
	ack           uint64
	number        uint64
	total, offset uint64 // for a fragment of a long message: the message's length, and the fragment's offset
}

// maxHeaderSize is an upper bound on the size of an encoded header.
const maxHeaderSize = 1 + 4*binary.MaxVarintLen64

func (h *frameHeader) append(b []byte) []byte {
	b = binary.AppendUvarint(append(b, h.kind), h.ack)
	if h.kind == kindConfirmed {
		return b
	}
	b = binary.AppendUvarint(b, h.number)
	if h.kind == kindPart {
		b = binary.AppendUvarint(binary.AppendUvarint(b, h.total), h.offset)
	}
	return b
}

// decodeFrame returns a frame's header and payload. If the frame announces that the peer has closed the link,
// decodeFrame returns the peer's reason as a *closeError instead.
func decodeFrame(b []byte) (h frameHeader, rest []byte, end *closeError, err error) {
	r := &reader{b: b}
	switch h.kind = r.byte(); h.kind {
	case kindMessages, kindPart:
		h.ack, h.number = r.number(), r.number()
		if h.kind == kindPart {
			h.total, h.offset = r.number(), r.number()
		}
		return h, r.b, nil, r.err()
	case kindConfirmed:
		h.ack = r.number()
		return h, nil, nil, r.finish()
	case kindEnd:
		code := r.number()
		return h, nil, &closeError{kindOf(code), string(r.b)}, r.err()
	}
	if r.truncated {
		return h, nil, nil, errors.New("empty frame")
	}
	return h, nil, nil, fmt.Errorf("unknown frame kind %d", h.kind)
}

func encodeEnd(e *closeError) []byte {
	return append(binary.AppendUvarint([]byte{kindEnd}, codeOf(e.kind)), e.text...)
}

// countMessages returns the number of messages in a frame's payload, or an error if the payload is malformed.
func countMessages(b []byte) (n int, err error) {
	r := reader{b: b}
	for ; len(r.b) > 0; n++ {
		r.bytes()
	}
	return n, r.err()
}

// splitMessages splits a frame's payload into messages, and appends them to dst. Each message is a subslice of payload
// with no spare capacity, so appending to one message cannot overwrite the next.
func splitMessages(payload []byte, dst [][]byte) [][]byte {
	r := reader{b: payload}
	for len(r.b) > 0 {
		dst = append(dst, r.bytes())
	}
	return dst
}

func appendBytes(b, s []byte) []byte { return append(binary.AppendUvarint(b, uint64(len(s))), s...) }

func appendPeer(b []byte, p Peer) []byte {
	return binary.AppendUvarint(appendBytes(b, []byte(p.ID)), p.Incarnation)
}

func appendProgress(b []byte, p progress) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, p.received), p.handled)
}

// A reader decodes fields from the front of b, and records whether the input was truncated.
type reader struct {
	b         []byte
	truncated bool
}

func (r *reader) number() uint64 {
	v, n := binary.Uvarint(r.b)
	if n <= 0 {
		r.b, r.truncated = nil, true
		return 0
	}
	r.b = r.b[n:]
	return v
}

func (r *reader) byte() byte {
	if len(r.b) == 0 {
		r.truncated = true
		return 0
	}
	c := r.b[0]
	r.b = r.b[1:]
	return c
}

func (r *reader) bytes() []byte {
	n := r.number()
	if n > uint64(len(r.b)) {
		r.b, r.truncated = nil, true
		return nil
	}
	s := r.b[:n:n]
	r.b = r.b[n:]
	return s
}

func (r *reader) peer() Peer { return Peer{ID: string(r.bytes()), Incarnation: r.number()} }

func (r *reader) progress() progress { return progress{received: r.number(), handled: r.number()} }

func (r *reader) err() error {
	if r.truncated {
		return errTruncated
	}
	return nil
}

// finish returns an error if the input was truncated or has trailing bytes.
func (r *reader) finish() error {
	if !r.truncated && len(r.b) > 0 {
		return fmt.Errorf("%d unexpected trailing bytes", len(r.b))
	}
	return r.err()
}
