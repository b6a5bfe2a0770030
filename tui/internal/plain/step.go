package plain

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// stepWords go through a recorded run.
func (p *plain) stepWords() []word {
	seek := func(kind journal.Kind) func(args []string) error {
		return func(args []string) error {
			d := 1
			if len(args) > 0 && args[0] == "back" {
				d = -1
			}
			if !p.run.Travel.Seek(d, kind) {
				p.say("Nothing further in that direction.")
				return nil
			}
			p.here()
			return nil
		}
	}
	by := func(d int) func(args []string) error {
		return func(args []string) error {
			n := p.run.Travel.Pos
			if p.run.Travel.Step(d * number(args, 1)); p.run.Travel.Pos == n {
				p.say("Nothing further in that direction.")
				return nil
			}
			p.here()
			return nil
		}
	}
	goTo := func(at func(args []string) int) func(args []string) error {
		return func(args []string) error {
			p.run.Travel.GoTo(at(args))
			p.here()
			return nil
		}
	}
	return []word{
		{name: "step", args: "[N]", run: true, does: "step forward N entries (default 1)", do: by(1)},
		{name: "back", args: "[N]", run: true, does: "step back N entries (default 1)", do: by(-1)},
		{name: "event", args: "[back]", run: true, does: "go to the next or previous event",
			do: seek(journal.Event)},
		{name: "record", args: "[back]", run: true, does: "go to the next or previous append",
			do: seek(journal.Append)},
		{name: "write", args: "[back]", run: true, does: "go to the next or previous write",
			do: seek(journal.Write)},
		{name: "election", args: "[back]", run: true, does: "go to the next or previous step of a replica",
			do: seek(journal.Replica)},
		{name: "first", run: true, does: "go to the start of the run", do: goTo(func([]string) int { return 0 })},
		{name: "last", run: true, does: "go to the last entry", do: goTo(func([]string) int {
			return p.run.Travel.Limit
		})},
		{name: "at", args: "N", run: true, does: "go to entry N", do: goTo(func(args []string) int {
			return number(args, p.run.Travel.Pos)
		})},
		{name: "predict", does: "predict the output, one line at a time", do: p.startPredict},
		{name: "partitions", run: true, does: "show the depot partitions at this entry", do: p.partitions},
		{name: "replicas", run: true, does: "show the replicas' roles, terms, votes and logs at this entry",
			do: p.replicas},
		{name: "failing", run: true, does: "list the failing records and their errors", do: p.failing},
		{name: "skip-record", args: "[N]", run: true,
			does: "rerun the program and skip failing record number N (default 1)", do: p.skipRecord},
		{name: "fault", args: "[stop, lose, double or delay]", run: true,
			does: "inject a fault at this entry and compare the two runs", do: p.fault},
		{name: "future", run: true, does: "switch between the runs with and without the injected fault",
			do: p.future},
		{name: "pstates", run: true, does: "show the PStates at this entry", do: p.pstates},
		{name: "history", args: "[PSTATE [KEY...]]", run: true, takesKeys: true,
			does: "list the records behind a PState value, or behind this entry's value, record or query",
			do:   p.history},
		{name: "journal", args: "[N]", run: true, does: "list the last N entries up to the current entry (default 10)",
			do: p.journal},
		{name: "output", run: true, does: "show the program's output", do: p.output},
	}
}

// here says where in the run this is and what happened.
func (p *plain) here() {
	e := p.run.Travel.Current()
	p.say("%s.", draw.Capitalize(p.run.Travel.StatusIn(brief.Words)))
	if r := p.run.Repeat; r != nil && r.Wrong+r.Cut != "" && !p.run.Travel.Covered && p.run.Travel.AtEnd() {
		defer func() { p.say("%s", r.EndMessage()) }()
	}
	if e == nil {
		return
	}
	said := p.run.Travel.Visible.InWords(e)
	switch e.Kind {
	case journal.Print:
		p.say("Printed: %s", said)
	case journal.Hop:
		p.say("%s, %s.", draw.Capitalize(said), stepper.Describer{}.Carrying(e))
	default:
		p.say("%s.", draw.Capitalize(said))
	}
	if s := p.run.Source.TextOf(e); s != "" {
		p.say("Statement at %s: %s", e.At, s)
	}
}

