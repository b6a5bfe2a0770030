package tui

import (
	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// stepperKeys move through the journal.
func stepperKeys() []*action {
	step := func(id, short, long string, rank int, f func(b *bench) string, keys ...string) *action {
		return &action{
			id: "step." + id, keys: keys, in: onStepper, short: short, rank: rank, long: long, why: noJournal,
			do: func(m *model) tea.Cmd {
				m.bench.Playing = 0
				m.notice = f(m.bench)
				m.bench.Moved()
				return nil
			},
		}
	}
	seek := func(d int, kind journal.Kind, none string) func(b *bench) string {
		return func(b *bench) string {
			if !b.Travel.Seek(d, kind) {
				return none
			}
			return ""
		}
	}
	return []*action{
		step("back", "back", "step back one journal entry", 1, func(b *bench) string {
			if b.Travel.Pos == 0 {
				return "Already at the start of the run."
			}
			b.Travel.Step(-1)
			return ""
		}, "left", ","),
		step("on", "step", "step forward one journal entry", 2, func(b *bench) string {
			if b.Travel.AtEnd() {
				return b.EndMessage() + " Press 0 to return to the start."
			}
			b.Travel.Step(1)
			return ""
		}, "right", "."),
		step("event.back", "", "go to the previous event", 0,
			seek(-1, journal.Event, "No earlier events."), "<"),
		step("event.on", "event", "go to the next event", 10,
			seek(1, journal.Event, "No more events."), ">"),
		step("record.back", "", "go to the previous append", 0,
			seek(-1, journal.Append, "No earlier appends."), "["),
		step("record.on", "", "go to the next append", 0,
			seek(1, journal.Append, "No more appends."), "]"),
		step("write.back", "", "go to the previous write", 0,
			seek(-1, journal.Write, "No earlier writes."), "{"),
		step("write.on", "write", "go to the next write", 11,
			seek(1, journal.Write, "No more writes."), "}"),
		step("replica.back", "", "go to the previous step of an election", 0,
			seek(-1, journal.Replica, "No earlier steps of replicas."), "("),
		step("replica.on", "", "go to the next step of an election", 0,
			seek(1, journal.Replica, "No more steps of replicas."), ")"),
		step("first", "", "go to the start of the run", 0,
			func(b *bench) string { b.Travel.GoTo(0); return "" }, "0"),
		step("last", "", "go to the last entry", 0,
			func(b *bench) string { b.Travel.GoToEnd(); return "" }, "$"),
		historyAction(),
		{
			id: "play", keys: []string{"r", "space"}, in: onStepper, short: "play", rank: 12,
			long: "play or pause the run", why: noJournal,
			do: func(m *model) tea.Cmd { return m.play() },
		},
		{
			id: "predict", keys: []string{"w"}, in: onStepper, short: "predict", rank: 9,
			long: "start a quiz: you predict each line of output",
			why:  func(m *model) string { return m.predictReason() },
			do:   func(m *model) tea.Cmd { return m.startPredict() },
		},
		{
			id: "module", keys: []string{"m"}, in: onStepper, short: "next launch", rank: 9,
			long: "go to the next module launch; on a real cluster, show the next module",
			why: func(m *model) string {
				if m.bench.Kind == runview.Cluster {
					return m.bench.real.nextModuleReason()
				}
				if m.bench.Travel.Launches < 2 {
					return "This run launches only one module."
				}
				return noJournal(m)
			},
			do: func(m *model) tea.Cmd {
				if c := m.bench.real; m.bench.Kind == runview.Cluster {
					c.commands.Use(c.data.Sample.NextModule())
					return nil
				}
				if !m.bench.Travel.Seek(1, journal.Launch) {
					m.bench.Travel.GoTo(0)
					m.bench.Travel.Seek(1, journal.Launch)
				}
				m.bench.Moved()
				return nil
			},
		},
	}
}

func noJournal(m *model) string {
	if m.bench.Kind == runview.Cluster {
		return noClusterJournal
	}
	if !m.bench.Travel.IsEmpty() {
		return ""
	}
	if why := m.nothingRecorded(); why != "" {
		return why
	}
	return stepper.NoModuleMessage(m.bench.Travel)
}
