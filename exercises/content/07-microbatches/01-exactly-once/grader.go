//go:build exercise

package main

import (
	"maps"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	cuts = 0
	r := launch(t)
	r.play(plays...)
	r.kind()
	if !r.failed {
		// Check that a second microbatch adds to the counts of the first.
		r.play(plays[2:]...)
	}
	if !r.failed {
		r = launch(t)
		r.repeated = true
		r.play(plays[0])
	}
	if r.failed {
		return
	}
	everyFault(t, func(t *grade.T) { launch(t).play(plays[0], plays[2]) })
	batched := r.batched()
	t.Check("the topology named count is a microbatch topology", func(k *grade.C) {
		if !batched {
			k.Fail("still-a-stream", "The counts were exact in these runs, but the topology named count is still a stream "+
				"topology. A stream topology processes a record at least once or, with NoRetry, at most once. It does not "+
				"guarantee exactly once.")
		}
	})
	if batched && t.Spread(tasks, "$$songs", "$$listeners") && t.Shares(tasks, "$$songs", "$$listeners") &&
		t.Separately(manyPlays) {
		ask(t)
	}
}

// ask checks the multiple-choice question, after the other checks have passed.
func ask(t *grade.T) {
	t.Check("the answer to Mails is correct", func(k *grade.C) {
		k.Choose("Mails", Mails, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "Both counts are exact. Now answer the question by setting Mails."},
			{Name: "Once", Text: Once, Code: "mail-once",
				Why: "The exactly-once guarantee covers only the topology's PStates. When an attempt fails, its PState writes " +
					"are rolled back. An email that has been sent cannot be rolled back."},
			{Name: "OnceOrMore", Text: OnceOrMore},
			{Name: "Never", Text: Never, Code: "mail-never",
				Why: "The failed attempt's PState writes are rolled back, but the email is still sent at least once: either the " +
					"failed attempt sent it before failing, or the successful attempt sends it."},
		})
	})
}

// plays is the test data. The correct count for "Waterloo" is 3, and a wrong count reveals the mistake: 2 if the module
// drops bob's repeated play, and 1 if it never increments.
var plays = []Play{
	{"Waterloo", "bob"}, {"Yesterday", "alice"}, {"Waterloo", "carol"}, {"Waterloo", "bob"}, {"Hallelujah", "dave"},
	{"Yesterday", "bob"},
}

// radio holds a test cluster and the expected play counts.
type radio struct {
	t      *grade.T
	c      *Cluster
	want   map[string]map[string]int // the expected counts, by PState and key
	all    int
	loads  int // how often play() has been called
	failed bool
	// The "repeated" flag is set if the module has already passed on another cluster. If a count is wrong now, the
	// module probably carried state over from that cluster in Go variables.
	repeated bool
}

func launch(t *grade.T) *radio {
	r := &radio{t: t, c: t.Cluster(), want: map[string]map[string]int{"$$songs": {}, "$$listeners": {}}}
	err := r.c.Launch(t.Context(), Plays, Launch{Tasks: tasks, Threads: 2})
	if err != nil {
		r.refused(err)
	}
	t.NoError("the module launches", err)
	return r
}

// batched reports whether the topology "count" is a microbatch topology.
func (r *radio) batched() bool {
	_, err := r.c.MicrobatchInfo(r.t.Context(), "Plays", "count")
	return err == nil
}

// play appends the given Play records in one microbatch, and checks the counts.
func (r *radio) play(ps ...Play) {
	r.loads++
	r.t.Together(r.c, Plays, func() {
		for _, p := range ps {
			r.want["$$songs"][p.Song]++
			r.want["$$listeners"][p.Listener]++
			r.all++
			if _, err := r.t.Deliver(r.c.Depot("Plays", "*plays"), p); r.t.Faults() == "" {
				r.t.NoError("plays are counted", err)
			}
		}
	})
	r.t.Settle()
	r.look(r.t.Faults() != "")
}

