package plain

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/subject"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// workshopMode is plain mode with a learner's folder.
type workshopMode struct {
	*plain
	*subject.Workshop
	item      int                 // where the learner is, -1 before the first
	opened    *subject.Exercise   // nil unless the item is an exercise
	reading   *subject.Reading    // the lesson that was written since the item was opened, or nil
	hinted    bool                // the solution was asked for while hints were left
	announced *exercises.Exercise // the exercise that was named last
	inEnding  bool                // "next" continues the finale, instead of opening the next item
	guide     ending.Guide
	offered   string // the command of the ending that "next" runs, or ""
}

// Workshop presents the course of a learner's folder.
func Workshop(ctx context.Context, o Options, w *subject.Workshop) error {
	p := &workshopMode{plain: newPlain(o, noProgram(w)), Workshop: w, item: -1}
	p.words, p.nothing = append(p.courseWords(), p.words...), p.nothingRan
	p.redefine("predict", p.predictMain)
	p.redefine("clojure", p.savedInClojure)
	_ = p.Session.Grader.Warm() // when it cannot, grading says why
	passed, all := p.Course.Tally(p.Progress, -1)
	return p.loop(ctx, func() {
		p.say("ramaworkshop. %d of %s passed. Your files are in %s.", passed, plural.Count(all, "exercise"),
			p.Env.Tilde(p.Folder.Dir))
		p.saySharing()
		for _, n := range p.Progress.Notes {
			p.say("%s", n)
		}
		if course.IsNewcomer(p.Folder, p.Progress) {
			p.say(`Type "tour" for a five-minute tour.`)
		}
		next := "the course summary"
		if i := p.following(); i >= 0 {
			next = p.named(i)
		}
		p.say(`Type "next" to open %s. Other commands: list, help, quit.`, next)
	})
}

// noProgram returns the subject for the time when no exercise is open.
func noProgram(w *subject.Workshop) subject.Subject {
	return subject.NewRecording("", "", nil, nil, w.Env)
}

// nothingRan says why there is no run to go through.
func (p *workshopMode) nothingRan() string {
	if p.opened == nil || p.opened.Attempt.Status() == "" {
		return `No run recorded yet. Open an exercise and type "check".`
	}
	return verdictview.NothingRan(p.opened.Attempt)
}

func (p *workshopMode) courseWords() []word {
	return []word{
		{name: "list", does: "list the chapters, lessons and exercises with their status", do: p.list},
		{name: "tour", does: "take the five-minute tour", do: p.tourCommand},
		{name: "route", args: "[NAME]", does: "list the routes, or choose one", do: p.route},
		{name: "next", does: "go to the next lesson or exercise", do: p.next},
		{name: "stop", args: "nodes", does: "stop the nodes of the local cluster, and keep their data", do: p.stopNodes},
		{name: "open", args: "ID", does: "open a lesson or an exercise", do: p.open},
		{name: "lesson", args: "[ID]", does: "read a lesson", do: p.lesson},
		{name: "continue", does: "read on after an experiment or a question", do: p.resume},
		{name: "answer", args: "[N] LETTER", does: "answer a question; the letter alone also works", do: p.answer},
		{name: "again", does: "take the open review again", do: p.again},
		{name: "missed", does: "answer the questions that you have missed", do: p.missed},
		{name: "sample", args: "N [edit|restore|undo]", does: "run or change a sample of the lesson",
			do: p.sample},
		{name: "task", does: "show the exercise's instructions and file path", do: p.task},
		{name: "check", does: "grade the file", do: p.check},
		{name: "why", does: "list the records behind the verdict's wrong value", do: p.why},
		{name: "try", does: "repeat the failed check at the prompt", do: p.tryCheck},
		{name: "cost", args: "[NOTE]", does: "show the cost report, or a note's event", do: p.cost},
		{name: "app", does: "show the to-do app as its two users see it", do: p.app},
		{name: "run", does: "run the file's Main and show its output", do: p.runMain},
		{name: "watch", does: "grade the file on every save, until you press enter", do: p.watch},
		{name: "hint", does: "show the next hint", do: p.hint},
		{name: "solution", args: "[clojure]", does: "show the solution as a diff, or in Clojure",
			do: p.solution},
		{name: "design", args: "NAME", does: "show another design of a brief that you passed", do: p.design},
		{name: "reset", does: "restore the start file", do: p.reset},
		{name: "undo", does: "undo the last reset", do: p.undo},
		{name: "redo", does: "reverse the last undo", do: p.redo},
		{name: "skip", does: "skip this question, exercise or finale", do: p.skip},
	}
}

// named is what an item is called.
func (p *workshopMode) named(i int) string {
	it := p.Course.Items[i]
	if it.Exercise != nil {
		return fmt.Sprintf("exercise %s, %s", it.Exercise.ID, it.Exercise.Title)
	}
	return fmt.Sprintf("lesson %s, %s", it.Lesson.ID, it.Lesson.Title)
}

func (p *workshopMode) list([]string) error {
	p.reread()
	for n, ch := range p.Course.Chapters {
		if !p.Course.Route.HasChapter(ch.ID) {
			continue
		}
		passed, all := p.Course.Tally(p.Progress, n)
		p.say("Chapter %d, %s: %d of %s passed.", n+1, ch.Title, passed, plural.Count(all, "exercise"))
		for _, i := range p.Course.Order {
			it := p.Course.Items[i]
			switch {
			case it.Chapter != n || !p.Course.OnRoute(i):
			case it.Exercise != nil:
				p.say("  %s: %s.", p.named(i), verdictview.StatusSign(p.Progress.Status[it.Exercise.ID]).Word)
			case p.Course.Result(i, p.Progress) != "":
				p.say("  %s (%s).", p.named(i), p.Course.Result(i, p.Progress))
			default:
				p.say("  %s%s", p.named(i), draw.FullStop(p.named(i)))
			}
		}
	}
	return nil
}

