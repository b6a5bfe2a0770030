package tui

import (
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
)

// word is something that can be typed in the plain workshop. Where the command line and the
// screens have the same thing, it is called the same.
type word struct {
	name, args string
	does       string
	// course says that it needs the lessons, run that it needs a recorded run.
	course, run bool
	do          func(p *plain, args []string) error
}

func plainWords() []word {
	return append(courseWords(), append(stepWords(), []word{
		{name: "prompt", does: "append records, read PStates and run Go", do: (*plain).prompt},
		{name: "clojure", does: "show the file in the syntax of Rama's Clojure API", do: (*plain).clojure},
		{name: "help", does: "list the commands", do: func(p *plain, _ []string) error { p.help(); return nil }},
		{name: "quit", does: "exit ramaworkshop", do: func(*plain, []string) error { return errQuit }},
	}...)...)
}

func (p *plain) words() []word {
	if p.project != nil {
		return append(projectWords(), plainWords()...)
	}
	return plainWords()
}

func courseWords() []word {
	return []word{
		{name: "list", course: true, does: "list the chapters, lessons and exercises with their status", do: (*plain).list},
		{name: "tour", course: true, does: "take the five-minute tour", do: (*plain).tourCommand},
		{name: "route", args: "[NAME]", course: true, does: "list the routes, or choose one", do: (*plain).route},
		{name: "next", course: true, does: "go to the next lesson or exercise", do: (*plain).next},
		{name: "open", args: "ID", course: true, does: "open a lesson or an exercise", do: (*plain).open},
		{name: "lesson", args: "[ID]", course: true, does: "read a lesson", do: (*plain).lesson},
		{name: "sample", args: "N [edit|restore|undo]", course: true, does: "run or change a sample of the lesson",
			do: (*plain).sample},
		{name: "task", course: true, does: "show the exercise's instructions and file path", do: (*plain).task},
		{name: "check", course: true, does: "grade the file", do: (*plain).check},
		{name: "why", course: true, does: "list the records behind the verdict's wrong value", do: (*plain).why},
		{name: "cost", args: "[NOTE]", course: true, does: "show the cost report, or a note's event", do: (*plain).cost},
		{name: "run", course: true, does: "run the file's Main and show its output", do: (*plain).runMain},
		{name: "watch", course: true, does: "grade the file on every save, until you press enter", do: (*plain).watch},
		{name: "hint", course: true, does: "show the next hint", do: (*plain).hint},
		{name: "solution", args: "[clojure]", course: true, does: "show the solution as a diff, or in Clojure",
			do: (*plain).solution},
		{name: "reset", course: true, does: "restore the start file", do: (*plain).reset},
		{name: "undo", course: true, does: "undo the last reset", do: (*plain).undo},
		{name: "redo", course: true, does: "reverse the last undo", do: (*plain).redo},
		{name: "skip", course: true, does: "skip this exercise without passing it", do: (*plain).skip},
	}
}

// command does what a line says.
func (p *plain) command(fields []string) error {
	if len(fields) == 0 {
		return nil
	}
	name := strings.ToLower(fields[0])
	for _, w := range p.words() {
		if w.name != name || w.course && p.shop == nil {
			continue
		}
		if w.run && p.travel.IsEmpty() {
			p.say("%s", p.nothing())
			return nil
		}
		return w.do(p, fields[1:])
	}
	p.say(`Unknown command %q. Type "help" to list the commands.`, fields[0])
	if _, ok := live.Parse(name); ok {
		p.say(`%s is a command of the prompt. Type "prompt" first.`, name)
	}
	if draw.HasNonLatinLetter(name) {
		p.say(draw.LayoutHint)
	}
	return nil
}

func (p *plain) help() {
	for _, w := range p.words() {
		if w.course && p.shop == nil {
			continue
		}
		name := w.name
		if w.args != "" {
			name += " " + w.args
		}
		p.say("%s: %s.", name, w.does)
	}
}

