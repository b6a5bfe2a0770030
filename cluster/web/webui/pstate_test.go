package webui

import (
	"context"
	"fmt"
	"html"
	"html/template"
	"math"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

const testTasks, pstatesRoute = 4, "/rama/modules/M/pstates/"

var prefixedPages = sync.OnceValue(func() map[string]*template.Template { return parsePages("/rama") })

// A site renders the pages of the PStates $$p and $$q below the prefix /rama. Task n runs on node n%2+1.
type site struct {
	browse.Source
	t        *testing.T
	objects  []browse.Object
	data     map[string][]*value.Map
	silent   int
	requests atomic.Int64
	// failing is the number of a request that fails, or 0.
	failing int64
}

func newSite(t *testing.T, keys value.Kind) *site {
	s := &site{t: t, data: map[string][]*value.Map{}, silent: browse.NoTask}
	schema := &pstate.Schema{Kind: pstate.MapSchema, Key: &pstate.Schema{Class: keys}, Elem: &pstate.Schema{Class: value.KindNone}}
	for _, name := range []string{"$$p", "$$q"} {
		s.objects = append(s.objects, browse.Object{Name: name, Partitions: testTasks, Schema: schema, Keyed: true, Hashed: true})
		s.data[name] = slices.Repeat([]*value.Map{value.EmptyMap}, testTasks)
	}
	return s
}

func (s *site) Select(ctx context.Context, name string, n int, p *path.Compiled) (all []any, err error) {
	if s.requests.Add(1) == s.failing {
		return nil, browse.ErrSilent
	}
	if n == s.silent {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	err = p.Select(&path.Env{}, s.data[name][n], func(v any) error { all = append(all, v); return nil })
	return all, err
}

// put stores an entry the given number of tasks after the one that clients ask, and returns that task.
func (s *site) put(name string, key, v any, shift int) int {
	n := (value.TaskOf(key, testTasks) + shift) % testTasks
	s.data[name][n] = s.data[name][n].Set(key, v)
	return n
}

func (s *site) get(address string) string {
	s.t.Helper()
	u, err := url.Parse(address)
	isTooLong := len(address) > 16_000 && !strings.Contains(address, "?key=")
	if err != nil || !strings.HasPrefix(address, pstatesRoute) || isTooLong {
		s.t.Fatalf("bad link of %d bytes: %.200q", len(address), address)
	}
	b := &pstateBody{
		Module: "M", reader: &browse.Reader{Objects: s.objects, Source: s, Timeouts: &browse.Timeouts{Usual: time.Minute}},
		instance: &meta.Instance{Tasks: testTasks, Threads: testTasks, Workers: []meta.Worker{{Node: "node1"}, {Node: "node2"}}},
	}
	b.PState, _ = b.reader.Object(strings.TrimPrefix(u.Path, pstatesRoute))
	b.load(s.t.Context(), u.Query())
	var out strings.Builder
	if err := prefixedPages()["pstate"].ExecuteTemplate(&out, "main", view{Module: "M", Body: b}); err != nil {
		s.t.Fatal(err)
	}
	page := out.String()
	if !utf8.ValidString(page) || strings.Contains(page, "<b>") || len(page) > 150_000 {
		s.t.Fatalf("%.200s has markup, invalid UTF-8 or too many bytes (%d)", address, len(page))
	}
	return page
}

func (s *site) find(text string) string {
	return s.get(pstatesRoute + "$$p?key=" + url.QueryEscape(text))
}

// click follows the first link whose text starts with the given text.
func (s *site) click(page, text string) string {
	s.t.Helper()
	before, _, found := strings.Cut(strings.ReplaceAll(page, "<code>", ""), `">`+html.EscapeString(text))
	if !found {
		s.t.Fatalf("no link %s in %.5000s", text, page)
	}
	return s.get(html.UnescapeString(before[strings.LastIndex(before, `"`)+1:]))
}

var htmlTag, rowValue = regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`<td><code>[^<]*`)

func (s *site) expect(page, format string, args ...any) {
	s.t.Helper()
	text := html.UnescapeString(htmlTag.ReplaceAllString(page, ""))
	if want := fmt.Sprintf(format, args...); !strings.Contains(text, want) {
		s.t.Errorf("%q is not in %.3000s", want, text)
	}
}

// expectPages checks that paging shows the values from 0 to n-1 once each, in both directions.
func (s *site) expectPages(first string, n int) {
	s.t.Helper()
	var want []string
	for i := range n {
		want = append(want, fmt.Sprint("<td><code>", i))
	}
	for direction, page := range map[string]string{"Next": first, "Previous": s.click(first, "Last")} {
		got := rowValue.FindAllString(page, -1)
		for strings.Contains(page, direction+"</a>") && len(got) <= n {
			if page = s.click(page, direction); direction == "Next" {
				got = append(got, rowValue.FindAllString(page, -1)...)
			} else {
				got = append(rowValue.FindAllString(page, -1), got...)
			}
		}
		if !slices.Equal(got, want) {
			s.t.Errorf("%s shows %v", direction, got)
		}
	}
	if second := s.click(first, "Next"); s.click(s.click(second, "Previous"), "Next") != second {
		s.t.Error("Next does not undo Previous")
	}
}

func TestPStatePaging(t *testing.T) {
	s := newSite(t, value.KindNone)
	var list []any
	for i := range int64(103) { // each key is on all tasks, so that a page ends between equal keys
		s.data["$$p"][i%testTasks] = s.data["$$p"][i%testTasks].Set(i/testTasks, i)
		list = append(list, i)
	}
	s.expectPages(s.get(pstatesRoute+"$$p"), 103)
	s.failing = s.requests.Load() + testTasks + 1 // a task returns its keys, but not their values
	s.click(s.get(pstatesRoute+"$$p"), "Next")
	s.put("$$p", "k", value.MapOf("inner", value.NewList(list...), "text", strings.Repeat("x", 4800)+"end"), 0)
	s.objects = s.objects[:1]
	s.expectPages(s.click(s.find("k"), `"inner"`), 103)
	s.expect(s.click(s.click(s.find("k"), `"text"`), "Last"), `"end"`)
}

func TestPStatePagingWithLongKeys(t *testing.T) {
	for _, size := range []int{1500, 5000} {
		s := newSite(t, value.KindString)
		for i := range int64(20) {
			s.put("$$p", fmt.Sprint(strings.Repeat("&", size), 10+i), i, 0)
		}
		s.expectPages(s.get(pstatesRoute+"$$p"), 20)
	}
}

func TestKeysSurviveLinks(t *testing.T) {
	long := strings.Repeat("é<b>", 5000)
	for _, key := range []any{
		"", " a ", `<b>"'&in=1#+%41;`, "a\r\nb\x00", "\xff\xfe", "exact:1", long, nil, math.NaN(), []byte{0, 255},
		value.NewList(int64(1), long), value.NewRecord(value.RecordTypeOf("a.B", "c", "d"), long, "<b>"),
	} {
		s := newSite(t, value.KindNone)
		s.put("$$p", key, value.MapOf(key, "inside"), 0)
		page := s.get(pstatesRoute + "$$p")
		for range 2 {
			_, row, _ := strings.Cut(page, `<th scope="row">`)
			page = s.click(row, "")
		}
		if !strings.Contains(page, "<pre>&#34;inside") {
			t.Errorf("%.50s leads to %.3000s", value.String(key), page)
		}
		s.expect(s.find(value.String(key)), "On task")
	}
}

func TestFindInPState(t *testing.T) {
	for _, c := range []struct {
		class      value.Kind
		key        any
		text, want string
	}{
		{value.KindString, "alice", "alice", `/ "alice"`}, {value.KindString, "alice", `"alice"`, `/ "alice"`},
		{value.KindString, "17", "17", `/ "17"`}, {value.KindString, `"`, `"`, `/ "\""`},
		{value.KindString, "alice", "al", "first key with this prefix"},
		{value.KindString, "alice", "<b>\xff", "not found on any task: <b>"},
		{value.KindLong, int64(17), "17", "/ 17"}, {value.KindLong, int64(17), "x", "the key must be a Long, but got x"},
		{value.KindDouble, 2.0, "2", "/ 2.0"}, {value.KindNone, int64(17), "17", "/ 17"},
		{value.KindLong, int64(1700), "15", "1700"}, {value.KindLong, int64(1700), "15", "not found"},
		{value.KindNone, "x y", "x y", `/ "x y"`},
	} {
		s := newSite(t, c.class)
		s.put("$$p", c.key, true, 0)
		s.expect(s.find(c.text), "%s", c.want)
	}
}

func TestPStateParameters(t *testing.T) {
	s := newSite(t, value.KindString)
	n, home := s.put("$$p", "k", int64(7), 1), value.TaskOf("k", testTasks)
	opened := fmt.Sprintf("On task %d (node%d) but clients ask task %d", n, n%2+1, home)
	listed := fmt.Sprintf("%d but clients ask task %d", n, home)
	for query, want := range map[string]string{
		"key=k": opened, fmt.Sprint("key=k&task=", home): opened, fmt.Sprint(`in=exact:"k"&task=`, n): opened,
		"": listed, "task=99": listed, "task=x&from=5": listed, fmt.Sprint("task=", n): listed,
		fmt.Sprint("task=", home): "No entries", `from=exact:"z"&on=0`: "No more entries",
		`task=0&in=exact:"gone"`: "Task 0 has no value here", `task=0&in=exact:"k`: "invalid key",
		`task=0&in=00exact:"k"`: "is not among", `in=exact:"k"`: "needs a task",
	} {
		s.expect(s.get(pstatesRoute+"$$p?"+query), "%s", want)
	}
	s.objects[0].Schema, s.objects[0].Keyed = nil, false
	s.expect(s.click(s.click(s.get(pstatesRoute+"$$p"), fmt.Sprint("Task ", n)), `"k"`), `/ Task %d / "k"`, n)
	s.objects[0].Private = true
	s.expect(s.find("k"), "This PState is private")
}

func TestCopiesAndListKeysHaveLinks(t *testing.T) {
	s, key := newSite(t, value.KindNone), value.NewList("a", int64(7))
	s.put("$$p", "k", key, 0)
	s.put("$$q", key, "target", 0)
	other := s.put("$$p", "k", "misplaced", 1)
	s.expect(s.click(s.find("k"), fmt.Sprint("Also on task ", other)), "misplaced")
	s.expect(s.click(s.find("k"), "→ $$q"), "target")
}

func TestFollowIsBounded(t *testing.T) {
	s := newSite(t, value.KindString)
	var ids []any
	for i := range 50 {
		ids = append(ids, fmt.Sprint("id", 10+i))
		s.put("$$q", ids[i], fmt.Sprint("list ", 10+i), 1)
	}
	s.put("$$p", "ann", value.NewSet(ids...), 0)
	s.put("$$q", "ann", "her settings", 0)
	page := s.find("ann")
	if n := s.requests.Load(); n > maxFollowRequests+10 {
		t.Errorf("the page sent %d requests", n)
	}
	s.expect(page, "Open a value to look it up")
	s.expect(s.click(page, "→ $$q"), "list 10")
	s.expect(s.click(s.click(page, `"id59"`), "→ $$q"), "list 59")
	s.expect(s.click(page, "Same key in $$q"), "her settings")
}

func TestSilentTaskIsNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t, value.KindString)
		s.silent = s.put("$$p", "lost", true, 0)
		s.put("$$p", "lost", "elsewhere", 1)
		s.expect(s.get(pstatesRoute+"$$p"), "elsewhere")
		for _, query := range []string{"", "key=none", "key=lost", fmt.Sprint(`in=exact:"lost"&task=`, s.silent)} {
			page := s.get(pstatesRoute + "$$p?" + query)
			s.expect(page, "task %d: no answer", s.silent)
			if claim := regexp.MustCompile("not found|No entries|no value").FindString(page); claim != "" {
				t.Errorf("%s says %q", query, claim)
			}
		}
		time.Sleep(time.Hour) // in simulated time, until the abandoned requests have ended
	})
}
