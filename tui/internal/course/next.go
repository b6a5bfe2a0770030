package course

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// Next returns the item at which the learner resumes: the finale if it has begun, their place unless they are done with
// it, or else what follows it. If nothing is left, it returns their place or the last item.
func (c *Course) Next(p *grading.Progress) int {
	if c.isInFinale(p) {
		return c.Finale()
	}
	at := c.savedPlace(p)
	if n := c.afterOutdatedPlace(at, p); n >= 0 {
		return n
	}
	next := at
	if at < 0 || !c.OnRoute(at) || !c.resumes(at, p) {
		next = c.After(at, p)
	}
	if next < 0 || c.hasRead(next, p) && c.firstDue(c.Order[c.Rank(next):], p) < 0 {
		if n := c.firstDue(c.Order, p); n >= 0 {
			return c.lead(n, false, p)
		}
	}
	switch {
	case next >= 0:
		return next
	case at >= 0 && c.OnRoute(at):
		return at
	}
	return c.Last()
}

// Last returns the last item of the route.
func (c *Course) Last() int { return c.Neighbour(len(c.Items), -1) }

// Finished reports whether only the summary is left.
func (c *Course) Finished(p *grading.Progress) bool {
	return c.firstDue(c.Order, p) < 0 && (c.Items[c.Last()].Exercise != nil || c.hasRead(c.Last(), p))
}

// hasRead reports whether the learner has seen the end of a lesson, or has stopped at the last one with no exercise
// left.
func (c *Course) hasRead(n int, p *grading.Progress) bool {
	it := c.Items[n]
	return it.Lesson != nil && (p.Lessons[it.Lesson.ID].Read || p.Place == it.ID() && n == c.Last() && c.Over(p))
}

// due reports whether the learner has yet to take an item: an open exercise, the finale, or an unread review. The
// review of a chapter whose exercises they have all skipped waits until no exercise is open.
func (c *Course) due(n int, p *grading.Progress) bool {
	switch it := c.Items[n]; {
	case it.Exercise != nil:
		return c.open(n, p)
	case it.IsFinale():
		return c.isFinaleDue(p)
	case !c.OnRoute(n) || !p.Lessons.IsUnreadReview(it.Lesson, c.Route):
		return false
	}
	_, all := c.Tally(p, c.Items[n].Chapter)
	return all == 0 || c.Skipped(p, c.Items[n].Chapter) < all || c.Over(p)
}

// firstDue returns the first of some items that is due, or -1.
func (c *Course) firstDue(items []int, p *grading.Progress) int {
	if i := slices.IndexFunc(items, func(n int) bool { return c.due(n, p) }); i >= 0 {
		return items[i]
	}
	return -1
}

// OnWay reports whether an item is reached with nothing passed over that is open. Others are only looked at until they
// are worked on: who opens one does not lose the place.
func (c *Course) OnWay(n int, p *grading.Progress) bool {
	from, to := c.Rank(c.Next(p)), c.Rank(n)
	return from <= to && !slices.ContainsFunc(c.Order[from:to], func(i int) bool { return c.open(i, p) })
}

// resumes reports whether an item is due, is a lesson that leads to one that is, or follows all exercises.
func (c *Course) resumes(at int, p *grading.Progress) bool {
	if c.Items[at].IsFinale() {
		return c.due(at, p)
	}
	for ; at >= 0; at = c.Neighbour(at, 1) {
		if isDue := c.due(at, p); isDue || c.Items[at].Exercise != nil && c.OnRoute(at) {
			return isDue
		}
	}
	return true
}

// After returns the item that follows one with which the learner is done, or -1 for the summary.
//
// A lesson leads to the next lesson, and an exercise to the review that follows it. Otherwise, the result is the first
// later item that is due, or the lessons that lead to it. At the end come the earlier open exercises and the finale,
// but no earlier review, so that a review never blocks the summary.
func (c *Course) After(at int, p *grading.Progress) int {
	if at == c.Ending(p) && c.isInFinale(p) {
		return c.Finale()
	}
	n := c.following(at, p)
	if n >= 0 && c.Items[n].IsFinale() && !c.due(n, p) {
		return c.following(n, p)
	}
	return n
}

