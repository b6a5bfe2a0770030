package plain

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// change does something to the folder.
func (p *workshopMode) change(f func(f *workshop.Folder) error, say string) {
	pr, err := p.Session.Do(f)
	if err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return
	}
	p.take(pr)
	if say != "" {
		p.say("%s", say)
	}
}

func (p *workshopMode) hint([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	var text string
	var n int
	p.change(func(f *workshop.Folder) (err error) {
		text, n, err = f.NextHint(e)
		return err
	}, "")
	if n > 0 {
		p.say("Hint %d of %d.", n, len(e.Hints))
		p.text(text)
		if n == len(e.Hints) && p.Progress.Holds(e) {
			p.say("No more hints.")
		} else if n == len(e.Hints) {
			p.say(`No more hints. Type "solution" to see the solution.`)
		}
	}
	return nil
}

func (p *workshopMode) solution(args []string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	if _, err := p.Folder.Solution(e); err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return nil
	}
	left := len(e.Hints) - p.Progress.Hints[e.ID]
	if left > 0 && !p.hinted && p.Progress.Status[e.ID] != workshop.Passed {
		p.hinted = true
		p.say(`You have %s left. Type "hint" for the next hint, or type "solution" again to see the `+
			"solution.", plural.Count(left, "hint"))
		return nil
	}
	if len(args) > 0 && args[0] == "clojure" {
		p.sayInClojure(subject.AnswerFiles(e.Solution))
		return nil
	}
	c, err := p.Folder.CompareSolution(e)
	if err != nil {
		p.say("%v", err)
		return nil
	}
	if e.Commands != "" {
		p.say("Run these commands in the workshop folder:")
		fmt.Fprintln(p.out, subject.Commands(e))
	}
	if c.Identical() != "" {
		p.say("%s", c.Identical())
		return nil
	}
	p.say("Diff from %[1]s to the solution. Lines with a minus are only in %[1]s, and lines with a plus are "+
		"only in the solution.", c.Subject)
	for _, l := range valueview.DiffLines(linediff.Diff(draw.SplitLines(c.From), draw.SplitLines(c.To))) {
		p.terminal.say("%s", l)
	}
	return nil
}

// design prints one of the named designs of a brief.
func (p *workshopMode) design(args []string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	d, err := p.Folder.Design(e, strings.Trim(strings.Join(args, " "), `"`))
	if err != nil {
		p.say("%s.", draw.Capitalize(err.Error()))
		return nil
	}
	p.say("Design %q: %s", d.Name, d.TradeOff)
	for _, l := range draw.SplitLines(string(d.Source)) {
		p.say("%s", l)
	}
	return nil
}

func (p *workshopMode) reset([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Reset(e) }, subject.ResetSays(p.Folder, e, `Type "undo"`))
	}
	return nil
}

func (p *workshopMode) undo([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Undo(e) },
			`Reset undone: your file is restored. Type "redo" to reset it again.`)
	}
	return nil
}

func (p *workshopMode) redo([]string) error {
	if e := p.exercise(); e != nil {
		p.change(func(f *workshop.Folder) error { return f.Redo(e) },
			`Restored your file as it was before the undo. Type "undo" to undo again.`)
	}
	return nil
}

func (p *workshopMode) skip([]string) error {
	if p.awaited() != nil {
		return p.skipQuestion()
	}
	if p.inEnding {
		p.leaveFinale()
		return nil
	}
	e := p.exercise()
	switch {
	case e == nil:
	case p.Progress.Status[e.ID] == workshop.Passed:
		p.say(`You have already passed this exercise. Type "next" to continue.`)
	default:
		p.change(func(f *workshop.Folder) error { return f.Skip(e) },
			`Skipped. You can return to this exercise later. Type "next" to continue.`)
	}
	return nil
}
