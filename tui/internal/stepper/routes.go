package stepper

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// routes holds what the boxes and lanes need to know about the whole run, so that they stay in place while the user
// steps.
type routes struct {
	// journeys maps the index of an entry to its journey, or to nil if the entry has no task.
	journeys []*journey
	// tallest is the height that the fullest box of each module may need, including its border, and widest is the width
	// of its longest record or change, apart from the unmeasured ones.
	tallest, widest map[string]int
	unmeasured      []*journal.Entry
}

// A journey is the entries of one record with all its attempts, or of one query, microbatch or read.
type journey []*journal.Entry

func (t *Travel) routes() *routes {
	if t.routed == nil {
		t.routed = &routes{
			journeys: journeysOf(t.All), tallest: tallestBoxes(t.before, t.All),
			widest: map[string]int{}, unmeasured: t.sampleOfValues(),
		}
	}
	return t.routed
}

// currentJourney returns the journey of the current entry, up to that entry. A client's read does not replace the
// journey that has just ended, as long as its changes are marked.
func (t *Travel) currentJourney() journey {
	n, marked := t.Pos, t.Pos-len(t.recent())
	for n > marked+1 && t.All[n-1].Kind == journal.Select {
		n--
	}
	if n == 0 || t.routes().journeys[n-1] == nil {
		return nil
	}
	all := *t.routes().journeys[n-1]
	end := sort.Search(len(all), func(i int) bool { return all[i].ID > t.All[n-1].ID })
	return all[max(0, end-maxRecent):end]
}

// journeysOf returns the journey of each entry.
func journeysOf(s Entries) []*journey {
	// A work is a record or a microbatch. Its retries and its ack name it, but have no cause.
	type work struct {
		module, name string
		task         int
		number       int64
	}
	type moduleTask struct {
		module string
		task   int
	}
	all, works, latest := make([]*journey, len(s)), map[work]*journey{}, map[moduleTask]*journey{}
	for i, e := range s {
		if !HasTask(e) {
			continue
		}
		origin := e.Event
		if origin == 0 || e.Kind == journal.Event {
			origin = e.Cause
		}
		w := work{e.Module, e.Object, e.Task, e.Offset}
		if e.Kind == journal.Phase {
			w.name = e.Topology
		}
		var j *journey
		switch {
		case origin > 0 && origin <= int64(i) && s[origin-1].Module == e.Module:
			j = all[origin-1]
		case e.Kind == journal.Append, e.Kind == journal.Ask, e.Kind == journal.Select:
		case e.Kind == journal.Phase, works[w] != nil:
			j = works[w]
		default: // a commit, for example, names no event
			j = latest[moduleTask{e.Module, e.Task}]
		}
		j = cmp.Or(j, new(journey))
		*j, all[i] = append(*j, e), j
		switch e.Kind {
		case journal.Append, journal.Phase:
			works[w] = j
		case journal.Event, journal.Write:
			latest[moduleTask{e.Module, e.Task}] = j
		}
	}
	return all
}

// hops returns the hops of the journey that lead to another task.
func (j journey) hops() []*journal.Entry {
	return lists.Filter(j, func(e *journal.Entry) bool { return e.Kind == journal.Hop && e.To != e.Task })
}

// lost reports whether a fault has dropped a hop of the journey.
func (j journey) lost(hop *journal.Entry) bool {
	return slices.ContainsFunc(j, func(e *journal.Entry) bool {
		return e.Kind == journal.Fault && slices.Contains(e.Vals, any(hop.ID))
	})
}

// maxListedHops is the number of hops above which a route is not spelled out. A microbatch hops to every task.
const maxListedHops = 6

// describe returns the route in words, such as "task 1 → task 2 ✗ lost · retry: task 1 → task 2". It returns "" if one
// arrow can show the route.
func (j journey) describe() string {
	var steps []string
	hops, at, troubled := len(j.hops()), -1, false
	trouble := func(text string) {
		steps, troubled = append(steps, draw.Failure.Render("✗ "+text)), true
	}
	for i, e := range j {
		switch {
		case i > 0 && isRetry(e):
			steps, at, troubled = append(steps, "· retry:"), -1, true
		case e.Kind == journal.Fault && e.Why == string(sched.Lose):
			trouble("lost")
		case e.Kind == journal.Fault && e.Why == string(sched.Stop):
			trouble("task " + strconv.Itoa(e.Task) + " crashed")
		case e.Kind == journal.Error:
			trouble("failed")
		}
		moves := e.Kind == journal.Hop && e.To != e.Task
		if hops > maxListedHops || !moves && (at >= 0 || e.Kind != journal.Event) {
			continue
		}
		if at >= 0 && at != e.Task {
			steps = append(steps, "·") // another branch
		}
		if at != e.Task {
			steps, at = append(steps, "task "+strconv.Itoa(e.Task)), e.Task
		}
		if moves {
			steps, at = append(steps, "→ task "+strconv.Itoa(e.To)), e.To
		}
	}
	switch {
	case hops == 0, !troubled && (hops < 2 || hops > maxListedHops):
		return ""
	case hops > maxListedHops:
		steps = slices.Insert(steps, 0, plural.Count(hops, "hop"))
	}
	return strings.TrimSuffix(strings.Join(steps, " "), ":")
}

// isRetry reports whether an entry starts another attempt to process a record or a microbatch.
func isRetry(e *journal.Entry) bool {
	if e.Kind == journal.Phase {
		return e.Why == journal.PhaseWorks && e.To > 1
	}
	return e.Kind == journal.Event && e.Cause == 0 && e.Object != ""
}

// sampleOfValues returns the appends and writes of the run, or some of them if it is long. The latest come first.
func (t *Travel) sampleOfValues() (sample []*journal.Entry) {
	const size = 500
	stored := lists.Filter(slices.Concat(t.before, t.All), func(e *journal.Entry) bool {
		return e.Kind == journal.Append || e.Kind == journal.Write
	})
	for i := len(stored) - 1; i >= 0; i -= 1 + len(stored)/size {
		sample = append(sample, stored[i])
	}
	return sample
}

// valuesFit reports whether each sampled record and change of a module takes at most width cells in a box. It measures
// only as many as it needs to, because each input of a prompt starts a new Travel.
func (t *Travel) valuesFit(module string, width int) bool {
	r := t.routes()
	for r.widest[module] <= width && len(r.unmeasured) > 0 {
		e := r.unmeasured[0]
		r.widest[e.Module], r.unmeasured = max(r.widest[e.Module], t.widthInBox(e)), r.unmeasured[1:]
	}
	return r.widest[module] <= width
}

func (t *Travel) widthInBox(e *journal.Entry) int {
	if e.Kind == journal.Append {
		return draw.Width("+ #" + strconv.FormatInt(e.Offset, 10) + " " + t.Keys.FormatRecord(e.New) + " ✓")
	}
	c := changeOf(e).Narrowed()
	text := formatPlace(c.Path, t.Keys, maxBoxWidth)
	if !c.InSet {
		text += ": " + t.Keys.Format(c.New)
	}
	if !c.InSet && c.Old != nil {
		text += " → " + t.Keys.Format(c.Old)
	}
	return draw.Width("+ " + text)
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
