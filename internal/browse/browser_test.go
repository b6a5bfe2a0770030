package browse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// user drives a Browser over a module with two tasks.
type user struct {
	Source
	Browser
	t    *testing.T
	m    *journal.Module
	down map[int]bool

	previews    Previews
	version     string
	transferred int // the number of depot records that were read
}

func newUser(t *testing.T, entries int) *user {
	u := &user{t: t, m: recorded(nil, nil), Browser: Browser{Height: 4}, down: map[int]bool{}}
	for i := range entries {
		u.put("$$p", fmt.Sprintf("u%02d", i), value.MapOf("lists", value.NewSet(int64(i)), "name", "x"))
		u.put("$$q", int64(i), "list")
	}
	u.do(Open("$$p", NoTask))
	return u
}

// put stores a value on the task that clients ask, or removes it if it is nil.
func (u *user) put(pstate string, key, v any) {
	tasks, n := u.m.PStates[pstate].Tasks, value.TaskOf(key, 2)
	m, _ := tasks[n].(*value.Map)
	if tasks[n] = m.Set(key, v); v == nil {
		tasks[n] = m.Delete(key)
	}
}

func (u *user) Select(ctx context.Context, name string, n int, p *path.Compiled) ([]any, error) {
	if u.down[n] {
		return nil, errors.New("down")
	}
	return u.Source.Select(ctx, name, n, p)
}

func (u *user) Records(ctx context.Context, name string, n int, from, to int64) ([]Record, error) {
	u.transferred += int(to - from)
	return u.Source.Records(ctx, name, n, from, to)
}

func (u *user) do(actions ...Action) *user {
	r := OfJournal(u.m)
	u.Source, r.Source = r.Source, u
	r.Previews, r.Version = &u.previews, u.version
	for _, a := range actions {
		a(u.t.Context(), r, &u.Browser)
	}
	return u
}

// shows checks the selected place, followed by the marked ones.
func (u *user) shows(want string) {
	u.t.Helper()
	row, _ := u.Selected()
	got := fmt.Sprint(row.Place.Object, row.Place.Keys)
	for _, row := range u.Rows {
		if row.Change != Unchanged {
			got += fmt.Sprintf(" %c%v", " +~-"[row.Change], row.Place.Keys)
		}
	}
	if got != want {
		u.t.Fatalf("got %s (%s), want %s", got, u.Note, want)
	}
}

func find(text string) Action { return Find(Query{Text: text}) }

func TestScrollingMarksNothing(t *testing.T) {
	for _, step := range []int{1, 3, 4} {
		u := newUser(t, 25)
		for i := 0; i < 25; i += step {
			u.shows(fmt.Sprintf("$$p[u%02d]", i))
			u.do(Move(step))
		}
		for i := 24; i >= 0; i -= step {
			u.shows(fmt.Sprintf("$$p[u%02d]", i))
			if u.do(Move(-step)); len(u.Rows) > 2*(u.Height+1) {
				t.Fatalf("%d rows are kept", len(u.Rows))
			}
		}
	}
}

func TestNewFirstKeyIsVisible(t *testing.T) {
	u := newUser(t, 25)
	u.put("$$p", "a", true)
	u.put("$$p", "b", true)
	u.do(Refresh).shows("$$p[u00] +[a] +[b]")
	if top := u.Top(u.Height); top != 0 {
		t.Errorf("the first visible row is %d", top)
	}
}

func TestFindOpenAndFollow(t *testing.T) {
	u := newUser(t, 60)
	u.do(find("u42")).shows("$$p[u42]")
	u.do(Move(1), Enter).shows("$$p[u42 lists 42]")
	u.do(Enter).shows("$$q[42]")
	u.do(Back, find("u07")).shows("$$p[u07]")
	u.do(Back, Back).shows("$$p[u42 lists]")
	u.put("$$q", "u42", true)
	u.do(Next).shows("$$q[u42]")
	u.put("$$q", int64(30), nil)
	u.do(find("30")).shows("$$q[31]")
	u.do(Open("$$p", NoTask, Exactly("u50"), Exactly("name"))).shows("$$p[u50 name]")
}

func TestMarksSurviveAnOutage(t *testing.T) {
	u := newUser(t, 60).do(find("u42"))
	u.put("$$p", "u42", value.MapOf("lists", value.NewSet(int64(1)), "name", "x"))
	u.put("$$p", "u43", nil) // the entry that enters the page in its place is not new
	const marked = "$$p[u42] ~[u42] ~[u42 lists] +[u42 lists 1] -[u42 lists 42] -[u43]"
	u.do(Refresh, Refresh).shows(marked)

	u.do(Enter).down[value.TaskOf("u42", 2)] = true
	u.put("$$p", "u42", value.MapOf("lists", value.NewSet(int64(1)), "name", "y"))
	if u.do(Refresh).shows("$$p[u42 lists]"); len(u.Missing) != 1 {
		t.Fatal("the rows are not stale")
	}
	u.do(Back)
	clear(u.down)
	u.do(Refresh).shows("$$p[u42] ~[u42] ~[u42 name]")
}

