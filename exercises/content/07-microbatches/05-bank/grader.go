//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	branches = 8 // the tasks
	// quiet is how long it takes until all is done, also what is tried again.
	quiet = 2 * time.Minute
)

func Grade(t *grade.T) {
	b := openBank(t, "")
	for _, m := range []money{{"alice", "bob", 250}, {"bob", "carol", 100}, {"alice", "bob", 250}, {"carol", "carol", 30}} {
		b.move(m)
		if t.Pass(quiet); !b.right(fmt.Sprintf("A transfer of %[2]d cents was made from %[1]s to "+
			"%[3]s", m.from, m.cents, m.to)) {
			return
		}
	}
	if !t.Spread(branches, "$$balances") { // a single event is exact in every topology
		return
	}
	// A machine stops between two events.
	for n := 2; n <= 8; n += 2 {
		b := openBank(t, "")
		t.Interrupted(n, func() {
			b.move(money{"alice", "bob", 250})
			t.Pass(quiet)
		})
		if !b.right("A machine crashed partway through a transfer of 250 cents from alice to bob") {
			return
		}
	}
	for _, faults := range []string{"lose; double", "stop; delay", "stop; lose; double; delay"} {
		b := openBank(t, faults)
		for i := range 8 {
			who := []string{"alice", "bob", "carol"}
			b.move(money{who[i%3], who[(i+1+i/3)%3], 100 + i})
		}
		for tries := 0; tries < 20 && (tries == 0 || !b.done()); tries++ {
			t.Pass(quiet) // what was lost is missed after a minute, and may be lost again
		}
		if !b.right(fmt.Sprintf("Eight transfers were made while faults were injected with Faults(%q)", faults)) {
			return
		}
	}
}

type money struct {
	from, to string
	cents    int
}

// bank is a cluster, and what is to be on it.
type bank struct {
	t        *grade.T
	c        *Cluster
	faults   string
	balances map[string]int
	moved    int
	last     money
	times    int
}

func openBank(t *grade.T, faults string) *bank {
	b := &bank{t: t, faults: faults, balances: map[string]int{}}
	if b.c = t.Cluster(); faults != "" {
		b.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", b.c.Launch(t.Context(), Bank, Launch{Tasks: branches, Threads: 4}))
	return b
}

func (b *bank) move(m money) {
	// An error is that of a stream topology whose machine stopped: the record is there.
	b.t.Deliver(b.c.Depot("Bank", "*transfers"), M{"from": m.from, "to": m.to, "cents": m.cents})
	b.balances[m.from] -= m.cents
	b.balances[m.to] += m.cents
	b.moved += m.cents
	b.times++
	b.last = m
}

func (b *bank) reads(pstate string, path ...Nav) (got any) {
	b.t.NoError(pstate+" can be read", b.t.Ask(func() (err error) {
		got, err = b.c.PState("Bank", pstate).SelectOne(b.t.Context(), path...)
		return err
	}))
	if got == nil {
		return 0
	}
	return got
}

// done reports whether as much was moved as there has to be.
func (b *bank) done() bool {
	for _, who := range slices.Sorted(maps.Keys(b.balances)) {
		want := b.balances[who]
		if !Equal(b.reads("$$balances", Key(who)), want) {
			return false
		}
	}
	return Equal(b.reads("$$moved", Stay), b.moved)
}

// right looks at all accounts, and at the one number.
func (b *bank) right(what string) (ok bool) {
	got, sum, all := map[string]any{}, 0, true
	for _, who := range []string{"alice", "bob", "carol"} {
		got[who] = b.reads("$$balances", Key(who))
		n, _ := got[who].(int64)
		sum += int(n)
		all = all && Equal(got[who], b.balances[who])
	}
	m := b.last
	b.t.Check("balances", func(k *grade.C) {
		from, _ := got[m.from].(int64)
		to, _ := got[m.to].(int64)
		at, event, who, task := b.onAnotherTask()
		switch {
		case all:
			ok = true
		case event != 0:
			k.FailAt(at, event, "account-elsewhere", "%s. The balance for %s was written on task %d, but clients read it from "+
				"the account's task. Hop to that task by passing the account name to HashPartition.", what, who, task)
		case b.times > 1 || b.faults != "":
			k.Fail("money-made-or-lost", "%s. The balances are now %v; expected %v. Your balances add up to %d cents. All "+
				"accounts started at 0, and a transfer must not change the sum.",
				what, Value(got), Value(b.balances), sum)
		case from == 0 && to == 0:
			k.Fail("nothing-moved", "%s, but both balances are still 0.", what)
		case from == 0 || to == 0:
			k.Fail("one-side-only", "%s. Now %s has %d cents and %s has %d. A transfer must debit one account and credit the "+
				"other by the same amount.", what, m.from, from, m.to, to)
		case int(from) == m.cents && int(to) == -m.cents:
			k.Fail("other-way-round", "%s. Now %s has %d cents and %s has %d, so the money moved in the wrong "+
				"direction.", what, m.from, from, m.to, to)
		default:
			k.Fail("moved-again", "%s. The record was retried from the beginning, but the first attempt's writes were not "+
				"rolled back, so the balances are now %v. A microbatch topology rolls back a failed attempt on all "+
				"tasks.", what, Value(got))
		}
	})
	if !ok {
		return false
	}
	b.t.Check("total transferred", func(k *grade.C) {
		moved := b.reads("$$moved", Stay)
		switch {
		case Equal(moved, b.moved):
			return
		case Equal(moved, 0):
			k.Fail("sum-missing", "%s, but $$moved is still 0. The only partition of $$moved is on task 0; hop to that task "+
				"with GlobalPartition().", what)
		case Equal(moved, m.cents):
			k.Fail("sum-replaced", "%s. $$moved is %v, the amount of this transfer alone. $$moved must be the total of all "+
				"transfers.", what,
				Value(moved))
		case Equal(moved, b.times):
			k.Fail("sum-of-transfers", "%s. $$moved is %v, the number of transfers. $$moved must be the total of all "+
				"transfers in cents.", what,
				Value(moved))
		default:
			k.Fail("sum-off", "%s. $$moved is %v, but the transfers add up to %d cents. Like the balances, $$moved must "+
				"include each transfer exactly once.", what,
				Value(moved), b.moved)
		}
		ok = false
	})
	return ok
}

// onAnotherTask finds an account that was written on another task than its own.
func (b *bank) onAnotherTask() (at string, event int64, who string, task int) {
	for _, w := range b.t.Writes("$$balances") {
		if len(w.Path) == 0 {
			continue
		}
		if name, _ := w.Path[0].(string); w.Task != grade.TaskOf(name, branches) {
			return w.At, w.Event, name, w.Task
		}
	}
	return "", 0, "", 0
}
