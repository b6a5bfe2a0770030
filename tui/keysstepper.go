package tui

import (
	"cmp"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// stepperKeys move through the journal.
func (b *workbench) stepperKeys() []*action {
	step := func(id, short, long string, rank int, f func() string, keys ...string) *action {
		return &action{
			id: "step." + id, keys: keys, in: scope.Stepper, short: short, rank: rank, long: long, why: b.noJournal,
			except: scope.App,
			do: func() tea.Cmd {
				b.Playing = 0
				b.ui.notice = f()
				b.Moved()
				return nil
			},
		}
	}
	seek := func(d int, kind journal.Kind, none string) func() string {
		return func() string {
			if !b.Travel.Seek(d, kind) {
				return none
			}
			return ""
		}
	}
	return []*action{
		step("back", "back", "step back one journal entry", 1, func() string {
			if b.Travel.Pos == 0 {
				return "Already at the start of the run."
			}
			b.Travel.Step(-1)
			return ""
		}, "left", ","),
		step("on", "step", "step forward one journal entry", 2, func() string {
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
			func() string { b.Travel.GoTo(0); return "" }, "0"),
		step("last", "", "go to the last entry", 0,
			func() string { b.Travel.GoToEnd(); return "" }, "$"),
		b.historyAction(),
		{
			id: "play", keys: []string{"r"}, in: scope.Stepper, except: scope.App, short: "play", rank: 12,
			long: "play or pause the run", why: b.noJournal,
			do: func() tea.Cmd { return b.play() },
		},
		{
			id: "play.space", keys: []string{"space"}, in: scope.Stepper, except: scope.App | scope.TextPanes,
			long: "in a pane that shows the run: play or pause it", why: b.noJournal,
			do: func() tea.Cmd { return b.play() },
		},
		{
			id: "predict", keys: []string{"w"}, in: scope.Stepper, short: "predict", rank: 9,
			long: "start a quiz: you predict each line of output",
			why:  func() string { return b.quiz.reason() },
			do:   func() tea.Cmd { return b.quiz.start() },
		},
		{
			id: "module", keys: []string{"m"}, in: scope.Stepper, short: "next launch", rank: 9,
			long: "go to the next module launch; on a real cluster, show the next module",
			// On a cluster, the strip names this key with the next module.
			offer: func() bool { return b.Kind != runview.Cluster && b.Travel.Launches > 1 && b.noJournal() == "" },
			why: func() string {
				if b.Kind == runview.Cluster {
					return b.conn.nextModuleReason()
				}
				if b.Travel.Launches < 2 {
					return "This run launches only one module."
				}
				return b.noJournal()
			},
			do: func() tea.Cmd {
				if b.Kind == runview.Cluster {
					b.conn.commands.Use(b.conn.data.Sample.NextModule())
					return nil
				}
				if !b.Travel.Seek(1, journal.Launch) {
					b.Travel.GoTo(0)
					b.Travel.Seek(1, journal.Launch)
				}
				b.Moved()
				return nil
			},
		},
	}
}

func (b *workbench) noJournal() string {
	if b.Kind == runview.Cluster {
		return noClusterJournal
	}
	if !b.Travel.IsEmpty() {
		return ""
	}
	if why := b.nothingRecorded(); why != "" {
		return why
	}
	return cmp.Or(b.Travel.Truncated, stepper.NoModuleMessage(b.Travel))
}