// look compares the stored counts with the expected counts. stopped is true if a fault was injected.
func (r *radio) look(stopped bool) {
	name, when := "each play is counted once", "After playing %d of the test songs"
	if stopped {
		name, when = name+", even after a crash", when+" with a fault"
	}
	for _, pstate := range []string{"$$songs", "$$listeners"} {
		for _, key := range []string{"Waterloo", "Yesterday", "Hallelujah", "alice", "bob", "carol", "dave"} {
			want, known := r.want[pstate][key]
			if !known {
				continue
			}
			got, err := r.c.PState("Plays", pstate).SelectOne(r.t.Context(), Key(key))
			r.t.NoError("the counts can be read", err)
			if Equal(got, want) {
				continue
			}
			r.failed = true
			n, _ := got.(int64)
			switch {
			case stopped:
				r.afterStop(int(n) > want)
			case r.repeated:
				r.t.Diagnose("stays-in-go", "The song %q was played once on a new cluster, but one of the counts is %v. The "+
					"grader first ran your module on another cluster, where all counts were correct. A new cluster starts with "+
					"empty PStates, but Go variables keep their values.", plays[0].Song, got)
			default:
				r.miscounted(pstate, key, int(n), want)
			}
			r.t.Check(name, func(k *grade.C) {
				k.Equal(got, want, when+", the count for %q in %s does not match its number of plays.", r.all, key, pstate)
			})
			return
		}
	}
	r.t.Check(name, func(*grade.C) {})
}

// The kind method checks that $$songs and $$listeners both belong to a microbatch topology named "count". It does
// nothing if an earlier check has failed.
func (r *radio) kind() {
	songs, listeners := r.t.Batched(Plays, "$$songs"), r.t.Batched(Plays, "$$listeners")
	code, text := "", ""
	switch {
	case r.failed:
		return
	case !r.batched() && (songs || listeners):
		code, text = "renamed", "The microbatch topology must still be named count. A topology is identified by its name: "+
			"clients use the name to wait for the topology, and a module update uses the name to find the topology's PStates."
	case r.batched() && !(songs && listeners):
		code, text = "half-a-stream", "A stream topology still maintains one of the two counts. If a machine crashes after "+
			"the count is committed but before the record is acknowledged, the play is counted again."
	default:
		return
	}
	r.failed = true
	r.t.Check("the microbatch topology named count maintains both counts", func(k *grade.C) { k.Fail(code, "%s", text) })
}

// afterStop explains a count that is wrong only when a fault is injected. The argument is true if the count is too
// high.
func (r *radio) afterStop(more bool) {
	switch {
	case r.t.Reran() && more && !r.batched():
		r.t.Diagnose("still-a-stream", "A play was counted twice, because the topology named count is still a stream "+
			"topology.")
	case r.batched() && r.t.Retried():
		r.t.Diagnose("not-dropped", "%s", notDropped)
	case r.batched(), more && !r.t.Retried():
	case more:
		r.t.Diagnose("counted-again", "A play was counted twice after a fault interrupted it between two of its events. "+
			"The first event was already committed, and the retry started from the beginning. In a stream topology, no "+
			"statement order or retry mode keeps both counts exact.")
	default:
		retry := "The record was not retried."
		if r.t.Retried() {
			retry = "The record was retried, but the retry did not complete the count."
		}
		r.t.Diagnose("dropped", "A play is missing from a count after a fault interrupted it between two of its events. %s "+
			"A stream topology commits each event separately.", retry)
	}
}

