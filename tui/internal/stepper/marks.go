package stepper

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/brief"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// This file finds what the panes mark besides the current entry: the matches of a path, and recent changes.

// A partition identifies the part of a depot or PState that one task holds.
type partition struct {
	module, object string
	task           int
}

var staleMatch = draw.Muted.Render(draw.MatchGlyph)

// marked returns the locations that the panes show and mark, and their glyph. It returns nil if there are none.
func (t *Travel) marked() (*journal.Matches, string) {
	switch m := t.Matches; {
	case m == nil && t.wrong != nil && t.Pos == t.wrongAt:
		return t.wrong, draw.Changed.Render(draw.DifferGlyph)
	case m == nil || t.fold.Modules[m.Module] == nil:
		return nil, ""
	case m.Stale:
		return m, staleMatch
	}
	return t.Matches, draw.Current.Render(draw.MatchGlyph)
}

// highlighted returns the entry that the panes highlight, or nil. The matches of a path take its place.
func (t *Travel) highlighted() *journal.Entry {
	if t.Matches != nil {
		return nil
	}
	return t.Current()
}

// maxRecent limits the entries that are searched for recent changes on every frame.
const maxRecent = 2000

// recent returns the entries from MarkFrom to the position.
func (t *Travel) recent() []*journal.Entry {
	if t.Matches != nil || t.MarkFrom == 0 && !t.Live {
		return nil
	}
	return t.All[min(t.Pos, max(0, t.MarkFrom, t.Pos-maxRecent)):t.Pos]
}

// recentChanges returns the top-level entries of a partition that differ from those at MarkFrom, newest first.
// Comparing values merges the writes to one entry, and omits writes that were discarded.
func (t *Travel) recentChanges(p partition, now any) (changes []brief.Change) {
	var seen [][]any
	for _, e := range slices.Backward(t.recent()) {
		if e.Kind != journal.Write || p != (partition{e.Module, e.Object, e.Task}) || len(seen) == maxBoxEntries {
			continue
		}
		top := e.Path[:min(1, len(e.Path))]
		if slices.ContainsFunc(seen, func(other []any) bool { return slices.EqualFunc(top, other, value.Equal) }) {
			continue
		}
		seen = append(seen, top)
		was, existed := brief.At(t.atMark()[p], top...)
		is, exists := brief.At(now, top...)
		if existed != exists || !value.Equal(was, is) {
			inSet := len(e.Path) == 1 && e.Container == journal.InSet
			changes = append(changes, brief.Change{Path: top, Old: was, New: is, Removed: !exists, InSet: inSet})
		}
	}
	return changes
}

// atMark returns the values of all PState partitions at the position MarkFrom.
func (t *Travel) atMark() map[partition]any {
	if t.markValues == nil || t.markValuesAt != t.MarkFrom {
		defer t.GoTo(t.Pos)
		t.GoTo(t.MarkFrom)
		t.markValues, t.markValuesAt = map[partition]any{}, t.MarkFrom
		for _, m := range t.fold.Modules {
			for _, p := range m.PStates {
				for task, v := range p.Tasks {
					t.markValues[partition{m.Name, p.Name, task}] = v
				}
			}
		}
	}
	return t.markValues
}

// recentMarks returns the locations of recentChanges, or nil if there are none.
func (t *Travel) recentMarks(p partition, now any) *valueview.Marks {
	var locations [][]any
	for _, c := range t.recentChanges(p, now) {
		c = c.Narrowed()
		if c.Removed {
			c.Path = c.Path[:len(c.Path)-1]
		}
		locations = append(locations, c.Path)
	}
	if locations == nil {
		return nil
	}
	return valueview.NewMarks(locations)
}
