package plain

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// maxListed is the maximum number of differences to print when two runs are compared. The limit applies separately to
// PState values and to journal entries.
const maxListed = 8

// fault injects a fault at the current journal entry and prints the outcome.
func (p *plain) fault(args []string) error {
	switch {
	case p.run.Repeat == nil:
		p.sayNoRerun("Faults cannot be injected into this run.", "inject the fault into")
		return nil
	case p.run.Repeat.Chances == nil && !p.rerunSimulated():
		return nil
	case len(args) == 0:
		p.moveToFault(runview.UsableEntry(p.run.Repeat, p.run.Travel))
		p.faults()
		return nil
	}
	for _, c := range runview.FaultChoices {
		if string(c.Kind) != strings.ToLower(strings.Join(args[:min(len(args), len(strings.Fields(string(c.Kind))))], " ")) {
			continue
		}
		f, ok := p.run.Repeat.FaultAt(p.run.Travel.All, p.run.Travel.Current(), c.Kind)
		if next := p.run.Repeat.CycleFault(p.run.Travel.Pos, c.Kind); !ok && next > 0 {
			p.moveToFault(next)
			f, ok = p.run.Repeat.FaultAt(p.run.Travel.All, p.run.Travel.Current(), c.Kind)
		}
		if !ok {
			p.say("%s%s", c.Unavailable, runview.NextFaultHint(p.run.Repeat, p.run.Travel, c.Kind))
			return nil
		}
		p.say(`Rerunning with the fault "%s".`, f)
		both, err := p.run.Ran().WithFault(p.ctx, f, p.run.Travel.Pos)
		if err != nil {
			p.say("The rerun failed: %v", err)
			return nil
		}
		p.run.Futures, p.side = both, stepper.Original
		p.printComparison(both)
		p.say(`Type "future" to step through the new run (%s). To reproduce that run: %s`, both.Label(), both.Command)
		return nil
	}
	p.say(`Unknown fault %q. Use "stop", "lose", "double", "delay" or "rerun".`, args[0])
	if p.run.Repeat.Offers(sched.CrashLeader) {
		p.say(`For replicas, use "crash leader", "partition leader" or "partition follower".`)
	}
	return nil
}

func (p *plain) moveToFault(position int) {
	if position != p.run.Travel.Pos {
		p.say("Moving to an entry that allows the fault.")
		p.run.Travel.GoTo(position)
		p.here()
	}
}

// rerunSimulated runs the program again in the simulator, where faults can be injected, and switches to that run. It
// returns false if the rerun fails or has no place to inject a fault.
func (p *plain) rerunSimulated() bool {
	p.say("Rerunning as a simulation, so that the run is reproducible.")
	ran, at, err := runview.Simulate(p.ctx, p.run.Ran(), p.run.Travel.Pos)
	if err != nil {
		p.say("The rerun failed: %v", err)
		return false
	}
	p.switchRun(ran, at)
	if len(p.run.Repeat.Chances) == 0 {
		p.say(runview.NoChances)
		return false
	}
	return true
}

// switchRun switches to another run of the same program, and moves to the given position in that run's journal.
func (p *plain) switchRun(ran stepper.Ran, at int) {
	p.run.Switch(ran, p.run.Source, at)
	p.predict = nil
	p.here()
}

// faults lists the faults that can be injected at the current entry.
func (p *plain) faults() {
	for _, o := range p.run.FaultMenu() {
		if o.Problem != "" {
			p.say("%s", o.Problem)
		} else {
			p.say("fault %s: %s. To reproduce: %s", o.Kind, o.Description,
				p.run.Repeat.CommandWith(p.run.Repeat.FaultsWith(o.Fault)))
		}
	}
}

// printComparison prints the differences between the original run and the run with the fault.
func (p *plain) printComparison(f *stepper.FaultRuns) {
	for _, s := range f.Outcome {
		p.say("%s", s)
	}
	for i, at := range f.Differences {
		if i == maxListed {
			p.say("And %s in the PStates.", plural.Count(len(f.Differences)-i, "more difference"))
			break
		}
		original, faulty := at.Shown(nil, valueview.SentenceWidth)
		p.say("Final state of %s on task %d: %s in the original run, and %s in the new run "+
			"(%s).", at.Name(), at.Task, original, faulty, f.Label())
	}
	p.say("Entries that occur in only one run:")
	count := 0
	for _, r := range f.Rows {
		for side, n := range r.Pos {
			if n == 0 || r.Pos[1-side] != 0 {
				continue
			}
			if count++; count <= maxListed {
				e := f.Journals[side][n-1]
				p.say("  %s, entry %d, %s: %s", f.Labels[side], n, e.Kind,
					f.Journals[side].InWords(e))
			}
		}
	}
	switch {
	case count == 0:
		p.say("  none.")
	case count > maxListed:
		p.say("  and %d more.", count-maxListed)
	}
}

// future implements the "future" command, which toggles between the original run and the run with the injected fault.
// The stepper moves to the position where the runs diverge.
func (p *plain) future([]string) error {
	if p.run.Futures == nil {
		p.say(`There is no other run to switch to. Type "fault" to inject a fault first.`)
		return nil
	}
	p.side = 1 - p.side
	p.say("This is the run %s.", p.run.Futures.Labels[p.side])
	p.switchRun(p.run.Futures.Runs[p.side], min(p.run.Futures.Fork, len(p.run.Futures.Journals[p.side])))
	return nil
}

func (p *plain) showFinding(f *subject.FindingRuns) {
	p.use(p.subject.Recorded())
	p.run.Futures, p.side = f.Comparison(), stepper.Faulty
	if p.run.Futures != nil {
		p.printComparison(p.run.Futures)
		p.say("This is the run %s. Type \"future\" to switch to the run %s.", f.Replay.GotLabel, f.Replay.WantLabel)
	} else {
		p.say("%s", f.Text)
	}
	p.switchRun(stepper.Ran{Journal: f.Got}, f.Position())
}