func (p *plain) journal(args []string) error {
	for i := max(0, p.run.Travel.Pos-number(args, 10)); i < p.run.Travel.Pos; i++ {
		e := p.run.Travel.Visible[i]
		place := ""
		if stepper.HasTask(e) {
			place = "task " + strconv.Itoa(e.Task) + ", "
		} else if e.Kind == journal.Replica {
			place = "worker " + strconv.Itoa(e.Partition) + ", "
		}
		p.say("%d, %s%s: %s", i+1, place, e.Kind, p.run.Travel.Visible.InWords(e))
	}
	return nil
}

// partitions says what every depot partition that holds something holds.
func (p *plain) partitions([]string) error {
	m := p.run.Travel.Module("")
	if m == nil {
		p.say("No module is running yet.")
		return nil
	}
	for _, name := range m.Objects() {
		d := m.Depots[name]
		if d == nil {
			continue
		}
		p.say("%s.", stepper.DescribeSpread(d, m.Tasks))
		for _, task := range slices.Sorted(maps.Keys(d.Records)) {
			if n := d.Left[task]; n > 0 {
				p.say("  task %d: %s", task, stepper.OlderRecords(n))
			}
			for _, r := range d.Records[task] {
				state := "in progress"
				if r.Skipped {
					state = "skipped"
				} else if r.Done {
					state = "processed"
				} else if r.Failed != "" {
					state = "failed"
				}
				p.say("  task %d, #%d: %s, %s", task, r.Offset, brief.Printer{}.Record(r.Value, valueview.MaxFormatted), state)
			}
		}
	}
	for _, task := range slices.Sorted(maps.Keys(m.Waiting)) {
		p.say("  %s for task %d", plural.Count(len(m.Waiting[task]), "event")+" queued", task)
	}
	if s := p.run.Travel.Load(m).DescribeSkew(p.run.Source.KeyName); s != "" {
		p.say("%s.", draw.Capitalize(s))
	}
	return nil
}

// replicas describes every replica of the module.
func (p *plain) replicas([]string) error {
	m := p.run.Travel.Module("")
	if m == nil {
		p.say("No module is running yet.")
		return nil
	}
	groups := m.Groups()
	if len(groups) == 0 {
		p.say("%s is not replicated. To replicate it, set ReplicationFactor in Launch.", m.Name)
	}
	for worker, group := range groups {
		p.say("Worker %d:", worker)
		for _, s := range group {
			p.say("  %s.", stepper.DescribeReplicaState(s))
		}
	}
	return nil
}

// pstates says what every partition that holds something holds.
func (p *plain) pstates([]string) error {
	m := p.run.Travel.Module("")
	if m == nil {
		p.say("No module is running yet.")
		return nil
	}
	for _, name := range stepper.PStateNames(m) {
		ps := m.PStates[name]
		p.say("%s:", name)
		held := false
		for _, task := range slices.Sorted(maps.Keys(ps.Tasks)) {
			if v := ps.Tasks[task]; v != nil && !brief.IsEmpty(v) {
				held = true
				p.say("  task %d: %s", task, valueview.Format(v))
			}
		}
		if !held {
			p.say("  Empty on all tasks.")
		}
	}
	return nil
}

// history lists the records that affected a value, each with its entry.
func (p *plain) history(args []string) error {
	var hs stepper.Histories
	switch m, e := p.run.Travel.Module(""), p.run.Travel.Current(); {
	case len(args) == 0 && e != nil:
		hs = p.run.Travel.HistoryOfEntry(e)
	case len(args) == 0:
	case m == nil:
		p.say("No module is running yet.")
		return nil
	case m.PStates[args[0]] == nil:
		p.say("%s has no PState %q. Its PStates are: %s.", m.Name, args[0], strings.Join(stepper.PStateNames(m), ", "))
		return nil
	default:
		hs = p.run.Travel.HistoryOfKeys(m, args[0], strings.Join(args[1:], " "))
	}
	if len(hs) == 0 {
		p.say(`This entry belongs to no value, record or query. Name a value, as in "history $$counts alice".`)
		return nil
	}
	for _, h := range hs {
		p.say("%s:", h.Title)
		for _, l := range h.Lines {
			lead := "  "
			if l.Nested {
				lead += "  "
			}
			if l.Entry > 0 {
				lead += strconv.FormatInt(l.Entry, 10) + ", "
			}
			p.say("%s%s", lead, l)
		}
	}
	p.say(`Type "at" followed by a number to go to that entry.`)
	return nil
}

func (p *plain) output([]string) error {
	s := p.run.Output
	if s == "" || p.predict != nil {
		s = p.run.Travel.Output()
	}
	if s == "" {
		p.say("No output.")
		return nil
	}
	p.sayLines(s)
	return nil
}