// miscounted diagnoses a play count that is wrong although no fault was injected.
func (r *radio) miscounted(pstate, key string, got, want int) {
	if r.t.DiagnoseSign() {
		return
	}
	var ws []grade.Write // the writes to this key
	for _, w := range r.t.Writes(pstate) {
		if len(w.Path) > 0 && Equal(w.Path[0], key) {
			ws = append(ws, w)
		}
	}
	for _, w := range ws {
		if w.Task != grade.TaskOf(key, tasks) {
			r.strayed(pstate, key, w)
			return
		}
	}
	if len(ws) == 0 {
		r.t.Diagnose("not-counted", "No count for %q was written to %s.", key, pstate)
		return
	}
	if at, event := invokedInside(r.t, 0, r.loads); event > 0 {
		r.t.DiagnoseAt(at, event, "invoked-inside", "The count for %[2]q in %[3]s should be %[1]d, but it is %[4]d. "+
			"This Invoke runs more than once per microbatch, and emits all the plays each time. Invoke the microbatch "+
			"only once.",
			want, key, pstate, got)
		return
	}
	for _, w := range ws {
		before, _ := w.Old.(int64)
		after, _ := w.New.(int64)
		if got < want && before > 1 && after <= before {
			r.t.DiagnoseAt(w.At, w.Event, "replaced", "The count for %q was %d in %s, but your code overwrote that count with "+
				"%d when more plays arrived.", key, before, pstate,
				after)
			return
		}
		if got < want && w.Old != nil && after <= before || got == 1 {
			r.t.DiagnoseAt(w.At, w.Event, "not-added-up", "Expected %d plays of %q, but %s has %d. A write did not increase "+
				"the count.", want, key, pstate, got)
			return
		}
	}
	first, _ := ws[0].New.(int64)
	switch {
	case len(ws) == want && first != 1:
		r.t.DiagnoseAt(ws[0].At, ws[0].Event, "another-step", "After the first play of %q, its count in %s is %d instead "+
			"of 1. Each play must add 1: NilToVal(0), Term(ops.Inc).", key, pstate, first)
	case r.onceForEachPair():
		r.t.Diagnose("same-play-again", "Bob played Waterloo twice, but only one of those plays was counted. You cannot "+
			"detect a retry from a record's content, because two separate plays can be identical. A microbatch topology "+
			"already tracks which records it has processed.")
	}
}

// onceForEachPair reports whether each song's count equals its number of distinct listeners.
func (r *radio) onceForEachPair() bool {
	pairs := map[Play]bool{}
	want := map[string]int{}
	for _, p := range plays {
		if !pairs[p] {
			want[p.Song]++
		}
		pairs[p] = true
	}
	for _, song := range slices.Sorted(maps.Keys(want)) {
		n := want[song]
		got, err := r.c.PState("Plays", "$$songs").SelectOne(r.t.Context(), Key(song))
		if err != nil || !Equal(got, n) {
			return false
		}
	}
	return true
}

// strayed diagnoses the write w, which stored a count on the wrong task.
func (r *radio) strayed(pstate, key string, w grade.Write) {
	var invoke grade.Bind
	for _, b := range r.t.Binds() {
		if invoke.Event == 0 && b.Names[0][:1] == "*" {
			invoke = b
		}
	}
	for _, h := range r.t.Hops() {
		if h.Event < invoke.Event && h.At != invoke.At {
			r.t.DiagnoseAt(h.At, h.Event, "hop-before-invoke", "Your code counts the key %q on task %d, but clients read the "+
				"count from another task. The partitioner before Invoke has no effect, because Invoke always emits each record "+
				"on the task that stores the record.", key, w.Task)
			return
		}
	}
	hop, _ := r.t.HopTo(w)
	if pstate == "$$listeners" && slices.ContainsFunc(plays, func(p Play) bool { return Equal(hop.Key, p.Song) }) {
		r.t.DiagnoseAt(w.At, w.Event, "listener-elsewhere", "Your code counts the listener %q on task %d, which is the "+
			"song's task. But clients read this count from the listener's task.", key, w.Task)
		return
	}
	if hop.Event > 0 && !strings.HasPrefix(hop.Why, "records of") {
		r.t.DiagnoseAt(w.At, w.Event, "on-another-task", "Your code counts the key %q on task %d, after %s. But clients "+
			"read this count from task %d, the task for the key.", key, w.Task, hop.Why, grade.TaskOf(key, tasks))
		return
	}
	r.t.DiagnoseAt(w.At, w.Event, "where-they-landed", "Your code counts the key %q on task %d, where the record was "+
		"appended. But clients read each count from the task for its key. A microbatch topology needs partitioners just "+
		"as a stream topology does, so keep both partitioners.",
		key, w.Task)
}

