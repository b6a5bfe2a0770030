package tui

import (
	"context"
	"fmt"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// translator translates Go files to Clojure. It is the type of program.Clojure.
type translator func(ctx context.Context, files []exercises.File) (*program.Translation, error)

// clojureView holds the state for showing Go code as Clojure. The Source pane and the solution share one language
// setting, which the learner toggles with a key.
type clojureView struct {
	on               bool
	source, solution *translation
	// These overlays show the solution in each language.
	clojureOverlay, goOverlay *overlay
}

// translation is the result of translating Go source to Clojure. On success, lines is set. On failure, problem holds
// the error message. Both are empty while the translation runs.
type translation struct {
	input   any // the Go input: a *stepper.SourceFile or an *exercises.Exercise
	lines   []stepper.TranslatedLine
	problem string
}

// translatedMsg carries the result of a background translation.
type translatedMsg struct {
	target *translation
	result translation
}

func clojureAction() *action {
	return &action{
		id: "clojure", keys: []string{"C"}, in: onSource | onSolution, short: "Clojure/Go", rank: 8,
		long: "switch the source and the solution between Go and Clojure",
		do: func(m *model) tea.Cmd {
			m.clojure.on = !m.clojure.on
			m.bench.Text.Scroll = draw.Scroll{}
			if m.clojure.on {
				m.notice = "Clojure is a reading aid; it was not run on Rama. Press C for Go."
			} else if m.bench.Source != nil {
				m.bench.Text.Top = m.bench.Source.BodyStart()
			}
			return nil
		},
	}
}

// followClojure switches the displayed solution to Go or Clojure, whichever the user has chosen. It also translates
// visible Go code in advance, so that switching to Clojure is immediate.
func (m *model) followClojure() tea.Cmd {
	b, v := m.bench, &m.clojure
	switch {
	case m.screen != benchScreen || m.set.translate == nil:
		return nil
	case m.over != nil && m.over.kind == onSolution:
		if v.on && m.over != v.clojureOverlay {
			v.goOverlay = m.over
			v.clojureOverlay = &overlay{
				kind: onSolution, title: v.goOverlay.title + " · in Clojure", wide: true, text: m.solutionInClojure,
			}
			m.over = v.clojureOverlay
		} else if !v.on && m.over == v.clojureOverlay {
			m.over = v.goOverlay
		}
		return m.translate(&v.solution, b.exercise, func() []exercises.File { return solutionFiles(b.exercise) })
	case b.Source != nil && (b.focus == sourcePane || v.on && m.sees(sourcePane)):
		return m.translate(&v.source, b.Source.First(), func() []exercises.File {
			if b.exercise != nil {
				return sourceFiles(b.Source, m.try().beside)
			}
			return sourceFiles(b.Source, b.versions.ran)
		})
	}
	return nil
}

func solutionFiles(e *exercises.Exercise) []exercises.File {
	return []exercises.File{{Name: fileName, Text: e.Solution}}
}

// sourceFiles returns the files in pkg, with the first file of s at the front. It drops any other file of that name.
func sourceFiles(s *stepper.SourceFile, pkg []exercises.File) []exercises.File {
	s = s.First()
	others := slices.DeleteFunc(slices.Clone(pkg), func(f exercises.File) bool { return f.Name == s.Name })
	return append([]exercises.File{{Name: s.Name, Text: []byte(s.Text)}}, others...)
}

// translate starts translating files to Clojure in the background, and caches the result in *slot. The input argument
// is the cache key: if *slot has the same key, translate does nothing.
func (m *model) translate(slot **translation, input any, files func() []exercises.File) tea.Cmd {
	if *slot != nil && (*slot).input == input {
		return nil
	}
	t, pkg, translate := &translation{input: input}, files(), m.set.translate
	*slot = t
	return m.jobs.do(func(ctx context.Context) tea.Msg { return translatedMsg{t, runTranslator(ctx, translate, pkg)} })
}

func (msg translatedMsg) apply() {
	msg.target.lines, msg.target.problem = msg.result.lines, msg.result.problem
}

func runTranslator(ctx context.Context, translate translator, files []exercises.File) (t translation) {
	out, err := translate(ctx, files)
	switch {
	case err != nil:
		t.problem = "The translation to Clojure failed: " + err.Error()
	case len(out.Mistakes) > 0:
		t.problem = fmt.Sprintf("The file cannot be shown in Clojure until it compiles. %v", out.Mistakes[0])
	case len(out.Lines) == 0:
		t.problem = "Nothing to show in Clojure: the file defines no module, RamaFn, RamaOp, path or schema."
	default:
		for _, l := range out.Lines {
			t.lines = append(t.lines, stepper.TranslatedLine{Text: l.Text, At: l.At})
		}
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

// codeLines draws the code in the Source pane.
func (m *model) codeLines(w, h int) []string {
	b, t := m.bench, m.clojure.source
	if !m.clojure.on || b.Source == nil {
		return m.annotatedSource(w, h)
	}
	if t != nil && t.input != b.Source.First() {
		t = nil
	}
	if status := t.status(w); status != nil {
		return status
	}
	return b.Text.RenderTranslation(w, h, b.Source, t.lines, b.Travel)
}

func (m *model) solutionInClojure(w int) (lines []string) {
	t := m.clojure.solution
	if status := t.status(w); status != nil {
		return status
	}
	for _, l := range t.lines {
		lines = append(lines, draw.HighlightClojure(l.Text))
	}
	return lines
}

// clojure prints the learner's file in Clojure.
func (p *plain) clojure([]string) error {
	if p.shop == nil {
		p.sayInClojure(sourceFiles(p.source, p.files))
	} else if e := p.exercise(); e != nil {
		text, err := p.shop.f.Read(e)
		if err != nil {
			p.say("%v", err)
			return nil
		}
		beside, err := p.shop.f.Beside(e)
		if err != nil {
			p.say("%v", err)
			return nil
		}
		p.sayInClojure(append([]exercises.File{{Name: fileName, Text: text}}, beside...))
	}
	return nil
}

func (p *plain) sayInClojure(files []exercises.File) {
	t := runTranslator(p.ctx, program.Clojure, files)
	if t.problem != "" {
		p.say("%s", t.problem)
	}
	for _, l := range t.lines {
		fmt.Fprintln(p.out, l.Text)
	}
}
