package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// input is what clients do in a replay. Unlike a trace, it has no ticks and no absolute times.
type input []step

// step is a call, or a wait if the call is nil.
type step struct {
	*call
	wait int64
	// join says how a record relates to the record before it. schedule orders the events of concurrent records.
	join     join
	schedule uint64
	faults   []sched.Fault
	// original is Main's record, if the step has a changed one. kept is the changed field.
	original *call
	kept     string
	// made is set if the generator added or changed the record. unusual is set if Main sent no value like its new one.
	made, unusual bool
}

type join int

const (
	// A serial record is sent when all topologies have processed the earlier ones.
	serially join = iota
	// A batched record is sent when the previous one is acknowledged, but before a microbatch has read it.
	batched
	// A concurrent record is sent at the same time as the previous one.
	concurrently
)

func (s step) isRecord() bool { return s.call != nil && s.isAppend() }
func (s step) isWait() bool   { return s.call == nil }
func (s step) movable() bool  { return s.isWait() || s.isAppend() }

func (in input) has(f func(s step) bool) bool { return slices.ContainsFunc(in, f) }

// identity is a hash of the input.
func (in input) identity() uint64 {
	var h uint64
	add := func(n uint64) { h = topology.Mix(h + n + 1) }
	for _, s := range in {
		add(uint64(s.wait))
		add(s.schedule<<8 | uint64(s.join)<<4 | uint64(len(s.faults)))
		if s.isRecord() {
			add(uint64(value.Hash(s.module + s.name)))
			add(uint64(value.Hash(s.args[0])))
		}
	}
	return h
}

// lines describes each record, wait and update of an input.
func (in input) lines() (out []string) {
	for _, s := range in {
		var text string
		switch {
		case s.isWait():
			text = fmt.Sprint("wait ", time.Duration(s.wait)*time.Millisecond)
		case s.isRecord():
			text = fmt.Sprint(s.name, " ", value.Cut(value.String(s.args[0]), maxRecordLength))
		case s.kind == updateCall:
			text = "update " + s.module
		default:
			continue
		}
		if s.isRecord() {
			text += []string{batched: ", in the same microbatch", concurrently: ", concurrently"}[s.join]
		}
		if len(s.faults) > 0 {
			text += ", with the fault"
		}
		out = append(out, text)
	}
	return out
}

const maxRecordLength = 300

// String describes an input in a sentence.
func (in input) String() string { return cmp.Or(strings.Join(in.lines(), "; "), "no records") }

// inputOf converts the calls of a trace.
func (r *reviewer) inputOf(calls []*call) (in input) {
	now, least := r.trace[0].millis, int64(1)
	if !r.heldClock { // a short gap is only the time that a call takes
		least = 1000
		for _, d := range r.depots {
			if d.Every > 0 {
				least = min(least, max(10, d.Every.Milliseconds()))
			}
		}
	}
	for _, c := range calls {
		if gap := c.millis - now; gap >= least {
			if n := len(in); n > 0 && in[n-1].isWait() {
				in[n-1].wait += gap
			} else {
				in = append(in, step{wait: gap})
			}
		}
		now = max(now, c.millis)
		if !c.isTick() && (!c.isRead() || r.generates[c.id]) {
			in = append(in, step{call: c})
		}
	}
	return in
}

func (in input) inserted(i int, steps ...step) input { return slices.Concat(in[:i], steps, in[i:]) }
func (in input) without(i int) input                 { return slices.Concat(in[:i], in[i+1:]) }
func (in input) with(i int, s step) input            { return slices.Concat(in[:i], input{s}, in[i+1:]) }

// afterRecords returns the index after the last record.
func (in input) afterRecords() int {
	n := len(in)
	for n > 0 && in[n-1].isWait() {
		n--
	}
	return n
}

func (s step) joined(how join) step {
	s.join = how
	return s
}

// lacksKey reports whether a map in the record has lost a key that it has in Main.
func (s step) lacksKey() bool { return s.original != nil && lacksKey(s.original.args[0], s.args[0]) }

func lacksKey(was, now any) bool {
	if r, ok := was.(*value.Record); ok {
		other, ok := now.(*value.Record)
		return ok && lacksKey(r.Map(), other.Map())
	}
	if m, ok := was.(*value.Map); ok {
		other, _ := now.(*value.Map)
		for k, v := range m.All() {
			if e, ok := cmp.Or(other, value.EmptyMap).Get(k); !ok || lacksKey(v, e) {
				return true
			}
		}
	}
	// Only the elements that are in both lists can have lost a key.
	a, b := elemsOf(was), elemsOf(now)
	for i := range min(len(a), len(b)) {
		if lacksKey(a[i], b[i]) && !has(a, b[i]) {
			return true
		}
	}
	return false
}
