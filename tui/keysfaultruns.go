package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// faultKeys returns the stepper's key actions for injecting a fault at the current journal entry.
func (b *workbench) faultKeys() []*action {
	out := []*action{{
		id: "fault", keys: []string{"F"}, in: scope.Stepper, short: "fault", rank: 10,
		long: "inject a fault here or at the next entry that allows one; compare the runs",
		why:  b.faultReason, do: b.openFaults,
		offer: func() bool {
			// In a run that cannot be repeated, the key explains how to get one that can.
			d := b.describe()
			return d.HasMain && !d.OnCluster && !b.Travel.IsEmpty() && b.job == nil || b.faultReason() == ""
		},
	}}
	for _, c := range runview.FaultChoices {
		short := string(c.Kind)
		// Omit replica faults from the footer's key hints, because they apply only to replicated modules. The fault
		// menu lists them when they apply.
		if c.Kind.NeedsReplicas() {
			short = ""
		}
		out = append(out, &action{
			id: "fault." + string(c.Kind), keys: []string{c.Key}, in: scope.Faults, short: short, rank: 1,
			long: c.Description,
			offer: func() bool {
				_, ok := b.Repeat.FaultAt(b.Travel.All, b.Travel.Current(), c.Kind)
				return ok // at other entries, the key only moves to one that allows the fault
			},
			why: func() string {
				if b.Repeat.NextFault(0, c.Kind) == 0 {
					return c.Unavailable + runview.NextFaultHint(b.Repeat, b.Travel, c.Kind)
				}
				return ""
			},
			do: func() tea.Cmd {
				f, ok := b.Repeat.FaultAt(b.Travel.All, b.Travel.Current(), c.Kind)
				if !ok {
					b.GoTo(b.Repeat.CycleFault(b.Travel.Pos, c.Kind))
					b.ui.notice = "Moved to an entry that allows this fault. Press " + c.Key + " again to inject it."
					return nil
				}
				return b.startFaultRun(f)
			},
		})
	}
	return append(out, &action{
		id: "fault.next", keys: []string{"n"}, in: scope.Faults, short: "next hop", rank: 2,
		long: "go to the next hop between tasks (after the last hop, go to the first)",
		why: func() string {
			if b.Repeat.CycleFault(b.Travel.Pos, sched.Lose) == 0 {
				return "This run has no hops between tasks."
			}
			return ""
		},
		do: func() tea.Cmd {
			b.GoTo(b.Repeat.CycleFault(b.Travel.Pos, sched.Lose))
			return nil
		},
	}, &action{
		id: "fault.again", keys: []string{"f"}, in: scope.Faults, short: "compare", rank: 3,
		long: "reopen the last comparison",
		why: func() string {
			if b.Futures == nil {
				return "Nothing to compare yet. Inject a fault first."
			}
			return ""
		},
		do: func() tea.Cmd { b.openComparison(); return nil },
	})
}

// futuresKeys returns the key bindings for comparing a faulty run with the original run.
func (b *workbench) futuresKeys() []*action {
	seek := func(d int, none string) func() tea.Cmd {
		return func() tea.Cmd {
			if !b.ui.over.both.SeekDifference(d) {
				b.ui.notice = none
			}
			return nil
		}
	}
	return []*action{
		{
			id: "futures.next", keys: []string{"n", "]"}, in: scope.Futures, short: "next difference", rank: 1,
			long: "go to the next difference", do: seek(1, "No more differences."),
		},
		{
			id: "futures.previous", keys: []string{"p", "["}, in: scope.Futures, long: "go to the previous difference",
			do: seek(-1, "No earlier differences."),
		},
		{
			id: "futures.other", keys: []string{"tab"}, in: scope.Futures, short: "switch run", rank: 2,
			long: "switch to the other run",
			do:   func() tea.Cmd { b.ui.over.both.Select(1-b.ui.over.both.Side, b.ui.over.both.Single); return nil },
		},
		{
			id: "futures.step", keys: []string{"s"}, in: scope.Futures, short: "step through", rank: 3,
			long: "step through the selected run from this entry",
			do:   func() tea.Cmd { b.stepSelectedRun(); return nil },
		},
		{
			id: "futures.copy", keys: []string{"y"}, in: scope.Futures, short: "copy command", rank: 4,
			long: "copy the command that reproduces the run with the fault",
			do: func() tea.Cmd {
				return b.ui.copy("the command", b.ui.over.both.Command)
			},
		},
	}
}

// faultReason returns a message that explains why fault injection is unavailable, or "" if it is available.
func (b *workbench) faultReason() string {
	switch {
	case b.noJournal() != "":
		return b.noJournal()
	case b.job != nil:
		return "Wait for the program to finish."
	case b.Repeat != nil, b.Futures != nil, b.faultsNeedMain():
		return ""
	case b.describe().NeedsMain:
		return "Faults cannot be injected into the graded run. " + b.describe().InMain("inject the fault")
	}
	return "Injecting a fault requires a rerun, and this program cannot be rerun."
}

// openFaults opens the fault menu. Injecting a fault requires a reproducible, simulated run. If the run was not
// simulated (Chances is nil), openFaults first repeats it as a simulation.
func (b *workbench) openFaults() tea.Cmd {
	if b.faultsNeedMain() {
		return b.runProgram(b.ui.set.stepMain, func(ran Ran, stopped bool) {
			b.storeMain(ran)
			if stopped || b.Repeat == nil || len(b.Repeat.Chances) == 0 {
				b.showOutput(stopped)
				return
			}
			b.showFaultMenu()
		})
	}
	if b.Repeat == nil { // the run of a finding takes no further faults
		b.openComparison()
		return nil
	}
	if b.Repeat.Chances == nil {
		return b.startFaultRun(sched.Fault{})
	}
	b.showFaultMenu()
	return nil
}

