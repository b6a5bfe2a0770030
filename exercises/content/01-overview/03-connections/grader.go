//go:build exercise

package main

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	for _, r := range []run{
		{t: t, tasks: 4, what: ""},
		{t: t, tasks: 8, what: ", after a crash", stops: 2},
		{t: t, tasks: 4, what: ", under concurrent load", slow: true},
	} {
		r.c = t.Cluster()
		err := r.c.Launch(t.Context(), Connections, Launch{Tasks: r.tasks, Threads: 2})
		r.explain(err)
		t.NoError("the module launches", err)
		r.written = len(t.Writes("$$open"))
		r.least, r.most = map[string]int{}, map[string]int{}
		if r.slow {
			if r.together() {
				r.similarNames()
			}
			return
		}
		for _, e := range []change{
			{"*opened", "web-1"}, {"*opened", "web-2"}, {"*opened", "web-1"}, {"*opened", "db"}, {"*closed", "web-1"},
			{"*opened", "web-1"}, {"*closed", "web-2"}, {"*opened", "web-2"}, {"*closed", "web-1"},
		} {
			if !r.happens(e) {
				return
			}
		}
		if r.stops == 0 && !t.Shares(r.tasks, "$$open") || r.stops > 0 && !r.closedFirst() {
			return
		}
	}
}

// awaitBatches waits until the module's microbatch topologies, if any, have processed all records. This is needed
// because Append waits only for stream topologies.
func awaitBatches(t *grade.T) {
	if t.Batched(Connections, "") {
		t.Settle()
	}
}

// change is an event in which a connection opens or closes.
type change struct{ depot, server string }

// run is the state of one test of the module. A retried record may be counted twice, so the test accepts a range of
// connection counts for each server: from least[server] to most[server].
type run struct {
	t     *grade.T
	c     *Cluster
	tasks int
	what  string
	// stops selects where to inject a crash: 1 means before each record's first event, 2 before its second, and so on.
	// 0 means no crash.
	stops       int
	slow        bool
	written     int // the number of writes that earlier tests left in the journal
	least, most map[string]int
	// changed is the processing of the latest record. It is zero for concurrent records.
	changed grade.Span
}

var servers = []string{"web-1", "web-2", "db"}

// closedFirst checks that the count is correct when a connection's *closed record is processed before its *opened
// record. To force this order, it delays the *opened record with a crash.
func (r *run) closedFirst() (ok bool) {
	const server = "cache"
	ctx := r.t.Context()
	// Ignore the errors of these appends. A record that fails is retried later.
	r.t.Interrupted(1, func() { r.c.Depot("Connections", "*opened").Append(ctx, server) })
	r.c.Depot("Connections", "*closed").Append(ctx, server)
	r.t.Pass(time.Minute)
	got, err := r.c.PState("Connections", "$$open").SelectOne(ctx, Key(server))
	r.t.NoError("$$open can be read", err)
	r.t.Check("open connections are counted"+r.what, func(k *grade.C) {
		if ok = got == nil || Equal(got, 0); !ok {
			k.Fail("closed-first", "One connection to a new server was opened and then closed, but the server's count is %v "+
				"instead of 0. A crash delayed the record in *opened, so the record in *closed was processed first. Records "+
				"in different depots can be processed in any order. Both sources must treat a missing count as 0, and the "+
				"count must be allowed to go below 0 for a moment.", Value(got))
		}
	})
	return ok
}

// The happens method simulates opening or closing a connection. It reports whether the module's connection counts are
// correct afterwards.
func (r *run) happens(e change) bool {
	var err error
	deliver := func() { _, err = r.c.Depot("Connections", e.depot).Append(r.t.Context(), e.server) }
	again := false
	r.changed = r.t.Span(func() {
		if r.stops > 0 {
			again = r.t.Interrupted(r.stops, deliver)
		} else {
			deliver()
		}
		if again {
			r.t.Pass(time.Second)
		}
		awaitBatches(r.t)
	})
	what := fmt.Sprintf("After %q was appended to %s", e.server, e.depot)
	if again {
		what += " and a machine crashed during processing"
	} else {
		r.explain(err)
		r.t.NoError("connections can be appended", err)
	}
	r.expect(e, again)
	return r.look(what, e)
}

func (r *run) expect(e change, again bool) {
	by := 1
	if again {
		by = 2
	}
	if e.depot == "*opened" {
		r.least[e.server]++
		r.most[e.server] += by
		return
	}
	r.least[e.server] -= by
	r.most[e.server]--
}

// The together method opens and closes many connections concurrently, over a slow network. It reports whether the
// counts are correct afterwards.
func (r *run) together() bool {
	var waiting []*Future
	r.t.Slow(time.Second)
	for i := 0; i < 12; i++ {
		e := change{"*opened", servers[i%len(servers)]}
		if i%4 == 3 {
			e.depot = "*closed"
		}
		waiting = append(waiting, r.c.Depot("Connections", e.depot).AppendAsync(r.t.Context(), e.server))
		r.expect(e, false)
	}
	for _, f := range waiting {
		_, err := f.Wait(r.t.Context())
		r.t.NoError("connections can be appended", err)
	}
	r.t.Slow(0)
	return r.look("After 9 connections were opened and 3 were closed concurrently", change{})
}

