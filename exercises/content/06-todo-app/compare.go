//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// fault is the first place that is not as it should be.
type fault struct {
	kind      faultKind
	pstate    string
	task      int
	key       string // of a list by its name
	field     string
	got, want any
	empty     any  // the stored collection, if got is nil because readable has omitted it
	unchanged bool // the entry is the same as at the previous comparison
}

type faultKind int

const (
	fine faultKind = iota
	elsewhere
	surplus
	missing
	differs
	noTime
	otherTime
)

// compare is the check of what the command has left in every partition.
func (r *run) compare(how string) {
	f := r.firstFault()
	r.sent = 0
	if f.kind == fine {
		r.t.Check(r.checkName(how), func(k *grade.C) {})
		return
	}
	code, text := r.explain(f)
	where := fmt.Sprintf("%q in %s on task %d", f.key, f.pstate, f.task)
	if _, ok := r.ids[f.key]; ok && f.pstate == "$$lists" {
		where = fmt.Sprintf("<%s> in %s on task %d", f.key, f.pstate, f.task)
	}
	if f.field == "items" {
		where = "the items in " + where
	} else if f.field != "" {
		where = fmt.Sprintf("the field %q of %s", f.field, where)
	} else {
		where = "the entry for " + where
	}
	text = fmt.Sprintf("After %s, %s %s", r.what, where, text)
	r.t.Diagnose(code, "%s", text)
	r.check(how, func(k *grade.C) {
		keys := []any{f.key}
		if id, ok := r.ids[f.key]; ok && f.pstate == "$$lists" {
			keys[0] = id
		}
		if f.field != "" {
			keys = append(keys, f.field)
		}
		k.About("TodoAppModule", f.pstate, grade.TaskOf(keys[0], r.tasks), keys...)
		got := r.shown(f.field, f.got)
		if got == nil {
			got = f.empty
		}
		k.Equal(got, r.shown(f.field, f.want), "%s", text)
	})
}

// shown returns the value of a field as the verdict shows it, with IDs as <name>.
func (r *run) shown(field string, v any) any {
	type TodoItem struct{ TodoID, Content, Completed any } // like the learner's type, but with a name for the ID
	switch v := v.(type) {
	case string:
		isID := field == "todoID" || field == "lists" || field == "registrationID"
		if _, ok := r.ids[v]; ok && isID {
			return "<" + v + ">"
		}
	case Set:
		out := Set{}
		for _, e := range v {
			out = append(out, r.shown(field, e))
		}
		return out
	case L:
		out := L{}
		for _, it := range v {
			m := it.(M)
			if other, ok := m["other"]; ok { // see readable
				out = append(out, other)
				continue
			}
			out = append(out, TodoItem{r.shown("todoID", m["todoID"]), m["content"], m["completed"]})
		}
		return out
	case M:
		out := M{}
		for _, k := range slices.SortedFunc(maps.Keys(v), Compare) {
			out[k] = r.shown(fmt.Sprint(k), v[k])
		}
		return out
	}
	return v
}

// partition is what is to be looked at of a PState on a task: what has changed there since all was fine, and what should
// have.
type partition struct {
	pstate string
	task   int
	keys   map[string]bool // by their names
	have   map[string]any
	same   map[string]bool // unchanged since the previous comparison
	stray  any             // a key that is at home on another task, nil for none
}

func (r *run) toCompare() []partition {
	var out []partition
	for _, p := range []string{"$$lists", "$$profiles"} {
		touched := map[int][]string{} // what should have changed, by task
		for _, k := range r.want.touched {
			if k.pstate == p {
				task := r.home(p, k.key)
				touched[task] = append(touched[task], k.key)
			}
		}
		now, fine := r.t.Partitions("TodoAppModule", p), r.fine[p]
		for task, content := range now {
			var before any
			if fine != nil {
				before = fine[task]
			}
			if touched[task] != nil || !Equal(before, content) {
				out = append(out, r.changes(p, task, touched[task], before, content))
			}
		}
		r.fine[p] = now
	}
	r.want.touched = nil
	return out
}

