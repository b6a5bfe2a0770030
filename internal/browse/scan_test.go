package browse

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// pagedSource returns short pages, and none for one task.
type pagedSource struct {
	Source
	size   int64
	silent int
}

func (s *pagedSource) RecordPage(ctx context.Context, name string, n int, from, to int64) ([]Record, int64, error) {
	if n == s.silent {
		return nil, 0, ErrSilent
	}
	return s.Source.RecordPage(ctx, name, n, from, min(to, from+s.size))
}

func scanReader(m *journal.Module) (*Reader, *pagedSource) {
	r := OfJournal(m)
	source := &pagedSource{r.Source, maxScanRange, NoTask}
	r.Source, r.Sources = source, map[string][]string{"$$p": {"*d"}}
	return r, source
}

// TestScanAgainstModel trims partitions, silences tasks and discards steps during a scan. It must list each match that
// is still stored exactly once, newest first.
func TestScanAgainstModel(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		m, keys := recorded(make([]any, 1+random.IntN(6))...), 1+random.Int64N(30)
		stored := m.Depots["*d"].Records
		for task := range m.Tasks {
			for offset := range random.Int64N(300) {
				stored[task] = append(stored[task], journal.Record{Offset: offset, Value: value.MapOf("k", random.Int64N(keys))})
			}
		}
		r, source := scanReader(m)
		b := Browser{Place: Place{"$$p", 0, []any{int64(0)}}, Height: 1 + random.IntN(9)}
		for FindRecords(t.Context(), r, &b); b.ScanState() != ScanDone; {
			source.size, source.silent = 1+random.Int64N(150), random.IntN(9)
			if task := random.IntN(30); len(stored[task]) > 1 {
				stored[task] = stored[task][random.IntN(len(stored[task])):]
			}
			Continue(t.Context(), r, new(b))
			next := map[ScanState]Action{Scanning: Continue, ScanWaiting: Refresh, ScanPaused: Jump(End)}
			next[b.ScanState()](t.Context(), r, &b)
			if ahead := len(b.Rows) - b.Cursor; ahead > (1+scanConcurrency)*b.Height {
				t.Fatalf("seed %d: %d matches follow the selection", seed, ahead)
			}
		}
		for task, records := range stored {
			var got, want []any
			for _, record := range slices.Backward(records) {
				if value.Equal(record.Value, value.MapOf("k", int64(0))) {
					want = append(want, record.Offset)
				}
			}
			for _, row := range b.Rows {
				if row.Task == task && row.Key.(int64) >= records[0].Offset {
					got = append(got, row.Key)
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d, task %d: got %v, want %v", seed, task, got, want)
			}
		}
	}
}

func TestScanReportsWhatItLacks(t *testing.T) {
	m := recorded(value.MapOf("k", true), nil)
	m.Depots["*d"].Records[0] = []journal.Record{
		{Offset: 7, Value: value.NewSet(value.NewList("k"))}, {Offset: 8, Value: "kk"},
	}
	r, source := scanReader(m)
	b := Browser{Height: 5}
	after := func(state ScanState, want string, actions ...Action) {
		t.Helper()
		for _, a := range actions {
			a(t.Context(), r, &b)
		}
		if got := fmt.Sprint(b.Scan.Progress()); b.ScanState() != state || len(b.Rows) != 1 || !strings.Contains(got, want) {
			t.Fatalf("got state %d, %d rows and %q", b.ScanState(), len(b.Rows), got)
		}
	}
	source.silent = 1
	after(ScanWaiting, "task 1: no answer", Open("$$p", NoTask), FindRecords, Continue)
	source.silent = NoTask
	after(ScanStopped, "2 of at least 2 records", Back, Refresh)
	after(ScanDone, "7 older records that trimming removed", FindRecords, Refresh)
	Enter(t.Context(), r, &b)
	Next(t.Context(), r, &b)
	if b.Place.Object != "$$q" {
		t.Errorf("the next object after a match is %v", b.Place)
	}
	after(ScanDone, "", Open("$$p", NoTask), find("kk"), FindRecords, Continue)
	if b.Rows[0].Value != "kk" {
		t.Errorf("the match for a key that is not stored is %v", b.Rows[0].Value)
	}
	b.Scan.Keys = []any{"computed", "k"}
	after(ScanDone, "", FindRecords, Continue)
	if b.Rows[0].Key != int64(7) {
		t.Errorf("the match without the outer key is %v", b.Rows[0].Value)
	}
	r.Version = "relaunched"
	Refresh(t.Context(), r, &b)
	if b.Scan != nil || !strings.Contains(b.Note, "deployed again") {
		t.Errorf("the scan has outlived its module: %q", b.Note)
	}
}

func TestScannedKey(t *testing.T) {
	r, _ := scanReader(recorded(nil))
	r.Objects[1].Schema = &pstate.Schema{Kind: pstate.MapSchema, Elem: pstate.Fixed(map[string]*pstate.Schema{
		"list": {Kind: pstate.ListSchema}, "set": {Kind: pstate.SetSchema},
	})}
	record := value.MapOf("user", "ann", "day", int64(7))
	for _, c := range []struct {
		keys []any
		want bool
	}{
		{[]any{"ann", "list", int64(3)}, true}, {[]any{"bob", "list", int64(7)}, false},
		{[]any{"bob", "set", "ann"}, false}, {[]any{"ann", "set", int64(7)}, true},
		{[]any{"an"}, false}, {[]any{"7"}, false},
		{[]any{value.NewList("ann", int64(7))}, true}, {[]any{value.NewList("ann", int64(8))}, false},
	} {
		if got := containsAll(record, must(r.NewScan(t.Context(), Place{"$$p", 0, c.keys})).parts()); got != c.want {
			t.Errorf("%v: got %v", c.keys, got)
		}
	}
}

func TestLeavingMatchesFillsThePane(t *testing.T) {
	for name, leave := range map[string]Action{
		"back": Back, "enter": Enter, "find": find("u01"), "next": Next, "open": Open("$$q", NoTask),
	} {
		u := newUser(t, 25)
		stored := u.m.Depots["*d"].Records
		for offset := range int64(25) {
			stored[0] = append(stored[0], journal.Record{Offset: offset, Value: "u00"})
		}
		u.Height = 10
		r, _ := scanReader(u.m)
		FindRecords(t.Context(), r, &u.Browser)
		Continue(t.Context(), r, &u.Browser)
		if u.Scan == nil || len(u.Rows) == 0 {
			t.Fatal("there are no matches:", u.Note)
		}
		u.Height = 3
		if u.do(leave); u.Scan != nil || len(u.Rows) < 10 {
			t.Errorf("%s: got %d rows for 10 lines, and scan state %d", name, len(u.Rows), u.ScanState())
		}
	}
}

func TestLeavingMatchesShowsCurrentRows(t *testing.T) {
	for name, leave := range map[string]func(*user){
		"back":        func(u *user) { u.do(Back) },
		"missing key": func(u *user) { u.do(find("z")) },
		"deployment": func(u *user) {
			u.version = "updated"
			u.do(Continue)
		},
	} {
		u := newUser(t, 2)
		r, _ := scanReader(u.m)
		if FindRecords(t.Context(), r, &u.Browser); u.Scan == nil {
			t.Fatal("the search did not start:", u.Note)
		}
		u.isStopped = true
		u.put("$$p", "u02", "new")
		leave(u)
		if !slices.ContainsFunc(u.Rows, func(row Row) bool { return row.Value == "new" }) {
			t.Errorf("%s: the entry that was added during the search is missing", name)
		}
	}
}
