package browse

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

var top = Place{Object: "$$p", Task: NoTask}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// storedSource reads real partitions of one PState as a worker does: in pages, with a path that was sent to it.
type storedSource struct {
	Source
	mu         sync.Mutex
	partitions []*pstate.Partition
	scanned    int
	scanErr    error
}

func (s *storedSource) Select(_ context.Context, _ string, n int, p *path.Compiled) (all []any, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sent := must(path.Encode(nil, p.Nav(), func(f *path.Func) (string, error) { return f.Name, nil }))
	got := must(path.Decode(sent, func(name string) (*path.Func, error) { return dataflow.BuiltinFunc(name), nil }))
	var pager pstate.Pager
	defer pager.Close()
	read := s.partitions[n].SelectPaged(&pager, pstate.Committed, must(path.Compile(got)), &path.Env{})
	read.Scanned = func(_, _ any) error { s.scanned++; return s.scanErr }
	for last := false; !last && err == nil; {
		var page []any
		page, last, err = read.Page()
		all = append(all, page...)
	}
	return all, err
}

// stored returns a Reader for a PState with the given partitions.
func stored(t interface{ Cleanup(func()) }, s *pstate.Schema, partitions ...any) *Reader {
	db := must(storage.Open(storage.Options{}))
	t.Cleanup(func() { _ = db.Close() })
	def, source := &pstate.Definition{Name: "$$p", Schema: s}, &storedSource{}
	must(0, def.Prepare())
	for n, v := range partitions {
		p := pstate.Open(db, 1, n, 0, def)
		must(0, p.Transform(must(path.Compile(navs{nav("TermVal", v)})), &path.Env{}))
		b := db.NewBatch()
		p.Flush(b)
		must(0, db.Apply(b))
		p.Settle()
		source.partitions = append(source.partitions, p)
	}
	program := &task.Program{Tasks: len(partitions), PStates: []task.PState{{Definition: def}}}
	return &Reader{Objects: ObjectsOf(program), Source: source}
}

// recorded returns a module with the PStates $$p and $$q and the depot *d. $$p has the given partitions.
func recorded(partitions ...any) *journal.Module {
	launch := &journal.Entry{Module: "M", To: len(partitions), Vals: []any{"*d", "$$p", "$$q"}, Path: []any{"$$p"}}
	m := journal.At([]*journal.Entry{launch}, 1).Modules["M"]
	for n, v := range partitions {
		m.PStates["$$p"].Tasks[n] = v
	}
	return m
}

func class(k value.Kind) *pstate.Schema { return &pstate.Schema{Class: k} }

func genSchema(t *rapid.T, depth int) *pstate.Schema {
	classes := rapid.Map(rapid.SampledFrom([]value.Kind{value.KindString, value.KindLong, value.KindNone}), class)
	kinds := []pstate.SchemaKind{pstate.MapSchema, pstate.FixedSchema, pstate.ListSchema, pstate.SetSchema, 0}
	if depth == 0 {
		kinds = []pstate.SchemaKind{pstate.MapSchema, pstate.MapSchema, pstate.FixedSchema, 0}
	}
	s := &pstate.Schema{Kind: rapid.SampledFrom(kinds).Draw(t, "schema")}
	switch {
	case depth == 4 || s.Kind == pstate.ClassSchema:
		return classes.Draw(t, "class")
	case s.Kind == pstate.FixedSchema:
		return pstate.Fixed(map[string]*pstate.Schema{"a": genSchema(t, depth+1), "b": genSchema(t, depth+1)})
	case s.Kind == pstate.SetSchema:
		s.Elem = classes.Draw(t, "element")
	default:
		s.Elem = genSchema(t, depth+1)
	}
	if s.Kind == pstate.MapSchema {
		s.Key = classes.Draw(t, "key")
	}
	s.Subindexed = depth > 0 && rapid.Bool().Draw(t, "subindexed")
	s.NoSize = s.Subindexed && rapid.Bool().Draw(t, "without size")
	return s
}

