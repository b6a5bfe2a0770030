package browse

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const changingKeys = 24

// A changingTask may write, delete or become silent before each read. Each task has its own random numbers, so the
// order of concurrent reads does not matter.
type changingTask struct {
	sync.Mutex
	random   *rand.Rand
	pstates  map[string]*value.Map
	isSilent bool
	// deleted has the entries that were absent at some time, in the form "$$p 3".
	deleted map[string]bool
}

type changingSource struct {
	Source
	tasks   [3]changingTask
	isQuiet bool
}

func newChangingSource(seed uint64) *changingSource {
	s := &changingSource{}
	for n := range s.tasks {
		t := &s.tasks[n]
		t.random, t.pstates, t.deleted = rand.New(rand.NewPCG(seed, uint64(n))), map[string]*value.Map{}, map[string]bool{}
	}
	for key := range int64(changingKeys) {
		s.home(key).write("$$p", key)
		s.home(key).write("$$q", key)
	}
	return s
}

func (s *changingSource) home(key any) *changingTask {
	return &s.tasks[value.TaskOf(key, len(s.tasks))]
}

func (t *changingTask) write(name string, key int64) {
	t.pstates[name] = t.pstates[name].Set(key, value.MapOf(fmt.Sprint("f", t.random.IntN(3)), true, "f1", false))
}

func (s *changingSource) Select(_ context.Context, name string, n int, p *path.Compiled) ([]any, error) {
	t := &s.tasks[n]
	t.Lock()
	defer t.Unlock()
	switch key, event := t.random.Int64N(changingKeys), t.random.IntN(12); {
	case s.isQuiet || event < 3:
		t.isSilent = false
	case event == 3:
		t.isSilent = true
	case s.home(key) != t:
	case event < 7:
		t.pstates[name], t.deleted[fmt.Sprint(name, " ", key)] = t.pstates[name].Delete(key), true
	default:
		t.write(name, key)
	}
	if t.isSilent {
		return nil, ErrSilent
	}
	return selectFrom(t.pstates[name], p)
}

// TestSelectionAgainstModel checks that only the user changes the selected key, and that no key which has always
// existed is called absent. Once the changes end, the selected row must have the stored value.
func TestSelectionAgainstModel(t *testing.T) {
	for seed := uint64(700); seed < 700+suite.Few(t, 10, suite.Size[uint64](30, 100)); seed++ {
		source, random := newChangingSource(seed), rand.New(rand.NewPCG(seed, 9))
		r, b := &Reader{Source: source}, &Browser{Height: 1 + random.IntN(6)}
		for _, name := range []string{"$$p", "$$q"} {
			r.Objects = append(r.Objects, Object{
				Name: name, Partitions: len(source.tasks), Keyed: true, Hashed: true, Schema: class(value.KindMap),
			})
		}
		var log []string
		do := func(name string, a Action) {
			a(t.Context(), r, b)
			log = append(log, name)
		}
		require := func(ok bool, what string) {
			if row, _ := b.Selected(); !ok {
				t.Fatalf("seed %d: %s after %v: at %v, note %q", seed, what, log, row.Place, b.Note)
			}
		}
		wasDeleted := func(key any) bool { return source.home(key).deleted[fmt.Sprint(b.Place.Object, " ", key)] }
		var want []any // the keys of the row that the user has chosen
		var sought any
		do("open", Open("$$p", NoTask))
		for range 30 {
			switch action := random.IntN(8); {
			case action == 0:
				sought, want = random.Int64N(changingKeys), nil
				do(fmt.Sprint("find ", sought), find(fmt.Sprint(sought)))
			case action < 3:
				d := random.IntN(7) - 3
				do(fmt.Sprint("move ", d), Move(d))
				row, _ := b.Selected()
				sought, want = nil, row.Place.Keys
			case action == 3:
				if strings.Contains(b.Note, "not found") {
					sought = nil
				}
				do("next", Next)
				want = want[:min(1, len(want))]
			default:
				do("refresh", Refresh)
			}
			if sought != nil && b.Note == "" {
				sought, want = nil, []any{sought}
			}
			require(!strings.Contains(b.Note, "not found") || wasDeleted(sought), "a stored key is not found")
			for _, row := range b.Rows {
				isAbsent := row.Depth == 0 && row.Change != Unchanged && row.Change != Changed ||
					strings.Contains(row.Problem, "does not exist")
				require(!isAbsent || wasDeleted(row.Key), fmt.Sprint("key ", row.Key, " is shown as new or absent"))
			}
			if row, _ := b.Selected(); want != nil {
				hasRow := slices.ContainsFunc(b.Rows, func(r Row) bool { return slices.Equal(r.Place.Keys, want) })
				stays := slices.Equal(row.Place.Keys, want) || !hasRow && slices.Equal(row.Place.Keys, want[:1])
				require(stays, fmt.Sprint("the selection has left ", want))
			}
		}
		source.isQuiet = true
		do("refresh", Refresh)
		for _, row := range b.Rows {
			stored, _ := source.home(row.Key).pstates[b.Place.Object].Get(row.Key)
			require(row.Depth > 0 || row.Change == Removed && stored == nil || value.Equal(row.Value, stored), "a wrong value")
		}
	}
}
