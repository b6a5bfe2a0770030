//go:build exercise

package main

import (
	"fmt"
	"sort"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	for _, o := range []office{
		{t: t, tasks: 4}, {t: t, tasks: 16, what: ", under concurrent load", rush: true},
	} {
		o.c = t.Cluster()
		err := o.c.Launch(t.Context(), Mail, Launch{Tasks: o.tasks, Threads: 2})
		o.explain(err)
		t.NoError("the module launches", err)
		o.written, o.put = len(t.Writes("$$inbox")), len(t.Records("*members"))
		o.members, o.mails = map[string][]string{}, map[string]L{}
		someone := "carol"
		// Use a different member on the second cluster (o.written > 0). A module that wrongly keeps members in a Go
		// variable will still deliver mail to carol, and fail the test.
		if o.written > 0 {
			someone = "erin"
		}
		for _, m := range [][2]string{
			{"all", "berlin"}, {"berlin", "alice"}, {"berlin", "bob"}, {"all", "oslo"}, {"oslo", someone}, {"berlin", "ops"},
			{"ops", "bob"}, {"ops", "dave"}, {"oslo", "ops"}, {"berlin", "alice"},
		} {
			o.puts(m[0], m[1])
		}
		if !o.delivers() || o.written == 0 && !(o.nests() && o.spreads()) {
			return
		}
	}
	t.Explore("stop; lose; double; delay; rerun", 1, underFault)
	t.Explore("stop; lose; double; rerun", 1, joinUnderFault)
	unusualMail(t)
	t.Separately(joinAtOnce)
}

// awaitBatches waits until the module's microbatch topologies, if any, have processed all records. This is needed
// because Append waits only for stream topologies.
func awaitBatches(t *grade.T) {
	if t.Batched(Mail, "") {
		t.Settle()
	}
}

// joinUnderFault is a scenario for T.Explore. It adds a member to a group while faults are injected, and then checks
// that the member receives the group's mail.
func joinUnderFault(t *grade.T) {
	c := t.Cluster()
	t.WithoutFaults(func() {
		t.NoError("the module launches", c.Launch(t.Context(), Mail, Launch{Tasks: 4, Threads: 2}))
	})
	// Ignore the error. An injected fault can make the topology fail, but the record is stored and will be retried.
	t.Deliver(c.Depot("Mail", "*members"), M{"group": "all", "member": "alice"})
	t.Settle()
	t.WithoutFaults(func() {
		_, err := c.Depot("Mail", "*mails").Append(t.Context(), M{"to": "all", "text": "hello"})
		t.NoError("messages can be appended", err)
		t.Settle()
		got, err := c.PState("Mail", "$$inbox").Select(t.Context(), Key("alice"), All)
		t.Check("members are added, even after a crash", func(k *grade.C) {
			if k.NoError(err); !Equal(got, L{"hello"}) {
				k.Fail("join-under-fault", "A fault occurred while alice was being added to a group. The group then got a "+
					"message, and the inbox of alice is incorrect.")
				k.Equal(got, L{"hello"}, "")
			}
		})
	})
}

// joinAtOnce adds members to one group concurrently, over a slow network.
func joinAtOnce(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Mail, Launch{Tasks: 4, Threads: 2}))
	t.Slow(time.Second)
	for _, person := range people {
		c.Depot("Mail", "*members").AppendAsync(t.Context(), M{"group": "all", "member": person})
	}
	t.Pass(30 * time.Second)
	t.Slow(0)
	_, err := c.Depot("Mail", "*mails").Append(t.Context(), M{"to": "all", "text": "hello"})
	t.NoError("messages can be appended", err)
	awaitBatches(t)
	for _, person := range people {
		got, err := c.PState("Mail", "$$inbox").Select(t.Context(), Key(person), All)
		t.Check("members can be added concurrently", func(k *grade.C) {
			if k.NoError(err); !Equal(got, L{"hello"}) {
				k.Fail("member-lost", "Five people were added to a group concurrently, and then the group got a message. The "+
					"inbox of %s is incorrect. Other events can run at every partitioner.", person)
				k.Equal(got, L{"hello"}, "")
			}
		})
	}
}

