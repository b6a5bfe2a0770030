package workshop

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// ReviewResult counts a learner's answers to the questions of one or more lessons.
type ReviewResult struct {
	Answered int `json:"answered"`
	// Right counts the first choices that were right.
	Right int `json:"right"`
	// Missed counts the questions whose latest choice is wrong, which are asked again.
	Missed int `json:"missed"`
	// Unanswered is counted only once the lesson has a record, so that a list need not parse every review.
	Unanswered int `json:"unanswered,omitempty"`
	// Complete is set if every question has an answer.
	Complete bool `json:"complete"`
}

// String describes the result, as in "3 of 4 right, 1 will return".
func (r ReviewResult) String() string {
	if r.Answered == 0 {
		return "not answered"
	}
	parts := []string{fmt.Sprintf("%d of %d right", r.Right, r.Answered+r.Unanswered)}
	if r.Missed > 0 {
		parts = append(parts, fmt.Sprint(r.Missed, " will return"))
	} else if r.Right < r.Answered {
		parts[0] += " at first"
	}
	if r.Unanswered > 0 {
		parts = append(parts, fmt.Sprint(r.Unanswered, " not answered"))
	}
	return strings.Join(parts, ", ")
}

// Choice returns the answers to a question. ok is false if there are none for this version of it.
func (r LessonRecord) Choice(q *lessons.Question) (c Choice, ok bool) {
	c = r.Choices[q.ID]
	return c, c.Digest == q.Digest && c.Index >= 0 && c.Index < len(q.Choices)
}

// Review returns the result of a lesson on a route, or nil if the lesson has no questions.
func (rs LessonRecords) Review(l *lessons.Lesson, route *lessons.Route) *ReviewResult {
	if !l.MayAsk() {
		return nil
	}
	r := &ReviewResult{}
	if record, begun := rs[l.ID]; !begun {
		return r
	} else if record.Cached.Version == cacheVersion(l, route) {
		return record.Cached.Result
	}
	questions := l.On(route).Page().Questions
	if len(questions) == 0 {
		return nil
	}
	for _, q := range questions {
		c, ok := rs[l.ID].Choice(q)
		if !ok {
			r.Unanswered++
			continue
		}
		r.Answered++
		if first := append(slices.Clip(c.Earlier), c.Index)[0]; first == q.Right {
			r.Right++
		}
		if c.Index != q.Right {
			r.Missed++
		}
	}
	r.Complete = r.Unanswered == 0
	return r
}

// cacheVersion includes the release, because that decides which questions a route omits.
func cacheVersion(l *lessons.Lesson, route *lessons.Route) string {
	return l.Version(route) + " " + protocol.Release
}

// cacheResults brings the cached results up to date, and reports whether any was not.
func (rs LessonRecords) cacheResults(chapters []*lessons.Chapter, route *lessons.Route) (changed bool) {
	for _, c := range chapters {
		for _, l := range c.Lessons {
			if record, begun := rs[l.ID]; begun && l.MayAsk() && record.Cached.Version != cacheVersion(l, route) {
				record.Cached = CachedResult{cacheVersion(l, route), rs.Review(l, route)}
				rs[l.ID], changed = record, true
			}
		}
	}
	return changed
}

// Result describes how far the learner is with a review or the finale. It returns "" for any other lesson.
func (rs LessonRecords) Result(l *lessons.Lesson, route *lessons.Route) string {
	if l == lessons.Finale() {
		return strings.ReplaceAll(string(rs.Finale()), "-", " ")
	}
	if r := rs.Review(l, route); r != nil {
		return r.String()
	}
	return ""
}

// IsUnreadReview reports whether a lesson has a question that the learner has neither answered nor read past.
func (rs LessonRecords) IsUnreadReview(l *lessons.Lesson, route *lessons.Route) bool {
	if rs[l.ID].Read {
		return false
	}
	r := rs.Review(l, route)
	return r != nil && !r.Complete
}

// MissedQuestion is a question whose latest answer is wrong.
type MissedQuestion struct {
	Lesson   *lessons.Lesson
	Question *lessons.Question
	repeats  int
}

// Missed returns the missed questions of a course. Those that have been repeated least often come first.
func (rs LessonRecords) Missed(chapters []*lessons.Chapter, route *lessons.Route) (missed []MissedQuestion) {
	for _, l := range route.Order(chapters) {
		if len(rs[l.ID].Choices) == 0 {
			continue
		}
		for _, q := range l.On(route).Page().Questions {
			if c, ok := rs[l.ID].Choice(q); ok && c.Index != q.Right {
				missed = append(missed, MissedQuestion{l, q, len(c.Earlier)})
			}
		}
	}
	slices.SortStableFunc(missed, func(a, b MissedQuestion) int { return a.repeats - b.repeats })
	return missed
}
