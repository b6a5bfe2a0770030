package task

import (
	"errors"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/redact"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Failure is why an event failed, as data: it travels between tasks and to clients.
type Failure struct {
	Topology string
	// At is the statement, "" when it is not known.
	At string
	// Text is the reason in a sentence.
	Text string
	// Cause is one of the causes that programs tell apart, "" for another.
	Cause Cause
	// Schema is set when Cause is CauseSchema.
	Schema *pstate.SchemaError
	// Mirror is the mirrored module whose data was unavailable, or "". If it is set, the record is not at fault.
	Mirror string

	info errcode.Info
	// external is set if the statement failed for a reason other than its input, such as unreadable stored data.
	external bool
}

// BlamesInput reports whether a statement has failed on the record or the arguments that it was processing. It is false
// for a failure that says nothing about them, such as a timeout, a crash, throttling or damaged storage.
func BlamesInput(f *Failure) bool {
	if f.Mirror != "" || f.external {
		return false
	}
	switch f.Cause {
	case CauseThrown, CausePanic, CauseSchema, CausePath, CauseNotOne:
		return true
	}
	return f.Cause == "" && f.At != ""
}

// ErrorInfo implements errcode.Coded.
func (f *Failure) ErrorInfo() errcode.Info {
	if f.Schema != nil {
		return errcode.Of(f.Schema)
	}
	return f.info
}

// Cause sorts failures.
type Cause string

// The causes.
const (
	CauseThrown Cause = "thrown"
	CausePanic  Cause = "panic"
	CauseSchema Cause = "schema"
	CausePath   Cause = "path"

	// CauseNotOne is a watched path that does not visit exactly one value.
	CauseNotOne Cause = "not one"

	// CauseUnanswered is an event whose request, such as a nested query, got no response. The failure does not match
	// ErrUnanswered, which would tell an appending client that its own record may not be stored.
	CauseUnanswered Cause = "unanswered"

	// CauseBatch is a record that fails with another one, with which it shared a streaming batch.
	CauseBatch Cause = "batch"

	// CauseThrottled is an append of a record that is stored, and not processed now.
	CauseThrottled Cause = "throttled"
	CauseTimeout   Cause = "timeout"

	// CauseDied is a worker that died.
	CauseDied Cause = "died"
)

// What failures of these causes are.
var (
	ErrThrottled = errors.New("the topology is throttled")
	ErrTimeout   = errors.New("processing of the record timed out")
)

// ErrAsyncTimeout is the error of an Async whose function has exceeded its time limit.
var ErrAsyncTimeout = errors.New("the function passed to Async timed out")

func (f *Failure) Error() string {
	s := f.Text
	if place := f.place(); place != "" {
		s = place + ": " + s
	}
	if f.Topology != "" {
		s = "topology " + f.Topology + ": " + s
	}
	return s
}

// place returns At and Mirror, as in "main.go:9:3 (mirrored module Users)".
func (f *Failure) place() string {
	if f.Mirror == "" {
		return f.At
	}
	return strings.TrimSpace(f.At + " (mirrored module " + f.Mirror + ")")
}

// ReasonOf returns the text of f.Error without the topology.
func ReasonOf(f *Failure) string {
	return (&Failure{At: f.At, Mirror: f.Mirror, Text: f.Text}).Error()
}

// Is reports whether the failure has a cause that an error stands for.
func (f *Failure) Is(target error) bool {
	return f.Cause == CauseThrown && target == dataflow.ErrThrown ||
		f.Cause == CausePanic && target == dataflow.ErrPanic ||
		f.Cause == CauseNotOne && target == pstate.ErrNotOne ||
		f.Cause == CauseThrottled && target == ErrThrottled ||
		f.Cause == CauseTimeout && target == ErrTimeout ||
		f.Cause == CauseDied && target == ErrCrashed
}

// As finds the schema error in a failure.
func (f *Failure) As(target any) bool {
	if se, ok := target.(**pstate.SchemaError); ok && f.Schema != nil {
		*se = f.Schema
		return true
	}
	return false
}

// failureOf turns the error of an event into data.
func failureOf(topology string, err error) *Failure {
	var f *Failure
	mirror, _ := errors.AsType[mirrorError](err)
	if errors.As(err, &f) {
		if mirror.module != "" && f.Mirror == "" { // otherwise the mirrored module was waiting for a third one
			f = new(*f)
			f.Mirror = mirror.module
		}
		return f
	}
	at, err := dataflow.Apart(err)
	f = &Failure{Topology: topology, At: string(at), Mirror: mirror.module, info: errcode.Of(err)}
	f.info.Value = redact.String(f.info.Value)
	f.Text = redact.String(err.Error())
	migrationFailed := errors.As(err, new(pstate.MigrationError)) || errors.Is(err, ErrMigration)
	f.external = migrationFailed || errors.Is(err, storage.ErrCorrupt) || errors.Is(err, ErrAsyncTimeout)
	var pe *path.Error
	switch {
	case errors.As(err, &f.Schema):
		f.Cause = CauseSchema
	case errors.Is(err, dataflow.ErrThrown):
		f.Cause = CauseThrown
	case errors.Is(err, dataflow.ErrPanic):
		f.Cause = CausePanic
	case errors.As(err, &pe):
		f.Cause = CausePath
	case errors.Is(err, pstate.ErrNotOne):
		f.Cause = CauseNotOne
	case errors.Is(err, ErrUnanswered):
		f.Cause = CauseUnanswered
	}
	return f
}
