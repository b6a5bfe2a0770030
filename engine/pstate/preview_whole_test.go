package pstate_test

import (
	"fmt"
	"testing"
)

// Check that the preview of a large subindexed structure shows only complete entries, and counts the omitted ones.
func TestPreviewShowsWholeEntries(t *testing.T) {
	ids, credits := open(t, mapOf(str, sub(setOf(str)))), open(t, mapOf(str, sub(mapOf(str, mapOf(str, long)))))
	for i := range 10 {
		id := fmt.Sprint("r1a2ae70696d-10-", 100+i)
		ids.must(n("Key", "k"), n("NoneElem"), n("TermVal", id))
		credits.must(n("Key", "k", id, "times"), n("TermVal", 1))
	}
	ids.commit()
	credits.commit()
	for maxBytes := 35; maxBytes < 44; maxBytes++ {
		want := `"k": #{"r1a2ae70696d-10-100" "r1a2ae70696d-10-101" … 8 more} ~`
		if got := preview(t, ids.p, 5, maxBytes+10); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		want = `"k": {"r1a2ae70696d-10-100": {"times": 1} … 9 more} ~`
		if got := preview(t, credits.p, 5, maxBytes+15); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
