//go:build medium

package plain

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

func TestBrowseNearAMissingKey(t *testing.T) {
	m := journal.At([]*journal.Entry{{Module: "M", To: 1, Vals: []any{"$$p"}}}, 1).Modules["M"]
	entries := value.EmptyMap
	for i := range int64(30) {
		entries = entries.Set(10*i, "2 × a → b")
	}
	m.PStates["$$p"].Tasks[0] = entries
	var out strings.Builder
	p := &plain{terminal: terminal{out: &out}, run: runview.New(runview.Live)}
	for _, step := range [][2]string{{"$$p -5", "0"}, {"$$p 15", "20"}, {"$$p 500", "200"}, {"previous", "100"}} {
		out.Reset()
		err := p.sayPage(t.Context(), browse.OfJournal(m), inspector.Setting{}, step[0])
		if want := "$$p:\n  " + step[1] + `: "2 × a → b"`; err != nil || !strings.Contains(out.String(), want) {
			t.Errorf("browse %s: %v\n%s", step[0], err, &out)
		}
	}
}
