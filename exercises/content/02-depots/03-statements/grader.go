//go:build exercise

package main

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	for _, b := range []bank{{t: t, tasks: 4}, {t: t, tasks: 8, again: true}} {
		b.c, b.earlier = t.Cluster(), len(t.Records("*transfers"))
		err := b.c.Launch(t.Context(), Bank, Launch{Tasks: b.tasks, Threads: 2})
		t.NoError("the module launches", err)
		if !b.read("nobody", "Before any transfers") || !b.transfers() {
			return
		}
		if b.again {
			b.unusual()
		}
	}
	t.Separately(manyAccounts)
}

// unusual is a test of edge cases: a zero amount, names that differ only in case, an account with many transfers, and a
// late duplicate.
func (b *bank) unusual() {
	send := func(r M) {
		_, err := b.c.Depot("Bank", "*transfers").Append(b.t.Context(), r)
		b.t.NoError("transfers can be appended", err)
	}
	add := func(id, account string, amount int) {
		r := M{"id": id, "account": account, "amount": amount}
		b.sent[account] = append(b.sent[account], r)
		send(r)
	}
	add("x", "alice", 0)
	add("X", "alice", 0)
	for i, account := range []string{"Alice", "ALICE", "alice2", "ali"} {
		add(fmt.Sprint("y", i), account, 5)
	}
	for i := range 110 {
		add(fmt.Sprint("u", 110-i), "bob", i%3)
	}
	send(b.sent["bob"][0].(M))
	for _, account := range []string{"alice", "Alice", "ali", "bob", "nobody"} {
		got, err := Statement(b.t.Context(), b.c, account)
		b.t.NoError("statements can be read", err)
		if want := b.sent[account]; len(got)+len(want) > 0 && !Equal(L(got), want) {
			b.t.Check("statements are in order", func(k *grade.C) {
				k.Fail("unexpected-value", "After more transfers, the statement for %q is incorrect. It has %d records; "+
					"expected %d.", account, len(got), len(want))
				k.Equal(ids(got), ids(want), "")
				k.Equal(L(got), want, "")
			})
			return
		}
	}
}

// bank is the state of one test of the module. The sent map holds each account's transfers in append order.
type bank struct {
	t     *grade.T
	c     *Cluster
	tasks int
	// again is true if the grader should resend some transfers, as a client does after a lost ack.
	again bool
	sent  map[string]L
	// earlier is the number of records that earlier tests left in the journal.
	earlier int
}

var accounts = []string{
	"alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy", "kim", "leo",
}

// The transfers method appends many transfers for several accounts, and reports whether each account's bank statement
// is correct.
func (b *bank) transfers() bool {
	b.sent = map[string]L{}
	depot := b.c.Depot("Bank", "*transfers")
	// Each account gets these amounts in order. An amount repeats, so that some transfers differ only in their IDs.
	amounts := []int{-20, 100, -20, -20}
	for i := 0; i < len(amounts)*len(accounts); i++ {
		account := accounts[(5*i+int(b.t.Seed()))%len(accounts)]
		r := M{"id": fmt.Sprint("t", i), "account": account, "amount": amounts[i/len(accounts)]}
		b.sent[account] = append(b.sent[account], r)
		_, err := depot.Append(b.t.Context(), r)
		b.explain(err)
		b.t.NoError("transfers can be appended", err)
		if all := b.sent[account]; b.again && i%3 == 0 {
			// Resend an earlier transfer, as if its ack was lost.
			_, err := depot.Append(b.t.Context(), all[len(all)/2])
			b.t.NoError("transfers can be appended", err)
		}
	}
	what := "After 48 transfers"
	if b.again {
		what += " (some of them appended twice)"
	}
	for _, account := range accounts {
		if !b.read(account, what) {
			return false
		}
	}
	return b.spread()
}

// read fetches an account's bank statement, and reports whether it matches the appended transfers.
func (b *bank) read(account, what string) bool {
	name := "statements are in order"
	if b.again {
		name = "a duplicate transfer is listed once"
	}
	got, err := Statement(b.t.Context(), b.c, account)
	b.explain(err)
	b.t.NoError("statements can be read", err)
	want := b.sent[account]
	if len(got) == len(want) && (len(got) == 0 || Equal(L(got), want)) {
		b.t.Check(name, func(*grade.C) {})
		return true
	}
	code, text := b.mistake(account, got, want)
	if code != "" {
		b.t.Diagnose(code, "%s, the statement for %q is incorrect. %s", what, account, text)
	}
	b.t.Check(name, func(k *grade.C) {
		k.Equal(ids(got), ids(want), "%s, the statement for %q does not list the expected transfers.", what, account)
		k.Equal(L(got), want, "%s, the statement for %q must contain the records exactly as they were "+
			"appended.", what, account)
	})
	return false
}

