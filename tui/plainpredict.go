package tui

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// startPredict begins to predict the run that is gone through, or one of the open exercise's Main.
func (p *plain) startPredict([]string) error {
	if p.shop != nil && p.item >= 0 && p.set.stepMain != nil {
		if e := p.course.items[p.item].exercise; e != nil && p.hasMain(e) {
			if !p.ran(e, p.set.stepMain) {
				return nil
			}
		}
	}
	if p.travel.empty() && p.printed == "" {
		p.say("%s", p.nothing())
		return nil
	}
	pr, err := newPrediction(p.travel, p.repeat)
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
	case isWord && p.predict.expects(said): // a print that looks like a word
	case isWord && word == "quit":
		return p.endPredict()
	case isWord:
		err := p.command(strings.Fields(word))
		if p.predict != nil && p.travel.atEnd() {
			p.say(`Predict the next line of output, or type "nothing more".`)
		}
		return err
	}
	p.predict.say(said)
	p.told()
	if p.predict.over {
		return p.endPredict()
	}
	p.say("%s correct so far.", p.predict.score())
	p.say("What is printed next?")
	return nil
}

// told says what came of the last answer.
func (p *plain) told() {
	g := p.predict.last
	switch {
	case g.entry == nil && g.right:
		p.say("Correct: there is no more output.")
	case g.entry == nil:
		p.say("Incorrect: there is no more output.")
	case g.right:
		p.say("Correct: %s", draw.OneLine(g.entry.Text))
	default:
		p.say("Incorrect. The program printed: %s", draw.OneLine(g.entry.Text))
		p.say("  You predicted: %s", g.said)
		if s := p.source.whole(g.entry.At); s != "" {
			p.say("  Statement at %s: %s", g.entry.At, s)
		}
		word, causes := p.travel.whole.causes(g.entry, p.source)
		if word == because {
			word = "because of"
		}
		for _, e := range causes {
			said := p.travel.whole.describe(e)
			if s := p.source.whole(e.At); s != "" {
				said += ", at " + e.At + ": " + s
			}
			p.say("  %s entry %d: %s", draw.Capitalize(word), e.ID, said)
		}
	}
}

// endPredict says the score. It is the end where predicting was all that was asked for.
func (p *plain) endPredict() error {
	p.say("%s", p.predict.summary())
	p.predict.end()
	p.predict = nil
	if p.predictOnly {
		return errQuit
	}
	return nil
}
