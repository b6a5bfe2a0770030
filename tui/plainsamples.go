package tui

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
)

func (p *plain) samplesOf(l *lessons.Lesson) *sampleSet {
	s := &sampleSet{}
	if notice := s.load(p.shop.f, l.On(p.course.route)); notice != "" {
		p.say("%s", notice)
	}
	return s
}

// sayLesson writes a lesson with the learner's versions of its samples.
func (p *plain) sayLesson(l *lessons.Lesson) {
	s := p.samplesOf(l)
	lines, next := strings.Split(s.lesson.Text, "\n"), 0
	for i, sample := range s.lesson.Samples {
		p.text(strings.Join(lines[next:sample.From], "\n"))
		p.say(`%s. Type "sample %d" to run it, or "sample %[2]d edit".`, draw.Capitalize(s.label(i)), i+1)
		p.block(markdown.Block{Lang: "go", Text: s.sample(i).Code})
		next = sample.To
	}
	p.text(strings.Join(lines[next:], "\n"))
}

// sample runs a sample of the open lesson, after changing it if the second argument says so.
func (p *plain) sample(args []string) (err error) {
	if p.item < 0 || p.course.items[p.item].exercise != nil {
		p.say(`No lesson is open. Type "lesson" followed by an ID.`)
		return nil
	}
	s := p.samplesOf(p.course.items[p.item].lesson)
	s.selected = number(args, 0) - 1
	change := strings.Join(args[min(1, len(args)):], " ")
	exists := s.selected >= 0 && s.selected < len(s.lesson.Samples)
	switch {
	case !exists || !slices.Contains([]string{"", "edit", "restore", "undo"}, change):
		p.say(`This lesson has %s. Type "sample" and a number, optionally followed by edit, restore or undo.`,
			plural.Count(len(s.lesson.Samples), "sample"))
		return nil
	case change == "":
	case change == "edit":
		err = s.setCode(p.editLines(s.sample(s.selected).Code))
	case s.restoreReason(change == "restore") != "":
		p.say("%s", s.restoreReason(change == "restore"))
		return nil
	default:
		err = s.setRestored(change == "restore")
	}
	if err != nil {
		p.say("%s", errorNotice(err))
	}
	sample := s.sample(s.selected)
	running := p.live != nil && p.live.sample != nil && p.live.sample.Name == sample.Name
	if running && change != "" {
		p.live.version, p.live.told = p.live.version+1, 0 // describe the whole replay
		p.followLive(p.live.SetSample(p.ctx, sample))
	} else if p.startLive(liveSource{sample: sample}) {
		p.say(`Type "prompt" to continue from here.`)
	}
	return nil
}

// editLines lets the user replace lines of code by their numbers.
func (p *plain) editLines(code string) string {
	lines := strings.SplitAfter(code+"\n", "\n")
	lines = lines[:len(lines)-1]
	for i, l := range lines {
		fmt.Fprintf(p.out, "%d: %s", i+1, draw.Sanitize(l))
	}
	p.say(`Type "2 TEXT" to replace line 2, "2" to delete it, or "2+ TEXT" to add a line after it. ` +
		"An empty line runs the sample.")
	for {
		input, _ := p.readLine("edit> ")
		word, text, _ := strings.Cut(strings.TrimSpace(input), " ")
		digits, adds := strings.CutSuffix(word, "+")
		switch n := number([]string{digits}, 0); {
		case word == "":
			return strings.TrimSuffix(strings.Join(lines, ""), "\n")
		case n < 1 || n > len(lines):
			p.say("Start with a line number from 1 to %d.", len(lines))
		case adds:
			lines[n-1] += text + "\n"
		case text == "":
			lines[n-1] = ""
		default:
			lines[n-1] = text + "\n"
		}
	}
}
