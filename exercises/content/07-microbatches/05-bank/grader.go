//go:build exercise

package main

import (
	"fmt"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

const tasks = 8

func Grade(t *grade.T) {
	t.Advise(remedies...)
	b := openBank(t)
	for _, m := range []money{
		{"alice", "bob", 250}, {"bob", "carol", 100}, {"alice", "bob", 250}, {"carol", "carol", 30}, {"carol", "dave", 100},
	} {
		if !b.move(fmt.Sprintf("A transfer of %d cents was made from %s to %s", m.cents, m.from, m.to), m) {
			return
		}
	}
	if !b.move("Six transfers were made in quick succession, three of them identical", money{"dave", "alice", 1},
		money{"dave", "alice", 1}, money{"alice", "bob", 7}, money{"bob", "alice", 40}, money{"dave", "alice", 1},
		money{"bob", "bob", 5}) {
		return
	}
	if !t.Spread(tasks, "$$balances") {
		return
	}
	everyFault(t, func(t *grade.T) {
		openBank(t).move("alice sent 250 cents to bob, and bob sent 100 cents to carol",
			money{"alice", "bob", 250}, money{"bob", "carol", 100})
	})
	t.Separately(manyTransfers)
}

type money struct {
	from, to string
	cents    int
}

// bank holds a test cluster and the expected state of its PStates.
type bank struct {
	t        *grade.T
	c        *Cluster
	balances map[string]int
	moved    int
	last     money
	times    int
}

func openBank(t *grade.T) *bank {
	b := &bank{t: t, c: t.Cluster(), balances: map[string]int{"alice": 0, "bob": 0, "carol": 0, "dave": 0}}
	err := b.c.Launch(t.Context(), Bank, Launch{Tasks: tasks, Threads: 4})
	if grade.HasCode(err, "no-partitioner") || grade.HasCode(err, "after-aggregation") {
		t.Diagnose("one-batch", "%v", err)
	}
	t.NoError("the module launches", err)
	return b
}

// move appends transfers in one microbatch, and reports whether the resulting balances are correct.
func (b *bank) move(what string, transfers ...money) bool {
	b.t.Together(b.c, Bank, func() {
		for _, m := range transfers {
			_, err := b.t.Deliver(b.c.Depot("Bank", "*transfers"), M{"from": m.from, "to": m.to, "cents": m.cents})
			if b.t.Faults() == "" {
				b.t.NoError("transfers can be appended", err)
			}
			b.balances[m.from] -= m.cents
			b.balances[m.to] += m.cents
			b.moved += m.cents
			b.times++
			b.last = m
		}
	})
	b.t.Settle()
	return b.right(what)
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

// right reports whether all balances and the total are correct.
func (b *bank) right(what string) (ok bool) {
	got, sum, wrong := map[string]any{}, 0, ""
	for _, who := range []string{"alice", "bob", "carol", "dave"} {
		got[who] = b.reads("$$balances", Key(who))
		if wrong == "" && !Equal(got[who], b.balances[who]) {
			wrong = who
		}
		n, _ := got[who].(int64)
		sum += int(n)
	}
	m, suffix := b.last, ""
	if b.t.Faults() != "" {
		suffix = " after any single fault"
	}
	b.t.Check("balances"+suffix, func(k *grade.C) {
		if ok = Equal(got, b.balances); ok {
			return
		}
		from, _ := got[m.from].(int64)
		to, _ := got[m.to].(int64)
		switch streamed := !b.t.Batched(Bank, "$$balances"); {
		case streamed && b.t.Reran():
			k.Fail("moved-again", "%s. A stream topology processed a transfer twice. A microbatch topology applies each "+
				"record exactly once.", what)
		case streamed && suffix != "" && b.t.Retried():
			k.Fail("moved-again", "%s. A record was retried from the beginning, but a stream topology does not roll back the "+
				"events that the first attempt committed. A microbatch topology rolls back a failed attempt on all tasks.", what)
		case diagnoseWrongTask(b.t, "$$balances", wrong, 0, func(grade.Hop) string { return "account-elsewhere" }):
		case b.times > 1 && sum != 0:
			k.Fail("money-made-or-lost", "%s. The balances now add up to %d cents. All accounts started at 0, and a transfer "+
				"must not change the sum.", what, sum)
		case b.times > 1:
		case from == 0 && to == 0:
			k.Fail("nothing-moved", "%s, but both balances are 0 or missing.", what)
		case from == 0 || to == 0:
			k.Fail("one-side-only", "%s. Now %s has %d cents and %s has %d. A transfer must debit one account and credit the "+
				"other by the same amount.", what, m.from, from, m.to, to)
		case int(from) == m.cents && int(to) == -m.cents:
			k.Fail("other-way-round", "%s. Now %s has %d cents and %s has %d, so the money moved in the wrong "+
				"direction.", what, m.from, from, m.to, to)
		}
		k.Equal(got, b.balances, "%s. The balances do not match the transfers.", what)
	})
	if !ok {
		return false
	}
	b.t.Check("total transferred"+suffix, func(k *grade.C) {
		const rule = "%s. $$moved must be the total of all transfers so far, in cents."
		moved := b.reads("$$moved", Stay)
		switch ok = Equal(moved, b.moved); {
		case ok:
			return
		case suffix != "":
		case Equal(moved, 0):
			k.Fail("sum-missing", "%s, but $$moved is 0 or nil.", what)
		case Equal(moved, m.cents):
			k.Fail("sum-replaced", rule, what)
		case Equal(moved, b.times):
			k.Fail("sum-of-transfers", rule, what)
		}
		k.Fail("sum-off", rule, what)
		k.Equal(moved, b.moved, "")
	})
	return ok
}

// manyTransfers appends many transfers, and compares the PStates with the results that the grader computes itself.
func manyTransfers(t *grade.T) {
	c, pick := openBank(t).c, picker(t)
	balances, moved := map[string]int{}, 0
	transfer := func(from, to string, cents int) {
		if offer(t, c.Depot("Bank", "*transfers"), M{"from": from, "to": to, "cents": cents}) {
			balances[from] -= cents
			balances[to] += cents
			moved += cents
		}
	}
	transfer("ann", "Ann", huge)
	t.Settle()
	t.Together(c, Bank, func() {
		t.Pass(40 * 24 * time.Hour)
		for i := range plenty {
			transfer(lookalikes[max(0, i-plenty+len(lookalikes))], lookalikes[pick(len(lookalikes))], pick(4))
		}
	})
	t.Settle()
	m := comparison{t, "many transfers are booked",
		"Over 100 transfers were made, between accounts with similar names and with amounts from 0 to very large."}
	b := &bank{t: t, c: c}
	for _, name := range lookalikes {
		m.equal(b.reads("$$balances", Key(name)), balances[name], "$$balances has the wrong value for %q.", name)
	}
	m.equal(b.reads("$$moved", Stay), moved, "$$moved has the wrong total.")
}

var remedies = []grade.Advice{
	{Code: "one-batch", Text: "A Batch aggregates only once, after its last partitioner."},
	{Code: "account-elsewhere", Text: "The write must run on the account's task."},
}