func genValue(t *rapid.T, s *pstate.Schema, budget *int) any {
	switch {
	case s.Kind == pstate.FixedSchema:
		m := value.EmptyMap
		for _, f := range s.Fields {
			if rapid.IntRange(0, 3).Draw(t, "present") < 3 {
				m = m.Set(f.Key, genValue(t, f.Schema, budget))
			}
		}
		return m
	case s.Kind != pstate.ClassSchema:
	case s.Class == value.KindLong:
		return rapid.Int64Range(-30, 30).Draw(t, "long")
	case s.Class == value.KindString:
		n := rapid.SampledFrom([]int{1, 1, 1, 2, maxSummaryText / 2, 3, 1, 1}).Draw(t, "repeats")
		return strings.Repeat(rapid.StringMatching(`[a€"1 ]{0,3}`).Draw(t, "string"), n)
	default:
		return valuetest.Any(1).Filter(func(v any) bool { return v != nil }).Draw(t, "object")
	}
	n := min(max(*budget, 1), rapid.SampledFrom([]int{2, 1, 0, 5, 6, 10, 11, 16}).Draw(t, "size"))
	*budget -= n
	var parts []any
	for range n {
		if s.Kind == pstate.MapSchema {
			parts = append(parts, genValue(t, s.Key, budget))
		}
		parts = append(parts, genValue(t, s.Elem, budget))
	}
	switch s.Kind {
	case pstate.MapSchema:
		return value.MapOf(parts...)
	case pstate.SetSchema:
		return value.NewSet(parts...)
	}
	return value.NewList(parts...)
}

// summarizes reports whether got is the beginning of want, with each omission marked and counted correctly.
func summarizes(got, want any) bool {
	part, omitted, isShortened := value.AsShortened(got)
	if !isShortened {
		part = got
	}
	if s, ok := part.(string); ok && isShortened {
		return strings.HasPrefix(want.(string), s) && want != s
	}
	if !brief.SameKind(part, want) {
		return value.Equal(got, want)
	}
	if missing := brief.Len(want) - brief.Len(part); missing != omitted && (omitted != value.Uncounted || missing <= 0) {
		return false
	}
	n := brief.Len(part)
	return slices.EqualFunc(brief.First(part, n), brief.First(want, n), func(a, b brief.Element) bool {
		return value.Equal(a.Key, b.Key) && summarizes(a.Value, b.Value)
	})
}

func modelOf(v any, task int) (all []Element) {
	for e := range brief.Elements(v) {
		all = append(all, Element{Key: e.Key, Value: e.Value, Task: task})
	}
	return all
}

// allPages reads a collection in pages of n elements.
func allPages(t *rapid.T, r *Reader, p Place, n int, backward bool) (all []Element) {
	at := Position{}
	if backward {
		at.Edge = End
	}
	for {
		before, after := 0, n+1
		if backward {
			before, after = n, 0
		}
		page := must(r.Page(t.Context(), p, at, before, after))
		if len(page.Missing) > 0 || !page.Exists || len(page.Elements) > before+after {
			t.Fatalf("%v at %v: %+v", p, at, page)
		}
		if passed := backward && page.MoreAfter || !backward && page.MoreBefore; passed != (len(all) > 0) {
			t.Fatalf("%v at %v after %d elements: %+v", p, at, len(all), page)
		}
		switch {
		case backward && page.MoreBefore:
			all, at = slices.Concat(page.Elements, all), page.Elements[0].Position()
		case backward:
			return slices.Concat(page.Elements, all)
		case page.MoreAfter:
			all, at = append(all, page.Elements[:n]...), page.Elements[n].Position()
		default:
			return append(all, page.Elements...)
		}
	}
}

