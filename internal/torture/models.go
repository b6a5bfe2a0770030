package torture

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// Violation describes a guarantee that the cluster did not meet.
type Violation struct {
	// Kind is one of lost, duplicated, phantom, stale, nonlinearizable, unbalanced, unfenced, unavailable, diverged,
	// undetected, hang and crash.
	Kind     string `json:"kind"`
	Workload string `json:"workload,omitempty"`
	Key      string `json:"key,omitempty"`
	Message  string `json:"message"`
}

func violation(kind, format string, args ...any) *Violation {
	return &Violation{Kind: kind, Message: fmt.Sprintf(format, args...)}
}

// Error implements error.
func (v *Violation) Error() string {
	where := ""
	if v.Workload != "" {
		where = "workload " + v.Workload + ": "
	}
	if v.Key != "" {
		where += "key " + v.Key + ": "
	}
	return v.Kind + ": " + where + v.Message
}

// A model defines which results are correct for the operations on one key. Its methods return the first violation that
// they find, or nil.
type model interface {
	// check checks the operations on a key, some of which may still be in progress.
	check(key string, ops []op) *Violation
	// final checks a key at the end of the run, after all records have been processed. The last read must agree with
	// the records in the depots.
	final(key string, ops []op, last op) *Violation
}

// splitOps returns the appends and reads that need checking. It leaves out failed reads, rejected appends, and appends
// whose Value is 0.
func splitOps(ops []op) (appends, reads []op) {
	for _, o := range ops {
		switch {
		case o.isRead() && o.Outcome == acknowledged:
			reads = append(reads, o)
		case !o.isRead() && o.Outcome != rejected && o.Value != 0:
			appends = append(appends, o)
		}
	}
	return appends, reads
}

// setModel is a set that only grows. A read returns its elements.
type setModel struct{}

func (setModel) check(_ string, ops []op) *Violation {
	appends, reads := splitOps(ops)
	// added maps each element to its append. witness maps each element to the earliest operation that proves it is in
	// the set.
	added, witness := map[int64]op{}, map[int64]op{}
	for _, a := range appends {
		added[a.Value], witness[a.Value] = a, a
	}
	for _, r := range reads {
		for _, e := range r.Result {
			if a, ok := added[e]; !ok || a.Call > r.Return {
				return violation("phantom", "%v returned element %d, which had not been added", r, e)
			}
			if r.Return < witness[e].doneBy() {
				witness[e] = r
			}
		}
	}
	elements := slices.Sorted(maps.Keys(witness))
	for _, r := range reads {
		has := map[int64]bool{}
		for _, e := range r.Result {
			if has[e] {
				return violation("duplicated", "%v returned element %d twice", r, e)
			}
			has[e] = true
		}
		for _, e := range elements {
			if !has[e] && witness[e].doneBy() < r.Call {
				return violation("stale", "%v lacks element %d, which %v had confirmed", r, e, witness[e])
			}
		}
	}
	return nil
}

func (setModel) final(_ string, ops []op, last op) *Violation {
	appends, _ := splitOps(ops)
	for _, a := range appends {
		if has := slices.Contains(last.Result, a.Value); a.Copies > 0 && !has {
			return violation("lost", "the final value lacks element %d, although %v is in the depot", a.Value, a)
		} else if a.Copies == 0 && has {
			return violation("phantom", "the final value has element %d, although %v is not in the depot", a.Value, a)
		}
	}
	return nil
}

// registerModel models a linearizable register that starts at 0. An append overwrites the register, and a read returns
// the current value in Result[0].
type registerModel struct{}

var registerSpec = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, _ any) (bool, any) {
		o := input.(op)
		if o.isRead() {
			return o.Result[0] == state, state
		}
		return true, o.Value
	},
}

