//go:build exercise

package main

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const tasks = 4

func Grade(t *grade.T) {
	cuts = 0
	r := launch(t)
	r.play(0, plays...)
	r.kind()
	if !r.failed {
		r.play(0, plays[2:]...) // another microbatch adds to what the first one has counted
	}
	if !r.failed {
		r = launch(t)
		r.anew = true
		r.play(0, plays[0])
	}
	// One play, and a machine that stops before another one of its events each time: in a stream topology there are
	// three. Then many at once.
	for stop := 1; stop <= 8 && !r.failed; stop++ {
		r = launch(t)
		r.play(stop, plays[(stop+int(t.Seed()))%len(plays)])
	}
	for stop := 5; stop <= 20 && !r.failed; stop += 5 {
		r = launch(t)
		r.play(stop, plays...)
	}
	if r.failed {
		return
	}
	batched := r.batched()
	t.Check("it is a microbatch topology", func(k *grade.C) {
		if !batched {
			k.Fail("still-a-stream", "Every count is exact here. But count is a stream topology still, and what that does to "+
				"a record is exact only where it is a single event: so one task has to do all the work. A microbatch topology is "+
				"exact over all tasks. topologies.Microbatch makes one.")
		}
	})
	if batched {
		ask(t)
	}
}

// ask asks a question when all else is right.
func ask(t *grade.T) {
	t.Check("you know what is exact", func(k *grade.C) {
		k.Choose("Mails", Mails, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "Both counts are exact. One question is left: Mails is not set yet."},
			{Name: "Once", Text: Once, Code: "mail-once",
				Why: "What is exact are the PStates of the topology: what a failed attempt has written there is dropped. " +
					"An e-mail that has left cannot be dropped."},
			{Name: "OnceOrMore", Text: OnceOrMore},
			{Name: "Never", Text: Never, Code: "mail-never",
				Why: "What the failed attempt has written to PStates is gone. But the e-mail had left by then, or leaves " +
					"with the attempt that succeeds."},
		})
	})
}

// plays has one that comes twice. Its song and its listener have another play, too: who leaves out the second of the
// two counts 2, and who writes 1 each time has 1.
var plays = []Play{
	{"Waterloo", "bob"}, {"Yesterday", "alice"}, {"Waterloo", "carol"}, {"Waterloo", "bob"}, {"Hallelujah", "dave"},
	{"Yesterday", "bob"},
}

// radio is a cluster, and what has been played on it.
type radio struct {
	t      *grade.T
	c      *Cluster
	want   map[string]map[string]int // by PState and key
	all    int
	loads  int // how often plays came
	failed bool
	anew   bool // the first cluster was right
	// late are the PStates that had not counted a play when its append returned, as those of microbatches.
	late map[string]bool
}

func launch(t *grade.T) *radio {
	r := &radio{
		t: t, c: t.Cluster(), want: map[string]map[string]int{"$$songs": {}, "$$listeners": {}}, late: map[string]bool{},
	}
	err := r.c.Launch(t.Context(), Plays, Launch{Tasks: tasks, Threads: 2})
	if err != nil {
		r.refused(err)
	}
	t.NoError("the module launches", err)
	return r
}

// batched reports whether count is a microbatch topology.
func (r *radio) batched() bool {
	_, err := r.c.MicrobatchInfo(r.t.Context(), "Plays", "count")
	return err == nil
}

// play lets songs be heard, while a machine stops before an event, if stop is not 0; waits until all is counted, and
// looks.
func (r *radio) play(stop int, ps ...Play) {
	ctx := r.t.Context()
	var err error
	deliver := func() {
		if r.batched() { // so that all of them are in one microbatch
			err = r.c.PauseMicrobatch(ctx, "Plays", "count")
		}
		for _, p := range ps {
			r.want["$$songs"][p.Song]++
			r.want["$$listeners"][p.Listener]++
			r.all++
			_, e := r.c.Depot("Plays", "*plays").Append(ctx, p)
			err = errors.Join(err, e)
			for _, pstate := range slices.Sorted(maps.Keys(r.want)) {
				r.late[pstate] = r.late[pstate] || len(r.t.Writes(pstate)) < r.all
			}
		}
		if r.batched() {
			err = errors.Join(err, r.c.ResumeMicrobatch(ctx, "Plays", "count"),
				r.c.WaitForMicrobatch(ctx, "Plays", "count", r.all))
		}
	}
	stopped := false
	r.loads++
	if stop == 0 {
		deliver()
	} else {
		stopped = r.t.Interrupted(stop, deliver)
	}
	if !stopped {
		r.t.NoError("plays are counted", err)
	}
	r.t.Pass(time.Second)
	r.look(stopped)
}

