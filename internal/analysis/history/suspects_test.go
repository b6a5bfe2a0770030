package history_test

import (
	"slices"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
)

func TestFullJournalNamesNoCause(t *testing.T) {
	for n, suspects := range map[int]int{10: 1, journal.DefaultLimit: 0} {
		entries := slices.Repeat([]*journal.Entry{{Kind: journal.Print}}, n)
		entries[0] = &journal.Entry{ID: 1, Kind: journal.Write, Object: "$$p", At: "main.go:1:1"}
		got := history.New(entries).Explain(&history.Code{}, history.Question{Results: []int64{1}, Until: int64(n)})
		if len(got.Suspects) != suspects || got.Complete != (suspects > 0) {
			t.Errorf("%d entries: %v, complete: %v", n, got.Suspects, got.Complete)
		}
	}
}
