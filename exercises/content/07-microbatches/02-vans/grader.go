//go:build exercise

package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	d := launch(t)
	for _, load := range [][]string{{"shoes", "books", "lamp", "hats"}, {"piano"}, {"tea", "cups", "pots"}} {
		if d.send(0, load); d.failed {
			return
		}
	}
	d.slow = true
	if d.send(0, []string{"chairs", "table", "carpet", "stool", "mirror"}); d.failed {
		return
	}
	for stop := 2; stop <= 14 && !d.failed; stop += 4 {
		d = launch(t)
		d.send(0, []string{"shoes"})
		d.send(stop, []string{"tea", "cups", "pots"})
	}
	if !d.failed && t.Spread(tasks, "$$parcels") && t.Shares(tasks, "$$parcels") && t.Separately(manyParcels) {
		ask(t, d.leavesEmpty())
	}
}

// leavesEmpty reports whether the learner's module records vans that leave without parcels. It lets ten minutes pass
// with no parcels, and checks whether $$vans has grown.
func (o *office) leavesEmpty() bool {
	vans := func() int {
		all, _ := o.t.Partitions("Parcels", "$$vans")[0].(map[any]any)
		return len(all)
	}
	before := vans()
	o.t.Pass(10 * time.Minute)
	return vans() > before
}

// ask grades the multiple-choice question about what happens when no parcels arrive. leavesEmpty means that the
// learner's module records empty vans, so the answer NoVan is rejected.
func ask(t *grade.T, leavesEmpty bool) {
	noVan := grade.Choice{Name: "NoVan", Text: NoVan}
	if leavesEmpty {
		noVan.Code = "no-empty-van"
		noVan.Why = "If no record arrives for a minute, the topology runs an empty microbatch. The statements before " +
			"Invoke still run. In your module, those statements create an entry for a van."
	}
	t.Check("the answer to WithoutParcels is correct", func(k *grade.C) {
		k.Choose("WithoutParcels", WithoutParcels, []grade.Choice{
			{Name: "NotAnswered", Text: NotAnswered, Code: "unanswered",
				Why: "The vans and parcels are correct. Now answer the question by setting WithoutParcels."},
			noVan,
			{Name: "EmptyVans", Text: EmptyVans},
			{Name: "Fails", Text: Fails, Code: "empty-van-fails",
				Why: "An empty microbatch is not an error. The statements before Invoke run as usual, and Invoke emits nothing."},
		})
	})
}

// An office is the state of one test of the Parcels module. The parcels of one microbatch are called a load. Each load
// leaves in one van.
type office struct {
	t *grade.T
	c *Cluster
	// begun marks the start of the current microbatch in the journal. It is the event ID of the preceding hop.
	begun  int64
	van    int64 // the number of the van that is being loaded
	slow   bool  // whether the simulator delays hops by several seconds
	again  bool  // the current microbatch is being retried after a crash
	failed bool

	launched int64 // the launch time, in milliseconds
}

func launch(t *grade.T) *office {
	o := &office{t: t, c: t.Cluster()}
	o.launched = NowMillis()
	err := o.c.Launch(t.Context(), Parcels, Launch{Tasks: tasks, Threads: 2})
	if grade.HasCode(err, "unbound", "*id") {
		t.Diagnose("above-invoke", "*id is not bound before Invoke. The statements before Invoke run once per van and have "+
			"no access to the parcels.")
	}
	t.NoError("the module launches", err)
	return o
}

// send appends the given parcels, and makes one microbatch process them all. If the stop argument is positive, send
// injects a crash. For example, 3 means a crash before the third event.
func (o *office) send(stop int, load []string) {
	ctx := o.t.Context()
	// Advance the clock, so that each van leaves at a different time, and none leaves at the time of the launch.
	o.t.Pass(time.Second)
	o.t.NoError("the topology can be paused", o.c.PauseMicrobatch(ctx, "Parcels", "vans"))
	info, err := o.c.MicrobatchInfo(ctx, "Parcels", "vans")
	o.t.NoError("the topology can be paused", err)
	for _, id := range load {
		_, err := o.c.Depot("Parcels", "*parcels").Append(ctx, Parcel{id, "Bergen"})
		o.t.NoError("parcels can be appended", err)
	}
	if hops := o.t.Hops(); len(hops) > 0 {
		o.begun = hops[len(hops)-1].Event
	}
	// Compute the topology's record count after this load. The grader cannot just count its own appends, because a
	// topology that reads the depot with two sources counts each record twice.
	processed := int(info.Records) + len(load)
	o.van = info.ID + 1
	leave := func() {
		err = errors.Join(o.c.ResumeMicrobatch(ctx, "Parcels", "vans"),
			o.c.WaitForMicrobatch(ctx, "Parcels", "vans", processed))
	}
	what := fmt.Sprintf("Microbatch %[2]d processed a load of size %[1]d", len(load), info.ID+1)
	from := NowMillis()
	if o.slow {
		o.t.Slow(10 * time.Second)
	}
	if stop == 0 {
		leave()
	} else if o.again = o.t.Interrupted(stop, leave); o.again {
		what += " (on a retry after a crash)"
	}
	o.t.Slow(0)
	if err != nil {
		o.fails(err)
	}
	o.t.NoError("the microbatch completes", err)
	o.look(what, load, info.ID+1, from, NowMillis())
}