func (p *plain) list([]string) error {
	for n, ch := range p.course.chapters {
		if !p.course.route.HasChapter(ch.ID) {
			continue
		}
		passed, all := p.course.tally(p.progress, n)
		p.say("Chapter %d, %s: %d of %s passed.", n+1, ch.Title, passed, plural.Count(all, "exercise"))
		for i, it := range p.course.items {
			switch {
			case it.chapter != n || !p.course.onRoute(i):
			case it.exercise != nil:
				p.say("  %s: %s.", p.named(i), statusSign(p.progress.status[it.exercise.ID]).word)
			default:
				p.say("  %s%s", p.named(i), draw.FullStop(p.named(i)))
			}
		}
	}
	return nil
}

func (p *plain) next([]string) error {
	i := p.course.next(p.progress)
	if p.item >= 0 {
		e := p.course.items[p.item].exercise
		if e != nil && !settled(p.progress.status[e.ID]) {
			p.say(`You have not passed "%s" yet. Type "check" to grade it, or type "skip" to leave it for later.`, e.Title)
			return nil
		}
		if i = p.course.after(p.item, p.progress); i < 0 {
			p.say("Course complete: you have passed or skipped every exercise.")
			p.text(p.course.summary(p.progress))
			return nil
		}
	}
	p.show(i)
	return nil
}

func (p *plain) open(args []string) error {
	for _, id := range args {
		for _, kind := range []string{"exercise:", "lesson:"} {
			if i := p.course.find(kind + id); i >= 0 {
				p.show(i)
				return nil
			}
		}
		p.say(`No lesson or exercise has the ID %q. Type "list" to see the IDs.`, id)
		return nil
	}
	p.say(`Type "open" followed by an ID. Type "list" to see the IDs.`)
	return nil
}

func (p *plain) lesson(args []string) error {
	if len(args) > 0 {
		i := p.course.find("lesson:" + args[0])
		if i < 0 {
			p.say(`No lesson has the ID %q. Type "list" to see the IDs.`, args[0])
			return nil
		}
		p.show(i)
		return nil
	}
	l := p.course.lessonOf(p.item)
	if l == nil {
		p.say(`Type "lesson" followed by an ID. Type "list" to see the IDs.`)
		return nil
	}
	p.sayLesson(l)
	return nil
}

// show opens an item.
func (p *plain) show(i int) {
	it := p.course.items[i]
	p.item, p.attempt, p.hinted = i, &attempt{}, false
	p.session.SetOpen(it.exercise)
	p.record(nil, nil, "")
	p.closeLive()
	if p.course.onWay(i, p.progress) {
		p.moveTo(i)
	}
	if it.exercise != nil {
		_ = p.task(nil)
		return
	}
	p.sayLesson(it.lesson)
	if n := p.course.after(i, p.progress); n >= 0 {
		p.say(`End of the lesson. Type "next" to open %s%s`, p.named(n), draw.FullStop(p.named(n)))
	} else {
		p.say("End of the last lesson.")
	}
}

// moveTo makes an item the learner's place.
func (p *plain) moveTo(i int) {
	id := p.course.items[i].id()
	p.progress.place = id
	if err := p.shop.setPlace(id); err != nil {
		p.say("%v", err)
	}
}

// exercise is the one that is open, nil without one, which it says.
func (p *plain) exercise() *exercises.Exercise {
	if p.item >= 0 {
		if e := p.course.items[p.item].exercise; e != nil {
			return e
		}
	}
	p.say(`No exercise is open. Type "next", or type "open" followed by an ID.`)
	return nil
}

func (p *plain) task([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	p.text(inFolder(e, p.shop.f.Dir, p.set.env))
	p.say("File: %s", p.shop.f.File(e))
	p.say(`Edit and save the file, then type "check". %s`, hintWords(len(e.Hints), p.progress.hints[e.ID]))
	return nil
}

func hintWords(all, seen int) string {
	switch {
	case all == 0:
		return `This exercise has no hints. Type "solution" to see the solution.`
	case seen == 0:
		return `Type "hint" to see the first of ` + plural.Count(all, "hint") + "."
	}
	return strconv.Itoa(seen) + " of " + plural.Count(all, "hint") + " shown."
}

// number is the number that follows a word, n without one.
func number(args []string, n int) int {
	if len(args) > 0 {
		if m, err := strconv.Atoi(args[0]); err == nil && m > 0 {
			return m
		}
	}
	return n
}