func (p *workshopMode) next([]string) error {
	switch {
	case p.inEnding:
		return p.continueEnding()
	case p.opened != nil && !course.Settled(p.Progress.Status[p.opened.Exercise.ID]):
		p.say(`You have not passed "%s" yet. Type "check" to grade it, or type "skip" to leave it for later.`,
			p.opened.Exercise.Title)
	default:
		p.showNext(p.following())
	}
	return nil
}

// following returns the item to which "next" leads, or -1 for the summary.
func (p *workshopMode) following() int {
	switch {
	case p.item >= 0:
		return p.Course.After(p.item, p.Progress)
	case p.Course.Finished(p.Progress):
		return -1
	}
	return p.Course.Next(p.Progress)
}

// showNext opens an item, or the summary for -1.
func (p *workshopMode) showNext(i int) {
	if i >= 0 {
		p.show(i)
	} else {
		p.summary()
	}
}

func (p *workshopMode) open(args []string) error {
	if len(args) == 0 {
		p.say(`Type "open" followed by an ID. Type "list" to see the IDs.`)
		return nil
	}
	for _, kind := range []string{"exercise:", "lesson:"} {
		if i := p.Course.Find(kind + args[0]); i >= 0 {
			p.show(i)
			return nil
		}
	}
	p.say(`No lesson or exercise has the ID %q. Type "list" to see the IDs.`, args[0])
	return nil
}

func (p *workshopMode) lesson(args []string) error {
	if len(args) > 0 {
		i := p.Course.Find("lesson:" + args[0])
		if i < 0 {
			p.say(`No lesson has the ID %q. Type "list" to see the IDs.`, args[0])
			return nil
		}
		p.show(i)
		return nil
	}
	l := p.Course.LessonOf(p.item)
	if l == nil {
		p.say(`Type "lesson" followed by an ID. Type "list" to see the IDs.`)
		return nil
	}
	p.sayLesson(l)
	return nil
}

// turnTo opens an item without printing it.
func (p *workshopMode) turnTo(i int) {
	p.offered, p.inEnding, p.reading = "", false, nil
	it := p.Course.Items[i]
	p.item, p.opened, p.subject, p.hinted = i, nil, noProgram(p.Workshop), false
	if it.Exercise != nil {
		p.opened = subject.NewExercise(p.Workshop, i, &subject.Display{})
		p.subject = p.opened
	}
	p.Session.SetOpen(it.Exercise)
	p.useRecorded()
	p.closeLive()
	if p.Course.OnWay(i, p.Progress) {
		p.moveTo(i)
	}
}

// reread takes the passes that another process has recorded.
func (p *workshopMode) reread() { p.change(func(*workshop.Folder) error { return nil }, "") }

// show opens an item.
func (p *workshopMode) show(i int) {
	p.reread()
	it := p.Course.Items[i]
	if it.IsFinale() && p.Course.Ending(p.Progress) >= 0 {
		p.openFinale()
		return
	}
	p.turnTo(i)
	if it.Exercise != nil {
		_ = p.task(nil)
		return
	}
	p.sayLesson(it.Lesson)
	p.sayLessonEnd()
}

// useRecorded goes to the end of the subject's run. The screen starts at the failed check, which plain mode names.
func (p *workshopMode) useRecorded() {
	p.use(p.subject.Recorded())
	p.run.GoTo(p.run.Travel.Limit)
}

// moveTo makes an item the learner's place.
func (p *workshopMode) moveTo(i int) {
	id := p.Course.Items[i].ID()
	p.Progress.Place = id
	if err := p.Session.SetPlace(id); err != nil {
		p.say("%v", err)
	}
}

// exercise is the one that is open, nil without one, which it says.
func (p *workshopMode) exercise() *exercises.Exercise {
	if p.opened != nil {
		return p.opened.Exercise
	}
	p.say(`No exercise is open. Type "next", or type "open" followed by an ID.`)
	return nil
}

func (p *workshopMode) task([]string) error {
	e := p.exercise()
	if e == nil {
		return nil
	}
	p.text(p.TaskText(e))
	p.say("File: %s", p.Folder.File(e))
	p.say(`Edit and save the file, then type "check". %s`, hintWords(len(e.Hints), p.Progress.Hints[e.ID]))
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

// route implements the "route" command of plain mode. It selects the named route through the course, or lists the
// routes if no name is given.
func (p *workshopMode) route(args []string) error {
	if len(args) > 0 {
		p.change(func(f *workshop.Folder) error { return f.SetRoute(args[0]) },
			fmt.Sprintf(`Your route is %s. Type "list" to see it, or "next" to continue.`, args[0]))
		return nil
	}
	routes := p.Folder.Routes()
	if len(routes) == 0 {
		p.say("This course has no routes.")
		return nil
	}
	for _, r := range routes {
		p.say("%s", course.DescribeRoute(r))
	}
	p.say(`Your route is %s. To change it, type "route" followed by a name.`,
		routes[max(0, slices.Index(routes, p.Course.Route))].ID)
	return nil
}

// saySharing prints a reminder if progress sharing is on.
func (p *workshopMode) saySharing() {
	s := p.Progress.Sharing
	if p.Progress.ShareWarning == "" {
		// Report each problem only once. A new problem would have set shareWarning.
		s.Problem = ""
	}
	if s.On() {
		p.say(`%s To stop, run "ramaworkshop progress share --stop".`, s)
	}
}