// look holds all counts against what was played.
func (r *radio) look(stopped bool) {
	name, when := "every play counts once", "After %d plays"
	if stopped {
		name, when = name+", when a machine stops", when+", and a machine that stopped between two events"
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
			case r.anew:
				r.t.Diagnose("stays-in-go", "This is a new cluster, on which only %q was played, once. On the one before it every "+
					"count was right, and here it is %v. PStates begin anew with a cluster; a variable of Go goes on, and it does "+
					"so when a microbatch fails, too. What is counted belongs into PStates alone.", plays[0].Song, got)
			default:
				r.miscounted(pstate, key, int(n), want)
			}
			r.t.Check(name, func(k *grade.C) {
				k.Equal(got, want, when+", %q has another number in %s than there were plays of it.", r.all, key, pstate)
			})
			return
		}
	}
	r.t.Check(name, func(*grade.C) {})
}

// kind recognises topologies of another kind or name than is wanted, when all counts are right.
func (r *radio) kind() {
	late := r.late["$$songs"] || r.late["$$listeners"]
	code, text := "", ""
	switch {
	case r.failed:
		return
	case !r.batched() && late:
		code, text = "renamed", "There is a microbatch topology, and it is not called count any more. A topology is known "+
			"by its name: who waits for it asks for it, and after an update its PStates are found by it."
	case r.batched() && !(r.late["$$songs"] && r.late["$$listeners"]):
		code, text = "half-a-stream", "One of the two counts is made by a stream topology still. When a machine stops after "+
			"the count, and before anybody has heard of it, the play is counted again. Both counts belong into the microbatch "+
			"topology."
	default:
		return
	}
	r.failed = true
	r.t.Check("count is a microbatch topology, and has both counts", func(k *grade.C) { k.Fail(code, "%s", text) })
}

// afterStop says why a count is wrong that is right when nothing fails.
func (r *radio) afterStop(more bool) {
	switch {
	case r.batched():
		r.t.Diagnose("not-dropped", "%s", notDropped)
	case more:
		r.t.Diagnose("counted-again", "A machine stopped between two events of a play. What the first one had counted was "+
			"committed by then; the play was tried again from its beginning, and counted again. In a stream topology that can "+
			"always happen, whatever the order and the way of trying again. A microbatch that fails leaves nothing behind: it "+
			"is tried again from the state before it.")
	default:
		r.t.Diagnose("dropped", "A machine stopped between two events of a play, and the play is missing in a count. Either "+
			"it was not tried again, as with NoRetry; or what the first attempt had left behind kept the second one from "+
			"counting. In a stream topology each event is committed by itself. A microbatch that fails leaves nothing behind, "+
			"and is tried again.")
	}
}