// look checks that $$parcels and $$vans assign every parcel in load to the given van. The van's departure time must be
// in the range [from, to].
func (o *office) look(what string, load []string, van, from, to int64) {
	for _, id := range load {
		got, err := o.c.PState("Parcels", "$$parcels").SelectOne(o.t.Context(), Key(id))
		o.t.NoError("$$parcels can be read", err)
		if Equal(got, van) {
			continue
		}
		o.failed = true
		o.lost(id, got, van)
		o.t.Check("each parcel is assigned to its van", func(k *grade.C) {
			if got == nil {
				k.Equal(got, van, "%s, but $$parcels has no van for %q.", what, id)
			}
			k.Equal(got, van, "%s, but $$parcels has the wrong van for %q.", what, id)
		})
		return
	}
	o.t.Check("each parcel is assigned to its van", func(*grade.C) {})

	left, err := o.c.PState("Parcels", "$$vans").SelectOne(o.t.Context(), Key(van, "leftAtMillis"))
	o.t.NoError("$$vans can be read", err)
	parcels, err := o.c.PState("Parcels", "$$vans").SelectOne(o.t.Context(), Key(van, "parcels"))
	o.t.NoError("$$vans can be read", err)
	made, counted := o.writes(van)
	if left == nil || !Equal(parcels, len(load)) {
		o.failed = true
		o.miscounted(left, parcels, len(load), made, counted)
	}
	o.t.Check("each van has the correct parcel count", func(k *grade.C) {
		k.Equal(parcels, len(load), "%s, but $$vans has a different parcel count for that van.", what)
	})
	o.t.Check("each van has a departure time", func(k *grade.C) {
		k.True(left != nil, "%s, but $$vans has no departure time for that van.", what)
		if at, _ := left.(int64); left != nil && (at < from || at > to) {
			o.failed = true
			o.anotherTime(k, at, from, made)
		} else if w := o.laterTime(append(made, counted...)); w.Event > 0 && !o.again {
			o.failed = true
			k.FailAt(w.At, w.Event, "time-for-each-parcel", `Your code writes "leftAtMillis" once per parcel, so its value `+
				"keeps changing until the last parcel is counted. A van leaves only once, so put the statement that writes its "+
				"departure time before Invoke.")
		}
	})
}

// anotherTime tells the learner why the stored departure time (at) differs from the van's real departure time (now).
func (o *office) anotherTime(k *grade.C, at, now int64, made []grade.Write) {
	place, event := "", int64(0)
	if len(made) > 0 {
		place, event = made[0].At, made[0].Event
	}
	if at != o.launched {
		k.FailAt(place, event, "no-time", `"leftAtMillis" is %d, but the van left at %d (milliseconds since 1970).`,
			at, now)
		return
	}
	k.FailAt(place, event, "time-of-definition", `"leftAtMillis" is %d, the time of the launch, but the van left at `+
		"%d. A plain Go call, such as NowMillis() without the ops. prefix, runs only once, when the module is defined.",
		at, now)
}

// laterTime detects a module that changes a van's departure time more than once. It returns the write that made the
// second change, or the zero Write if there is none.
func (o *office) laterTime(ws []grade.Write) grade.Write {
	changed := false
	for _, w := range ws {
		if old := grade.Field(w.Old, "leftAtMillis"); old != nil && !Equal(old, grade.Field(w.New, "leftAtMillis")) {
			if changed {
				return w
			}
			changed = true
		}
	}
	return grade.Write{}
}

// writes returns the writes to a van's entry in $$vans. The first result has the writes that only create the entry,
// with a parcel count of nil or 0. The second has the writes that count parcels.
func (o *office) writes(van int64) (made, counted []grade.Write) {
	for _, w := range o.t.Writes("$$vans") {
		switch {
		case w.Event < o.begun || !Equal(w.Path[0], van):
		case grade.Field(w.New, "parcels") == nil, Equal(grade.Field(w.New, "parcels"), 0):
			made = append(made, w)
		default:
			counted = append(counted, w)
		}
	}
	return made, counted
}

