//go:build medium

package plain

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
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

// A switchingSource answers a number of reads from its Source, and the rest from later.
type switchingSource struct {
	browse.Source
	later browse.Source
	reads atomic.Int64
}

func (s *switchingSource) Select(ctx context.Context, name string, task int, p *path.Compiled) ([]any, error) {
	if s.reads.Add(-1) < 0 {
		return s.later.Select(ctx, name, task, p)
	}
	return s.Source.Select(ctx, name, task, p)
}

// TestBrowseNextDuringDeletes deletes keys after the first round of reads for the second page.
func TestBrowseNextDuringDeletes(t *testing.T) {
	const keys = 48
	for name, isDeleted := range map[string]func(int) bool{
		"odd keys":     func(key int) bool { return key%2 == 1 },
		"a whole page": func(key int) bool { return 10 <= key && key <= 20 },
		"the rest":     func(key int) bool { return key >= 10 },
	} {
		for _, tasks := range []int{2, 16} {
			reader := func(deletes bool) *browse.Reader {
				m := journal.At([]*journal.Entry{{Module: "M", To: tasks, Vals: []any{"$$p"}}}, 1).Modules["M"]
				for task := range tasks {
					entries := value.EmptyMap
					for key := task; key < keys; key += tasks {
						if !deletes || !isDeleted(key) {
							entries = entries.Set(int64(key), true)
						}
					}
					m.PStates["$$p"].Tasks[task] = entries
				}
				return browse.OfJournal(m)
			}
			var out strings.Builder
			p, r := &plain{terminal: terminal{out: &out}, run: runview.New(runview.Live)}, reader(false)
			err := p.sayPage(t.Context(), r, inspector.Setting{}, "$$p")
			source := &switchingSource{Source: r.Source, later: reader(true).Source}
			source.reads.Store(int64(tasks))
			r.Source = source
			for i := 0; i < keys && !errors.Is(err, errNoPage); i++ {
				err = p.sayPage(t.Context(), r, inspector.Setting{}, "next")
			}
			for key := range keys {
				if n := strings.Count(out.String(), fmt.Sprintf("  %d: ", key)); n > 1 || n == 0 && !isDeleted(key) {
					t.Fatalf("deleting %s on %d tasks: key %d is printed %d times:\n%s", name, tasks, key, n, &out)
				}
			}
		}
	}
}
