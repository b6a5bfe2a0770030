package stepper

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// This file shows the values that each navigator of a path visited.

// stepsOf returns the steps of the path that produced e. It searches backward from e, because only a path's first
// journal entry stores the steps.
func (s Entries) stepsOf(e *journal.Entry) []path.Step {
	if e == nil {
		return nil
	}
	for id := e.ID; id > 0 && id > e.ID-maxWriteLookback; id-- {
		other := s.ByID(id)
		switch {
		case other == nil || other.Module != e.Module:
		case other.Kind == journal.Event && other.Task == e.Task:
			return nil
		case other.Kind == e.Kind && other.Event == e.Event && other.At == e.At &&
			(other.Object == e.Object || e.Kind == journal.Bind):
			if len(other.Steps) > 0 {
				return other.Steps
			}
		}
		if e.Kind != journal.Write && e.Kind != journal.Bind {
			return nil
		}
	}
	return nil
}

// One path can produce several journal entries, but only the first entry stores the path's steps. maxWriteLookback
// limits how many entries stepsOf goes back in search of that first entry.
const maxWriteLookback = 1000

// stepBranch is the outline row for one navigator of a path.
type stepBranch struct {
	path.Step
	inputs int // the number of values that the navigator started from
}

// Label implements valueview.Labeler.
func (b stepBranch) Label() string {
	return draw.Code.Render(draw.Sanitize(b.Nav)) + draw.Muted.Render(" → ") + b.describe()
}

// Summary implements valueview.Summarizer.
func (b stepBranch) Summary() string { return b.formatVisited(nil) }

// describe summarizes what the navigator did, such as "2 of 5 match" or "3 values". Instead of "1 value", it returns
// "", because the value itself is shown.
func (b stepBranch) describe() string {
	switch {
	case b.Visited == 0:
		return "nothing"
	case b.Name() == "None":
		return plural.Count(b.Visited, "value") + " removed"
	case path.IsTerminal(b.Name()):
		return "writes " + b.countText()
	case path.DefOf(b.Name()).Has(path.Filters) && b.inputs > 1:
		return strconv.Itoa(b.Visited) + " of " + strconv.Itoa(b.inputs) + " match"
	}
	return b.countText()
}

func (b stepBranch) countText() string {
	if b.Visited == 1 {
		return ""
	}
	return plural.Count(b.Visited, "value")
}

// formatVisited formats the first few values that the navigator visited.
func (b stepBranch) formatVisited(keys *valueview.KeyColors) string {
	if b.Visited == 0 || b.Name() == "None" {
		return ""
	}
	out := make([]string, len(b.First))
	for i, v := range b.First {
		out[i] = keys.Format(v)
	}
	if b.Visited > len(b.First) {
		out = append(out, "…")
	}
	text := strings.Join(out, draw.Muted.Render(", "))
	if b.describe() != "" && b.describe() != "writes " && text != "" {
		return ": " + text
	}
	return text
}

// stepBranches builds a tree view of a path, with one branch per step. Expanding a branch shows the values that the
// step visited.
func stepBranches(steps []path.Step) []valueview.Branch {
	var out []valueview.Branch
	inputs := 1
	for _, s := range steps {
		if s.Name() == "None" {
			s.First = nil // the None navigator removes values, so there are no values to list
		}
		b := valueview.Branch{Key: stepBranch{s, inputs}}
		if inputs = s.Visited; s.Visited == 1 && len(s.First) == 1 {
			b.Value = s.First[0]
		} else {
			first := s.First
			b.Value = valueview.Group(func() []valueview.Branch {
				subs := make([]valueview.Branch, len(first), len(first)+1)
				for i, v := range first {
					subs[i] = valueview.Branch{Key: valueview.Index(i), Value: v}
				}
				if more := s.Visited - len(first); more > 0 && len(first) > 0 {
					note := draw.Muted.Render("… " + strconv.Itoa(more) + " more")
					subs = append(subs, valueview.Branch{Key: valueview.Caption(note)})
				}
				return subs
			})
		}
		out = append(out, b)
	}
	return out
}

// StepLines draws the values visited by each step of the path in the current journal entry. It returns at most maxLines
// lines.
func (t *Travel) StepLines(w, maxLines int) []string {
	steps := t.Visible.stepsOf(t.Current())
	if t.Matches != nil {
		steps = t.Matches.Steps
	}
	if len(steps) == 0 || maxLines < 3 {
		return nil
	}
	out := []string{draw.Muted.Render("values visited by the path")}
	inputs := 1
	for i, s := range steps {
		b := stepBranch{s, inputs}
		inputs = s.Visited
		if len(out) == maxLines-1 && i < len(steps)-1 {
			return append(out, draw.Muted.Render("  … "+strconv.Itoa(len(steps)-i)+" more steps"))
		}
		out = append(out, draw.Truncate("  "+t.Keys.Abbreviate(b.Label())+b.formatVisited(t.Keys), w))
	}
	return out
}