func (o *office) lost(id string, got any, van int64) {
	if o.t.DiagnoseSign() {
		return
	}
	for _, w := range o.t.Writes("$$parcels") {
		if w.Event < o.begun || !Equal(w.Path[0], id) {
			continue
		}
		home := grade.TaskOf(id, tasks)
		rs := o.t.Records("*parcels")
		hop, _ := o.t.HopTo(w)
		switch {
		case w.Task == home:
			o.t.DiagnoseAt(w.At, w.Event, "own-number", "The van's number is %v, but it must be the microbatch ID, %d.",
				got, van)
		case rs[len(rs)-1].Why == "Random" && strings.HasPrefix(hop.Why, "records of"):
			o.t.DiagnoseAt(w.At, w.Event, "parcel-where-it-landed", "Your code writes the $$parcels entry for parcel %q on "+
				"task %d, but clients read it from task %d, the task for that parcel's ID.",
				id, w.Task, home)
		case hop.Why != "GlobalPartition":
			o.t.DiagnoseAt(w.At, w.Event, "parcel-elsewhere", "Your code writes the $$parcels entry for parcel %q on task %d, "+
				"but clients read it from task %d, the task for that parcel's ID.", id, w.Task, home)
		default:
			o.t.DiagnoseAt(w.At, w.Event, "parcel-on-task-0", "Your code writes the $$parcels entry for parcel %q on task %d, "+
				"but clients read it from task %d, the task for that parcel's ID.", id, w.Task, home)
		}
		return
	}
}

func (o *office) miscounted(left, parcels any, want int, made, counted []grade.Write) {
	n, _ := parcels.(int64)
	all, _ := o.t.Partitions("Parcels", "$$vans")[0].(map[any]any)
	if left == nil && parcels == nil && len(made) > 0 && all[o.van] != nil {
		o.t.DiagnoseAt(made[0].At, made[0].Event, "not-global", "$$vans is no longer Global. The van's entry is written on "+
			"task 0, because the statements before Invoke run there. But clients now read the entry from the task for the "+
			"van's number.")
		return
	}
	if o.again {
		o.t.Diagnose("not-dropped", "%s", notDropped)
		return
	}
	inside, event := invokedInside(o.t, o.begun, 1)
	switch {
	case left == nil:
		o.t.Diagnose("no-van", "The van has no departure time.")
	case len(made) > 1 && made[1].At == made[0].At && o.invoked(made[1]):
		o.t.DiagnoseAt(made[1].At, made[1].Event, "van-for-each-parcel", "The van's entry was created %d times, and its "+
			"parcel count was reset each time. The statement that creates the entry runs once per parcel, because it comes "+
			"after Invoke.", len(made))
	case int(n) > want && len(counted) == want:
		o.t.DiagnoseAt(counted[0].At, counted[0].Event, "another-step", `After the van's first parcel, "parcels" is %v `+
			"instead of 1. Each parcel in this van must add 1: NilToVal(0), Term(ops.Inc).",
			grade.Field(counted[0].New, "parcels"))
	case int(n) > want && event > 0:
		o.t.DiagnoseAt(inside, event, "invoked-inside", "%d parcels were counted a total of %d times. This Invoke runs "+
			"more than once per microbatch, and emits all the parcels each time.",
			want, len(counted))
	case len(counted) == 0:
		o.t.Diagnose("not-counted", "$$vans has no parcel count for this van; expected %d. The count is maintained by the "+
			`statement that uses Key("*van", "parcels").`, want)
	case o.invoked(counted[0]) && n > 1:
		o.t.DiagnoseAt(counted[0].At, counted[0].Event, "some-only", `The van has %d parcels, but "parcels" is %d. The `+
			"count must increase by 1 for every parcel that Invoke emits.", want, n)
	case o.invoked(counted[0]):
		o.t.DiagnoseAt(counted[0].At, counted[0].Event, "not-added-up", `The van has %d parcels, but "parcels" is %d. Each `+
			"parcel must add 1 to the existing count: end the path with NilToVal(0), Term(ops.Inc).", want, n)
	case len(counted) == 1:
		o.t.DiagnoseAt(counted[0].At, counted[0].Event, "counts-vans", "The van has %d parcels, but only one was counted. "+
			"Your counting statement runs once per van instead of once per parcel, because it comes before Invoke.", want)
	}
}