func (c *Course) following(at int, p *grading.Progress) int {
	if n := c.toReview(at, p); n >= 0 {
		return n
	}
	next, readsOn := c.Neighbour(at, 1), c.readsOn(at, p)
	for _, n := range c.Order[c.Rank(at)+1:] {
		if c.due(n, p) || readsOn && c.Items[n].Exercise == nil && c.OnRoute(n) {
			if at >= 0 && c.AllLessons(at, n) {
				return next
			}
			return c.lead(n, at < 0, p)
		}
	}
	// Nothing later is due. Pass over a postponed chapter, which the learner has therefore already taken.
	rest := next
	for at >= 0 && rest >= 0 && c.Items[rest].Chapter < c.Items[at].Chapter {
		rest = c.Neighbour(rest, 1)
	}
	if rest >= 0 && c.Items[rest].Exercise == nil && c.AllLessons(rest, len(c.Items)) {
		return rest
	}
	for _, n := range c.Order[:max(0, c.Rank(at))] {
		if c.open(n, p) {
			return c.lead(n, false, p)
		} else if c.Items[n].IsFinale() && c.due(n, p) {
			return n
		}
	}
	if closing := c.lead(c.Last(), false, p); c.Items[closing].Lesson != nil && c.Rank(closing) > c.Rank(at) &&
		!c.hasRead(c.Last(), p) {
		return closing
	}
	return -1
}

// readsOn reports whether an item leads to the next lesson, even if that lesson leads to nothing that is due. A review
// that ends a chapter does so only for a learner who reads the course without solving its exercises.
func (c *Course) readsOn(at int, p *grading.Progress) bool {
	if at < 0 || c.Items[at].Exercise != nil {
		return false
	}
	next := c.Neighbour(at, 1)
	if next < 0 || !c.isReview(at) {
		return true
	}
	from, to := c.Items[at].Chapter, c.Items[next].Chapter
	passed, _ := c.Tally(p, to)
	return to == from || to > from && passed == 0 && c.Over(p)
}

// toReview returns the first lesson after an exercise, if only settled exercises and lessons lie between the exercise
// and a review in its chapter. Otherwise, it returns -1. The review is then read even if no open exercise follows it.
func (c *Course) toReview(at int, p *grading.Progress) int {
	if at < 0 || c.Items[at].Exercise == nil || !c.OnRoute(at) {
		return -1
	}
	first := c.Neighbour(at, 1)
	for first >= 0 && c.Items[first].Exercise != nil && !c.open(first, p) {
		first = c.Neighbour(first, 1)
	}
	for n := first; n >= 0 && c.Items[n].Exercise == nil; n = c.Neighbour(n, 1) {
		if c.Items[n].Chapter == c.Items[at].Chapter && c.isReview(n) {
			return first
		}
	}
	return -1
}

func (c *Course) isReview(lesson int) bool {
	return len(c.Items[lesson].Lesson.On(c.Route).Page().Questions) > 0
}

// lead returns the first of the lessons right before an item: of all, or of those in its chapter. It does not go back
// past a review that the learner has read.
func (c *Course) lead(n int, all bool, p *grading.Progress) int {
	first := n
	for i := c.Neighbour(n, -1); i >= 0 && c.Items[i].Exercise == nil; i = c.Neighbour(i, -1) {
		if !all && c.Items[i].Chapter != c.Items[n].Chapter || c.hasRead(i, p) && c.isReview(i) {
			break
		}
		first = i
	}
	return first
}

// Finale returns the index of the finale, or -1 if the course has none.
func (c *Course) Finale() int { return slices.IndexFunc(c.Items, Item.IsFinale) }

// Ending returns the exercise on whose app the finale runs. It returns -1 if the route has no finale, or if that
// exercise is still open.
func (c *Course) Ending(p *grading.Progress) int {
	n := c.Finale()
	if n < 0 || !c.OnRoute(n) {
		return -1
	}
	for c.Items[n].Exercise == nil {
		n = c.Neighbour(n, -1)
	}
	if c.open(n, p) {
		return -1
	}
	return n
}

func (c *Course) isFinaleDue(p *grading.Progress) bool {
	status := p.Lessons.Finale()
	return status != workshop.Done && status != workshop.Skipped && c.Ending(p) >= 0
}

func (c *Course) isInFinale(p *grading.Progress) bool {
	return p.Lessons.Finale() == workshop.Started && c.Ending(p) >= 0
}
