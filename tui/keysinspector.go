package tui

import (
	"cmp"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// findActions returns the key bindings that go to a key of a PState, or to an offset of a depot.
func (b *workbench) findActions() []*action {
	find := func(id pane.ID, label, none string, a action) *action {
		a.keys = []string{"/"}
		a.why = func() string {
			if b.shownObject(id) == "" && b.inspecting(id) == nil {
				return cmp.Or(b.nothingRecorded(), none)
			}
			return ""
		}
		a.do = func() tea.Cmd {
			f := &filter{Input: draw.NewInput(""), label: label, find: func(string) {}, drop: func() {}}
			f.keep = func() { b.findKey(id, f.String()) }
			b.ui.filter = f
			return nil
		}
		return &a
	}
	return []*action{
		find(pane.PStates, "find key: ", "There is no PState to search.", action{
			id: "find.key", in: scope.PStates, short: "find", rank: 2,
			long: "go to a key: type it as shown, the start of a string, or an ID's name",
		}),
		find(pane.Partitions, "go to offset: ", "There is no depot to search.", action{
			id: "find.offset", in: scope.Partitions, short: "offset", rank: 11,
			long: "go to an offset in the depot partition of the selected task",
		}),
	}
}

func (b *workbench) findKey(id pane.ID, text string) {
	if strings.TrimSpace(text) == "" {
		return
	}
	b.finishPlayback()
	wasOpen := b.inspectorOf(id).IsOpen()
	v := b.openInspector(id)
	v.Do(browse.Find(browse.Query{Text: text, Names: b.Travel.Keys.Names().Clone()}))
	if !wasOpen {
		v.Do(inspector.Detach)
	}
}

// finishPlayback skips to the end of an input that is being played, and pauses any other playback.
func (b *workbench) finishPlayback() {
	if b.prompt.isPlaying() {
		b.GoTo(b.Travel.Limit)
	}
	b.Playing = 0
}

// inspectSelection returns the function that opens the selected row in an inspector, or nil if enter does not do that.
func (b *workbench) inspectSelection() func() {
	v, selected := b.inspectorOf(b.focus), b.PStates.SelectedPath()
	switch {
	case b.inspecting(b.focus) != nil:
		if v.Busy() || v.CanOpen() || len(v.Links) > 0 || v.SeeksLinks() {
			return func() { v.Do(browse.Enter) }
		}
	case v == nil || b.shownObject(b.focus) == "":
	case b.Kind == runview.Cluster:
		return func() { b.openInspector(b.focus) }
	case b.focus == pane.PStates && len(selected.Keys()) > 0:
		return func() {
			open := browse.Open(b.shownObject(b.focus), selected.Task(), exactly(selected.Keys())...)
			v.Do(open, browse.Enter, inspector.Detach)
		}
	}
	return nil
}

// inspectorReturns reports whether esc goes back within the focused pane.
func (b *workbench) inspectorReturns() bool {
	v := b.inspecting(b.focus)
	if v != nil && b.Kind == runview.Cluster && b.focus == pane.PStates {
		return v.Busy() || v.Parent != nil || v.Place.Task != browse.NoTask || v.Note != ""
	}
	return v != nil
}

// moveInInspector moves the selection if a pane shows an inspector, and reports whether it does.
func (b *workbench) moveInInspector(id pane.ID, d int) bool {
	v := b.inspecting(id)
	switch {
	case v == nil:
	case d == -far:
		v.Do(browse.Jump(browse.Start))
	case d == far:
		v.Do(browse.Jump(browse.End))
	default:
		v.Move(d)
	}
	return v != nil
}