// The "refused" method explains to the learner why the module failed to launch.
func (r *radio) refused(err error) {
	switch {
	case grade.HasCode(err, "bad-microbatch-binding"):
		r.t.Diagnose("bound-to-a-record", "A microbatch source runs once per microbatch, so it binds the whole set of "+
			`records instead of one play.`)
	case grade.HasCode(err, "too-many-outputs", "%plays"):
		r.t.Diagnose("two-outs", "Invoke emits one value per play, but Out lists two variables.")
	case grade.HasCode(err, "ack-outside-stream"):
		r.t.Diagnose("answers-nobody", "A microbatch topology cannot use AckReturn. The append returns as soon as the "+
			"record is stored, and the microbatch runs later, so no client is waiting for a response.")
	case grade.HasCode(err, "read-only"):
		r.t.Diagnose("both-write", "The module has both the old stream topology and the new microbatch topology. Only the "+
			"topology that declares a PState can write to it.")
	case grade.HasCode(err, "unbound", "*song"):
		r.t.Diagnose("not-invoked", "*song is not bound. A microbatch source runs once per microbatch, and the variable "+
			`%%plays represents all records in that microbatch.`)
	}
}

// manyPlays appends many plays and checks the counts. Songs and listeners deliberately have the same names, to detect a
// module that mixes up the two.
func manyPlays(t *grade.T) {
	c, pick, names := launch(t).c, picker(t), append([]string{""}, lookalikes...)
	songs, listeners := map[string]int{}, map[string]int{}
	for round := range 2 {
		t.Together(c, Plays, func() {
			for i := range len(names) + round*plenty {
				p := Play{"ann", "ann"}
				if i < len(names) {
					p = Play{names[i], names[(i+round*pick(3))%len(names)]}
				}
				if offer(t, c.Depot("Plays", "*plays"), p) {
					songs[p.Song]++
					listeners[p.Listener]++
				}
			}
		})
		t.Settle()
	}
	m := comparison{t, "many plays are counted", "Over 100 plays were appended, with similar and empty names."}
	for _, name := range slices.Sorted(maps.Keys(songs)) {
		m.stored(c.PState("Plays", "$$songs"), "$$songs", name, songs[name])
	}
	for _, name := range slices.Sorted(maps.Keys(listeners)) {
		m.stored(c.PState("Plays", "$$listeners"), "$$listeners", name, listeners[name])
	}
}

var remedies = []grade.Advice{
	{Code: "still-a-stream", Text: "Create a microbatch topology with topologies.Microbatch."},
	{Code: "stays-in-go", InMemory: true, Text: "Go variables are also not rolled back when a microbatch fails. Keep " +
		"counts only in PStates."},
	{Code: "half-a-stream", Text: "Move both counts into the microbatch topology."},
	{Code: "counted-again", Text: "Use a microbatch topology instead: a failed microbatch is rolled back completely " +
		"before it is retried."},
	{Code: "dropped", Text: "Use a microbatch topology instead: a failed microbatch is rolled back completely and " +
		"then retried."},
	{Code: "invoked-inside", Text: `Use a single Invoke: Out(Keys("*song", "*listener")) binds both variables.`},
	{Code: "replaced", Text: "Add new plays to the existing count: NilToVal(0), Term(ops.Plus, ...)."},
	{Code: "not-added-up", Text: "Read and increment it in one event: NilToVal(0), Term(ops.Inc)."},
	{Code: "hop-before-invoke", Text: "Put the per-play statements, including the partitioner, after Invoke."},
	{Code: "listener-elsewhere", Text: `Hop to the listener's task with HashPartition("*listener").`},
	{Code: "bound-to-a-record", Text: `Use a variable whose name starts with a percent sign, such as "%plays". ` +
		`Invoke("%plays") then emits each play.`},
	{Code: "two-outs", Text: `Destructure the play with Keys: Out(Keys("*song", "*listener")).`},
	{Code: "both-write", Text: "Remove the stream topology, and declare the PStates in the microbatch topology."},
	{Code: "not-invoked", Text: `Use Invoke("%plays").Out(Keys("*song", "*listener")) to emit and destructure each ` +
		"play."},
}
