package tui

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// wideStory has more of everything than fits: tasks, depots, PStates, long keys, wide letters,
// deep values.
func wideStory() []*journal.Entry {
	r := journal.NewRecorder(0, nil)
	add := func(e journal.Entry) { e.Module = "Wide"; r.Add(e) }
	add(journal.Entry{Kind: journal.Launch, To: 128, Partition: 4, Vals: []any{"*a", "*bb", "*ccc", "$$p", "$$q", "$$s", "$$v"}})
	long := strings.Repeat("漢字 and more ", 20)
	for i := range 40 {
		add(journal.Entry{
			Kind: journal.Append, Task: i % 128, To: i % 128, Object: []string{"*a", "*bb", "*ccc"}[i%3], Offset: int64(i / 3),
			New: value.MapOf(long, int64(i)), Why: "HashBy", Key: long,
		})
		add(journal.Entry{
			Kind: journal.Write, Task: i % 5, Object: "$$p", At: fmt.Sprintf("main.go:%d:3", i),
			Path: []any{long, fmt.Sprint("k", i)}, New: long,
		})
		add(journal.Entry{Kind: journal.Write, Task: 1, Object: "$$s", Path: []any{int64(i)}, Container: journal.InSet})
		add(journal.Entry{Kind: journal.Write, Task: 1, Object: "$$v", Container: journal.AtTop, New: int64(i)})
		add(journal.Entry{Kind: journal.Hop, Task: i % 128, To: (i * 7) % 128, Why: "AllPartition", Names: []string{"*x"}, Vals: []any{long}})
	}
	add(journal.Entry{Kind: journal.Print, Text: "printed\x1b[2J\n\ttwice"})
	add(journal.Entry{Kind: journal.Error, Text: long})
	add(journal.Entry{Kind: journal.Write, Task: 1, Object: "$$p", Path: []any{long, "k1"}, Old: long, Removed: true})
	return r.Entries()
}