// unusualMail tests a large group, a member who joins between messages, an empty text, a late duplicate, and names and
// texts that differ only in case.
func unusualMail(t *grade.T) {
	o := &office{t: t, c: t.Cluster(), tasks: 2, members: map[string][]string{}, mails: map[string]L{}}
	t.NoError("the module launches", o.c.Launch(t.Context(), Mail, Launch{Tasks: o.tasks, Threads: 2}))
	everyone := []string{"alice", "Alice", "Ops", "bob"}
	for i := range 16 {
		everyone = append(everyone, fmt.Sprint("person ", i))
		o.puts("all", everyone[4+i])
	}
	for _, m := range [][2]string{{"all", "ops"}, {"ops", "alice"}, {"ops", "Alice"}, {"OPS", "bob"}} {
		o.puts(m[0], m[1])
	}
	send := func(to, text string) {
		_, err := o.c.Depot("Mail", "*mails").Append(t.Context(), M{"to": to, "text": text})
		t.NoError("messages can be appended", err)
		awaitBatches(t)
		reached := o.behind(to)
		for _, person := range everyone {
			if reached[person] && !contains(o.mails[person], text) {
				o.mails[person] = append(o.mails[person], text)
			}
		}
	}
	send("all", "cake")
	o.puts("ops", "bob")
	send("all", "Cake")
	send("ops", "")
	send("Ops", "hello")
	for i := range 12 {
		send("alice", fmt.Sprint("note ", i))
	}
	send("alice", "note 0")
	for _, person := range everyone {
		got, err := o.c.PState("Mail", "$$inbox").Select(t.Context(), Key(person), All)
		t.NoError("$$inbox can be read", err)
		if want := o.mails[person]; len(got) != len(want) || !sameMails(got, want) {
			t.Check("people receive their messages", func(k *grade.C) {
				k.Fail("unexpected-value", "The inbox of %q is incorrect. The scenario has a large group, a member who joins "+
					"between two messages, an empty text, a resent message, and names and texts that differ only in case.", person)
				k.Equal(L(got), want, "")
			})
			return
		}
	}
}

// underFault sends a message to nested groups and checks the inboxes. T.Explore runs it repeatedly with different
// faults.
func underFault(t *grade.T) {
	const text = "mail to all"
	o := &office{t: t, tasks: 8, what: ", after a crash", members: map[string][]string{}}
	t.WithoutFaults(func() {
		o.c = t.Cluster()
		t.NoError("the module launches", o.c.Launch(t.Context(), Mail, Launch{Tasks: o.tasks, Threads: 2}))
		for _, m := range [][2]string{{"all", "berlin"}, {"all", "bob"}, {"berlin", "alice"}, {"berlin", "bob"}} {
			o.puts(m[0], m[1])
		}
		t.Pass(time.Second)
	})
	o.mails = map[string]L{"alice": {text}, "bob": {text}}
	// Ignore the error, because an injected fault can make the append fail.
	t.Deliver(o.c.Depot("Mail", "*mails"), M{"to": "all", "text": text})
	t.Settle()
	o.look("After a message was sent to all", text)
}

// An office is the state of one test of the Mail module: the cluster, the members of each group, and each person's
// expected mail.
type office struct {
	t       *grade.T
	c       *Cluster
	tasks   int
	what    string
	rush    bool
	members map[string][]string
	mails   map[string]L
	mailed  grade.Span // the delivery of the latest message, or zero
	nested  bool       // the groups are deeply nested

	// These fields count the journal entries of earlier tests, so that the current test can skip them:
	//  - written: writes to $$inbox
	//  - put: records in *members
	written, put int
}

var people = []string{"alice", "bob", "carol", "dave", "erin"}

// puts adds a member to a group.
func (o *office) puts(group, member string) {
	_, err := o.c.Depot("Mail", "*members").Append(o.t.Context(), M{"group": group, "member": member})
	o.explain(err)
	o.t.NoError("members can be appended", err)
	o.members[group] = append(o.members[group], member)
	awaitBatches(o.t)
}

// sends appends a message, and waits for its delivery.
func (o *office) sends(to, text string) {
	o.mailed = o.t.Span(func() {
		_, err := o.c.Depot("Mail", "*mails").Append(o.t.Context(), M{"to": to, "text": text})
		o.explain(err)
		o.t.NoError("messages can be appended", err)
		awaitBatches(o.t)
	})
}

// nests builds a deep chain of nested groups, and checks that a message to the outermost group is delivered.
func (o *office) nests() bool {
	const depth = 12
	for i := 1; i < depth; i++ {
		o.puts(fmt.Sprint("team ", i), fmt.Sprint("team ", i+1))
	}
	o.puts(fmt.Sprint("team ", depth), "erin")
	o.mails["erin"] = append(o.mails["erin"], "mail to team 1")
	o.sends("team 1", "mail to team 1")
	o.nested = true
	return o.look(fmt.Sprintf("After a message was sent to team 1 (which contains team 2, and so on down to team %d, "+
		"which contains erin)", depth), "mail to team 1")
}

