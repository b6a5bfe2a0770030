package verdictview

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

func TestFindingListsTheCalls(t *testing.T) {
	calls := grade.Trace{
		{Text: `1. RiderOf("gold") returned "bob"`, Reason: "Calls"},
		{At: "main.go:94:2", Code: `select $$bikes Key("gold")`, Text: `"bob"`, Depth: 1, Marked: true},
	}
	got := Finding(&Checks{Check: grade.Check{Name: "the results are right", Status: grade.NotYet, Calls: &calls}})
	const want = `the results are right
Calls:
1. RiderOf("gold") returned "bob"
main.go:94 (marked)  select $$bikes Key("gold")  "bob"`
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
