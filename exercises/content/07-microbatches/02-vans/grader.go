//go:build exercise

package main

import (
	"errors"
	"fmt"
	"slices"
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
		t.Diagnose("above-invoke", "%v", err)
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
	if !Equal(parcels, len(load)) {
		o.failed = true
		o.miscounted(left, parcels, len(load), made, counted)
	}
	o.t.Check("each van has the correct parcel count", func(k *grade.C) {
		k.Equal(parcels, len(load), "%s, but $$vans has a different parcel count for that van.", what)
	})
	if o.failed {
		return
	}
	o.t.Check("each van has a departure time", func(k *grade.C) {
		k.About("Parcels", "$$vans", 0, van, "leftAtMillis")
		if left == nil {
			o.failed = true
			k.Fail("no-van", "%s, but $$vans has no departure time for that van.", what)
		} else if at, _ := left.(int64); at < from || at > to {
			o.failed = true
			o.anotherTime(k, left, from)
		} else if w := o.laterTime(append(made, counted...)); w.Event > 0 && !o.again {
			o.failed = true
			k.FailAt(w.At, w.Event, "time-for-each-parcel", `"leftAtMillis" of van %d changed several times, but a van `+
				"leaves only once. The statements before Invoke run once per van.", van)
		}
	})
}

// anotherTime reports that the stored departure time (at) differs from the van's real departure time (now).
func (o *office) anotherTime(k *grade.C, at any, now int64) {
	if Equal(at, o.launched) {
		k.Fail("time-of-definition", `"leftAtMillis" is %v, the time of the launch, but the van left at %d.`, at, now)
	}
	k.Fail("no-time", `"leftAtMillis" is %v, but the van left at %d (milliseconds since 1970).`, Value(at), now)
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
	for _, w := range writesToKey(o.t, "$$vans", van, o.begun) {
		switch {
		case grade.Field(w.New, "parcels") == nil, Equal(grade.Field(w.New, "parcels"), 0):
			made = append(made, w)
		default:
			counted = append(counted, w)
		}
	}
	return made, counted
}

func (o *office) lost(id string, got any, van int64) {
	if o.t.DiagnoseSign() || diagnoseWrongTask(o.t, "$$parcels", id, o.begun, strayedParcel) {
		return
	}
	if got != nil {
		o.t.Diagnose("own-number", "$$parcels[%q] is %v, but it must be the microbatch ID, %d.", id, Value(got), van)
	}
}

// strayedParcel returns the code for a parcel that was written on the wrong task, after the given hop.
func strayedParcel(hop grade.Hop) string {
	switch {
	case isInvokeHop(hop):
		return "parcel-where-it-landed"
	case hop.Why == "GlobalPartition":
		return "parcel-on-task-0"
	}
	return "parcel-elsewhere"
}

func (o *office) miscounted(left, parcels any, want int, made, counted []grade.Write) {
	n, _ := parcels.(int64)
	reads := o.t.Reads("$$vans")
	readsTask0 := len(reads) == 0 || reads[len(reads)-1].Task == 0
	fact := fmt.Sprintf(`$$vans[%d]["parcels"] must be %d, the number of parcels in that van.`, o.van, want)
	switch {
	case left == nil && !readsTask0:
		o.t.Diagnose("not-global", "$$vans is no longer Global, so clients do not read van %d from task 0.", o.van)
	case o.again:
		o.t.Diagnose("not-dropped", "%s", notDropped)
	case len(counted) == 0:
		o.t.Diagnose("not-counted", "%s", fact)
	case len(made) > 1 && made[1].At == made[0].At && made[1].Event > counted[0].Event:
		o.t.DiagnoseAt(made[1].At, made[1].Event, "van-for-each-parcel", "%s A write reset the count after a parcel had "+
			"been counted. The statements after Invoke run once per parcel.", fact)
	case int(n) > want && diagnoseNestedInvoke(o.t, o.begun, 1):
	case int(n) > want:
		o.t.Diagnose("another-step", "%s", fact)
	case o.invoked(counted[0]) && n > 1:
		o.t.Diagnose("some-only", "%s", fact)
	case o.invoked(counted[0]):
		o.t.Diagnose("not-added-up", "%s", fact)
	case len(counted) == 1:
		o.t.DiagnoseAt(counted[0].At, counted[0].Event, "counts-vans", "%s The count changed only once, before Invoke "+
			"emitted the parcels.", fact)
	}
}

// invoked reports whether the write w happened after the Invoke statement of the current microbatch.
func (o *office) invoked(w grade.Write) bool {
	for _, h := range o.t.Hops() {
		if h.Event > o.begun && h.Event < w.Event && isInvokeHop(h) {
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
	code := "not-on-task-0"
	if hopsBeforeInvoke(o.t, o.begun) {
		code = "invoke-goes-back"
	} else if slices.ContainsFunc(o.t.Hops(), func(h grade.Hop) bool { return Equal(h.Key, o.van) }) {
		code = "hashed-to-a-van"
	}
	o.t.Diagnose(code, "A source starts on task 0, once per van. Invoke then emits each parcel on the task that stores "+
		"it.")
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
	{Code: "above-invoke", Text: "A parcel's variables exist only after the Invoke whose Out binds them."},
	{Code: "time-of-definition", Text: "A plain Go call runs only once, when the module is defined. ops.NowMillis() " +
		"reads the clock whenever the statement runs."},
	{Code: "own-number", InMemory: true},
	{Code: "parcel-where-it-landed", Text: "Invoke emits each parcel on the task that the depot's partitioner chose " +
		"for it."},
	{Code: "parcel-on-task-0", Text: "The write follows a hop to task 0, but must run on the parcel's task."},
	{Code: "not-global", Text: "Keep $$vans Global, so that its only partition is on task 0."},
	{Code: "van-for-each-parcel", Text: "Create the van's entry only before Invoke."},
}
