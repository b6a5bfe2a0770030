package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// stopNodesKey stops the local cluster from the summary.
const stopNodesKey = "Z"

// openSummary shows the screen that ends the course.
func (w *workshopUI) openSummary() tea.Cmd {
	w.recap = ending.Recall(w.Folder.Dir)
	md, text := w.ui.markdown(), w.Course.Summary(w.Progress, w.recap, course.Offers{
		Stop:   "Press `" + stopNodesKey + "` to stop them.",
		Missed: "Press `r` to try again now.",
		Again:  "To take a review again, open it, and press `r` at its end.",
	})
	lines := func(width int) []string { return md.Render(text, width) }
	w.ui.lay(&overlay{kind: scope.Notes | scope.Summary, title: "Course summary", text: lines, hidesProgress: true})
	return nil
}

// summaryKeys returns the actions that the summary offers. It can lie over any screen of the course.
func (w *workshopUI) summaryKeys() keymap {
	return under("Popups", &action{
		id: "summary.missed", keys: []string{"r"}, in: scope.Summary, short: "missed questions", rank: 1,
		long: "in the course summary: answer the missed questions again",
		why: func() string {
			if len(w.Progress.Lessons.Missed(w.Course.Chapters, w.Course.Route)) == 0 {
				return "No missed question is left."
			}
			return ""
		},
		do: func() tea.Cmd {
			w.ui.over = nil
			w.ui.open(readLesson(w, w.Course.Last(), lessons.MissedQuestions()))
			w.ui.ignored = "r"
			return nil
		},
	}, &action{
		id: "summary.stop", keys: []string{stopNodesKey}, in: scope.Summary, short: "stop the nodes", rank: 2,
		long: "in the course summary: stop the nodes, and keep their data",
		why: func() string {
			if !w.recap.Running {
				return "No node is running."
			}
			return ""
		},
		do: func() tea.Cmd {
			w.ui.over, w.ui.notice = nil, "Stopping the nodes."
			return w.ui.background(func(ctx context.Context) applyMsg {
				return w.ui.notify(ending.StopNodes(ctx, w.Folder.Dir))
			})
		},
	})
}
