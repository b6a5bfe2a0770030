package plain

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
)

// startPredict begins to predict the run that is gone through.
func (p *plain) startPredict([]string) error {
	if p.run.Travel.IsEmpty() && p.run.Output == "" {
		p.say("%s", p.nothing())
		return nil
	}
	pr, err := stepper.NewPrediction(p.run.Travel, p.run.Repeat)
	if err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return p.output(nil)
	}
	p.predict = pr
	p.say(`Predict the output one line at a time. If there is no more output, type "nothing more".`)
	p.say("Spaces, commas and quotes are ignored. Prefix stepper commands with a slash: /step, /back,")
	p.say(`/pstates, /help. Type "/quit" to stop predicting.`)
	p.say("What is printed next?")
	return nil
}

// predicted takes a line while the next print is asked for.
func (p *plain) predicted(line string) error {
	said := strings.TrimSpace(line)
	word, isWord := strings.CutPrefix(said, "/")
	switch {
	case said == "":
		p.say(`Type the next line of output, or "nothing more".`)
		return nil
	case isWord && p.predict.Expects(said): // a print that looks like a word
	case isWord && word == "quit":
		return p.endPredict()
	case isWord:
		err := p.command(word)
		if p.predict != nil && p.run.Travel.AtEnd() {
			p.say(`Predict the next line of output, or type "nothing more".`)
		}
		return err
	}
	p.predict.Answer(said)
	p.told()
	if p.predict.Done {
		return p.endPredict()
	}
	p.say("%s correct so far.", p.predict.Score())
	p.say("What is printed next?")
	return nil
}

// told says what came of the last answer.
func (p *plain) told() {
	g := p.predict.Last
	switch {
	case g.Entry == nil && g.Correct:
		p.say("Correct: there is no more output.")
	case g.Entry == nil:
		p.say("Incorrect: there is no more output.")
	case g.Correct:
		p.say("Correct: %s", draw.OneLine(g.Entry.Text))
	default:
		p.say("Incorrect. The program printed: %s", draw.OneLine(g.Entry.Text))
		p.say("  You predicted: %s", g.Text)
		if s := p.run.Source.StatementAt(g.Entry.At); s != "" {
			p.say("  Statement at %s: %s", g.Entry.At, s)
		}
		word, causes := p.run.Travel.All.Causes(g.Entry, p.run.Source)
		if word == stepper.Because {
			word = "because of"
		}
		for _, e := range causes {
			said := p.run.Travel.All.InWords(e)
			if s := p.run.Source.StatementAt(e.At); s != "" {
				said += ", at " + e.At + ": " + s
			}
			p.say("  %s entry %d: %s", draw.Capitalize(word), e.ID, said)
		}
	}
}

// endPredict says the score. It is the end where predicting was all that was asked for.
func (p *plain) endPredict() error {
	p.say("%s", p.predict.Summary())
	p.predict.End()
	p.predict = nil
	if p.predictOnly {
		return errQuit
	}
	return nil
}
