package journal_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// roundTrip encodes entries with one Encoder, and decodes them with one Decoder. It returns the decoded entries, their
// encoded size in bytes, and the encoder's notice about truncated values, if any.
func roundTrip(t *testing.T, es []*journal.Entry) (out []*journal.Entry, size int, note string) {
	t.Helper()
	var enc journal.Encoder
	var dec journal.Decoder
	for _, e := range es {
		b := enc.Encode(nil, e)
		got, rest, err := dec.Decode(b)
		if err != nil || len(rest) > 0 {
			t.Fatalf("entry %d: %v, %d bytes left", e.ID, err, len(rest))
		}
		out, size = append(out, got), size+len(b)
	}
	return out, size, enc.Note()
}

// growingListJournal returns the journal of a list that gets one more element with each record.
func growingListJournal(n int) []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	var old any
	l := value.EmptyList
	for i := range n {
		l = l.Append(int64(i))
		r.Add(journal.Entry{
			Kind: journal.Write, Module: "M", Object: "$$p", Path: []any{"a"}, Old: old, New: l, At: "main.go:1:1",
		})
		old = l
	}
	return r.Entries()
}

// TestGrowingList checks that the journal's size grows only linearly as elements are appended to a list.
func TestGrowingList(t *testing.T) {
	n := suite.Size(1500, 5000)
	es := growingListJournal(n)
	got, size, note := roundTrip(t, es)
	if _, small, _ := roundTrip(t, growingListJournal(n/10)); size > 12*small || size > 200*len(es) {
		t.Errorf("%d bytes for %d elements, %d for a tenth", size, n, small)
	}
	if note != "" {
		t.Error(note)
	}
	for i, e := range es {
		if !value.Equal(got[i].New, e.New) || !value.Equal(got[i].Old, e.Old) || got[i].Cut {
			t.Fatalf("entry %d is %v", e.ID, got[i])
		}
	}
}

// TestEncoderOnAnyValues checks that a series of PState writes survives encoding and decoding. The values are random,
// and often build on the previous value.
func TestEncoderOnAnyValues(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		var last any
		var es []*journal.Entry
		for i := range 12 {
			v := valuetest.Any(4).Draw(r, "value")
			l, ok := last.(*value.List)
			switch rapid.IntRange(0, 3).Draw(r, "how") {
			case 0:
				v = value.NewList(strings.Repeat("x", rapid.IntRange(0, 3000).Draw(r, "length")), v)
			case 1:
				v = value.MapOf("a", last, "b", v, "c", strings.Repeat("x", 1500))
			case 2:
				if ok {
					v = l.Append(v)
				}
			}
			es = append(es, &journal.Entry{
				ID: int64(i) + 1, Kind: journal.Write, Object: "$$p", Key: v, Old: last, New: v,
				Text: strings.Repeat("y", i*200), Names: []string{"*a", "*b", "*c"}, Vals: []any{v, last, int64(i)},
				Path: []any{int64(i % 4)},
			})
			last = v
		}
		got, _, _ := roundTrip(t, es)
		for i, e := range es {
			if a, b := journal.Encode(nil, e), journal.Encode(nil, got[i]); !bytes.Equal(a, b) {
				r.Fatalf("entry %d: got %v, want %v", e.ID, got[i], e)
			}
		}
	})
}

// TestLargeValuesAreCut checks that large values are truncated and marked once the memory budget is used up. Small
// values must stay complete.
func TestLargeValuesAreCut(t *testing.T) {
	suite.OnlyMedium(t)
	var es []*journal.Entry
	for i := range 100 {
		text := fmt.Sprint(i, strings.Repeat("x", 1<<20))
		es = append(es, &journal.Entry{ID: int64(i) + 1, Kind: journal.Append, New: text, Key: "small"})
	}
	got, size, note := roundTrip(t, es)
	if size > journal.MaxValues || !strings.Contains(note, "were truncated") {
		t.Errorf("%d bytes, %q", size, note)
	}
	first, last := got[0], got[len(got)-1]
	text, _ := last.New.(string)
	if first.Cut || !value.Equal(first.New, es[0].New) || !last.Cut || !strings.HasSuffix(text, "(1048578 bytes total)") ||
		last.Key != "small" {
		t.Errorf("the last is %.200v", last)
	}
}

// TestFit checks that a truncated value keeps its beginning and its end.
func TestFit(t *testing.T) {
	var room journal.Room
	huge := strings.Repeat("x", journal.MaxValues)
	m := value.EmptyMap
	var es []any
	for i := range 1000 {
		m, es = m.Set(int64(i), int64(i)), append(es, int64(i))
	}
	for range 40 { // use up the size budget, so that the next entry is truncated
		room.Fit(&journal.Entry{New: huge})
	}
	e := &journal.Entry{New: value.NewList(es...), Old: m, Vals: []any{value.NewSet(es...), "short"}}
	got := room.Fit(e)
	want := `[0 1 2 3 4 5 6 7 8 9 10 11 "… (984 more)" 996 997 998 999]`
	if value.String(got.New) != want || !got.Cut || e.Cut || got.Vals[1] != "short" {
		t.Errorf("got %v, want %s", got, want)
	}
	if old, _ := got.Old.(*value.Map); old.Len() != 17 || !old.Has("… (984 more)") {
		t.Errorf("the map is %v", got.Old)
	}
}