// mistake diagnoses an incorrect bank statement. It returns the finding's code and text.
func (b *bank) mistake(account string, got []any, want L) (code, text string) {
	times, amounts := map[string]int{}, map[string]bool{}
	for _, r := range got {
		if grade.Field(r, "id") == nil {
			return "no-records", fmt.Sprintf(`The bank statement contains %v, which has no key "id". Return each record as `+
				"Read returns it, with its ID, account and amount.", shown(r))
		}
		if of := grade.Field(r, "account"); of != nil && !Equal(of, account) {
			return "others-too", fmt.Sprintf("Your bank statement includes a transfer for another account, %v. A partition "+
				"holds the records of many accounts.", of)
		}
		times[fmt.Sprint(grade.Field(r, "id"))]++
		amounts[fmt.Sprint(grade.Field(r, "amount"))] = true
	}
	missing, twice := L{}, ""
	for _, r := range want {
		id := fmt.Sprint(grade.Field(r, "id"))
		if times[id] == 0 {
			missing = append(missing, id)
		} else if times[id] > 1 {
			twice = id
		}
	}
	reordered := len(missing) == 0 && len(got) == len(want) && !Equal(ids(got), ids(want))
	switch {
	case len(got) == 0:
		return "empty-statement", "Your bank statement is empty."
	case twice != "":
		return "transfer-twice", fmt.Sprintf("The bank statement lists %s more than once.", twice)
	case reordered && b.together(account):
		return "reordered", "The bank statement has all the transfers, but in the wrong order. The account's records are " +
			"in one partition, so return them in the order in which Read first returns them."
	case reordered && strings.HasPrefix(b.t.Records("*transfers")[0].Why, "HashBy"):
		return "hashed-by-another", "The bank statement has all the transfers, but in the wrong order. The depot hashes " +
			"the account's records to several partitions, and order is preserved only within a partition."
	case reordered:
		return "order-lost", "The bank statement has all the transfers, but in the wrong order. The account's records " +
			"are in several partitions, and order is preserved only within a partition. Which partitioner keeps an " +
			"account's records together?"
	case len(missing) > 0 && len(got) > 1 && len(amounts) == len(got):
		return "same-amount", fmt.Sprintf("The bank statement is missing %v. It must list every ID.", Value(missing))
	case len(missing) > 0:
		return "some-missing", fmt.Sprintf("The bank statement is missing %v.", Value(missing))
	}
	return "", ""
}

// The shown function formats an entry of a bank statement for a message. Strings are quoted.
func shown(v any) string {
	if s, ok := v.(string); ok {
		return fmt.Sprintf("%q", s)
	}
	return fmt.Sprint(v)
}

// spread checks that the transfers are distributed over more than one task.
func (b *bank) spread() bool {
	info, err := b.c.Depot("Bank", "*transfers").Info(b.t.Context())
	b.t.NoError("transfers can be appended", err)
	used := map[int]bool{}
	for _, r := range b.t.Records("*transfers") {
		used[r.Task] = true
	}
	b.t.Check("the accounts are spread across the tasks", func(k *grade.C) {
		switch {
		case info.Partitions == 1:
			k.Fail("global-depot", "The statements are correct, but the depot is Global, so one task handles all of the "+
				"bank's transfers while the others are idle. You do not need Global to keep each account's records in one "+
				"partition.")
		case len(used) == 1:
			k.Fail("one-partition", "The statements are correct, but all records are in one partition, regardless of their "+
				"account.")
		}
	})
	return info.Partitions > 1 && len(used) > 1
}

// ids returns the ID of each transfer record. If a record has no ID, the result holds the record itself instead.
func ids(records []any) L {
	out := L{}
	for _, r := range records {
		if id := grade.Field(r, "id"); id != nil {
			r = id
		}
		out = append(out, r)
	}
	return out
}

// explain diagnoses the errors that are common in this exercise.
func (b *bank) explain(err error) {
	for _, m := range []struct{ cause, code, text string }{
		{"no-module", "other-name", `The module must be declared and looked up with the name "Bank".`},
		{"no-depot", "no-depot", "The depot must be declared and looked up with the name *transfers."},
		{"bad-offset", "offset-not-there", "The function Statement reads from offsets that are outside the partition's " +
			"range. PartitionInfo returns the valid range for a partition."},
	} {
		if grade.HasCode(err, m.cause) {
			b.t.Diagnose(m.code, "%s\nError: %v", m.text, err)
		}
	}
}

// together reports whether all records of an account are in one partition.
func (b *bank) together(account string) bool {
	partitions := map[int]bool{}
	for _, r := range b.t.Records("*transfers")[b.earlier:] {
		if Equal(grade.Field(r.Value, "account"), account) {
			partitions[r.Task] = true
		}
	}
	return len(partitions) == 1
}

// manyAccounts appends transfers for many accounts, and checks that every task receives some of them.
func manyAccounts(t *grade.T) {
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Bank, Launch{Tasks: 8, Threads: 1}))
	for i := range 128 {
		record := M{"id": fmt.Sprint("t", i), "account": fmt.Sprint(accounts[i%len(accounts)], i), "amount": 1}
		if _, err := c.Depot("Bank", "*transfers").Append(t.Context(), record); err != nil {
			t.NoError("records can be appended", err)
		}
	}
	t.Settle()
	t.Balanced(8, "*transfers")
}