// spreads checks that the groups are distributed across the tasks.
func (o *office) spreads() bool {
	tasks, all, names := map[int]bool{}, map[string]bool{}, []string{"$$inbox"}
	var last grade.Write
	for _, w := range o.t.Writes("") {
		if !o.ofGroup(w) {
			continue
		}
		tasks[w.Task] = true
		if last = w; !all[w.PState] {
			all[w.PState] = true
			names = append(names, w.PState)
		}
	}
	o.t.Check("the groups are spread across the tasks", func(k *grade.C) {
		if len(tasks) == 1 {
			k.FailAt(last.At, last.Event, "groups-on-one-task", "Messages are delivered correctly, but all groups are stored "+
				"on task %d, and there are too many groups for one task.", last.Task)
		}
	})
	return len(tasks) != 1 && o.t.Spread(o.tasks, "$$inbox") && o.t.Shares(o.tasks, names...)
}

// ofGroup reports whether a PState write uses a mail group's name as a key. The learner chooses the PState's layout, so
// the name may be anywhere in the write's path, or among the keys of the written map.
func (o *office) ofGroup(w grade.Write) bool {
	keys := w.Path
	below, _ := w.New.(map[any]any)
	for key := range below {
		keys = append(keys, key)
	}
	for _, key := range keys {
		if len(o.members[fmt.Sprint(key)]) > 0 {
			return true
		}
	}
	return false
}

// delivers reports whether messages to people and groups reach the right inboxes.
func (o *office) delivers() bool {
	var waiting []*Future
	if o.rush {
		o.t.Slow(time.Second)
	}
	for i, to := range []string{"alice", "oslo", "ops", "all", "berlin", "erin", "all"} {
		text := fmt.Sprint("mail ", i+1, " to ", to)
		for person := range o.behind(to) {
			o.mails[person] = append(o.mails[person], text)
		}
		if o.rush {
			waiting = append(waiting, o.c.Depot("Mail", "*mails").AppendAsync(o.t.Context(), M{"to": to, "text": text}))
			continue
		}
		o.sends(to, text)
		if !o.look("After a message was sent to "+to, text) {
			return false
		}
	}
	if !o.rush {
		return true
	}
	for _, f := range waiting {
		_, err := f.Wait(o.t.Context())
		o.t.NoError("messages can be appended", err)
	}
	o.t.Slow(0)
	return o.look("After 7 messages were sent concurrently", "")
}

// behind returns the people who receive mail addressed to name. It expands groups recursively.
func (o *office) behind(name string) map[string]bool {
	if len(o.members[name]) == 0 {
		return map[string]bool{name: true}
	}
	out := map[string]bool{}
	for _, m := range o.members[name] {
		for person := range o.behind(m) {
			out[person] = true
		}
	}
	return out
}

// look reports whether each person's inbox holds the expected messages. It also checks that no message was put in the
// inbox of a group.
func (o *office) look(what, text string) bool {
	awaitBatches(o.t)
	for _, person := range people {
		got, err := o.c.PState("Mail", "$$inbox").Select(o.t.Context(), Key(person), All)
		o.explain(err)
		o.t.NoError("$$inbox can be read", err)
		want := o.mails[person]
		if sameMails(got, want) {
			continue
		}
		o.mistake(what, text, person, got, want)
		o.t.Check("people receive their messages"+o.what, func(k *grade.C) {
			lacksMail := len(got) < len(want) && o.mailed != (grade.Span{})
			if reads := o.t.Reads("$$inbox"); len(reads) > 0 && lacksMail {
				k.During(o.mailed)
				k.About("Mail", "$$inbox", reads[len(reads)-1].Task, person)
			}
			k.Equal(L(got), want, "%s, the inbox of %s is incorrect.", what, person)
		})
		return false
	}
	right := true
	o.t.Check("people receive their messages"+o.what, func(k *grade.C) {
		for _, w := range o.t.Writes("$$inbox")[o.written:] {
			if len(w.Path) > 0 && len(o.members[fmt.Sprint(w.Path[0])]) > 0 {
				right = false
				k.FailAt(w.At, w.Event, "groups-too", "%s, every recipient has the message, but the module also wrote to the "+
					"inbox of %v, which is a group. Only people have inboxes.", what, w.Path[0])
			}
		}
	})
	return right
}

func sameMails(got []any, want L) bool {
	var a, b []string
	for _, v := range got {
		a = append(a, fmt.Sprint(v))
	}
	for _, v := range want {
		b = append(b, fmt.Sprint(v))
	}
	sort.Strings(a)
	sort.Strings(b)
	return strings.Join(a, "\n") == strings.Join(b, "\n")
}

func contains(all L, v any) bool {
	for _, a := range all {
		if Equal(a, v) {
			return true
		}
	}
	return false
}

