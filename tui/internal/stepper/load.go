package stepper

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// The loads type counts the work that each task has done up to the current journal position. Moving by one entry takes
// constant time, because the counts are adjusted instead of recomputed.
type loads struct {
	entries    Entries
	pos        int
	entryLoads []*Load // the Load that each entry counts toward
	entryKeys  []*keyLoad
}

// Load counts the work that each of a module's tasks has done since the module was launched or last updated.
type Load struct {
	events, records, writes []int // indexed by task
	totalEvents             int
	routes                  []*route
}

// route counts the events that one partitioner or depot sends to each task.
type route struct {
	why, at, depot string
	onTask         []int
	total          int
	keys           int // number of distinct keys
	keyLoads       []*keyLoad
}

// keyLoad counts a route's events for one partitioning key. The key is nil if the route does not partition by key.
type keyLoad struct {
	route *route
	key   any
	task  int
	n     int
}

// newLoads creates the load counters for the journal entries in s. It reads the earlier entries only to find modules
// that were launched before s begins.
func newLoads(earlier, s Entries) *loads {
	l := &loads{entries: s, entryLoads: make([]*Load, len(s)), entryKeys: make([]*keyLoad, len(s))}
	type place struct {
		load           *Load
		why, at, depot string
	}
	type key struct {
		route *route
		id    any
		task  int
	}
	runs, routes, keys := map[string]*Load{}, map[place]*route{}, map[key]*keyLoad{}
	launch := func(e *journal.Entry) {
		if e.Kind == journal.Launch || e.Kind == journal.Updated {
			n := max(0, e.To)
			runs[e.Module] = &Load{events: make([]int, n), records: make([]int, n), writes: make([]int, n)}
		}
	}
	for _, e := range earlier {
		launch(e)
	}
	for i, e := range s {
		launch(e)
		load := runs[e.Module]
		if load == nil || e.Task < 0 || e.Task >= len(load.events) {
			continue
		}
		l.entryLoads[i] = load
		c := s.ByID(e.Cause)
		if e.Kind != journal.Event || c == nil || c.Kind != journal.Hop && c.Kind != journal.Append {
			continue
		}
		p := place{load, c.Why, c.At, c.Object}
		w := routes[p]
		if w == nil {
			w = &route{why: c.Why, at: c.At, depot: c.Object, onTask: make([]int, len(load.events))}
			routes[p] = w
			load.routes = append(load.routes, w)
		}
		k := key{w, comparableKey(c.Key), e.Task}
		if keys[k] == nil {
			keys[k] = &keyLoad{route: w, key: c.Key, task: e.Task}
			w.keyLoads = append(w.keyLoads, keys[k])
		}
		l.entryKeys[i] = keys[k]
	}
	return l
}

// comparableKey converts a partitioning key to a value that can be a Go map key. Equal keys give equal results.
func comparableKey(key any) any {
	switch key.(type) {
	case nil, string, int64, float64, bool:
		return key
	}
	return value.Hash(key)
}

// goTo moves forward or backward to position n in the journal. The counters then show the load from the first n
// entries.
func (l *loads) goTo(n int) {
	for ; l.pos < n; l.pos++ {
		l.count(l.pos, 1)
	}
	for l.pos > n {
		l.pos--
		l.count(l.pos, -1)
	}
}

func (l *loads) count(i, d int) {
	load, e := l.entryLoads[i], l.entries[i]
	if load == nil {
		return
	}
	switch e.Kind {
	case journal.Append:
		load.records[e.Task] += d
	case journal.Write:
		load.writes[e.Task] += d
	case journal.Event:
		load.events[e.Task] += d
		load.totalEvents += d
		if k := l.entryKeys[i]; k != nil {
			if k.n == 0 {
				k.route.keys++
			}
			if k.n += d; k.n == 0 {
				k.route.keys--
			}
			k.route.onTask[e.Task] += d
			k.route.total += d
		}
	}
}

// Load returns how much work each task of module m has done up to the current journal position. It returns nil if m has
// not been launched yet. The result is valid until the next call.
func (t *Travel) Load(m *journal.Module) *Load {
	if t.counted == nil {
		t.counted = newLoads(t.before, t.All)
	}
	t.counted.goTo(t.Pos)
	for n := t.Pos; n > 0; n-- {
		if load := t.counted.entryLoads[n-1]; load != nil && t.All[n-1].Module == m.Name {
			return load
		}
	}
	return nil
}

// The most method returns the number of events on the busiest task.
func (l *Load) most() int {
	if l == nil || len(l.events) == 0 {
		return 0
	}
	return slices.Max(l.events)
}

// minEvents is the number of events required before an imbalance is reported.
const minEvents = 20

