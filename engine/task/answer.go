package task

import (
	"errors"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
)

// answerKind is the codec for one type of answer.
type answerKind struct {
	matches func(v any) bool
	fields  func(w *wire, v *any)
}

func answerOf[T any](fields func(w *wire, v *T)) answerKind {
	return answerKind{
		matches: func(v any) bool { _, ok := v.(T); return ok },
		fields: func(w *wire, v *any) {
			t, _ := (*v).(T)
			fields(w, &t)
			*v = t
		},
	}
}

// answerKinds lists the types of answers. An encoded answer starts with the index of its type, or
// with a negative number for an error.
var answerKinds = [...]answerKind{
	{matches: func(v any) bool { return v == nil }, fields: func(*wire, *any) {}},
	answerOf((*wire).acks),
	answerOf(func(w *wire, v *[]any) { w.list(v) }),
	answerOf(func(w *wire, v *[]depot.Record) { w.records(v) }),
	answerOf(func(w *wire, v *int64) { w.long(v) }),
	answerOf((*wire).answered),
	answerOf(func(w *wire, v *Offsets) {
		w.long(&v.Start)
		w.long(&v.End)
	}),
	answerOf(func(w *wire, v *Followed) { w.followed(v) }),
	answerOf(func(w *wire, v *Update) {
		w.flag(&v.Failed)
		if v.Failed {
			return
		}
		w.long(&v.N)
		var d any
		if !w.reads {
			d = diff.Encode(v.Diff)
		}
		if w.value(&d); w.reads && w.err == nil {
			var err error
			v.Diff, err = diff.Decode(d)
			w.fail(err)
		}
	}),
	answerOf(func(w *wire, v *[]FailingRecord) { each(w, v, (*wire).failingRecord) }),
	answerOf(func(w *wire, v *[]Migrating) { each(w, v, (*wire).migrating) }),
	answerOf(func(w *wire, v *Progressed) {
		w.long(&v.Decided)
		w.long(&v.Records)
		w.flag(&v.Paused)
		integer(w, &v.Tries)
		w.failure(&v.Why)
		each(w, &v.Sources, func(in *wire, s *SourceProgress) {
			in.text(&s.Depot)
			in.text(&s.Source)
			integer(in, &s.Partition)
			in.long(&s.Next)
			in.long(&s.End)
			in.long(&s.Waits)
		})
	}),
	answerOf((*wire).preview),
	answerOf(func(w *wire, v *NewEpoch) {
		integer(w, &v.Epoch)
		w.long(&v.ReusedFrom)
	}),
	answerOf(func(w *wire, v *Located) {
		integer(w, &v.Task)
		w.value(&v.Key)
	}),
	answerOf((*wire).entryPage),
	answerOf((*wire).sampled),
}

func (w *wire) acks(acks *Acks) {
	each(w, (*[]Ack)(acks), func(in *wire, a *Ack) {
		in.text(&a.Topology)
		in.value(&a.V)
	})
}

func (w *wire) migrating(m *Migrating) {
	w.text(&m.Object)
	w.flag(&m.Global)
	w.long(&m.Rows)
	w.flag(&m.Done)
	w.text(&m.Err)
	w.flag(&m.InheritedErr)
}

func (w *wire) failingRecord(r *FailingRecord) {
	w.text(&r.Topology)
	w.text(&r.Depot)
	w.text(&r.Source)
	integer(w, &r.Partition)
	w.long(&r.Offset)
	integer(w, &r.Attempts)
	integer(w, &r.BatchFailures)
	w.long(&r.NextMillis)
	w.long(&r.OldestMillis)
	w.flag(&r.GivenUp)
	w.failure(&r.Why)
	w.flag(&r.OnlyWaits)
}

const errorAnswer = -1

// EncodeAnswer appends the encoding of the answer v to b. If err is not nil, err is encoded instead of v.
func EncodeAnswer(b []byte, v any, err error) ([]byte, error) {
	w := &wire{b: b}
	kind := 0
	switch {
	case err != nil:
		kind = errorAnswer
	case v != nil:
		kind = slices.IndexFunc(answerKinds[:], func(k answerKind) bool { return k.matches(v) })
		if kind < 0 {
			return nil, ErrCodec
		}
	}
	if integer(w, &kind); err != nil {
		w.error(&err)
	} else {
		answerKinds[kind].fields(w, &v)
	}
	return w.b, w.err
}

// DecodeAnswer decodes the output of EncodeAnswer. answerErr is the error that the sender encoded. decodeErr is set if
// b is invalid.
func DecodeAnswer(b []byte) (v any, answerErr, decodeErr error) {
	w := &wire{reads: true, b: b}
	kind := 0
	switch integer(w, &kind); {
	case w.err != nil || kind < errorAnswer || kind >= len(answerKinds):
		return nil, nil, ErrCodec
	case kind == errorAnswer:
		w.error(&answerErr)
	default:
		answerKinds[kind].fields(w, &v)
	}
	if err := w.end(); err != nil {
		return nil, nil, err
	}
	return v, answerErr, nil
}

// remoteError is an error that was decoded from the wire format.
type remoteError struct {
	text    string
	wrapped []error
}

func (e *remoteError) Error() string { return e.text }

// Unwrap lets errors.Is and errors.As match the same errors as in the sending process.
func (e *remoteError) Unwrap() []error { return e.wrapped }

// error encodes or decodes an error: its message, the sentinel errors that it wraps, and its Failure.
func (w *wire) error(err *error) {
	var text string
	var sentinels []error
	var f *Failure
	var s *Stored
	if !w.reads {
		text = redact.String((*err).Error())
		for _, sentinel := range wireErrors {
			if errors.Is(*err, sentinel) {
				sentinels = append(sentinels, sentinel)
			}
		}
		errors.As(*err, &f)
		errors.As(*err, &s)
	}
	w.text(&text)
	each(w, &sentinels, (*wire).sentinel)
	w.failure(&f)
	optional(w, &s, func(in *wire, s *Stored) {
		in.text(&s.Depot)
		integer(in, &s.Partition)
		in.long(&s.Offset)
		in.partial(&s.Partial)
	})
	if !w.reads || w.err != nil {
		return
	}
	switch {
	case f != nil && f.Error() == text:
		*err = f
		if slices.Contains(sentinels, ErrInvalidRead) {
			*err = markedError{f, ErrInvalidRead}
		}
		return
	case s != nil:
		*err = s
		return
	}
	out := &remoteError{text: text, wrapped: sentinels}
	if f != nil {
		out.wrapped = append(out.wrapped, f)
	}
	*err = out
}

// sentinel encodes or decodes an element of wireErrors.
func (w *wire) sentinel(err *error) {
	i := slices.Index(wireErrors, *err)
	w.below(&i, len(wireErrors))
	if w.err == nil {
		*err = wireErrors[i]
	}
}

// CopyAnswer returns a copy of an answer, made by encoding and decoding it.
func CopyAnswer(v any, err error) (any, error) {
	b, codecErr := EncodeAnswer(nil, v, err)
	if codecErr != nil {
		return nil, codecErr
	}
	v, err, codecErr = DecodeAnswer(b)
	return v, errors.Join(codecErr, err)
}
