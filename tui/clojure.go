package tui

import (
	"context"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/scope"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// translation is the result of translating Go source to Clojure. On success, lines is set. On failure, problem holds
// the error message. Both are empty while the translation runs.
type translation struct {
	input   any // the Go input: a *stepper.SourceFile or a *[]exercises.File
	lines   []stepper.TranslatedLine
	problem string
}

func (b *workbench) clojureAction() *action {
	return &action{
		id: "clojure", keys: []string{"C"}, in: scope.Source | scope.Solution, short: "Clojure/Go", rank: 8,
		long: "switch the source and the solution between Go and Clojure",
		do: func() tea.Cmd {
			b.ui.inClojure = !b.ui.inClojure
			b.Text.Scroll = draw.Scroll{}
			if b.ui.inClojure {
				b.ui.notice = "Clojure is a reading aid; it was not run on Rama. Press C for Go."
			} else if b.Source != nil {
				b.Text.Top = b.Source.BodyStart()
			}
			return nil
		},
	}
}

// translateSource translates visible Go code in advance, so that switching to Clojure is immediate.
func (b *workbench) translateSource() tea.Cmd {
	if b.Source == nil || b.focus != pane.Source && !(b.ui.inClojure && b.sees(pane.Source)) {
		return nil
	}
	return b.ui.translate(&b.clojure, b.Source.First(), func() []exercises.File {
		return runview.SourceFiles(b.Source, b.subject.Files())
	})
}

// translate starts translating files to Clojure in the background, and caches the result in *slot. The input argument
// is the cache key: if *slot has the same key, translate does nothing.
func (u *window) translate(slot **translation, input any, files func() []exercises.File) tea.Cmd {
	if u.set.translate == nil || (*slot).of(input) != nil {
		return nil
	}
	t, pkg := &translation{input: input}, files()
	*slot = t
	return u.background(func(ctx context.Context) applyMsg {
		lines, problem := runview.Translate(ctx, u.set.translate, pkg)
		return func() tea.Cmd {
			t.lines, t.problem = lines, problem
			return nil
		}
	})
}

// of returns t if it is the translation of an input, and otherwise nil.
func (t *translation) of(input any) *translation {
	if t == nil || t.input != input {
		return nil
	}
	return t
}

// status returns nil if the translation is ready. Otherwise it returns an error or progress message to display.
func (t *translation) status(w int) []string {
	switch {
	case t != nil && t.lines != nil:
		return nil
	case t != nil && t.problem != "":
		return draw.Wrap(draw.Sanitize(t.problem)+"\n\nPress C for Go.", w)
	}
	return []string{draw.Muted.Render("Translating to Clojure…")}
}
