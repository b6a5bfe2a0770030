package task

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/diff"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// everyAnswer returns a sample of each kind of answer, in the order of answerKinds.
func everyAnswer() []any {
	why := &Failure{Topology: "t", At: "main.go:3:1", Text: "oh", Cause: CauseThrown, Mirror: "Users", external: true}
	why.info = errcode.Info{Code: errcode.WrongType, Name: "Inc", Want: "Long", Got: "String", Value: "a"}
	records := []depot.Record{{Offset: 3, Millis: 5, Value: "v"}}
	return []any{
		nil,
		Acks{{"t", int64(3)}, {"u", nil}},
		[]any{int64(1), "a", nil},
		records,
		int64(7),
		Answered{V: "v"},
		Offsets{3, 9},
		Followed{4, records, []int64{3}, 1},
		Update{N: 2, Diff: diff.Diff{Kind: diff.KindResync, Value: "v"}},
		[]FailingRecord{{Topology: "t", Depot: "*d", Source: "s", Partition: 1, Offset: 2, Attempts: 3, GivenUp: true,
			Why: why, BatchFailures: 2, OldestMillis: 7}},
		[]Migrating{{Object: "$$p", Global: true, Moving: pstate.Moving{Rows: 3, Done: true}, InheritedErr: true}},
		Progressed{Decided: 3, Records: 9, Tries: 1, Why: why, Sources: []SourceProgress{{"*d", "s", 1, 2, 3, 4}}},
		pstate.Preview{Elems: []pstate.PreviewElem{{Key: "k", Value: int64(3), Cut: true}, {}}, More: true},
		NewEpoch{1 << 63, 20},
		Located{2, "k"},
		EntryPage{Entries: []pstate.Entry{{Path: []any{"k"}, Value: "v", InSet: true}}, More: true},
		Sampled{[]any{"v", nil}, true},
	}
}

func TestAnswersTravel(t *testing.T) {
	for i, v := range everyAnswer() {
		if i >= len(answerKinds) || v != nil && !answerKinds[i].matches(v) {
			t.Errorf("%T is not the type of answer number %d", v, i)
		}
		if got, err := CopyAnswer(v, nil); err != nil || !reflect.DeepEqual(got, v) {
			t.Errorf("%#v came as %#v, %v", v, got, err)
		}
	}
	if got, err := CopyAnswer(Update{Failed: true}, nil); err != nil || !got.(Update).Failed {
		t.Errorf("a failed update came as %#v, %v", got, err)
	}
	if _, err := CopyAnswer(struct{}{}, nil); !errors.Is(err, ErrCodec) {
		t.Errorf("what is no answer: %v", err)
	}
}

func TestErrorsTravel(t *testing.T) {
	schema := &Failure{Topology: "t", Text: "no", Cause: CauseSchema, Schema: &pstate.SchemaError{
		Path: []any{"k"}, Want: "Long", Got: "a",
	}}
	for _, err := range []error{
		errors.New("only text"),
		fmt.Errorf("read *d: %w", depot.ErrOffset),
		fmt.Errorf("module M was destroyed: %w", ErrModuleNotFound),
		&Failure{Topology: "t", At: "main.go:3:1", Text: "oh", Cause: CauseThrown},
		fmt.Errorf("select from $$p: %w", schema),
		errors.Join(ErrClosed, schema),
		&Stored{"*d", 3, 17, Partial{Acks{{"done", "v"}}, []string{"busy"}}},
		ErrAcksLost,
		fmt.Errorf("%w: %w", ErrNotStored, errors.New("the disk is full")),
		fmt.Errorf("%w, but the disk is full", ErrStored),
	} {
		_, got := CopyAnswer(nil, err)
		if got.Error() != err.Error() {
			t.Errorf("%v came as %v", err, got)
		}
		for _, k := range wireErrors {
			if errors.Is(got, k) != errors.Is(err, k) {
				t.Errorf("%v: %v is found on one side only", err, k)
			}
		}
		if errors.Is(got, dataflow.ErrThrown) != errors.Is(err, dataflow.ErrThrown) {
			t.Errorf("%v: thrown on one side only", err)
		}
		var wantStored, gotStored *Stored
		if errors.As(err, &wantStored) != errors.As(got, &gotStored) || !reflect.DeepEqual(wantStored, gotStored) {
			t.Errorf("%v: %v came as %v", err, wantStored, gotStored)
		}
		var f, g *Failure
		var s, u *pstate.SchemaError
		if errors.As(err, &f) != errors.As(got, &g) || !reflect.DeepEqual(f, g) {
			t.Errorf("%v: the failure %v came as %v", err, f, g)
		}
		if errors.As(err, &s) != errors.As(got, &u) || s != nil && s.Error() != u.Error() {
			t.Errorf("%v: the schema error %v came as %v", err, s, u)
		}
	}
}

// FuzzAnswer checks that decoding arbitrary bytes returns either an error or an answer that can be encoded.
func FuzzAnswer(f *testing.F) {
	for _, v := range []any{nil, Acks{{"t", "v"}}, []any{int64(1)}, Offsets{1, 2}} {
		b, err := EncodeAnswer(nil, v, nil)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	b, _ := EncodeAnswer(nil, nil, ErrClosed)
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		v, answer, err := DecodeAnswer(b)
		if err != nil {
			return
		}
		if _, err := EncodeAnswer(nil, v, answer); err != nil {
			t.Errorf("%x is %#v, which does not encode: %v", b, v, err)
		}
	})
}

// TestAppendOutcome checks that an append's error shows whether the record was stored, even if the error comes from
// another process.
func TestAppendOutcome(t *testing.T) {
	stored, notStored, unknown := [2]bool{true, true}, [2]bool{false, true}, [2]bool{}
	for _, c := range []struct {
		err  error
		want [2]bool
	}{
		{&Failure{Topology: "t", Text: "oh", Cause: CauseThrown}, stored},
		{&Failure{Topology: "t", Text: "a worker died", Cause: CauseDied}, stored},
		{fmt.Errorf("%w, but the disk is full", ErrStored), stored},
		{fmt.Errorf("%w: the disk is full", ErrNotStored), notStored},
		{fmt.Errorf("%w: %w", ErrNotStored, &Failure{Text: "the migration fails"}), notStored},
		{fmt.Errorf("the disk is full, and %w", storage.ErrUnsure), unknown},
		{ErrCrashed, unknown},
		{ErrLost, unknown},
		{errors.New("only text"), unknown},
	} {
		_, remoteErr := CopyAnswer(nil, c.err)
		for _, err := range []error{c.err, remoteErr} {
			if kept, known := AppendOutcome(err); [2]bool{kept, known} != c.want {
				t.Errorf("%v: kept %v, known %v", err, kept, known)
			}
		}
	}
}
