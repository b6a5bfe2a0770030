package tui

import (
	"slices"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// This file builds the glossary, which lists the terms that lessons define. Terms on the current screen come first.

func (u *window) glossaryAction() *action {
	return &action{
		id: "terms", keys: []string{"t"}, in: scope.Screen, short: "terms", rank: 6,
		long: "open the glossary; terms that appear on this screen are listed first",
		do: func() tea.Cmd {
			o := u.glossary(lessons.TermsIn(draw.OneLine(ansi.Strip(u.content))))
			u.lay(&overlay{
				kind: scope.Whole, title: "Glossary", wide: u.w < draw.ProseWidth+20, outline: o, find: o.Find,
				leadsTo: func() func() tea.Cmd { return u.selectedLesson(o) },
			})
			return nil
		},
	}
}

// termBranch is a glossary row. It shows a term and the start of its definition.
type termBranch struct{ lessons.Term }

// Label implements valueview.Labeler.
func (b termBranch) Label() string { return draw.Title.Render(b.Word) }

// Summary implements valueview.Summarizer.
func (b termBranch) Summary() string {
	// Drop code blocks and diagrams, which do not fit on one line.
	prose, _, _ := strings.Cut(b.sentence(), "\n```")
	return draw.Muted.Render(" · " + markdown.PlainText(lessons.Parse(prose)))
}

// sentence returns the term's definition, starting at the sentence that has the term in bold.
func (b termBranch) sentence() string {
	before, _, _ := strings.Cut(b.Text, "**"+b.Word+"**")
	return b.Text[max(strings.LastIndex(before, ". ")+1, strings.LastIndex(before, ":\n")+1, 0):]
}

// lessonBranch is a glossary row that links to a lesson.
type lessonBranch struct{ *lessons.Lesson }

// Label implements valueview.Labeler.
func (b lessonBranch) Label() string {
	return draw.Muted.Render("Lesson: ") + b.Title + draw.Muted.Render(" · ") + draw.Key.Render("enter") +
		draw.Muted.Render(" to open")
}

// glossary builds the glossary. It lists the terms in onScreen first, and then all other terms in alphabetical order.
func (u *window) glossary(onScreen []lessons.Term) *valueview.Outline {
	md := u.markdown()
	branchOf := func(t lessons.Term) valueview.Branch {
		return valueview.Branch{Key: termBranch{t}, Value: valueview.Group(func() []valueview.Branch {
			out := []valueview.Branch{{Value: valueview.Lines(func(w int) []string { return md.Render(t.Text, w) })}}
			if u.linkTo(t.Lesson) != nil {
				out = append(out, valueview.Branch{Key: lessonBranch{t.Lesson},
					Value: valueview.Group(func() []valueview.Branch { return nil })})
			}
			return append(out, valueview.Branch{Key: valueview.Caption("")})
		})}
	}
	o := &valueview.Outline{Collapsed: true}
	seen := map[string]bool{}
	for _, t := range onScreen {
		seen[t.Word] = true
		o.Roots = append(o.Roots, branchOf(t))
	}
	rest := slices.DeleteFunc(slices.Clone(lessons.Terms()), func(t lessons.Term) bool { return seen[t.Word] })
	slices.SortFunc(rest, func(a, b lessons.Term) int {
		return strings.Compare(strings.ToLower(a.Word), strings.ToLower(b.Word))
	})
	if len(onScreen) > 0 && len(rest) > 0 {
		o.Roots[0].Expanded = len(onScreen) == 1
		o.Roots = append(o.Roots, valueview.Branch{Key: valueview.Caption("")},
			valueview.Branch{Key: valueview.Caption(draw.Muted.Render("Other terms"))})
	}
	for _, t := range rest {
		o.Roots = append(o.Roots, branchOf(t))
	}
	return o
}

// selectedLesson returns the function that opens the lesson that the selected row links to, or nil.
func (u *window) selectedLesson(o *valueview.Outline) func() tea.Cmd {
	if b := o.Selected(); b != nil {
		if l, ok := b.Key.(lessonBranch); ok {
			return u.linkTo(l.Lesson)
		}
	}
	return nil
}
