package plain

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/ending"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// openFinale opens the exercise on whose app the finale runs, and offers the first step.
func (p *workshopMode) openFinale() {
	p.turnTo(p.Course.Ending(p.Progress))
	p.inEnding = true
	p.sayError(p.OpenFinale())
	p.moveTo(p.Course.Finale())
	p.fragments(lessons.Finale().Page().Title)
	_ = p.continueEnding()
}

// leaveFinale continues the course. The finale counts as skipped unless it is done.
func (p *workshopMode) leaveFinale() {
	p.offered, p.inEnding = "", false
	if p.sayError(p.SetFinale(workshop.Skipped)); p.Progress.Lessons.Finale() == workshop.Skipped {
		p.say("Skipped the finale. To take it later, type \"open %s\".\n", lessons.Finale().ID)
	}
	p.showNext(p.Course.After(p.Course.Finale(), p.Progress))
}

// sayError reports an error, which may be nil.
func (p *workshopMode) sayError(err error) {
	if err != nil {
		p.say("%s", draw.ErrorNotice(err))
	}
}

func (p *workshopMode) summary() {
	p.say("Course summary.\n")
	p.text(p.Course.Summary(p.Progress, ending.Recall(p.Folder.Dir), course.Offers{
		Stop:   `Type "stop nodes" to stop them.`,
		Missed: `Type "missed" to try again now.`,
		Again:  `To take a review again, open it, and type "again" at its end.`,
	}))
}

func (p *workshopMode) stopNodes(args []string) error {
	if !slices.Equal(args, []string{"nodes"}) {
		p.say(`To stop the local cluster, type "stop nodes".`)
		return nil
	}
	p.terminal.say("%s", ending.StopNodes(p.ctx, p.Folder.Dir))
	return nil
}