func TestKeyCreatedDuringAnOutage(t *testing.T) {
	u := newUser(t, 60).do(find("u42"))
	u.down[value.TaskOf("u42a", 2)] = true
	u.do(Refresh, Refresh).put("$$p", "u42a", true)
	clear(u.down)
	u.do(Refresh).shows("$$p[u42] +[u42a]")

	// The keys that the user has scrolled to during an outage are not new.
	u.down[1-value.TaskOf("u59", 2)] = true
	u.do(Refresh, Jump(End))
	clear(u.down)
	u.do(Refresh).shows("$$p[u59]")
}

func TestPrefixDuringAnOutage(t *testing.T) {
	u := newUser(t, 60)
	u.down[value.TaskOf("u4", 2)] = true
	row, _ := u.do(find("u4")).Selected()
	if !strings.HasPrefix(row.Key.(string), "u4") || row.Expanded || !strings.Contains(u.Note, "cannot tell") {
		t.Errorf("got %+v and the note %q", row, u.Note)
	}
	clear(u.down)
	u.do(Refresh).shows("$$p[u40]")
}

func TestFoundListCanBeFollowed(t *testing.T) {
	u, key := newUser(t, 3), value.NewList("a", int64(7))
	u.put("$$p", "k", key)
	u.put("$$q", key, true)
	u.do(find("k"), Enter).shows(fmt.Sprint("$$q", []any{key}))
}

func TestFailedSearchIsRepeated(t *testing.T) {
	u := newUser(t, 30).do(find("zoe"))
	if !strings.Contains(u.Note, "not found") {
		t.Fatal(u.Note)
	}
	u.put("$$p", "zoe", true)
	if u.do(Refresh).shows("$$p[zoe] +[zoe]"); u.Note != "" {
		t.Fatal(u.Note)
	}
}

func TestMissingKeyLeavesTheMarks(t *testing.T) {
	u := newUser(t, 3).do(OpenRouted("$$p", Exactly("u01"), Exactly("u01"), Exactly("city")))
	u.put("$$p", "u02", nil)
	u.do(Refresh, Refresh, OpenRouted("$$typo", Query{})).shows("$$p[u01] -[u02]")
}

func TestLinkIntoAnUnavailableTask(t *testing.T) {
	u := newUser(t, 9).do(find("u03"), find("u05"), Move(2))
	u.down[value.TaskOf(int64(5), 2)] = true
	if u.do(Enter); !strings.Contains(u.Note, "cannot tell") {
		t.Errorf("got the note %q", u.Note)
	}
	Back(t.Context(), OfJournal(u.m).Unreachable(), &u.Browser)
	if u.shows("$$p[u00]"); !u.IsStale(u.Rows[0]) {
		t.Error("the rows are not stale")
	}
}

func TestOpenValueMovesWithItsKey(t *testing.T) {
	u := newUser(t, 1).do(Enter)
	tasks := u.m.PStates["$$p"].Tasks
	tasks[0], tasks[1] = tasks[1], tasks[0]
	if u.do(Refresh).shows("$$p[u00 lists]"); u.Rows[0].Home == u.Rows[0].Task {
		t.Errorf("the entry is not misplaced: %+v", u.Rows[0])
	}
}

func TestDepot(t *testing.T) {
	u := newUser(t, 5)
	add := func(offset int64) {
		d := u.m.Depots["*d"]
		d.Records[1] = append(d.Records[1], journal.Record{Offset: offset, Value: value.MapOf("user", "u03")})
	}
	for i := range int64(50) {
		add(10 + i)
	}
	u.do(Open("*d", 1)).shows("*d[59]")
	add(60)
	u.do(Refresh).shows("*d[60] +[60]")
	u.do(Move(-4), Move(-4), Move(-4)).shows("*d[48]")
	if u.do(find("9")); !strings.Contains(u.Note, "from 10 to 60") {
		t.Fatal(u.Note)
	}
	u.do(find("#12"), Enter).shows("*d[12 user]")
	u.do(Enter).shows("$$p[u03]")
	records := u.m.Depots["*d"].Records
	records[1] = slices.Delete(records[1], 2, 3)
	if got := u.do(Back).Missing.String(); !strings.Contains(got, "dropped by a migration") {
		t.Errorf("the open record's problem is %q", got)
	}
}

func TestLargeRecordsAreTransferredOnce(t *testing.T) {
	u, long := newUser(t, 5), strings.Repeat("x", 2*maxPreviewBytes)
	d := u.m.Depots["*d"]
	for i := range int64(50) {
		d.Records[1] = append(d.Records[1], journal.Record{Offset: i, Value: value.MapOf("text", long, "user", "u03")})
	}
	d.Records[1][21].Value = "small"
	u.do(Open("*d", 1), find("20")).transferred = 0
	u.do(Refresh, Refresh).shows("*d[20]")
	if u.transferred != 2 {
		t.Errorf("two refreshes have read %d records, but only one is small", u.transferred)
	}
	row, _ := u.Selected()
	if _, _, isShortened := value.AsShortened(row.Value); !isShortened {
		t.Error("the large record is not marked as shortened")
	}
	u.do(Enter, Move(1), Enter).shows("$$p[u03]") // the preview lacks this field

	d.Records[1][20].Value, u.version = "migrated", "updated"
	u.do(Back, Back).shows("*d[20] ~[20]")
	u.do(Move(4), Move(4), Move(4), Move(4)).shows("*d[36]")
	if kept := len(u.previews.load(previewKey{u.version, "*d", 1})); kept > 4*u.Height {
		t.Errorf("%d previews are kept", kept)
	}
}