// mistake explains why a person's inbox does not hold the expected mail.
func (o *office) mistake(what, text, person string, got []any, want L) {
	d := func(w grade.Write, code, text string, args ...any) {
		o.t.DiagnoseAt(w.At, w.Event, code, what+", "+text, args...)
	}
	if o.t.DiagnoseSign("all", "members") { // a group, and a likely field name
		return
	}
	missing := len(got) < len(want)
	if o.nested && missing && person == "erin" {
		o.t.Diagnose("fixed-depth", "%s, erin is missing a message. Groups can be nested to any depth.", what)
		return
	}
	writes, reads := o.t.Writes("$$inbox")[o.written:], o.t.Reads("$$inbox")
	for _, w := range writes {
		if len(w.Path) == 0 || len(reads) == 0 || !missing {
			continue
		}
		const toGroup = "%s is missing a message. The module wrote to the inbox of %s, which is a group."
		name, home := fmt.Sprint(w.Path[0]), reads[len(reads)-1].Task
		switch {
		case len(o.members[name]) > 0 && o.landed(name) >= 0:
			d(w, "members-elsewhere", toGroup+" The group was stored on task %d, but its name hashes to task %d.",
				person, name, o.landed(name), grade.TaskOf(name, o.tasks))
			return
		case len(o.members[name]) > 0:
			d(w, "group-as-person", toGroup, person, name)
			return
		case name == person && w.Task != home:
			d(w, "inbox-elsewhere", "the inbox of %s was written on task %d, but clients read it on task %d.",
				name, w.Task, home)
			return
		}
	}
	// Choose the event that the diagnosis links to. It is normally the last write to the inbox. An undelivered message
	// has no write, so link to the last append to *mails in that case.
	var last grade.Write
	if mails := o.t.Records("*mails"); len(mails) > 0 { // a full journal omits records
		last.Event = mails[len(mails)-1].Event
	}
	replaced := len(got) == 1 && len(want) > 1 && Equal(got[0], text)
	for _, w := range writes {
		if (replaced || len(got) >= len(want)) && len(w.Path) > 0 && Equal(w.Path[0], person) {
			last = w
		}
	}
	stranger := ""
	for _, mail := range got {
		if !contains(want, mail) {
			stranger = fmt.Sprint(mail)
		}
	}
	switch {
	case stranger != "" && o.written > 0 && person == "carol":
		d(last, "members-outside", "carol has the message %q, but she was a member only on an earlier cluster. The "+
			"module has kept that membership outside its PStates, where a crash would lose it.", stranger)
	case stranger != "":
		d(last, "not-a-member", "the inbox of %s has %q, which is not the text of a message to them.", person, stranger)
	case replaced:
		d(last, "mails-replaced", "%s has only the most recent message. Earlier messages must be kept.", person)
	case o.t.Faults() != "" && missing && o.t.Retried():
		d(last, "retry-skips", "%s did not receive the message, although it was retried. A retry must deliver to "+
			"everyone who does not have the message yet.", person)
	case o.t.Faults() != "" && missing:
		d(last, "mail-lost", "%s did not receive the message, and it was not retried after the fault.", person)
	case len(writes) == 0:
		d(last, "not-delivered", "nothing was written to $$inbox.")
	case len(got) > len(want):
		d(last, "mail-twice", "%s has a duplicate message.", person)
	default:
		d(last, "left-out", "%s is missing a message.", person)
	}
}

// landed returns a task on which a group was stored although its name hashes to another, or -1.
func (o *office) landed(group string) int {
	since := o.t.Records("*members")[o.put].Event
	for _, w := range o.t.Writes("") {
		ofGroup := w.PState != "$$inbox" && len(w.Path) > 0 && Equal(w.Path[0], group)
		if ofGroup && w.Event > since && w.Task != grade.TaskOf(group, o.tasks) {
			return w.Task
		}
	}
	return -1
}

// explain diagnoses the errors that are common in this exercise.
func (o *office) explain(err error) {
	for _, e := range []struct{ cause, code, text string }{
		{"no-module", "other-name", "The module has the wrong name. Clients look it up by the string passed to " +
			`Module, which must be "Mail".`},
		{"no-pstate", "no-pstate", "The module does not have this PState."},
		{"no-depot", "no-depot", "The module does not have this depot."},
	} {
		if grade.HasCode(err, e.cause) {
			o.t.Diagnose(e.code, "%s\nError: %v", e.text, err)
		}
	}
}

var remedies = []grade.Advice{
	{Code: "groups-on-one-task", Text: "Store each group on the task that its name hashes to."},
	{Code: "members-elsewhere", Text: "Store the members on the group's task."},
	{Code: "members-outside", InMemory: true, Text: "Store the members in a PState."},
	{Code: "mail-twice", Text: "Make the write idempotent: adding a message that is already in the inbox must change " +
		"nothing."},
}