// checkPlace compares the pages of a place with the model, and then those of one element.
func checkPlace(t *rapid.T, r *Reader, p Place, want []Element) {
	slices.SortFunc(want, func(a, b Element) int { return a.Position().Compare(b.Position()) })
	n, backward := rapid.IntRange(2, 9).Draw(t, "page"), rapid.Bool().Draw(t, "backward")
	got := allPages(t, r, p, n, backward)
	if !slices.EqualFunc(got, want, func(a, b Element) bool {
		return a.Position().Compare(b.Position()) == 0 && summarizes(a.Value, b.Value)
	}) {
		t.Fatalf("%v:\n got %v\nwant %v", p, got, want)
	}
	if len(want) == 0 {
		return
	}
	e := rapid.SampledFrom(want).Draw(t, "opened")
	text := brief.Value(e.Key, maxKeyText)
	if strings.Contains(text, "A{") || strings.Contains(text, "B{") { // the generated types share two names
		text = value.Exact(e.Key)
	}
	if m, err := r.Find(t.Context(), p, Query{Text: text}); !e.IsPartition && (err != nil || !value.Equal(m.Key, e.Key)) {
		t.Fatalf("find %s in %v: %v, %v", text, p, m, err)
	}
	if s, ok := e.Value.(string); ok {
		joined := ""
		for _, piece := range allPages(t, r, p.Of(e), n, backward) {
			joined += piece.Value.(string)
		}
		if joined != s {
			t.Fatalf("%v: got %q, want %q", p.Of(e), joined, s)
		}
	} else if !brief.IsLeaf(e.Value) {
		checkPlace(t, r, p.Of(e), modelOf(e.Value, e.Task))
	}
}

func TestPagesAgainstModel(t *testing.T) {
	suite.OnlyMedium(t)
	rapid.Check(t, func(t *rapid.T) {
		s, partitions := genSchema(t, 0), make([]any, rapid.IntRange(1, 5).Draw(t, "tasks"))
		for i := range partitions {
			partitions[i] = genValue(t, s, new(40))
		}
		t.Log(s)
		for _, r := range []*Reader{stored(t, s, partitions...), OfJournal(recorded(partitions...))} {
			var want []Element
			for task, v := range partitions {
				if must(r.Object("$$p")).Keyed {
					want = append(want, modelOf(v, task)...)
				} else {
					want = append(want, Element{Value: v, Task: task, IsPartition: true})
				}
			}
			checkPlace(t, r, top, want)
		}
	})
}

func TestCostDoesNotGrow(t *testing.T) {
	set := &pstate.Schema{Kind: pstate.SetSchema, Elem: class(value.KindLong), Subindexed: true, NoSize: true}
	s := &pstate.Schema{Kind: pstate.MapSchema, Key: class(value.KindLong), Elem: set}
	scanned := func(n int64) int {
		m, large := value.EmptyMap, value.EmptySet
		for i := range n {
			m, large = m.Set(i, value.NewSet(i)), large.Add(i)
		}
		r := stored(t, s, m.Set(n/2, large), value.EmptyMap)
		for _, p := range []Place{top, {"$$p", 0, []any{n / 2}}} {
			must(r.Page(t.Context(), p, must(r.Find(t.Context(), p, Query{Text: fmt.Sprint(n / 2)})).Position, 20, 20))
			must(r.Page(t.Context(), p, Position{Edge: End}, 20, 20))
		}
		return r.Source.(*storedSource).scanned
	}
	if small, large := scanned(100), scanned(3000); small == 0 || large > small+10 {
		t.Errorf("scanned %d rows of the small PState, and %d of the large one", small, large)
	}
}

func TestOnlyAnExpandedEntryIsReadDeeply(t *testing.T) {
	s, v := class(value.KindLong), any(int64(7))
	for level := range 3 {
		s = &pstate.Schema{Kind: pstate.MapSchema, Key: class(value.KindString), Elem: s, Subindexed: level < 2}
		v = value.MapOf("a", v, "b", v)
	}
	b := Browser{Height: 20}
	Open("$$p", NoTask, Exactly("a"))(t.Context(), stored(t, s, v), &b)
	expanded, other := value.String(b.Page.Elements[0].Value), value.String(b.Page.Elements[1].Value)
	if strings.Count(expanded, "7") != 4 || strings.Contains(other, "7") {
		t.Errorf("got %s and %s", expanded, other)
	}
}

