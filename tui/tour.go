package tui

import (
	"cmp"
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/plain"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tour"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Tour runs the five-minute tour. It uses only the options that describe the terminal, and needs no workshop folder.
func Tour(ctx context.Context, o Options) error {
	set := newSettings(o.Env, "", o.NoMotion, true)
	set.tty = o.In
	t := terminal{o.In, o.Out, set.env, o.Plain, o.Width, o.Height, o.Profile}
	if t.isPlain() {
		return plain.Tour(ctx, t.plainOptions(set))
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(set, &jobs{ctx: ctx})
	var stopped error
	s := newTourScreen(m.window, func(err error) tea.Cmd {
		stopped = err
		return tea.Quit
	})
	record := s.open()
	m.start = func() tea.Cmd { return record }
	return cmp.Or(t.run(ctx, m, cancel), stopped)
}

// tourScreen shows the tour.
type tourScreen struct {
	basicScreen
	tour *subject.Tour
	name *prompt.Field // the learner's name
	md   markdown.Renderer
	// leave ends the tour. err is nil unless a run has failed.
	leave func(err error) tea.Cmd
	// workshop is nil if the tour runs without a workshop folder.
	workshop *workshopUI
}

func newTourScreen(u *window, leave func(error) tea.Cmd) *tourScreen {
	return &tourScreen{basicScreen: basicScreen{u}, tour: subject.NewTour(), leave: leave}
}

// open shows the first step, and records the missing runs in the background.
func (s *tourScreen) open() tea.Cmd {
	s.ui.open(s)
	s.ui.notice = ""
	s.tour.GoTo(0)
	return s.record()
}

func (s *tourScreen) isOpen() bool     { return s.ui.screen == screen(s) }
func (s *tourScreen) likely() string   { return "tour.next" }
func (s *tourScreen) scope() scope.Set { return s.tour.Keys() }

func (s *tourScreen) keys() keymap {
	table := tableAction(scope.Tour, func() tea.Cmd { s.tour.Recorded().Partitions.ToggleTable(); return nil })
	table.short = "" // the pane names the key if the window is too small for all boxes
	return append(under("Tour", s.tourKeys()...), under("Panes", table)...)
}

func (s *tourScreen) typing() func(tea.Msg) tea.Cmd {
	if !s.tour.Step().AsksName {
		return nil
	}
	return s.ui.typeInto(s.name, func() {})
}

func (s *tourScreen) arrange(msg tea.Msg) tea.Cmd { return s.ui.fly(s.tour.Recorded(), msg, maxFrames) }

// tourInterval is the time for which playback shows each entry.
const tourInterval = 900 * time.Millisecond

// update advances playback by one entry.
func (s *tourScreen) update(msg tea.Msg) tea.Cmd {
	r := s.tour.Recorded()
	if tick, ok := msg.(playMsg); !ok || tick.seq != r.Playing {
		return nil
	}
	r.GoTo(tour.Seek(r.Travel.All, r.Travel.Pos, 1))
	if r.Travel.Pos >= s.tour.Step().To(r.Travel.All) {
		r.Playing = 0
		return nil
	}
	return s.ui.nextTick(r.Playing, tourInterval)
}

// record records the next missing run.
func (s *tourScreen) record() tea.Cmd {
	v := tour.Version(slices.IndexFunc(s.tour.Runs[:], func(entries []*journal.Entry) bool { return entries == nil }))
	if v < 0 {
		return nil
	}
	return s.ui.background(func(ctx context.Context) applyMsg {
		entries, err := v.Record(ctx)
		return func() tea.Cmd {
			switch {
			case !s.isOpen() || s.tour.Runs[v] != nil:
				return nil
			case err != nil:
				return s.leave(err)
			}
			s.tour.Runs[v] = entries
			if step := s.tour.Step(); step.Version == v && !step.OwnRun {
				return tea.Batch(s.showStep(s.tour.Index), s.record())
			}
			return s.record()
		}
	})
}

// appendName shows the next step, and records its run.
func (s *tourScreen) appendName() tea.Cmd {
	name := s.name.String()
	s.tour.Own = nil
	return tea.Batch(s.showStep(s.tour.Index+1), s.ui.background(func(ctx context.Context) applyMsg {
		entries, err := tour.RecordName(ctx, name)
		return func() tea.Cmd {
			switch {
			case !s.isOpen() || name != s.name.String():
				return nil
			case err != nil:
				return s.leave(err)
			}
			s.tour.Own = entries
			if s.tour.Step().OwnRun {
				return s.showStep(s.tour.Index)
			}
			return nil
		}
	}))
}

func (s *tourScreen) showStep(index int) tea.Cmd {
	if index == len(tour.Steps) {
		return s.leave(nil)
	}
	if tour.Steps[index].AsksName && index != s.tour.Index {
		s.name = prompt.Suggest(tour.SuggestedName)
	}
	s.tour.GoTo(index)
	if r := s.tour.Recorded(); !r.Travel.IsEmpty() && s.tour.Step().To != nil && !s.ui.set.noMotion {
		return s.ui.nextTick(s.ui.startPlayback(r), tourInterval)
	}
	return nil
}

// offersCore reports whether the screen recommends the route core.
func (s *tourScreen) offersCore() bool {
	return s.tour.Index == len(tour.Steps)-1 && s.workshop != nil && s.workshop.LacksRoute()
}

func (s *tourScreen) tourKeys() []*action {
	step := func(id, short, long string, d int, key string) *action {
		return &action{
			id: id, keys: []string{key}, in: scope.Tour, short: short, rank: 2, long: long,
			why: func() string {
				if s.tour.Recorded().Travel.IsEmpty() {
					return "The program has not run yet."
				}
				return ""
			},
			do: func() tea.Cmd {
				r := s.tour.Recorded()
				r.Playing = 0
				r.GoTo(tour.Seek(r.Travel.All, r.Travel.Pos, d))
				return nil
			},
		}
	}
	return []*action{
		{
			id: "tour.next", keys: []string{"enter", "space", "n"}, in: scope.Tour, short: "continue", rank: 1,
			long: "go to the next screen of the tour",
			do:   func() tea.Cmd { return s.showStep(s.tour.Index + 1) },
		},
		{
			id: "tour.append", keys: []string{"enter"}, in: scope.TourName, short: "append", rank: 1,
			long: "append the name that you have typed, or the suggested one", do: s.appendName,
		},
		{
			id: "tour.core", keys: []string{"r"}, in: scope.Tour, long: "finish the tour and take the route core",
			why: func() string {
				if !s.offersCore() {
					return "To choose a route, press r in the chapter list."
				}
				return ""
			},
			do: func() tea.Cmd {
				return s.workshop.change(func(f *workshop.Folder) error { return f.SetRoute(lessons.CoreRoute) },
					func() tea.Cmd { return s.leave(nil) })
			},
		},
		step("tour.back", "back", "step backward through the run", -1, "left"),
		step("tour.on", "step", "step forward through the run", 1, "right"),
		{
			id: "tour.skip", keys: []string{"esc"}, in: scope.Tour | scope.TourName, short: "skip the tour", rank: 3,
			long: "skip the tour", do: func() tea.Cmd { return s.leave(nil) },
		},
		{
			id: "tour.previous", keys: []string{"p"}, in: scope.Tour, short: "previous", rank: 4,
			long: "go to the previous screen of the tour",
			why: func() string {
				if s.tour.Index == 0 {
					return "This is the first screen of the tour."
				}
				return ""
			},
			do: func() tea.Cmd { return s.showStep(s.tour.Index - 1) },
		},
	}
}
