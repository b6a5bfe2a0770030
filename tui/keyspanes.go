package tui

import (
	"context"
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// paneKeys are the actions of the workbench's panes.
func (b *workbench) paneKeys() []*action {
	out := []*action{
		{
			id: "pane.next", keys: []string{"tab"}, in: scope.Stepper, short: "pane", rank: 8,
			long: "focus the next pane",
			do:   func() tea.Cmd { b.cycle(1); return nil },
		},
		{
			id: "pane.previous", keys: []string{"shift+tab"}, in: scope.Stepper, long: "focus the previous pane",
			do: func() tea.Cmd { b.cycle(-1); return nil },
		},
		{
			id: "zoom", keys: []string{"z"}, in: scope.Stepper, short: "zoom", rank: 13,
			long: "toggle zoom for the focused pane",
			do:   func() tea.Cmd { b.zoom = !b.zoom; return nil },
		},
		{
			id: "leave", keys: []string{"esc", "b"}, in: scope.Stepper, except: scope.Choice, short: "back", rank: 12,
			long: "go back from a value, a filter, zoom or this screen",
			why: func() string {
				outermost := b.back == nil && b.prompt.mode != promptStepping
				if outermost && !b.zoom && b.job == nil && b.Journal.Filter == "" && !b.inspectors.returns() {
					return "Nothing to go back to. Press q to quit."
				}
				return ""
			},
			do: func() tea.Cmd { b.leave(); return nil },
		},
		{
			id: "object", keys: []string{"o"}, in: scope.Partitions | scope.PStates | scope.Journal | scope.Cluster,
			short: "switch", rank: 14,
			long: "show the next depot or PState, or the Journal's output",
			why:  func() string { return b.otherReason() },
			do:   func() tea.Cmd { b.otherObject(); return nil },
		},
		tableAction(scope.Stepper, func() tea.Cmd {
			b.Records.Close()
			b.Partitions.ToggleTable()
			b.turnTo(pane.Partitions)
			return nil
		}),
		b.wholeAction(),
		b.conn.nodeMenuAction(),
		b.clojureAction(),
		{
			id: "record.skip", keys: []string{"K"}, in: scope.Stepper, short: "skip record", rank: 3,
			long: "rerun the program and skip the failing record",
			why:  func() string { return b.skipReason() },
			do:   func() tea.Cmd { return b.skipRecord() },
		},
		{
			id: "unfold", keys: []string{"f"}, in: scope.PStates, long: "expand or collapse long collections",
			why: func() string {
				if b.inspectors.shown(pane.PStates) != nil {
					return "Press enter to open a collection."
				}
				return ""
			},
			do: func() tea.Cmd { b.PStates.All = !b.PStates.All; return nil },
		},
		{
			id: "journal.filter", keys: []string{"/"}, in: scope.Journal, short: "find", rank: 9,
			long: "in the Journal pane: filter the journal entries",
			do: func() tea.Cmd {
				b.Journal.ShowOutput = false
				find := func(text string) { b.Journal.Filter = text }
				b.ui.filter = &filter{Field: prompt.Suggest(b.Journal.Filter), find: find, drop: func() { find("") }}
				return nil
			},
		},
		{
			id: "pane.page", keys: []string{"space"}, in: scope.TextPanes,
			long: "in a pane of text, such as the Verdict: page down",
			why: func() string {
				if !b.scrollOf(b.focus).Below {
					return "Already at the bottom."
				}
				return ""
			},
			do: func() tea.Cmd { b.move(b.page()); return nil },
		},
		{
			id: "pane.right", keys: []string{"L"}, in: scope.Source | scope.Journal | scope.Task, short: "scroll right", rank: 7,
			long: "scroll right",
			why: func() string {
				if b.scrollOf(b.focus).Overflow <= 0 {
					return "Cannot scroll further right."
				}
				return ""
			},
			do: func() tea.Cmd { b.sideways(8); return nil },
		},
		{
			id: "pane.left", keys: []string{"H"}, in: scope.Source | scope.Journal | scope.Task,
			long: "scroll left",
			do:   func() tea.Cmd { b.sideways(-8); return nil },
		},
	}
	for _, p := range b.subject.Panes() {
		if p.Beside != "" && p.Key != "" {
			out = append(out, &action{
				id: "pane." + p.Key, keys: []string{p.Key}, in: scope.Stepper, long: "focus the " + string(p.ID) + " pane",
				short: strings.ToLower(string(p.ID)), rank: 5, offer: func() bool { return b.focus != p.ID },
				do: func() tea.Cmd { b.turnTo(p.ID); return nil },
			})
		}
	}
	return slices.Concat(out, b.inspectors.keys(), digitKeys(^scope.Lesson, b.digitReason, b.focusDigit))
}

func tableAction(in scope.Set, do func() tea.Cmd) *action {
	return &action{
		id: "table", keys: []string{"T"}, in: in, short: "table", rank: 14, long: "show the tasks as boxes or as a table",
		do: do,
	}
}

// digits lists the keys of the standard panes, where they apply, and which pane each one focuses in an exercise. The
// digit 8 opens the prompt.
var digits = []struct {
	key string
	in  scope.Set
	id  pane.ID
}{
	{"1", scope.Stepper, pane.Task},
	{"2", scope.Stepper, pane.Verdict},
	{"3", scope.Stepper | scope.Lesson, pane.Partitions},
	{"4", scope.Stepper | scope.Lesson, pane.PStates},
	{"5", scope.Exercise | scope.Project | scope.SampleRun | scope.Lesson, pane.Journal},
	{"6", scope.Exercise | scope.Project | scope.SampleRun | scope.Lesson, pane.Source},
	{"7", scope.Exercise | scope.Project, pane.Cluster},
	{"9", scope.Exercise | scope.Project, pane.Cost},
}

// digitKeys returns the actions of the digits that apply within a scope.
func digitKeys(
	within scope.Set, why func(key string, id pane.ID) string, do func(key string, id pane.ID) tea.Cmd,
) (out []*action) {
	for _, d := range digits {
		long := "focus pane " + d.key
		if d.id == pane.Cluster || d.id == pane.Cost {
			long += " (" + string(d.id) + ")"
		}
		if d.in&within != 0 {
			out = append(out, &action{
				id: "pane." + d.key, keys: []string{d.key}, in: d.in & within, long: long,
				why: func() string { return why(d.key, d.id) },
				do:  func() tea.Cmd { return do(d.key, d.id) },
			})
		}
	}
	return out
}

// digitReason explains why no pane has a key, or returns "". id is the pane that has this key in an exercise.
func (b *workbench) digitReason(key string, id pane.ID) string {
	mayAppear := id == pane.Cluster && b.conn.local != nil // the cluster may have been started since
	if mayAppear || slices.ContainsFunc(b.panes, func(p pane.Pane) bool { return p.Key == key }) {
		return ""
	}
	return b.subject.NoPane(id)
}

// focusDigit focuses the pane with a key, or else looks for the local cluster.
func (b *workbench) focusDigit(key string, id pane.ID) tea.Cmd {
	if i := slices.IndexFunc(b.panes, func(p pane.Pane) bool { return p.Key == key }); i >= 0 {
		b.turnTo(b.panes[i].ID)
		return nil
	}
	return b.conn.findLocal(func() tea.Cmd {
		b.turnTo(id)
		if !b.has(id) {
			b.ui.notice = b.subject.NoPane(id)
		}
		return nil
	})
}

// editKeys returns the actions that open the subject's file. edited is called when the editor has exited.
func (b *workbench) editKeys(edited func()) []*action {
	reason := func() string {
		if len(b.ui.set.editor.args) == 0 {
			return "No editor found. Set $EDITOR, or open the file yourself: press y in the Exercise pane to copy its path."
		}
		return ""
	}
	return []*action{
		{
			id: "edit", keys: []string{"e"}, in: b.subject.Keys(), short: "edit", rank: 5,
			long: "edit the file in your editor", why: reason,
			do: func() tea.Cmd {
				file, line := b.subject.EditTarget(b.Run, b.focus)
				return b.ui.edit(file, line, func(problem string) tea.Msg {
					return applyMsg(func() tea.Cmd {
						b.ui.notice = problem
						edited()
						return nil
					})
				})
			},
		},
		{
			id: "edit.beside", keys: []string{"E"}, in: b.subject.Keys(),
			long: "edit the file in a tmux or Zellij split",
			why: func() string {
				if b.ui.set.editor.beside == "" {
					return "Split editing requires tmux or Zellij. Press e to edit the file here."
				}
				return reason()
			},
			do: func() tea.Cmd {
				file, line := b.subject.EditTarget(b.Run, b.focus)
				ed, where := b.ui.set.editor, sideOf(b.ui.w, b.ui.h)
				return b.ui.background(func(ctx context.Context) applyMsg {
					return b.ui.notify(ed.openBeside(ctx, file, line, where))
				})
			},
		},
	}
}
