package inputs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/topology"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/fields"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/review/replay"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
)

// Input is what clients do in a replay. Unlike a trace, it has no ticks and no absolute times.
type Input []Step

// Step is a call, or a wait if the call is nil.
type Step struct {
	*replay.Call
	Wait int64
	// Join says how a record relates to the record before it. Schedule orders the events of overlapping records.
	Join     Join
	Schedule uint64
	Faults   []sched.Fault
	// FailedEvent, if not 0, is the event of a stream topology that fails once, counted from 1.
	FailedEvent int
	// Original is Main's record, if the step has a changed one. kept is the changed field.
	Original *replay.Call
	kept     string
	// Made is set if the generator added or changed the record. Unusual is set if Main sent no value like its new one.
	Made, Unusual bool
}

// Join says when a record is sent, relative to the previous one.
type Join int

const (
	// A serial record is sent when all topologies have processed the earlier ones.
	Serially Join = iota
	// A batched record is sent when the previous one is acknowledged, but before a microbatch has read it.
	Batched
	// A concurrent record is sent at the same time as the previous one.
	Concurrently
)

// IsRecord reports whether the step is an append.
func (s Step) IsRecord() bool { return s.Call != nil && s.IsAppend() }

// IsWait reports whether the step only lets time pass.
func (s Step) IsWait() bool { return s.Call == nil }

// Movable reports whether the step can be moved or removed, which a launch or an update cannot.
func (s Step) Movable() bool { return s.IsWait() || s.IsAppend() }

// HasFault reports whether a fault is injected into the step.
func (s Step) HasFault() bool { return len(s.Faults) > 0 || s.FailedEvent > 0 }

// Has reports whether f is true for any step.
func (in Input) Has(f func(s Step) bool) bool { return slices.ContainsFunc(in, f) }

// Identity is a hash of the input.
func (in Input) Identity() uint64 {
	var h uint64
	add := func(n uint64) { h = topology.Mix(h + n + 1) }
	for _, s := range in {
		add(uint64(s.Wait))
		add(s.Schedule<<8 | uint64(s.Join)<<4 | uint64(len(s.Faults)))
		if s.IsRecord() {
			add(s.Hash() + uint64(s.FailedEvent))
		}
	}
	return h
}

// Lines describes each record, wait and update of an input.
func (in Input) Lines() []string { return in.lines(brief.Printer{}.Record) }

// PrintedLines is like Lines, but spells records as programs print them.
func (in Input) PrintedLines() []string { return in.lines(fields.Printed) }

func (in Input) lines(record func(v any, limit int) string) (out []string) {
	for _, s := range in {
		var text string
		switch {
		case s.IsWait():
			text = fmt.Sprint("wait ", time.Duration(s.Wait)*time.Millisecond)
		case s.IsRecord():
			text = fmt.Sprint(s.Name, " ", record(s.Args[0], maxRecordLength))
		case s.Kind == replay.UpdateCall:
			text = "update " + s.Module
		default:
			continue
		}
		if s.IsRecord() {
			text += []string{Batched: ", in the same microbatch", Concurrently: ", concurrently"}[s.Join]
		}
		if s.HasFault() {
			text += ", with the fault"
		}
		out = append(out, text)
	}
	return out
}

const maxRecordLength = 300

// String describes an input in a sentence.
func (in Input) String() string { return cmp.Or(strings.Join(in.Lines(), "; "), "no records") }

// FromCalls converts the calls of a trace.
func FromCalls(r *replay.Runner, calls []*replay.Call) (in Input) {
	now, least := r.Trace[0].Millis, int64(1)
	if !r.HeldClock { // a short gap is only the time that a call takes
		least = 1000
		for _, d := range r.Depots {
			if d.Every > 0 {
				least = min(least, max(10, d.Every.Milliseconds()))
			}
		}
	}
	for _, c := range calls {
		if gap := c.Millis - now; gap >= least {
			if n := len(in); n > 0 && in[n-1].IsWait() {
				in[n-1].Wait += gap
			} else {
				in = append(in, Step{Wait: gap})
			}
		}
		now = max(now, c.Millis)
		if !c.IsTick() && (!c.IsRead() || r.Generates[c.ID]) {
			in = append(in, Step{Call: c})
		}
	}
	return in
}

func (in Input) inserted(i int, steps ...Step) Input { return slices.Concat(in[:i], steps, in[i:]) }
func (in Input) without(i int) Input                 { return slices.Concat(in[:i], in[i+1:]) }
func (in Input) with(i int, s Step) Input            { return slices.Concat(in[:i], Input{s}, in[i+1:]) }

// afterRecords returns the index after the last record.
func (in Input) afterRecords() int {
	n := len(in)
	for n > 0 && in[n-1].IsWait() {
		n--
	}
	return n
}

func (s Step) joined(how Join) Step {
	s.Join = how
	return s
}

// LacksKey reports whether a map in the record has lost a key that it has in Main.
func (s Step) LacksKey() bool { return s.Original != nil && lacksKey(s.Original.Args[0], s.Args[0]) }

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
	a, b := value.Elements(was), value.Elements(now)
	for i := range min(len(a), len(b)) {
		if lacksKey(a[i], b[i]) && !fields.Has(a, b[i]) {
			return true
		}
	}
	return false
}

// IsUnusual reports whether the record has a value unlike those of Main.
func (s Step) IsUnusual() bool { return s.Unusual }