// changes compares two states of a partition. touched lists the keys to look at even if they are unchanged.
func (r *run) changes(pstate string, task int, touched []string, was, is any) partition {
	in := partition{pstate: pstate, task: task, keys: map[string]bool{}, have: map[string]any{}, same: map[string]bool{}}
	for _, name := range touched {
		in.keys[name] = true
	}
	before, _ := was.(map[any]any)
	has, _ := is.(map[any]any)
	for _, k := range sortedKeys(has) {
		name, same := r.nameOf(k), Equal(before[k], has[k])
		if same && !in.keys[name] {
			continue
		}
		in.keys[name], in.have[name], in.same[name] = true, has[k], same
		if grade.TaskOf(k, r.tasks) != task {
			in.stray = k
		}
	}
	for _, k := range sortedKeys(before) {
		if _, ok := has[k]; !ok {
			in.keys[r.nameOf(k)] = true
		}
	}
	return in
}

// sortedKeys avoids slices.SortedFunc and maps.Keys, whose iterators are slow in the interpreter.
func sortedKeys(m map[any]any) (keys []any) {
	for k := range m {
		keys = append(keys, k)
	}
	sort.Slice(keys, func(i, j int) bool { return Compare(keys[i], keys[j]) < 0 })
	return keys
}

// firstFault looks at what is in the wrong partition first, as that explains what is missing in
// the right one; then goes from task to task.
func (r *run) firstFault() fault {
	var first fault
	partitions := r.toCompare()
	for _, p := range partitions {
		if p.stray != nil && first.kind == fine {
			name := r.nameOf(p.stray)
			first = fault{kind: elsewhere, pstate: p.pstate, task: p.task, key: name, got: r.readable(p.have[name])}
		}
	}
	for _, p := range partitions {
		if first.kind == fine {
			first = r.inPartition(p)
		}
	}
	return first
}

// inPartition compares what is to be looked at of a partition.
func (r *run) inPartition(p partition) fault {
	var keys []string
	for k := range p.keys {
		keys = append(keys, k)
	}
	sort.Strings(keys)
	want := map[string]M{}
	for _, k := range keys {
		want[k] = r.wanted(p.pstate, k)
		if have, ok := p.have[k]; ok && want[k] == nil {
			f := fault{kind: surplus, pstate: p.pstate, task: p.task, key: k, got: r.readable(have)}
			if have == nil {
				f.got, f.want = nil, "<no entry>"
			}
			return f
		}
	}
	for _, k := range keys {
		if want[k] == nil {
			continue
		}
		v, ok := p.have[k]
		if !ok {
			return fault{kind: missing, pstate: p.pstate, task: p.task, key: k, want: want[k]}
		}
		f := r.inValue(r.readable(v), want[k])
		if f.kind == differs && f.got == nil {
			f.empty = grade.Field(v, f.field)
		}
		if f.kind == fine {
			f = r.inTime(p.pstate+" "+k, v)
		}
		if f.kind == fine && p.pstate == "$$profiles" {
			f = r.inRegistration(k, v)
		}
		if f.kind != fine {
			f.pstate, f.task, f.key, f.unchanged = p.pstate, p.task, k, p.same[k]
			return f
		}
	}
	return fault{}
}

// wanted is what a PState has to have at a key, nil for nothing.
func (r *run) wanted(p, key string) M {
	if p == "$$lists" {
		if l := r.want.lists[key]; l != nil {
			return l.list()
		}
	} else if u := r.want.users[key]; u != nil {
		return u.profile()
	}
	return nil
}

// inValue compares what is at a key, field by field.
func (r *run) inValue(got, want M) fault {
	for _, field := range []string{"name", "location", "owners", "items", "lists"} {
		if !Equal(got[field], want[field]) {
			return fault{kind: differs, field: field, got: got[field], want: want[field]}
		}
	}
	return fault{}
}