func (registerModel) check(_ string, ops []op) *Violation {
	appends, reads := splitOps(ops)
	seen := map[int64]bool{}
	for _, r := range reads {
		seen[r.Result[0]] = true
	}
	// Drop appends that were neither acknowledged nor seen by a read, to speed up the check. This is safe, because such
	// an append can always be ordered after the last read.
	appends = slices.DeleteFunc(appends, func(a op) bool { return a.Outcome != acknowledged && !seen[a.Value] })
	linearizable := func(reads []op) bool {
		var all []porcupine.Operation
		for _, o := range slices.Concat(appends, reads) {
			all = append(all, porcupine.Operation{Input: o, Call: int64(o.Call), Return: int64(o.doneBy())})
		}
		return porcupine.CheckOperations(registerSpec, all)
	}
	if linearizable(reads) {
		return nil
	}
	// Use binary search to find the first read that contradicts the writes and the earlier reads.
	first := 0
	for last := len(reads) - 1; first < last; {
		if middle := (first + last) / 2; linearizable(reads[:middle+1]) {
			first = middle + 1
		} else {
			last = middle
		}
	}
	return violation("nonlinearizable", "%v returned %d, which no order of the operations explains", reads[first],
		reads[first].Result[0])
}

// final checks that the register's last value comes from a record that is in the depot.
func (registerModel) final(_ string, ops []op, last op) *Violation {
	appends, _ := splitOps(ops)
	for _, a := range appends {
		if a.Value == last.Result[0] && a.Copies == 0 {
			return violation("phantom", "the final value is %d, although %v is not in the depot", a.Value, a)
		}
	}
	return nil
}

// accountModel is the model of a bank account. A read returns the totals that the account has sent and received.
//
// A read may miss a transfer that was already acknowledged. The ack means only that the transfer is stored. The totals
// change later, when the microbatch commits, and each task commits at a different moment.
type accountModel struct{}

// totals adds up the amounts that account sent and received. The include function selects which transfers to count.
func totals(account string, transfers []op, include func(op) bool) (sent, received int64) {
	for _, t := range transfers {
		if t.Key == account && include(t) {
			sent += t.Value
		}
		if t.To == account && include(t) {
			received += t.Value
		}
	}
	return sent, received
}

func (accountModel) check(account string, ops []op) *Violation {
	transfers, reads := splitOps(ops)
	for _, r := range reads {
		sent, received := totals(account, transfers, func(t op) bool { return t.Call <= r.Return })
		if r.Result[0] > sent || r.Result[1] > received {
			return violation("duplicated", "%v returned %d sent and %d received, but the transfers so far add up to only "+
				"%d and %d", r, r.Result[0], r.Result[1], sent, received)
		}
		for _, before := range reads {
			if before.Return < r.Call && (r.Result[0] < before.Result[0] || r.Result[1] < before.Result[1]) {
				return violation("stale", "%v returned the totals %v, but %v had already returned %v", r, r.Result, before,
					before.Result)
			}
		}
	}
	return nil
}

// final compares the amounts that an account has sent and received with the transfers in the depot. If this check
// passes for every account, then no money was created or lost: all balances add up to 0.
func (accountModel) final(account string, ops []op, last op) *Violation {
	transfers, _ := splitOps(ops)
	sent, received := totals(account, transfers, func(t op) bool { return t.Copies > 0 })
	if last.Result[0] != sent || last.Result[1] != received {
		return violation("unbalanced", "the account has sent %d and received %d, but its transfers in the depot add up "+
			"to %d and %d", last.Result[0], last.Result[1], sent, received)
	}
	return nil
}

// checkDepot checks that a depot's contents are consistent with the appends in ops. copies maps each record to the
// number of times that it occurs in the depot. checkDepot also sets the Copies field of each append.
func checkDepot(depot string, ops []*op, copies map[string]int) (found []*Violation) {
	copies = maps.Clone(copies)
	for _, o := range ops {
		if o.Depot != depot {
			continue
		}
		o.Copies = copies[o.Record]
		delete(copies, o.Record)
		switch {
		case o.Copies > 1:
			found = append(found, violation("duplicated", "%v is in depot %s %d times", o, depot, o.Copies))
		case o.Copies == 0 && (o.Outcome == acknowledged || o.Outcome == stored):
			found = append(found, violation("lost", "%v is missing from depot %s", o, depot))
		case o.Copies == 1 && o.Outcome == rejected:
			found = append(found, violation("phantom", "%v is in depot %s", o, depot))
		}
	}
	for _, record := range slices.Sorted(maps.Keys(copies)) {
		found = append(found, violation("phantom", "depot %s contains %s, which no client appended", depot, record))
	}
	return found
}

// percentile returns the nearest-rank percentile of a non-empty list.
func percentile(all []time.Duration, percent int) time.Duration {
	return slices.Sorted(slices.Values(all))[(len(all)*percent+99)/100-1]
}
