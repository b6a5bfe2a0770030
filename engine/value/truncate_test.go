package value_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestBeginningIsMarked(t *testing.T) {
	long := strings.Repeat("ä", 100)
	for _, c := range []struct {
		v      any
		budget int
		want   string
	}{
		{"short", 1, `"short"`},
		{long, 10, `"ääää"… (192 more bytes)`},
		{make([]byte, 20), 5, `0x0000… (18 more bytes)`},
		{value.NewList("one", "two", long), 20, `["one" "two" … 1 more]`},
		{value.NewList("one", long), 76, `["one" "` + long[:70] + `"… (130 more bytes)]`},
		{value.NewSet(long, long+"x"), 6, `#{"ää"… (196 more bytes) … 1 more}`},
		{value.NewRecord(value.RecordTypeOf("T", "a", "b"), long, value.NewList("x")), 4, `T{a: "ä"… (198 more bytes), b: [… 1 more]}`},
		{value.Shortened(value.NewList("one", "two"), 5), 6, `["one" … 6 more]`},
		{value.Shortened(value.NewList("one", "two"), value.Uncounted), 6, `["one" … more]`},
	} {
		b := value.Beginning(c.v, &c.budget)
		if got := value.String(b); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
		if got := value.String(value.Unmarked(b)); strings.Contains(got, "…") {
			t.Errorf("without marks it is %s", got)
		}
	}
}

// TestBeginningInventsNothing truncates a map with value.Beginning, at many size limits. The result must contain only
// entries of the original map, and must report how many entries were omitted.
func TestBeginningInventsNothing(t *testing.T) {
	const size = 20
	var es []value.Entry
	for i := range size {
		es = append(es, value.Entry{K: fmt.Sprint("r1a2ae70696d-10-", 100+i), V: value.NewMap(value.Entry{K: "times", V: int64(i)})})
	}
	m := value.NewMap(es...)
	for budget := 40; budget < 700; budget++ {
		left := budget
		b := value.Beginning(m, &left)
		part, omitted, ok := value.AsShortened(b)
		if !ok {
			part = b
		}
		if ok && left > 0 || part.(*value.Map).Len()+omitted != size {
			t.Fatalf("in %d bytes, with %d left: %s", budget, left, value.String(b))
		}
		if want := value.NewMap(es[:size-omitted]...); !value.Equal(part, want) {
			t.Fatalf("in %d bytes: %s", budget, value.String(b))
		}
	}
}