// inRegistration checks that a profile has the registration ID that created it.
func (r *run) inRegistration(username string, profile any) fault {
	got, want := r.named(grade.Field(profile, "registrationID")), r.want.users[username].registration
	if want == "" || got == want || got == nil && !r.plain { // the earlier scenarios explain what a missing ID causes
		return fault{}
	}
	return fault{kind: differs, field: "registrationID", got: got, want: want}
}

// inTime wants a time in milliseconds, and the same one as the first time.
func (r *run) inTime(key string, v any) fault {
	at := grade.Field(v, "createdAtMillis")
	f := fault{field: "createdAtMillis", got: at}
	first := r.created[key]
	if millis, ok := at.(int64); !ok || millis < 1_000_000_000_000 {
		f.kind, f.want = noTime, "<the current time in milliseconds>"
	} else if first != nil && first != at {
		f.kind, f.want = otherTime, first
	} else if first == nil && r.plain && (millis < r.sent || millis > NowMillis()) {
		f.kind, f.want = differs, NowMillis()
	}
	if f.kind == fine {
		r.created[key] = at
	}
	return f
}

// timesDiffer checks that not everything in a run was created at one time, whatever the run: Go's time.Now() in a
// statement is the time at which the module was defined.
func timesDiffer(runs []*run) bool {
	for _, p := range []string{"$$profiles", "$$lists"} {
		same := true
		for _, r := range runs {
			at := map[any]bool{}
			for key, v := range r.created {
				if strings.HasPrefix(key, p) {
					at[v] = true
				}
			}
			same = same && len(at) == 1
		}
		if !same {
			continue
		}
		t := runs[len(runs)-1].t
		var w grade.Write
		if writes := t.Writes(p); len(writes) > 0 { // a full journal omits writes
			w = writes[0]
		}
		t.DiagnoseAt(w.At, w.Event, "time-of-definition", `Every entry in %s has the same "createdAtMillis", no matter `+
			"when it was created. A plain Go call, such as time.Now() or NowMillis(), runs only once, when the module is "+
			"defined.", p)
		t.Check("each entry has its own creation time", func(k *grade.C) { k.True(false, "all creation times are the same") })
		return false
	}
	return true
}

func (r *run) home(p, key string) int {
	if p == "$$lists" {
		return grade.TaskOf(r.id(key), r.tasks)
	}
	return grade.TaskOf(key, r.tasks)
}

// nameOf is a key as it is shown: of a list the name that it has here.
func (r *run) nameOf(key any) string {
	return fmt.Sprint(r.named(key))
}

// readable is a profile or list without the time, and without what is empty; with names for ids.
func (r *run) readable(v any) M {
	out := M{}
	m, _ := v.(map[any]any)
	for _, k := range sortedKeys(m) {
		v, field := m[k], fmt.Sprint(k)
		switch field {
		case "createdAtMillis":
		case "items":
			items := L{}
			elems, _ := v.([]any)
			for _, it := range elems {
				if grade.Field(it, "todoID") == nil && grade.Field(it, "content") == nil {
					items = append(items, M{"other": it}) // a map, so that findings can look into every item
					continue
				}
				items = append(items, M{
					"todoID":  r.named(grade.Field(it, "todoID")),
					"content": grade.Field(it, "content"), "completed": grade.Field(it, "completed"),
				})
			}
			if len(items) > 0 {
				out[field] = items
			}
		case "lists", "owners":
			elems := Set{}
			have, _ := v.(Set)
			for _, e := range have {
				elems = append(elems, r.named(e))
			}
			if len(elems) > 0 {
				out[field] = elems
			}
		default:
			if v != nil {
				out[field] = v
			}
		}
	}
	return out
}

func (r *run) named(id any) any {
	if _, isUUID := id.(UUIDValue); !isUUID { // a list or a map cannot be looked up
		return id
	}
	if name, ok := r.names[id]; ok {
		return name
	}
	return id
}
