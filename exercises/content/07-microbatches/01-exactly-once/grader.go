//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"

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
				r.t.NoError("plays can be appended", err)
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
				r.afterStop(pstate, key, int(n) > want)
			case r.repeated:
				r.t.Diagnose("stays-in-go", "After one play on a new cluster, %s[%q] is %v. The counts were correct on an "+
					"earlier cluster.", pstate, key, Value(got))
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
		code, text = "half-a-stream", "A stream topology still maintains a count. If a machine crashes after the count "+
			"is committed but before the record is acknowledged, the play can be counted again."
	default:
		return
	}
	r.failed = true
	r.t.Check("the microbatch topology named count maintains both counts", func(k *grade.C) { k.Fail(code, "%s", text) })
}

// afterStop explains a count that is wrong when a fault is injected. "more" is true if the count is too high.
func (r *radio) afterStop(pstate, key string, more bool) {
	switch {
	case r.t.Reran() && more && !r.batched():
		r.t.Diagnose("still-a-stream", "A play was counted twice, because the topology named count is still a stream "+
			"topology.")
	case r.batched() && r.t.Retried():
		r.t.Diagnose("not-dropped", "%s", notDropped)
	case r.batched(), more && !r.t.Retried():
	case more:
		r.t.Diagnose("counted-again", "%s[%q] is too high after a play was retried. A stream topology retries from the "+
			"beginning, and does not roll back the events that it has committed.", pstate, key)
	default:
		r.t.Diagnose("dropped", "%s[%q] is too low after a fault. A stream topology commits each event separately.",
			pstate, key)
	}
}

// miscounted diagnoses a play count that is wrong although no fault was injected.
func (r *radio) miscounted(pstate, key string, got, want int) {
	if r.t.DiagnoseSign() || diagnoseWrongTask(r.t, pstate, key, 0, func(h grade.Hop) string {
		return r.strayed(pstate, h)
	}) {
		return
	}
	if got > want && diagnoseNestedInvoke(r.t, 0, r.loads) {
		return
	}
	ws := writesToKey(r.t, pstate, key, 0)
	for _, w := range ws {
		before, _ := w.Old.(int64)
		after, _ := w.New.(int64)
		if got < want && before > 1 && after < before {
			r.t.DiagnoseAt(w.At, w.Event, "replaced", "A write lowered %s[%q] from %d to %d. New plays must add to the "+
				"count.", pstate, key, before, after)
			return
		}
	}
	fact := fmt.Sprintf("%s[%q] must be the number of plays, which is %d.", pstate, key, want)
	switch {
	case len(ws) == 0:
		r.t.Diagnose("not-counted", "No count for %q was written to %s.", key, pstate)
	case got == 1:
		r.t.Diagnose("not-added-up", "%s", fact)
	case len(ws) == want && !Equal(ws[0].New, 1):
		r.t.Diagnose("another-step", "%s The first write set it to %v.", fact, Value(ws[0].New))
	case key == "Waterloo" && got == 2:
		r.t.Diagnose("same-play-again", "%s", fact)
	}
}

// strayed returns the code for a count that was written on the wrong task, after the given hop.
func (r *radio) strayed(pstate string, hop grade.Hop) string {
	bySong := slices.ContainsFunc(plays, func(p Play) bool { return Equal(hop.Key, p.Song) })
	switch {
	case pstate == "$$listeners" && bySong:
		return "listener-elsewhere"
	case isInvokeHop(hop) && hopsBeforeInvoke(r.t, 0):
		return "hop-before-invoke"
	case isInvokeHop(hop) || hop.Event == 0:
		return "where-they-landed"
	}
	return "on-another-task"
}

// The "refused" method explains to the learner why the module failed to launch.
func (r *radio) refused(err error) {
	switch {
	case grade.HasCode(err, "bad-microbatch-binding"):
		r.t.Diagnose("bound-to-a-record", "A microbatch source runs once per microbatch, so it binds the whole set of "+
			`records instead of one play.`)
	case grade.HasCode(err, "too-many-outputs", "%plays"):
		r.t.Diagnose("two-outs", "Invoke emits one value per play, but Out lists more than one variable.")
	case grade.HasCode(err, "ack-outside-stream"):
		r.t.Diagnose("answers-nobody", "A microbatch topology cannot use AckReturn. The append returns as soon as the "+
			"record is stored, and the microbatch runs later, so no client is waiting for a response.")
	case grade.HasCode(err, "read-only"):
		r.t.Diagnose("both-write", "Only the topology that declares a PState can write to it.")
	case grade.HasCode(err, "unbound", "*song"):
		r.t.Diagnose("not-invoked", "%v", err)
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
	{Code: "stays-in-go", InMemory: true, Text: "A new cluster starts with empty PStates, but Go variables keep their " +
		"values."},
	{Code: "half-a-stream", Text: "Move both counts into the microbatch topology."},
	{Code: "counted-again", Text: "Use a microbatch topology instead: a failed microbatch is rolled back completely " +
		"before it is retried."},
	{Code: "dropped", Text: "Use a microbatch topology instead: a failed microbatch is rolled back completely and " +
		"then retried."},
	{Code: "hop-before-invoke", Text: "Invoke emits each play on the task that stores it, so a partitioner must come " +
		"between Invoke and the write."},
	{Code: "listener-elsewhere", Text: "The write runs on the song's task. Hop to the listener's task before it."},
	{Code: "bound-to-a-record", Text: `Use a variable whose name starts with a percent sign, such as "%plays". ` +
		`Invoke("%plays") then emits each play.`},
	{Code: "two-outs", Text: `Destructure the play with Keys: Out(Keys("*song", "*listener")).`},
	{Code: "both-write", Text: "Declare and write both PStates in the microbatch topology."},
	{Code: "not-invoked", Text: "A microbatch source binds the whole microbatch. Invoke emits each play, and its Out " +
		"binds the variables."},
	{Code: "where-they-landed", Text: "Hop to the key's task before the write."},
}
