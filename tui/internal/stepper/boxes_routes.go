package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// routes holds what the boxes need to know about the whole run, so that they stay in place while the user steps.
type routes struct {
	// visits maps the index of an entry to the route of its record, query or microbatch. Entries share these lists.
	visits []*[]visit
	// tallest is the height that the fullest box of each module may need, including its border.
	tallest map[string]int
}

// A visit is the first arrival of a record on a task, at a position in the journal.
type visit struct{ task, position int }

// maxRoute limits the length of a route. No window has room for more boxes.
const maxRoute = 64

func (t *Travel) routes() *routes {
	if t.routed == nil {
		t.routed = &routes{visits: routesOf(t.All), tallest: tallestBoxes(t.before, t.All)}
	}
	return t.routed
}

// currentRoute returns the tasks that the current record visits, in order. During a prediction, it omits the tasks that
// the record has not reached yet.
func (t *Travel) currentRoute() (tasks []int) {
	if route := t.routes().visits[t.Pos-1]; route != nil {
		for _, v := range *route {
			if !t.Covered || v.position <= t.Pos {
				tasks = append(tasks, v.task)
			}
		}
	}
	return tasks
}

// routesOf returns the route of each entry, or nil for an entry that has no task.
func routesOf(s Entries) []*[]visit {
	all := make([]*[]visit, len(s))
	includes := func(route *[]visit, task int) bool {
		return route != nil && slices.ContainsFunc(*route, func(v visit) bool { return v.task == task })
	}
	var previous *[]visit
	for i, e := range s {
		if !HasTask(e) {
			continue
		}
		origin := e.Event
		if origin == 0 || e.Kind == journal.Event {
			origin = e.Cause
		}
		var route *[]visit
		switch {
		case origin > 0 && origin <= int64(i) && s[origin-1].Module == e.Module && all[origin-1] != nil:
			route = all[origin-1]
		case e.Kind != journal.Append && includes(previous, e.Task): // a commit, for example, names no event
			route = previous
		default:
			route = new([]visit)
		}
		if len(*route) < maxRoute && !includes(route, e.Task) {
			*route = append(*route, visit{e.Task, i + 1})
		}
		all[i], previous = route, route
	}
	return all
}

// tallestBoxes estimates the height that the fullest box of each module needs. Each write to a new top-level key counts
// as an entry, even if the key is removed later.
func tallestBoxes(journals ...[]*journal.Entry) map[string]int {
	const border, spare = 2, 1 // the spare line is for a write that takes two lines
	type box struct {
		module string
		task   int
	}
	type part struct {
		box
		object string
	}
	tallest, heights, items := map[string]int{}, map[box]int{}, map[part][]any{}
	for _, entries := range journals {
		for _, e := range entries {
			b := box{e.Module, e.Task}
			p := part{b, e.Object}
			var item any
			limit := maxBoxEntries
			switch {
			case e.Kind == journal.Launch || e.Kind == journal.Updated:
				tallest[e.Module] = max(tallest[e.Module], border+1)
				continue
			case e.Kind == journal.Append:
				item, limit = e.Offset, maxBoxRecords
			case e.Kind == journal.Write && len(e.Path) > 0:
				item = comparableKey(e.Path[0])
			case e.Kind == journal.Write: // the whole value, which may be a collection of any size
				item = e.ID
			default:
				continue
			}
			if len(items[p]) == limit || slices.Contains(items[p], item) {
				continue
			}
			if len(items[p]) == 0 {
				heights[b]++ // for the object's name
			}
			items[p] = append(items[p], item)
			heights[b]++
			tallest[e.Module] = max(tallest[e.Module], heights[b]+border+spare)
		}
	}
	return tallest
}
