package webui

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
)

// Limits of a PState's page.
const (
	pageSize = 50
	// maxLinkBytes limits the total size of the rows' links. A page with long keys has fewer rows.
	maxLinkBytes = 30_000
	// maxFollowRequests limits the requests that look for the rows' values in other PStates.
	maxFollowRequests = 256
	// maxRounds is the number of consecutive requests that may each use up the time that a worker is given.
	maxRounds = 4
)

// pstateBody is the template data of a PState's page, which shows a part of the value at one place. The page
// of a depot record has the same form.
type pstateBody struct {
	reader   *browse.Reader
	instance *meta.Instance

	Module string
	PState browse.Object
	browse.Place
	browse.Page
	// Key is the text of a search at the top level, and InnerKey that of a search within a value.
	Key, InnerKey string
	IsPrefix      bool
	Problem       string
	// LacksLinks is set if a task could not be searched for links.
	LacksLinks atomic.Bool
	// Home is the task that clients ask for the open entry.
	Home int
	// Copies has the entries with the same key on other tasks, except for those in Unasked.
	Copies  []browse.Place
	Unasked browse.Missing
	// IsWhole is set if the value is shown in one piece, and not in rows.
	IsWhole bool
	Rows    []elementRow
	// Follows and KeyFollows have the other entries whose key is the open value, or its key.
	Follows, KeyFollows []browse.Place
	// Unfollowed is set if maxFollowRequests did not suffice for all rows.
	Unfollowed                bool
	Previous, Next, Neighbors string // routes
}

type elementRow struct {
	browse.Element
	Link    string
	Follows []browse.Place
}

func (a *pageRequest) pstate() (string, any, error) { return a.valuePage("PState", false) }
func (a *pageRequest) record() (string, any, error) { return a.valuePage("depot", true) }

func (a *pageRequest) valuePage(noun string, isDepot bool) (string, any, error) {
	c, p, err := a.program()
	if err != nil {
		return "", nil, err
	}
	name, wait := a.r.PathValue("name"), workerTimeout(a.r)
	for _, s := range p.PStates {
		if s.Name == name && s.Mirror != nil {
			return "", nil, movedTo(objectLink(s.Mirror.Module, "pstates", s.Mirror.Object))
		}
	}
	r := browse.OfModule(c.Router, p, &browse.Timeouts{Usual: wait})
	o, err := r.Object(name)
	if err != nil && !o.Private || o.IsDepot != isDepot {
		return "", nil, status.NoObject(p, noun, name)
	}
	// A silent task uses up a.ctx in the first round, and the other tasks still need time for the later rounds.
	ctx, cancel := context.WithTimeout(a.r.Context(), maxRounds*wait)
	defer cancel()
	b := &pstateBody{reader: r, instance: a.snapshot.State.Modules[p.Name].Now(), Module: p.Name, PState: o}
	b.load(ctx, a.r.URL.Query())
	return name, b, nil
}

// load reads the view that the parameters of a URL describe.
func (b *pstateBody) load(ctx context.Context, q url.Values) {
	b.Place = browse.Place{Object: b.PState.Name, Task: int(number(q, "task"))}
	if b.PState.IsDepot && !q.Has("in") {
		b.Task, b.Problem = browse.NoTask, "the link names no record; choose one on the depot's page"
		return
	}
	if b.Task < 0 || b.Task >= b.PState.Partitions {
		b.Task = browse.NoTask
		if q.Has("in") {
			b.Problem = fmt.Sprintf("the link needs a task from 0 to %d; search for the key", b.PState.Partitions-1)
			return
		}
	}
	at, backward, err := b.locate(ctx, q)
	searchHasPosition := b.Key+b.InnerKey != "" && at.Edge == browse.AtKey // even a failed one can lead to the next key
	if err == nil || searchHasPosition {
		err = cmp.Or(b.readRows(ctx, at, backward), err)
	}
	if err != nil {
		b.Problem = strings.ToValidUTF8(err.Error(), "\uFFFD")
	}
	b.Home = b.Task
	if b.Exists && b.IsOpen() {
		b.describeEntry(ctx)
		b.follow(ctx)
	}
}

// find opens the element with a typed key. If keys only start with the text, it returns the position of the first.
func (b *pstateBody) find(ctx context.Context, text string) (browse.Position, error) {
	shown := strings.ToValidUTF8(text, "\uFFFD")
	if b.IsOpen() {
		b.InnerKey = shown
	} else {
		b.Key, b.Task = shown, browse.NoTask
	}
	m, err := b.reader.Find(ctx, b.Place, browse.Query{Text: text})
	b.IsPrefix = m.IsPrefix
	if err != nil || m.IsPrefix {
		return m.Position, err
	}
	b.Place, b.InnerKey = b.Of(browse.Element{Key: m.Key, Task: m.Task}), ""
	return browse.Position{}, nil
}

