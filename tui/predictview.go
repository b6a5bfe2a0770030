package tui

import (
	"strconv"

	tea "charm.land/bubbletea/v2"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

func (m *model) predicting() bool { return m.screen == benchScreen && m.bench.predict != nil }

// predictReason says why nothing can be predicted.
func (m *model) predictReason() string {
	b := m.bench
	switch a := m.try(); {
	case b.main != 0:
		return "Main is running. Press esc to stop it."
	case a != nil && a.grading:
		return "Wait for grading to finish."
	case m.predictsMain():
		return ""
	}
	return noJournal(m)
}

// predictsMain reports whether it is a run of Main that is to be predicted: what is graded prints
// little of interest.
func (m *model) predictsMain() bool {
	b := m.bench
	return b.exercise != nil && b.Kind != runview.Main && m.set.stepMain != nil && m.hasMain()
}

// startPredict begins to predict the run, or runs Main for it.
func (m *model) startPredict() tea.Cmd {
	if m.predictsMain() {
		cmd := m.startMain(m.set.stepMain)
		m.bench.predicts = true
		return cmd
	}
	if err := m.bench.startPredict(); err != nil {
		m.notice = draw.Capitalize(err.Error()) + "."
		return nil
	}
	m.notice = predictHello
	return nil
}

const predictHello = "Type the next line of output. Press → to step toward the next print."

// startPredict begins where the stepper is.
func (b *bench) startPredict() error {
	b.Playing = 0
	p, err := stepper.NewPrediction(b.Travel, b.Repeat)
	if err != nil {
		return err
	}
	b.predict, b.answer, b.below, b.asking = p, draw.Input{}, 0, true
	b.Journal.ShowOutput, b.Journal.Filter, b.zoom = false, "", false
	b.showSource()
	if b.Moved(); b.Travel.Pos == 0 {
		b.Text.Top = b.Source.BodyStart()
	}
	return nil
}

// predicted takes what the learner says.
func (m *model) predicted(said string) {
	b := m.bench
	b.predict.Answer(said)
	b.answer = draw.Input{}
	b.below = len(b.told(m.w))
	b.Moved()
	if !b.predict.Done {
		return
	}
	sign, say := "✓ ", "There is no more output. "
	if !b.predict.Last.Correct {
		sign = "✗ "
	}
	if e := b.predict.Last.Entry; e != nil { // the journal ends here
		say = "The program printed " + draw.Truncate(draw.OneLine(e.Text), valueview.SentenceWidth) + ". "
	}
	say = sign + say
	m.notice = say + m.closePredict()
}

// endPredict ends predicting before the run does.
func (m *model) endPredict() { m.notice = m.closePredict() }

func (m *model) closePredict() (say string) {
	b := m.bench
	say = b.predict.Summary() + " Press w to try again."
	if b.Failed {
		say += " Main failed: press 5 and then o to see the error."
	}
	b.predict.End()
	b.predict, b.below, b.asking = nil, 0, false
	return say
}

// predictStrip is what is under the panes: what came of the last answer, where the run is, and the
// next question.
func (m *model) predictStrip(w int) []string {
	b := m.bench
	var lines []string
	for _, l := range b.told(w) {
		lines = append(lines, draw.Fit(" "+l, w))
	}
	at := draw.Muted.Render(b.Travel.Status())
	if e := b.Travel.Current(); e != nil {
		at += "  " + b.Travel.Describer().Describe(e)
	}
	if m.notice != "" {
		at = draw.Notice.Render(m.notice)
	}
	score := ""
	if b.predict.Asked > 0 {
		score = "  " + b.predict.Score() + " correct "
	}
	return append(lines, draw.Justify(" "+at, draw.Title.Render(score), w),
		draw.Fit(" "+b.answer.Render("What is printed next? ", w-2), w))
}

// told says what came of the last answer: for a wrong one, what printed and why.
func (b *bench) told(w int) []string {
	g := b.predict.Last
	if g == nil || g.Entry == nil {
		return nil
	}
	text := draw.OneLine(g.Entry.Text)
	at := draw.Muted.Render("  " + g.Entry.At)
	if g.Correct {
		return []string{draw.Justify(draw.Success.Render("✓ printed   ")+text, at, w-2)}
	}
	lines := []string{
		draw.Justify(draw.Failure.Render("✗ printed   ")+draw.Selected.Render(text), at, w-2),
		draw.Truncate("  predicted "+g.Text, w-2),
	}
	if s := b.Source.StatementAt(g.Entry.At); s != "" {
		lines = append(lines, draw.Truncate("  line      "+draw.Code.Render(s), w-2))
	}
	word, causes := b.Travel.All.Causes(g.Entry, b.Source)
	tell := stepper.Describer{Entries: b.Travel.All, Keys: b.Travel.Keys}
	for _, e := range causes {
		at := "  entry " + strconv.Itoa(int(e.ID))
		if n := b.Source.LineOf(e); n > 0 {
			at = "  line " + strconv.Itoa(n) + "," + at[1:]
		} else if b.Source.TextOf(e) != "" {
			at = "  " + e.At + "," + at[1:]
		}
		lines = append(lines, draw.Justify("  "+draw.Fit(word, 10)+tell.Describe(e), draw.Muted.Render(at), w-2))
		word = ""
	}
	return lines
}