func TestFind(t *testing.T) {
	id, names := uuid.MustParse("01941f29-7c00-7000-8000-000000007115"), idnames.New()
	names.Add(id)
	point := value.NewRecord(value.RecordTypeOf("main.Point", "x", "tags"), int64(1), value.NewList("a", []byte("b")))
	for _, c := range []struct {
		key        any
		text, want string // want is a part of the error, or ""
	}{
		{"user42", "user42", ""}, {"user42", ` "user42" `, ""}, {"user42", "us", ""}, {"user42", `"us`, ""},
		{"user42", `"user"…`, ""}, {"42", "42", ""}, {"", `""`, ""}, {"id7115", "id7115", ""}, {"a b{", "a b{", ""},
		{id, "id7115", ""}, {id, strings.ToUpper(id.String()), ""}, {2.0, "2", ""}, {int64(-2), "-2", ""},
		{value.NewList("a", id), `["a" id7115]`, ""}, {value.NewList("a", id), `L{"a", id7115}`, ""},
		{point, `Point{1, L{"a", []byte("b")}}`, ""}, {point, value.String(point), ""},
		{"user42", "user5", "not found on any task: user5"},
		{id, "alice", "must be a UUID, but got alice"},
		{int64(1), `"1"`, "must be a Long"},
		{point, "Point{1}", "the first key is Point{1, "},
		{"a", strings.Repeat("[", maxKeyText+1), "at most 64 KB"},
	} {
		// The key is on a task that clients do not ask.
		partitions, home := []any{value.EmptyMap, value.EmptyMap}, value.TaskOf(c.key, 2)
		partitions[1-home] = value.MapOf(c.key, true)
		s := &pstate.Schema{Kind: pstate.MapSchema, Key: class(value.KindOf(c.key)), Elem: class(value.KindBool)}
		for _, r := range []*Reader{stored(t, s, partitions...), OfJournal(recorded(partitions...))} {
			m, err := r.Find(t.Context(), top, Query{Text: c.text, Names: names})
			if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
				t.Errorf("%.40s: got %v, want %q", c.text, err, c.want)
			}
			if e := must(r.Page(t.Context(), top, m.Position, 0, 1)).Elements[0]; e.Task == home || e.Home != home {
				t.Errorf("%.40s: got %+v", c.text, e)
			}
		}
	}
}

// TestKeyBesideAnUnreadableOne simulates a migration that fails on another entry, and so on every scan.
func TestKeyBesideAnUnreadableOne(t *testing.T) {
	s := &pstate.Schema{Kind: pstate.MapSchema, Key: class(value.KindString), Elem: class(value.KindBool)}
	r := stored(t, s, value.MapOf("a", true, "b", true), value.EmptyMap)
	r.Source.(*storedSource).scanErr = errors.New("the migration failed")
	b := Browser{Height: 5}
	Open("$$p", NoTask, Exactly("b"))(t.Context(), r, &b)
	Refresh(t.Context(), r, &b)
	if len(b.Rows) != 1 || b.Rows[0].Key != "b" || b.IsStale(b.Rows[0]) || b.Missing[0] == nil {
		t.Errorf("got %+v", b)
	}
}

// slowSource delays the answers of task 1.
type slowSource struct {
	Source
	delay, requests atomic.Int64
}

func (s *slowSource) Select(ctx context.Context, name string, n int, p *path.Compiled) ([]any, error) {
	if n == 1 {
		s.requests.Add(1)
		select {
		case <-time.After(time.Duration(s.delay.Load())):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return s.Source.Select(ctx, name, n, p)
}

func TestSlowTask(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		key := "b"
		for value.TaskOf(key, 2) != 1 {
			key += "b"
		}
		r := OfJournal(recorded(value.MapOf("a", true, key+"x", true), value.MapOf(key, true)))
		slow := &slowSource{Source: r.Source}
		r.Source, r.Timeouts = slow, &Timeouts{Usual: time.Second}
		slow.delay.Store(int64(3 * time.Second))
		began := time.Now()
		for _, text := range []string{key, "c"} {
			_, err := r.Find(t.Context(), top, Query{Text: text})
			if err == nil || strings.Contains(err.Error(), "not found") || !strings.Contains(err.Error(), "task 1: no answer") {
				t.Errorf("%s: %v", text, err)
			}
		}
		page := must(r.Page(t.Context(), top, must(r.Find(t.Context(), top, Query{Text: "a"})).Position, 5, 5))
		if len(page.Elements) != 2 || !errors.Is(page.Missing[1], ErrSilent) {
			t.Errorf("got %+v", page)
		}
		if took := time.Since(began); took != time.Second || slow.requests.Load() != 1 {
			t.Errorf("the task got %d requests, and delayed the reads by %v", slow.requests.Load(), took)
		}
		time.Sleep(maxWait) // the late answer shows that the task is only slow
		must(r.Find(t.Context(), top, Query{Text: key}))
	})
}
