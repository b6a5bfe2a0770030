package dataflow

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// DecisionObserver is a Host that records which way the statements of a traced program send a record.
type DecisionObserver interface {
	// ObservesDecisions reports whether Decided may be called.
	ObservesDecisions() bool
	// Decided receives a Branch, Stop or Row entry that lacks its task, time and event.
	Decided(e journal.Entry)
}

// observer returns the host if it records decisions, and otherwise nil.
func (x *Exec) observer() DecisionObserver {
	if o, ok := x.host.(DecisionObserver); ok && o.ObservesDecisions() {
		return o
	}
	return nil
}

// A decision is a statement or a clause of a traced program, as the journal shows it.
type decision struct {
	at   Pos
	name string
	// describe is lazy, because most traced programs never record a decision.
	describe func() (text string, names []string, slots []int)
}

// generatedSuffix matches the number that GenVar appends, which differs between runs.
var generatedSuffix = regexp.MustCompile(`(\w)__\d+`)

func withoutSuffix(s string) string { return generatedSuffix.ReplaceAllString(s, "$1") }

// decision describes a statement whose outcome depends on the expressions xs. text returns its arguments; if it is nil,
// they are xs.
func (p *prog) decision(at Pos, name string, text func() []string, xs ...expr) *decision {
	type description struct {
		text  string
		names []string
		slots []int
	}
	once := sync.OnceValue(func() (d description) {
		if text == nil {
			text = func() []string { return p.exprs(xs) }
		}
		d.text = withoutSuffix(strings.Join(text(), ", "))
		for _, s := range slotsIn(nil, xs) {
			if name := p.name1(s); !strings.HasPrefix(name, "$$") && !strings.HasPrefix(name, "%") {
				d.names, d.slots = append(d.names, withoutSuffix(name)), append(d.slots, s)
			}
		}
		return d
	})
	return &decision{at, name, func() (string, []string, []int) {
		d := once()
		return d.text, d.names, d.slots
	}}
}

// slotsIn appends the slots that the expressions read.
func slotsIn(slots []int, xs []expr) []int {
	for _, x := range xs {
		if s, ok := x.(xSlot); ok && !slices.Contains(slots, s.n) {
			slots = append(slots, s.n)
		}
		slots = slotsIn(slots, partsOf(x))
	}
	return slots
}

// record adds the decision to the journal, with the current values of its variables. A nil decision records nothing.
func (d *decision) record(f *frame, kind journal.Kind) {
	if d == nil {
		return
	}
	o := f.x.observer()
	if o == nil {
		return
	}
	text, names, slots := d.describe()
	o.Decided(journal.Entry{Kind: kind, At: string(d.at), Why: d.name, Text: text, Names: names, Vals: f.valuesOf(slots)})
}

func (f *frame) valuesOf(slots []int) []any {
	vals := make([]any, len(slots))
	for i, s := range slots {
		vals[i] = f.s[s]
	}
	return vals
}

// clause returns body, preceded in a traced program by the record that the clause was taken.
func (p *prog) clause(at Pos, name string, text func() []string, body step, xs ...expr) step {
	if !p.traced {
		return body
	}
	d := p.decision(at, name, text, xs...)
	return func(f *frame) error {
		d.record(f, journal.Branch)
		if body == nil {
			return nil
		}
		return body(f)
	}
}

// deadEnd returns the step that runs when a statement does not continue. It is nil unless the program is traced.
func (p *prog) deadEnd(at Pos, name string, text func() []string, xs ...expr) step {
	if !p.traced {
		return nil
	}
	d := p.decision(at, name, text, xs...)
	return func(f *frame) error {
		d.record(f, journal.Stop)
		return nil
	}
}

func noText() []string { return nil }

// selectDecision returns the decision of a select in a traced program, and otherwise nil.
func (p *prog) selectDecision(n *nSelect) *decision {
	if !p.traced || n.savedRows { // a task without saved rows stops nothing
		return nil
	}
	return p.decision(n.at, journal.WhySelect, func() []string {
		on := p.target(n.on)
		if n.val != nil {
			on = p.expr(n.val)
		}
		return append([]string{on}, p.path(n.path, n.args)...)
	}, withVal(n.args, n.val)...)
}

// bindsNames reports whether a binder has a variable that a Bind entry shows.
func (p *prog) bindsNames(b binder) bool {
	return b.slot >= 0 && p.names[b.slot] != "" && !isGenerated(p.names[b.slot]) ||
		slices.ContainsFunc(b.keys, func(k keyBinder) bool { return p.bindsNames(k.bind) }) ||
		slices.ContainsFunc(b.elems, p.bindsNames)
}

// isGenerated reports whether GenVar made a name. *___v is the program's own.
func isGenerated(name string) bool { return strings.Contains(strings.TrimPrefix(name, "*___"), "__") }

// recordRow adds a row that is about to enter an aggregator or a join to the journal. task is -1 for the current task.
func (f *frame) recordRow(n *nPut, task int, row []any) {
	o := f.x.observer()
	if o == nil || n.put.partial {
		return
	}
	e := journal.Entry{
		Kind: journal.Row, At: string(n.at), Text: n.put.into.Label(), To: task, Names: f.prog.exprs(n.args),
		Vals: slices.Clone(row),
	}
	if tables := n.put.into.Tables; n.put.side < len(tables) {
		e.Text = tables[n.put.side].String()
	}
	e.Text = withoutSuffix(e.Text)
	for i, name := range e.Names {
		e.Names[i] = withoutSuffix(name)
	}
	o.Decided(e)
}