// busiest returns the task with the most events, or -1 if no task is significantly busier than average.
func (l *Load) busiest() int {
	if l == nil || l.totalEvents < minEvents || len(l.events) < 2 {
		return -1
	}
	busiest := 0
	for task, n := range l.events {
		if n > l.events[busiest] {
			busiest = task
		}
	}
	total, mean := float64(l.totalEvents), float64(l.totalEvents)/float64(len(l.events))
	peak := float64(l.events[busiest])
	// Ignore a peak that is too small to matter, or that could be due to chance. The allowance for chance is four
	// standard deviations, plus four events in case the mean is tiny.
	if peak < min(2*mean, (mean+total)/2) || peak < mean+4*math.Sqrt(mean)+4 {
		return -1
	}
	return busiest
}

// DescribeSkew returns a sentence that names an overloaded task and the likely cause. It returns "" if the load is even
// or l is nil.
//
// The optional callback keyVar maps a partitioner's source position to the name of its key variable.
func (l *Load) DescribeSkew(keyVar func(at string) string) string {
	task := l.busiest()
	if task < 0 {
		return ""
	}
	s := formatShare(l.events[task], l.totalEvents) + " events ran on task " + strconv.Itoa(task)
	// With very many tasks, even the busiest task's share can print as 0%. Compare it with the other tasks instead.
	if n := l.events[task]; n*100 < l.totalEvents {
		s = "task " + strconv.Itoa(task) + " ran " + strconv.Itoa(n*(len(l.events)-1)/(l.totalEvents-n)) +
			" times as many events as the average of the other tasks"
	}
	var w *route
	for _, other := range l.routes {
		if w == nil || other.onTask[task] > w.onTask[task] {
			w = other
		}
	}
	if w == nil || 2*w.onTask[task] < l.events[task] {
		return s
	}
	if why := w.explainSkew(task, keyVar); why != "" {
		return s + ": " + why
	}
	return s
}

// explainSkew explains why the route overloads the given task, for example "*k is always 7". The optional callback
// keyVar looks up the key's variable name.
func (w *route) explainSkew(task int, keyVar func(at string) string) string {
	hottest, keysOnTask := w.keyLoads[0], 0
	for _, k := range w.keyLoads {
		if k.task == task && k.n > 0 {
			keysOnTask++
			if hottest.task != task || k.n > hottest.n {
				hottest = k
			}
		}
	}
	if hottest.key == nil {
		switch {
		case w.depot != "":
			return strconv.Itoa(w.onTask[task]) + " of " + plural.Count(w.total, "record") + " in " + w.depot +
				" are on that task"
		case w.onTask[task] == w.total:
			return w.why + " sends everything to that task"
		}
		return strconv.Itoa(w.onTask[task]) + " of them came from " + w.why
	}
	key := w.keyName(keyVar)
	switch {
	case w.keys == 1:
		return key + " is always " + formatKey(hottest.key)
	case hottest.n*w.keys >= 3*w.total && 2*hottest.n >= w.onTask[task]:
		return key + " is " + formatKey(hottest.key) + " in " + strconv.Itoa(hottest.n) + " of " +
			plural.Count(w.total, "event")
	case w.keys <= len(w.onTask):
		return key + " has only " + strconv.Itoa(w.keys) + " distinct values"
	}
	return strconv.Itoa(keysOnTask) + " of the " + strconv.Itoa(w.keys) + " values of " + key + " map to that task"
}

// keyName returns a display name for the route's partitioning key, such as "*k" or "the key of HashPartition". The
// optional callback keyVar looks up the key's variable name, and returns "" if it is unknown.
func (w *route) keyName(keyVar func(at string) string) string {
	if w.depot != "" {
		return w.why + " of " + w.depot
	}
	if keyVar != nil && keyVar(w.at) != "" {
		return keyVar(w.at)
	}
	return "the key of " + w.why
}

// formatKey formats a key for use in a sentence.
func formatKey(v any) string { return brief.Value(v, 36) } // wide enough for a UUID

// formatShare formats the fraction n/total as a phrase such as "40% of all". Near a common fraction, it uses words, as
// in "about half of all".
func formatShare(n, total int) string {
	for _, w := range []struct {
		n, of int
		word  string
	}{{1, 4, "a quarter"}, {1, 3, "a third"}, {1, 2, "half"}, {2, 3, "two thirds"}, {3, 4, "three quarters"}} {
		switch d := n*w.of - w.n*total; {
		case d == 0:
			return w.word + " of all"
		case max(d, -d)*50 <= total*w.of: // n/total is within 0.02 of the fraction
			return "about " + w.word + " of all"
		}
	}
	if n == total {
		return "all"
	}
	return strconv.Itoa(n*100/total) + "% of all"
}

// KeyName returns the key variable of the partitioner at a source position. For HashPartition("*user"), it returns
// "*user". It returns "" if the statement has no variable or several.
func (s *SourceFile) KeyName(at string) string {
	name := ""
	for _, n := range s.names(at) {
		if strings.HasPrefix(n, "*") {
			if name != "" {
				return ""
			}
			name = n
		}
	}
	return name
}
