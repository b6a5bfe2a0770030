package tui

import (
	"cmp"
	"strings"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
)

// keys returns the key bindings that go to a key of a PState, or to an offset of a depot.
func (in inspectors) keys() []*action {
	find := func(id pane.ID, label, none string, a action) *action {
		a.keys = []string{"/"}
		a.why = func() string {
			if in.object(id) == "" && in.shown(id) == nil {
				return cmp.Or(in.bench.nothingRecorded(), none)
			}
			return ""
		}
		a.do = func() tea.Cmd {
			f := &filter{Field: prompt.NewField(""), label: label, find: func(string) {}, drop: func() {}}
			f.keep = func() { in.find(id, f.String()) }
			in.bench.ui.filter = f
			return nil
		}
		return &a
	}
	return []*action{
		find(pane.PStates, "find key: ", "There is no PState to search.", action{
			id: "find.key", in: scope.PStates, short: "find", rank: 3,
			long: "in the PStates pane: go to a key or its prefix, or to $$PSTATE KEY",
		}),
		find(pane.Partitions, "go to offset: ", "There is no depot to search.", action{
			id: "find.offset", in: scope.Partitions, short: "offset", rank: 11,
			long: "in the Partitions pane: go to a depot offset on the selected task",
		}),
	}
}

func (in inspectors) find(id pane.ID, text string) {
	if text == "" {
		return
	}
	in.finishPlayback()
	wasOpen := in.of(id).IsOpen()
	v := in.open(id)
	if names := in.bench.Travel.Keys.Names().Clone(); id == pane.PStates {
		v.Do(inspector.Find(text, names))
	} else {
		v.Do(browse.Find(browse.Query{Text: text, Names: names}))
	}
	if !wasOpen {
		v.Do(inspector.Detach)
	}
}

// browse leaves the prompt for the inspector, and goes to an address unless that is "".
func (in inspectors) browse(address string) {
	b, id := in.bench, pane.PStates
	if strings.HasPrefix(address, "*") {
		id = pane.Partitions
	}
	if in.object(id) == "" {
		b.ui.notice = cmp.Or(b.nothingRecorded(), "There is nothing to browse.")
		return
	}
	in.finishPlayback()
	b.prompt.close()
	b.turnTo(id)
	if v := in.open(id); address != "" {
		v.Do(inspector.GoTo(address, b.Travel.Keys.Names().Clone()))
	}
}

// finishPlayback skips to the end of an input that is being played, and pauses any other playback.
func (in inspectors) finishPlayback() {
	b := in.bench
	if b.prompt.isPlaying() {
		b.GoTo(b.Travel.Limit)
	}
	b.Playing = 0
}

// opener returns the function that opens the selected row in an inspector, or nil if enter does not do that.
func (in inspectors) opener() func() {
	b := in.bench
	v, selected := in.of(b.focus), b.PStates.SelectedPath()
	switch {
	case in.shown(b.focus) != nil:
		if v.Busy() || v.CanOpen() || len(v.Links)+len(v.Unasked) > 0 || v.SeeksLinks() {
			return func() { v.Do(browse.Enter) }
		}
	case v == nil || in.object(b.focus) == "":
	case b.Kind == runview.Cluster:
		return func() { in.open(b.focus) }
	case b.focus == pane.PStates && len(selected.Keys()) > 0:
		return func() {
			open := browse.Open(in.object(b.focus), selected.Task(), exactly(selected.Keys())...)
			v.Do(open, browse.Enter, inspector.Detach)
		}
	}
	return nil
}

// returns reports whether esc goes back within the focused pane.
func (in inspectors) returns() bool {
	b := in.bench
	v := in.shown(b.focus)
	if v != nil && b.Kind == runview.Cluster && b.focus == pane.PStates {
		return v.Busy() || v.Parent != nil || v.Place.Task != browse.NoTask || v.Note != ""
	}
	return v != nil
}

// move moves the selection if a pane shows an inspector, and reports whether it does.
func (in inspectors) move(id pane.ID, d int) bool {
	v := in.shown(id)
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