// faultsNeedMain reports whether the graded run is shown, which takes no faults, and Main can be simulated instead.
func (b *workbench) faultsNeedMain() bool { return b.predictsMain() && !b.describe().OnCluster }

func (b *workbench) showFaultMenu() {
	b.Playing = 0
	b.GoTo(runview.UsableEntry(b.Repeat, b.Travel))
	b.ui.lay(&overlay{kind: scope.Faults, title: "Inject a fault", text: b.faultLines})
}

// faultLines draws the fault menu for the current entry.
func (b *workbench) faultLines(w int) []string {
	e := b.Travel.Current()
	lines := []string{draw.Muted.Render(draw.Truncate(b.Travel.Status(), w))}
	if e != nil {
		lines = append(lines, draw.Truncate(b.Travel.Visible.Describe(e), w))
	}
	lines = append(lines, "")
	var cannot []string
	for _, offer := range b.FaultMenu() {
		if offer.Problem != "" {
			cannot = append(cannot, draw.Wrap(offer.Problem, w)...)
			continue
		}
		lines = append(lines, draw.Indent(draw.Wrap(offer.Description, w-3), draw.Key.Render(offer.Key)+"  ")...)
		lines = append(lines, "   "+draw.Muted.Render(draw.Truncate(offer.Fault.String(), w-3)))
	}
	if len(cannot) > 0 {
		lines = append(lines, "")
		for _, l := range cannot {
			lines = append(lines, draw.Muted.Render(l))
		}
	}
	if b.Repeat.Faults != "" {
		lines = append(lines, "", draw.Muted.Render(draw.Truncate("Already injected: "+b.Repeat.Faults, w)))
	}
	return lines
}

// startFaultRun reruns the displayed program as a simulation. It injects the fault f, unless f is the zero value.
func (b *workbench) startFaultRun(f sched.Fault) tea.Cmd {
	b.Playing, b.ui.over = 0, nil
	b.ui.notice = draw.BusyGlyph + " Rerunning as a simulation. Press esc to stop."
	if f.N > 0 {
		b.ui.notice = draw.BusyGlyph + " Rerunning with the fault “" + f.String() + "”. Press esc to stop."
	}
	was, at := b.Ran(), b.Travel.Pos
	return b.startJob(func(ctx context.Context) applyMsg {
		if f.N > 0 {
			runs, err := was.WithFault(ctx, f, at)
			return b.afterRerun(err, func() tea.Cmd { b.offerComparison(runs); return nil })
		}
		ran, at, err := runview.Simulate(ctx, was, at)
		return b.afterRerun(err, func() tea.Cmd {
			if len(ran.Repeat.Chances) == 0 {
				b.ui.notice = runview.NoChances
				return nil
			}
			b.switchRun(ran, at)
			return b.openFaults()
		})
	})
}

func (b *workbench) afterRerun(err error, then applyMsg) applyMsg {
	if err != nil {
		return b.ui.notify("The rerun failed: " + draw.OneLine(err.Error()))
	}
	return then
}

// offerComparison opens the comparison of a run with and without a fault, unless the user is doing something else.
func (b *workbench) offerComparison(runs *stepper.FaultRuns) {
	b.Futures = runs
	if b.ui.scope()&scope.Stepper != 0 {
		b.openComparison()
	} else {
		b.ui.notice = "The comparison is ready. Press F and then f to open it."
	}
}

// switchRun shows another run of the same program in the stepper, and moves to position "at" in that run's journal.
func (b *workbench) switchRun(ran Ran, at int) {
	b.recorded.Futures = b.Futures
	b.recorded.Switch(ran, b.Source, at)
	b.showRecorded()
}

// showFinding loads a finding's run into the panes, and opens its comparison with the correct run.
func (b *workbench) showFinding(f *FindingRuns) {
	b.switchRun(Ran{Journal: f.Got}, f.Position())
	if e := b.Travel.Current(); e == nil || e.At == "" {
		b.ShowFile(f.At)
	}
	if b.Futures = f.Comparison(); b.Futures != nil {
		b.openComparison()
		return
	}
	b.turnTo(pane.Source)
	b.ui.notice = draw.OneLine(f.Text)
}

func (b *workbench) openComparison() {
	b.ui.lay(&overlay{kind: scope.Futures, title: "Compare runs", wide: true, both: stepper.NewFaultRunsView(b.Futures)})
}

// stepSelectedRun closes the "Compare runs" overlay, and opens the selected run in the stepper.
func (b *workbench) stepSelectedRun() {
	v := b.ui.over.both
	b.ui.over = nil
	at := v.SelectedPosition()
	if at == 0 {
		at = min(v.Fork, len(v.Journals[v.Side]))
	}
	b.switchRun(v.Runs[v.Side], at)
	b.ui.notice = "This is the original run."
	if b.Repeat == nil {
		b.ui.notice = "This is the run " + v.Labels[v.Side] + ". Press F to compare the runs again."
		if !b.stepping() {
			b.turnTo(pane.Partitions)
		}
	} else if v.Side == stepper.Faulty {
		b.ui.notice = "This is the run " + v.Label() +
			". Press F to inject another fault, or F and then f to compare the runs."
	}
}