// invoked reports whether the write w happened after the Invoke statement of the current microbatch.
func (o *office) invoked(w grade.Write) bool {
	for _, h := range o.t.Hops() {
		if h.Event > o.begun && h.Event < w.Event && strings.HasPrefix(h.Why, "records of") {
			return true
		}
	}
	return false
}

// The fails method diagnoses a microbatch that keeps failing.
func (o *office) fails(err error) {
	if !grade.HasCode(err, "global-partition") {
		return
	}
	invoked := false
	for _, h := range o.t.Hops() {
		switch {
		case h.Event <= o.begun:
		case strings.HasPrefix(h.Why, "records of"):
			invoked = true
		case !invoked:
			o.t.DiagnoseAt(h.At, h.Event, "invoke-goes-back", "$$vans is Global, so it must be written on task 0. The "+
				"partitioner before Invoke has no effect. The statements before Invoke already run on task 0, and Invoke then "+
				"emits each parcel on the task that stores the parcel's record.")
			return
		case h.Why == "HashPartition" && Equal(h.Key, o.van):
			o.t.DiagnoseAt(h.At, h.Event, "hashed-to-a-van", "$$vans is Global, so its only partition is on task 0, "+
				"regardless of the van's number.")
			return
		}
	}
	var te *TopologyError
	at := ""
	if errors.As(err, &te) {
		at = te.At
	}
	o.t.DiagnoseAt(at, 0, "not-on-task-0", "$$vans is Global and must be written on task 0, but this statement runs "+
		"on another task.")
}

// manyParcels sends one large batch of parcels and several small batches. It then checks every van and parcel.
func manyParcels(t *grade.T) {
	c := launch(t).c
	loads := [][]string{append([]string{""}, lookalikes...), nil, {"ANN"}, {"x", "y"}}
	for i := range plenty {
		loads[1] = append(loads[1], fmt.Sprint("parcel ", i))
	}
	var vans []int64
	for _, load := range loads {
		t.Together(c, Parcels, func() {
			info, err := c.MicrobatchInfo(t.Context(), "Parcels", "vans")
			t.NoError("the topology can be paused", err)
			vans = append(vans, info.ID+1)
			for i, id := range load {
				feed(t, c.Depot("Parcels", "*parcels"), Parcel{id, []string{"Bergen", ""}[i%2]})
			}
			t.Pass(25 * time.Hour)
		})
		t.Settle()
	}
	m := comparison{t, "earlier vans and parcels are kept", "Four vans left on four days, one with over 100 parcels."}
	for i, load := range loads {
		got, err := c.PState("Parcels", "$$vans").SelectOne(t.Context(), Key(vans[i], "parcels"))
		t.NoError("$$vans can be read", err)
		m.equal(got, len(load), "$$vans has the wrong parcel count for van %d.", vans[i])
		for _, id := range load {
			m.stored(c.PState("Parcels", "$$parcels"), "$$parcels", id, vans[i])
		}
	}
}

var remedies = []grade.Advice{
	{Code: "above-invoke", Text: "Invoke emits each parcel and binds the parcel's ID, so put the per-parcel " +
		"statements after Invoke."},
	{Code: "no-time", Text: "Use ops.NowMillis()."},
	{Code: "time-of-definition", Text: "Use ops.NowMillis(), which returns the current time whenever the statement " +
		"runs."},
	{Code: "own-number", InMemory: true, Text: "Use ops.CurrentMicrobatchID, which returns the same ID for the same " +
		"parcels, even after a retry or a restart. A counter in a Go variable does not."},
	{Code: "parcel-where-it-landed", Text: "Invoke emits each parcel on the task that stores the parcel's record. If " +
		"the depot is partitioned with Random, the record can be stored on any task."},
	{Code: "parcel-on-task-0", Text: "Invoke emits each parcel on the parcel's task, and GlobalPartition then hops to " +
		"task 0. Put the write to $$parcels before GlobalPartition."},
	{Code: "not-global", Text: "Keep $$vans Global, so that its only partition is on task 0."},
	{Code: "no-van", Text: "Put the statement that creates the van's entry before Invoke, so that the statement runs " +
		"once per van."},
	{Code: "van-for-each-parcel", Text: "Move the statement before Invoke, so that it runs once per microbatch, on " +
		"task 0."},
	{Code: "invoked-inside", Text: "Use a single Invoke, and put both per-parcel statements after it."},
	{Code: "not-counted", Text: "Put that statement after GlobalPartition."},
	{Code: "hashed-to-a-van", Text: "Use GlobalPartition instead of HashPartition."},
	{Code: "not-on-task-0", Text: "If the statement should run once per van, move it before Invoke, where the code " +
		"runs on task 0. If it should run once per parcel, put GlobalPartition before it."},
}