// similarNames checks that servers with similar names have separate counts. It opens and closes connections, and reads
// all the counts after each step.
func (r *run) similarNames() {
	names, open := []string{"app-1", "APP-1", "app-10"}, map[string]int{}
	for _, step := range []struct{ server, by int }{{0, 20}, {1, 1}, {2, 2}, {1, -1}, {0, -20}, {0, 1}} {
		server, depot := names[step.server], "*opened"
		if step.by < 0 {
			depot = "*closed"
		}
		for range max(step.by, -step.by) {
			_, err := r.c.Depot("Connections", depot).Append(r.t.Context(), server)
			r.t.NoError("connections can be appended", err)
		}
		open[server] += step.by
		awaitBatches(r.t)
		for _, name := range names {
			got, err := r.c.PState("Connections", "$$open").SelectOne(r.t.Context(), Key(name))
			r.t.NoError("$$open can be read", err)
			if Equal(got, open[name]) || got == nil && open[name] == 0 {
				continue
			}
			r.t.Check("open connections are counted", func(k *grade.C) {
				k.Fail("unexpected-value", "After %q was appended to %s, the count for %q is incorrect.", server, depot, name)
				k.Equal(got, open[name], "")
			})
			return
		}
	}
}

// look reports whether the learner's module has the correct connection count for every server.
func (r *run) look(what string, e change) bool {
	awaitBatches(r.t)
	for _, server := range servers {
		got, err := r.c.PState("Connections", "$$open").SelectOne(r.t.Context(), Key(server))
		r.explain(err)
		r.t.NoError("$$open can be read", err)
		if got == nil {
			got = 0
		}
		right := false
		for n := r.least[server]; n <= r.most[server]; n++ {
			right = right || Equal(got, n)
		}
		if !right {
			r.miscounted(what, server, got, e)
			return false
		}
	}
	r.t.Check("open connections are counted"+r.what, func(*grade.C) {})
	return true
}

// miscounted diagnoses a wrong count for a server.
func (r *run) miscounted(what, server string, got any, e change) {
	want := r.least[server]
	at, event, task := r.strayed(server)
	var counted any // the key under which the last record was counted
	records := r.t.Records(e.depot)
	for _, w := range r.t.Writes("$$open")[r.written:] {
		if len(w.Path) > 0 && len(records) > 0 && w.Event > records[len(records)-1].Event {
			counted = w.Path[0]
		}
	}
	switch {
	case r.t.DiagnoseSign():
	case counted != nil && !Equal(counted, e.server):
		r.t.Diagnose("other-server", "%s, your topology wrote to the key %v. A record must change only the count of "+
			"its own server.", what, Value(counted))
	case event != 0:
		r.t.DiagnoseAt(at, event, "counted-elsewhere", "%s, your topology wrote the count for %q on task %d, but that "+
			"name hashes to task %d.", what, server, task, grade.TaskOf(server, r.tasks))
	case server != e.server || r.stops > 0: // the cases below need the exact count before the record
	case e.depot == "*opened" && Equal(got, want-1) && counted == nil:
		r.t.Diagnose("not-counted", "%s, the count did not change, but it must go up by one.", what)
	case e.depot == "*closed" && Equal(got, want+1):
		r.t.Diagnose("stays-open", "%s, the count is the same as before, but it must go down by one.", what)
	case e.depot == "*closed" && Equal(got, want+2):
		r.t.Diagnose("closing-opens", "%s, the count went up by one instead of down.", what)
	case e.depot == "*opened" && Equal(got, want-2):
		r.t.Diagnose("opening-closes", "%s, the count went down by one instead of up.", what)
	}
	r.t.Check("open connections are counted"+r.what, func(k *grade.C) {
		if reads := r.t.Reads("$$open"); len(reads) > 0 && !r.slow {
			k.During(r.changed)
			k.About("Connections", "$$open", reads[len(reads)-1].Task, server)
		}
		k.Equal(got, want, "%s, the number of open connections for %s is incorrect.", what, server)
	})
}

// strayed searches the journal for a write that stored the server's count on the wrong task. It returns the write's
// source position, event and task.
func (r *run) strayed(server string) (at string, event int64, task int) {
	for _, w := range r.t.Writes("$$open")[r.written:] {
		if len(w.Path) > 0 && Equal(w.Path[0], server) && w.Task != grade.TaskOf(server, r.tasks) {
			return w.At, w.Event, w.Task
		}
	}
	return "", 0, 0
}

// explain diagnoses the errors that are common in this exercise.
func (r *run) explain(err error) {
	for _, m := range []struct{ cause, got, code, text string }{
		{"no-module", "", "other-name", "The module has the wrong name. Clients look it up by the string passed to " +
			`Module, which must be "Connections".`},
		{"read-only", "", "two-owners", "Only the topology that declares $$open can write to it, but this write is in a " +
			"different topology. A topology can have several sources."},
		{"no-depot", "", "no-depot", "The module does not have this depot. Declare it with setup.DeclareDepot."},
		{"no-pstate", "", "no-pstate", "The module has no PState named $$open. In the topology, declare a PState with " +
			"exactly that name."},
		{"no-partitioning-key", "", "text-without-keys", "HashBy looks up a key in each record, but these records are " +
			"strings, which have no keys."},
		{"wrong-type", "Long", "one-number", "A number was found where another type is required. $$open must map " +
			"each server to its count."},
		{"wrong-type", "nil", "counts-from-nil", "An operation failed on nil."},
	} {
		if e := grade.Inspect(err, m.cause); e.Code != "" && (m.got == "" || e.Got == m.got) {
			r.t.Diagnose(m.code, "%s\nError: %v", m.text, err)
		}
	}
}

var remedies = []grade.Advice{
	{Code: "counted-elsewhere", Text: "Clients read from the name's task, so move there before the write."},
	{Code: "two-owners", Text: "In the topology that declares $$open, call s.Source once for each of the two depots."},
	{Code: "text-without-keys", Text: "Use Random, which accepts any record, and let the topology move to the right " +
		"task."},
}
