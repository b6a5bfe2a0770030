package rama_test

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// TestPStateInJournal checks that the journal records the successful writes to a TestPState, but not a write that the
// schema rejects.
func TestPStateInJournal(t *testing.T) {
	j := journal.NewRecorder(0, nil)
	j.Steps = true
	old := runenv.Set(runenv.Settings{Journal: j, Tests: true})
	defer runenv.Set(old)
	first, second := NewTestPState(MapSchema(String, ListSchema(Long))), NewTestPState(Long)
	defer first.Close()
	defer second.Close()
	for _, err := range []error{
		first.Transform(Key("a"), TermVal(L{1, 2})), second.Transform(TermVal(7)),
		first.Transform(Key("a"), AfterElem, TermVal(3)),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := first.Transform(MultiPath(Path(Key("b"), TermVal(L{1})), Path(Key("a"), TermVal("no list")))); err == nil {
		t.Fatal("the schema refuses that")
	}
	if err := first.Transform(Key("a"), All, PredGt(100), TermVal(0)); err != nil {
		t.Fatal(err)
	}
	if _, err := first.Select(Key("a"), All); err != nil {
		t.Fatal(err)
	}
	f := journal.At(j.Entries(), len(j.Entries()))
	for module, want := range map[string]string{"TestPState 1": `{"a": [1 2 3]}`, "TestPState 2": "7"} {
		if got := value.String(f.Modules[module].PStates["$$test"].Tasks[0]); got != want {
			t.Errorf("%s holds %s, want %s", module, got, want)
		}
	}
	if e := f.Last; e.Kind != journal.Select || e.Text != `Key("a"), All` || len(e.Vals) != 3 || e.At == "" {
		t.Errorf("the last entry is %+v", e)
	}
	if s := f.Last.Steps; len(s) != 2 || s[0].Nav != `Key("a")` || s[0].Visited != 1 || s[1].Visited != 3 {
		t.Errorf("its path has visited %+v", s)
	}
	e := j.Entries()[len(j.Entries())-3]
	if s := e.Steps; e.Kind != journal.Unchanged || len(s) != 4 || s[1].Visited != 3 || s[2].Visited != 0 {
		t.Errorf("of a path that changes nothing the journal has %+v", e)
	}
}
