package tui

import (
	"context"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// faultChoices lists the entries of the fault menu: each kind of fault, and the keyboard key that injects it.
var faultChoices = []struct {
	kind             sched.FaultKind
	key, description string
	unavailable      string // shown if the fault is impossible at the current journal entry
}{
	{sched.Stop, "s", "simulate a crash and restart at this entry; in-memory state is lost",
		"Cannot crash here: no durable write at this entry."},
	{sched.Lose, "l", "drop this message so that it never reaches its task", notAHop},
	{sched.Double, "t", "deliver this message twice", notAHop},
	{sched.Delay, "d", "delay this message so that later messages overtake it", notAHop},
	{sched.Rerun, "r", "process this task's last record again, as Rama can after a failover",
		"A rerun must follow a durable write on a task that has started a stream record."},
	{sched.CrashLeader, "c", "crash the leader after this write; it restarts later", notReplicated},
	{sched.PartitionLeader, "p", "partition the leader after this write; it keeps running", notReplicated},
	{sched.PartitionFollower, "o", "partition a follower after this write; it catches up later", notReplicated},
}

const notReplicated = "A replica can fail only after a durable write of a replicated module."

const notAHop = "This entry is not a hop between tasks, so there is no message to lose, duplicate or delay."

// faultKeys returns the stepper's key actions for injecting a fault at the current journal entry.
func faultKeys() []*action {
	out := []*action{{
		id: "fault", keys: []string{"F"}, in: onStepper, short: "fault", rank: 10,
		long: "inject a fault at this or the next usable entry, then compare the runs",
		why:  func(m *model) string { return m.faultReason() },
		do:   func(m *model) tea.Cmd { return m.openFaults() },
	}}
	for _, c := range faultChoices {
		short := string(c.kind)
		// Omit replica faults from the footer's key hints, because they apply only to replicated modules. The fault
		// menu lists them when they apply.
		if c.kind.NeedsReplicas() {
			short = ""
		}
		out = append(out, &action{
			id: "fault." + string(c.kind), keys: []string{c.key}, in: onFaults, short: short, rank: 1,
			long: c.description,
			why: func(m *model) string {
				b := m.bench
				if b.Repeat.NextFault(0, c.kind) == 0 {
					return c.unavailable + nextFaultHint(b.Repeat, b.Travel, c.kind)
				}
				return ""
			},
			do: func(m *model) tea.Cmd {
				b := m.bench
				f, ok := b.Repeat.FaultAt(b.Travel.All, b.Travel.Current(), c.kind)
				if !ok {
					b.GoTo(b.Repeat.CycleFault(b.Travel.Pos, c.kind))
					m.notice = "Moved to an entry that allows this fault. Press " + c.key + " again to inject it."
					return nil
				}
				return m.startFaultRun(f)
			},
		})
	}
	return append(out, &action{
		id: "fault.next", keys: []string{"n"}, in: onFaults, short: "next hop", rank: 2,
		long: "go to the next hop between tasks (after the last hop, go to the first)",
		why: func(m *model) string {
			if m.bench.Repeat.CycleFault(m.bench.Travel.Pos, sched.Lose) == 0 {
				return "This run has no hops between tasks."
			}
			return ""
		},
		do: func(m *model) tea.Cmd {
			m.bench.GoTo(m.bench.Repeat.CycleFault(m.bench.Travel.Pos, sched.Lose))
			return nil
		},
	}, &action{
		id: "fault.again", keys: []string{"f"}, in: onFaults, short: "compare", rank: 3,
		long: "reopen the last comparison",
		why: func(m *model) string {
			if m.bench.Futures == nil {
				return "Nothing to compare yet. Inject a fault first."
			}
			return ""
		},
		do: func(m *model) tea.Cmd { m.openComparison(); return nil },
	})
}

// futuresKeys returns the key bindings for comparing a faulty run with the original run.
func futuresKeys() []*action {
	seek := func(d int, none string) func(m *model) tea.Cmd {
		return func(m *model) tea.Cmd {
			if !m.over.both.SeekDifference(d) {
				m.notice = none
			}
			return nil
		}
	}
	return []*action{
		{
			id: "futures.next", keys: []string{"n", "]"}, in: onFutures, short: "next difference", rank: 1,
			long: "go to the next difference", do: seek(1, "No more differences."),
		},
		{
			id: "futures.previous", keys: []string{"p", "["}, in: onFutures, long: "go to the previous difference",
			do: seek(-1, "No earlier differences."),
		},
		{
			id: "futures.other", keys: []string{"tab"}, in: onFutures, short: "switch run", rank: 2,
			long: "switch to the other run",
			do:   func(m *model) tea.Cmd { m.over.both.Select(1-m.over.both.Side, m.over.both.Single); return nil },
		},
		{
			id: "futures.step", keys: []string{"s"}, in: onFutures, short: "step through", rank: 3,
			long: "step through the selected run from this entry",
			do:   func(m *model) tea.Cmd { m.stepSelectedRun(); return nil },
		},
		{
			id: "futures.copy", keys: []string{"y"}, in: onFutures, short: "copy command", rank: 4,
			long: "copy the command that reproduces the run with the fault",
			do: func(m *model) tea.Cmd {
				m.notice = "Copied: " + m.over.both.Command
				return m.copy(m.over.both.Command)
			},
		},
	}
}

// faultReason returns a message that explains why fault injection is unavailable, or "" if it is available.
func (m *model) faultReason() string {
	b := m.bench
	switch {
	case noJournal(m) != "":
		return noJournal(m)
	case b.main != 0:
		return "Wait for the program to finish."
	case b.Repeat != nil, b.Futures != nil, m.faultsNeedMain():
		return ""
	case b.exercise != nil && b.Kind != runview.Main:
		return "Faults cannot be injected into the graded run. " + m.inMain("inject the fault")
	}
	return "Injecting a fault requires a rerun, and this program cannot be rerun."
}

// openFaults opens the fault menu. Injecting a fault requires a reproducible, simulated run. If the run was not
// simulated (Chances is nil), openFaults first repeats it as a simulation.
func (m *model) openFaults() tea.Cmd {
	if m.faultsNeedMain() {
		cmd := m.startMain(m.set.stepMain)
		m.bench.injects = true
		return cmd
	}
	if m.bench.Repeat == nil { // the run of a finding takes no further faults
		m.openComparison()
		return nil
	}
	if m.bench.Repeat.Chances == nil {
		return m.startFaultRun(sched.Fault{})
	}
	m.showFaultMenu()
	return nil
}

// faultsNeedMain reports whether the graded run is shown, which takes no faults, and Main can be simulated instead.
func (m *model) faultsNeedMain() bool { return m.predictsMain() && !m.bench.deploys }

func (m *model) showFaultMenu() {
	b := m.bench
	b.Playing = 0
	b.GoTo(usableEntry(b.Repeat, b.Travel))
	m.lay(&overlay{kind: onFaults, title: "Inject a fault", text: m.faultLines})
}

// usableEntry returns the current position if it allows a fault, or else the next one that does. The search wraps
// around at the end of the run. If no entry allows a fault, the result is the current position.
func usableEntry(r *Repeat, t *stepper.Travel) int {
	var candidates []int
	for _, c := range faultChoices {
		if _, ok := r.FaultAt(t.All, t.Current(), c.kind); ok {
			return t.Pos
		}
		if n := r.CycleFault(t.Pos, c.kind); n > 0 {
			candidates = append(candidates, n)
		}
	}
	if len(candidates) == 0 {
		return t.Pos
	}
	slices.Sort(candidates)
	next, _ := slices.BinarySearch(candidates, t.Pos)
	return candidates[next%len(candidates)]
}

// faultLines draws the fault menu for the current entry.
func (m *model) faultLines(w int) []string {
	b := m.bench
	e := b.Travel.Current()
	lines := []string{draw.Muted.Render(draw.Truncate(b.Travel.Status(), w))}
	if e != nil {
		lines = append(lines, draw.Truncate(b.Travel.Visible.Describe(e), w))
	}
	lines = append(lines, "")
	why := map[string]bool{}
	var cannot []string
	for _, c := range faultChoices {
		f, ok := b.Repeat.FaultAt(b.Travel.All, e, c.kind)
		if !ok {
			if !why[c.unavailable] && b.Repeat.Offers(c.kind) {
				cannot = append(cannot, draw.Wrap(c.unavailable+nextFaultHint(b.Repeat, b.Travel, c.kind), w)...)
			}
			why[c.unavailable] = true
			continue
		}
		lines = append(lines, draw.Indent(draw.Wrap(c.description, w-3), draw.Key.Render(c.key)+"  ")...)
		lines = append(lines, "   "+draw.Muted.Render(draw.Truncate(f.String(), w-3)))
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

// futureMsg carries the result of rerunning the program as a simulation, usually with an injected fault.
type futureMsg struct {
	seq int
	// The comparison field is set if the rerun injected a fault. Otherwise, the next two fields give the rerun's result
	// and the journal position to show.
	comparison *stepper.FaultRuns
	ran        Ran
	position   int
	err        error
}

// startFaultRun reruns the displayed program as a simulation. It injects the fault f, unless f is the zero value.
func (m *model) startFaultRun(f sched.Fault) tea.Cmd {
	b := m.bench
	b.stopMain()
	ctx, cancel := context.WithCancel(m.jobs.ctx)
	m.runs++
	b.main, b.cancelMain, b.predicts, b.Playing = m.runs, cancel, false, 0
	m.over = nil
	m.notice = draw.BusyGlyph + " Rerunning as a simulation. Press esc to stop."
	if f.N > 0 {
		m.notice = draw.BusyGlyph + " Rerunning with the fault “" + f.String() + "”. Press esc to stop."
	}
	seq, was, at := m.runs, b.run(), b.Travel.Pos
	return m.jobs.do(func(context.Context) tea.Msg {
		defer cancel()
		msg := futureMsg{seq: seq}
		if f.N == 0 {
			if msg.ran, msg.err = was.Repeat.Under(ctx, ""); msg.err == nil {
				msg.position = stepper.Entries(msg.ran.Journal).MatchPosition(was.Journal, at)
			}
		} else {
			msg.comparison, msg.err = was.WithFault(ctx, f, at)
		}
		if ctx.Err() != nil {
			return nil
		}
		return msg
	})
}

// run returns the displayed run.
func (b *bench) run() Ran {
	return Ran{Output: b.Output, Journal: b.Travel.All, Again: b.Again, Repeat: b.Repeat}
}

// showFuture shows the result of a simulated rerun. After a rerun with a fault, it offers a comparison with the
// original run. After a rerun without a fault, it asks which fault to inject.
func (m *model) showFuture(msg futureMsg) tea.Cmd {
	b := m.bench
	if b == nil || b.main == 0 || b.main != msg.seq {
		return nil
	}
	b.main, m.notice = 0, ""
	switch {
	case msg.err != nil:
		m.notice = "The rerun failed: " + draw.OneLine(msg.err.Error())
	case msg.comparison != nil:
		b.Futures = msg.comparison
		if m.over == nil && m.scope()&onStepper != 0 {
			m.openComparison()
		} else {
			m.notice = "The comparison is ready. Press F and then f to open it."
		}
	case len(msg.ran.Repeat.Chances) == 0:
		m.notice = "No fault can be injected: the simulated run stores nothing and has no hops between tasks."
	default:
		m.switchRun(msg.ran, msg.position)
		return m.openFaults()
	}
	return nil
}

// switchRun shows another run of the same program in the stepper, and moves to position "at" in that run's journal.
func (m *model) switchRun(ran Ran, at int) {
	b := m.bench
	src, kept := b.Source, b.ran
	both := b.Futures
	b.record(stepper.NewTravel(ran.Journal), src, ran.FullOutput())
	b.Failed, b.ran = ran.Repeat != nil && ran.Repeat.Wrong != "", kept
	b.Again, b.Futures = ran.Again, both
	b.SetRepeat(ran.Repeat)
	b.GoTo(at)
}

func (m *model) openComparison() {
	m.lay(&overlay{kind: onFutures, title: "Compare runs", wide: true, both: stepper.NewFaultRunsView(m.bench.Futures)})
}

// stepSelectedRun closes the "Compare runs" overlay, and opens the selected run in the stepper.
func (m *model) stepSelectedRun() {
	v := m.over.both
	m.over = nil
	at := v.SelectedPosition()
	if at == 0 {
		at = min(v.Fork, len(v.Journals[v.Side]))
	}
	m.switchRun(v.Runs[v.Side], at)
	m.notice = "This is the original run."
	if b := m.bench; b.Repeat == nil {
		m.notice = "This is the run " + v.Labels[v.Side] + ". Press F to compare the runs again."
		if !b.stepping() {
			b.turnTo(partitionsPane)
		}
	} else if v.Side == stepper.Faulty {
		m.notice = "This is the run " + v.Label() + ". Press F to inject another fault, or F and then f to compare the runs."
	}
}