// miscounted says why a count is wrong although nothing has failed: that is seen on the first cluster.
func (r *radio) miscounted(pstate, key string, got, want int) {
	if r.t.DiagnoseSign() {
		return
	}
	var ws []grade.Write // of the key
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
		r.t.Diagnose("not-counted", "Nothing counts %q in %s.", key, pstate)
		return
	}
	if at, event := invokedInside(r.t, 0, r.loads); event > 0 {
		r.t.DiagnoseAt(at, event, "invoked-inside", "There were %d plays of %q, and %s has %d. What follows Invoke runs for "+
			"each play; a second Invoke below it goes through all plays again, for each of them. One Invoke is enough: its "+
			"Out(Keys(\"*song\", \"*listener\")) binds both.", want, key, pstate, got)
		return
	}
	for _, w := range ws {
		before, _ := w.Old.(int64)
		after, _ := w.New.(int64)
		if got < want && before > 1 && after <= before {
			r.t.DiagnoseAt(w.At, w.Event, "replaced", "%q had %d plays in %s, and when more came, %d was written in their "+
				"place. What is new has to be added to what is there: NilToVal(0), Term(ops.Plus, ...).", key, before, pstate,
				after)
			return
		}
		if got < want && w.Old != nil && after <= before || got == 1 {
			r.t.DiagnoseAt(w.At, w.Event, "not-added-up", "There were %d plays of %q, and %s has %d: what comes later does not "+
				"add to what is there. NilToVal(0), Term(ops.Inc) at the end of the path does.", want, key, pstate, got)
			return
		}
	}
	first, _ := ws[0].New.(int64)
	switch {
	case len(ws) == want && first != 1:
		r.t.DiagnoseAt(ws[0].At, ws[0].Event, "another-step", "Before the first play of %q there is nothing in %s, and "+
			"after it there is %d. Each play is to count 1: NilToVal(0), Term(ops.Inc).", key, pstate, first)
	case r.onceForEachPair():
		r.t.Diagnose("same-play-again", "Bob has heard Waterloo twice, and one of the two plays is missing. You cannot tell "+
			"by its content whether a record has come again: two plays may be the same. A microbatch topology knows which "+
			"records it has counted.")
	}
}

// onceForEachPair reports whether the songs have as many plays as there are listeners who have heard them.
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

// strayed says why a count is on another task than clients ask.
func (r *radio) strayed(pstate, key string, w grade.Write) {
	var invoke grade.Bind
	for _, b := range r.t.Binds() {
		if invoke.Event == 0 && b.Names[0][:1] == "*" {
			invoke = b
		}
	}
	for _, h := range r.t.Hops() {
		if h.Event < invoke.Event && h.At != invoke.At {
			r.t.DiagnoseAt(h.At, h.Event, "hop-before-invoke", "%q is counted on task %d, and clients ask another one. There "+
				"is a partitioner, above Invoke. But Invoke goes on where each record is, wherever it was called: what is to "+
				"happen to a play stands below.", key, w.Task)
			return
		}
	}
	if pstate == "$$listeners" {
		r.t.DiagnoseAt(w.At, w.Event, "listener-elsewhere", "%q is counted on task %d, to which the song hashes. Clients "+
			"ask the task of the listener: HashPartition(\"*listener\") goes there.", key, w.Task)
		return
	}
	r.t.DiagnoseAt(w.At, w.Event, "where-they-landed", "%q is counted on task %d, where a play of it landed, and clients "+
		"ask the task that it hashes to. In a microbatch topology, too, each count is made on the task of its key: the two "+
		"partitioners stay.",
		key, w.Task)
}

// refused says why the module is refused.
func (r *radio) refused(err error) {
	text := err.Error()
	switch {
	case strings.Contains(text, "a microbatch is not one record"):
		r.t.Diagnose("bound-to-a-record", "The source of a microbatch topology does not run for each play, but once for all "+
			"that have come: what it is bound to is no play, but a way to go through them. Its name begins with %%: "+
			"\"%%plays\". Invoke(\"%%plays\") then goes on once for each play.")
	case strings.Contains(text, "emits one record at a time"):
		r.t.Diagnose("two-outs", "Invoke emits a play, which is one value, and here are two names for it. Keys takes it "+
			"apart: Out(Keys(\"*song\", \"*listener\")).")
	case strings.Contains(text, "AckReturn answers"):
		r.t.Diagnose("answers-nobody", "AckReturn answers whoever appended a record. But a microbatch runs later, for many "+
			"records at once, and nobody waits for it: an append returns as soon as the record is stored.")
	case strings.Contains(text, "only the topology that declares"):
		r.t.Diagnose("both-write", "The stream topology is still there, beside the new one. A PState has one topology that "+
			"writes it: the microbatch topology takes the place of the other one, and declares the PStates itself.")
	case strings.Contains(text, "*song is not bound"):
		r.t.Diagnose("not-invoked", "*song is not bound: the source of a microbatch topology runs once for all plays, and "+
			"%%plays stands for all of them. Invoke(\"%%plays\").Out(Keys(\"*song\", \"*listener\")) goes on once for each, "+
			"and takes it apart.")
	}
}