// readRows reads the elements on one side of a position.
func (b *pstateBody) readRows(ctx context.Context, at browse.Position, backward bool) (err error) {
	before, after := 0, pageSize+1 // the next page starts at the extra element
	if backward {
		before, after = pageSize, 1
	}
	if b.Page, err = b.reader.Page(ctx, b.Place, at, before, after); err != nil {
		return err
	}
	hasElements := slices.Contains([]value.Kind{value.KindMap, value.KindSet, value.KindList, value.KindRecord}, b.Kind)
	b.IsWhole = b.Exists && !hasElements && b.Size <= pageSize
	if b.IsWhole {
		return nil
	}
	longest, end := 1, len(b.Elements)
	for i, e := range b.Elements {
		row := elementRow{Element: e}
		if hasElements { // the pieces of a long string cannot be opened
			row.Link = b.Link(b.Of(e))
		}
		b.Rows, longest = append(b.Rows, row), max(longest, len(row.Link))
		if backward && e.Position().Compare(at) >= 0 {
			end = i
		}
	}
	n := max(1, min(pageSize, maxLinkBytes/longest))
	if !backward {
		end = min(end, n)
	}
	if b.MoreAfter && end == len(b.Elements) { // elements were deleted or lost during the read
		end = max(0, end-1)
	}
	start := max(0, end-n)
	b.MoreBefore = b.MoreBefore || start > 0
	if b.MoreBefore && start < end {
		b.Previous = b.pageLink(b.Place, "before", b.Elements[start])
	}
	if end < len(b.Elements) {
		b.Next = b.pageLink(b.Place, "from", b.Elements[end])
	}
	b.Rows = b.Rows[start:end]
	return nil
}

// describeEntry sets the fields that depend on the keys of the open value.
func (b *pstateBody) describeEntry(ctx context.Context) {
	last := len(b.Keys) - 1
	if last < 0 || last == 0 && b.PState.IsDepot {
		return
	}
	parent := b.Ancestor(last - 1)
	if last == 0 && b.PState.Keyed {
		parent.Task = browse.NoTask
		b.Copies, b.Unasked = b.reader.Copies(ctx, b.Place)
	}
	b.Neighbors = b.pageLink(parent, "from", browse.Element{Key: b.Keys[last], Task: b.Task})
	if b.PState.Keyed {
		b.Home = b.reader.Home(ctx, b.PState, b.Keys[0], b.Task)
	}
	schema := b.PState.SchemaAt(parent.Keys)
	if schema != nil && schema.Kind == pstate.MapSchema { // a field's name or a list's index refers to nothing
		b.KeyFollows = b.links(ctx, b.Keys[last])
	}
}

// follow finds the entries whose key is the open value, or the value of one of the first rows.
func (b *pstateBody) follow(ctx context.Context) {
	var wg sync.WaitGroup
	if v := b.wholeValue(); v != nil {
		wg.Go(func() { b.Follows = b.links(ctx, v) })
	}
	left := maxFollowRequests
	for i, row := range b.Rows {
		if row.Link == "" {
			continue
		}
		for _, o := range b.reader.Objects {
			if o.MayHaveKey(row.Value) {
				left -= 1 + o.Partitions // the task that clients ask, and then all tasks
			}
		}
		if left >= 0 {
			wg.Go(func() { b.Rows[i].Follows = b.links(ctx, row.Value) })
		}
	}
	wg.Wait()
	b.Unfollowed = left < 0
}

// wholeValue returns the open value, or nil if it is a map, a set, or a list with several pages.
func (b *pstateBody) wholeValue() any {
	if b.Kind != value.KindList || len(b.Elements) != b.Size {
		return b.Value
	}
	var values []any
	for _, e := range b.Elements {
		values = append(values, e.Value)
	}
	return value.NewList(values...)
}

func (b *pstateBody) links(ctx context.Context, v any) []browse.Place {
	links, missing := b.reader.Links(ctx, b.Place, v)
	if len(missing) > 0 {
		b.LacksLinks.Store(true)
	}
	return links
}

// IsOpen reports whether the page shows a single value, and not the list of the PState's entries.
func (b *pstateBody) IsOpen() bool { return len(b.Keys) > 0 || !b.PState.Keyed && b.Task >= 0 }

// TypeName returns the type of the open value if it is a struct, and otherwise "".
func (b *pstateBody) TypeName() string {
	if r, ok := b.Value.(*value.Record); ok {
		return r.TypeName()
	}
	return ""
}

// Ancestor returns the place to which the keys up to index i lead.
func (b *pstateBody) Ancestor(i int) browse.Place {
	return browse.Place{Object: b.Object, Task: b.Task, Keys: b.Keys[:i+1]}
}

// Node returns the node that runs a task, or "" if the task has no leader.
func (b *pstateBody) Node(task int) string {
	return status.NodeOf(b.instance, b.instance.Layout().WorkerOfTask(task))
}

// Room returns the number of bytes to show of each row's value.
func (b *pstateBody) Room() int { return min(maxShownBytes, maxPageBytes/(2*len(b.Rows))) }
