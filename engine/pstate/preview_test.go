package pstate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// preview formats a partition's preview, with ~ after each truncated element.
func preview(t *testing.T, p *pstate.Partition, maxElems, maxBytes int) string {
	t.Helper()
	g, err := p.Preview(maxElems, maxBytes)
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, e := range g.Elems {
		s := value.String(e.Key) + ": " + value.String(e.Value)
		if e.Cut {
			s += " ~"
		}
		out = append(out, s)
	}
	if g.More {
		out = append(out, "...")
	}
	return strings.Join(out, "\n")
}

// TestPreview checks that a preview shows the first elements of a partition's committed data, and also the first
// elements of each subindexed structure.
func TestPreview(t *testing.T) {
	user := fixed(map[string]*schema{
		"name": str, "lists": sub(setOf(long)), "log": sub(listOf(str)), "by": sub(mapOf(str, sub(mapOf(str, long)))),
	})
	s := open(t, mapOf(str, user))
	if got := preview(t, s.p, 5, 100); got != "" {
		t.Errorf("an empty partition has %s", got)
	}
	s.must(n("Key", "ann", "name"), n("TermVal", "Ann"))
	s.must(n("Key", "bob", "lists"), n("NoneElem"), n("TermVal", 3))
	s.must(n("Key", "bob", "log"), n("AfterElem"), n("TermVal", "x"))
	s.must(n("Key", "bob", "by", "a", "b"), n("TermVal", 1))
	s.commit()
	s.must(n("Key", "carol", "name"), n("TermVal", "not yet"))
	want := `"ann": {"name": "Ann"}` + "\n" + `"bob": {"by": {"a": {"b": 1}}, "lists": #{3}, "log": ["x"]}`
	if got := preview(t, s.p, 5, 100); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	s.commit()
	if got, want := preview(t, s.p, 1, 100), `"ann": {"name": "Ann"}`+"\n..."; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	one := open(t, str)
	one.must(n("TermVal", strings.Repeat("ä", 100)))
	one.commit()
	if got, want := preview(t, one.p, 5, 10), `nil: "`+strings.Repeat("ä", 4)+`"… (192 more bytes) ~`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// TestPreviewReads checks that the cost of a preview does not depend on the partition's size.
func TestPreviewReads(t *testing.T) {
	var reads []pstate.Reads
	for _, size := range []int{100, 1000} {
		s := open(t, mapOf(long, sub(mapOf(long, str))))
		for i := range size {
			s.must(n("Key", 7, i), n("TermVal", fmt.Sprint(i)))
			s.must(n("Key", 10+i, 0), n("TermVal", "v"))
		}
		s.commit()
		cold := pstate.Open(s.db, 1, 0, 0, s.p.Definition())
		preview(t, cold, 10, 50)
		reads = append(reads, cold.Reads())
	}
	if reads[0] != reads[1] || reads[0].Rows > 50 {
		t.Errorf("%+v of 100 elements, %+v of 1,000", reads[0], reads[1])
	}
}
