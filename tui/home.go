package tui

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/course"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/markdown"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/grading"
)

// homeView is the list of chapters with what is in them.
type homeView struct {
	draw.Scroll
	cursor int
	open   map[int]bool // chapters that are unfolded
	byHand bool         // the learner has folded or unfolded one
	filter string
	hits   map[int]draw.Match // where the filter is in the texts of items
	begun  *lessonScreen      // where the search was begun, nil for the chapters
	md     markdown.Renderer  // of the preview
}

// homeRow is a chapter, or an item of one.
type homeRow struct {
	chapter int
	item    int // -1 for the chapter itself
}

func newHomeView() homeView {
	return homeView{open: map[int]bool{}, md: markdown.Renderer{OmitWide: true}}
}

// rows are the rows that are shown. A filter also searches folded chapters, and what is not on the route.
func (v *homeView) rows(c *course.Course) []homeRow {
	var out []homeRow
	for n, ch := range c.Chapters {
		all := v.matches(ch.Title)
		var items []homeRow
		for _, i := range c.Order {
			it := c.Items[i]
			_, inText := v.hits[i]
			if it.Chapter == n && (v.filter != "" || c.OnRoute(i)) && (all || inText || v.matches(it.Title()+" "+it.ID())) {
				items = append(items, homeRow{n, i})
			}
		}
		if !all && len(items) == 0 || v.filter == "" && !c.Route.HasChapter(ch.ID) {
			continue
		}
		out = append(out, homeRow{n, -1})
		if v.open[n] || v.filter != "" {
			out = append(out, items...)
		}
	}
	return out
}

func (v *homeView) matches(s string) bool {
	return strings.Contains(strings.ToLower(s), strings.ToLower(v.filter))
}

// setFilter narrows the list down and goes to the first item that is left, of those with the words in their
// title when there are any.
func (v *homeView) setFilter(c *course.Course, s string) {
	s = searchPhrase(s)
	if v.filter == s {
		return
	}
	v.filter, v.cursor, v.hits = s, min(1, len(s)), map[int]draw.Match{}
	for i := range c.Items {
		if h, ok := draw.Find(c.TextOf(i), s); ok {
			v.hits[i] = h
		}
	}
	for i, r := range v.rows(c) {
		if s != "" && r.item >= 0 && v.matches(c.Items[r.item].Title()+" "+c.Items[r.item].ID()) {
			v.cursor = i
			return
		}
	}
}

// leaves says where esc leads from a search.
func (v *homeView) leaves() string {
	if v.begun != nil {
		return "Press esc to return to the lesson."
	}
	return "Press esc to clear the filter."
}

// bound keeps the cursor on a row.
func (v *homeView) bound(c *course.Course) {
	v.cursor = max(0, min(v.cursor, len(v.rows(c))-1))
}

// selected is the row of the cursor.
func (v *homeView) selected(c *course.Course) (homeRow, bool) {
	rows := v.rows(c)
	if v.cursor < 0 || v.cursor >= len(rows) {
		return homeRow{}, false
	}
	return rows[v.cursor], true
}

// turnTo selects an item, unfolding its chapter.
func (v *homeView) turnTo(c *course.Course, item int) {
	if item < 0 || item >= len(c.Items) {
		return
	}
	if !c.OnRoute(item) {
		item = max(c.Neighbour(item, -1), 0)
	}
	v.filter, v.hits = "", nil
	v.open[c.Items[item].Chapter] = true
	for i, r := range v.rows(c) {
		if r.item == item {
			v.cursor = i
		}
	}
}

// unfold unfolds all chapters when they have room in h lines, as long as nobody has chosen
// otherwise.
func (v *homeView) unfold(c *course.Course, h int) {
	if v.byHand || len(c.Items)+len(c.Chapters) > h {
		return
	}
	r, ok := v.selected(c)
	for n := range c.Chapters {
		v.open[n] = true
	}
	if ok && r.item >= 0 {
		v.turnTo(c, r.item)
	}
}

// fold folds or unfolds the chapter of the cursor.
func (v *homeView) fold(c *course.Course, open bool) {
	r, ok := v.selected(c)
	if !ok || v.filter != "" {
		return
	}
	v.open[r.chapter], v.byHand = open, true
	for i, other := range v.rows(c) {
		if other.chapter == r.chapter && (other.item == r.item || other.item < 0) {
			v.cursor = i
			if other.item == r.item {
				return
			}
		}
	}
}

// Render draws the list.
func (v *homeView) Render(w, h int, c *course.Course, p *grading.Progress) []string {
	rows := v.rows(c)
	if len(rows) == 0 {
		v.Scroll.Clamp(0, h)
		if len(namesWith(v.filter)) > 0 {
			return draw.Wrap("No lesson or exercise matches “"+v.filter+"”, but a name in Rama's API does. "+
				"Press enter to look it up.", w)
		}
		return draw.Wrap("No matches for “"+v.filter+"”. "+v.leaves(), w)
	}
	if now := [2]int{v.cursor + 1, h}; now != v.Followed {
		v.Followed = now
		v.Reveal(v.cursor, h)
		if v.cursor == 1 {
			v.Top = 0 // the chapter above the first item
		}
	}
	v.Scroll.Clamp(len(rows), h)
	next := c.Next(p)
	if c.Finished(p) {
		next = -1
	}
	var out []string
	for i := v.Top; i < min(v.Top+h, len(rows)); i++ {
		row := v.row(rows[i], c, p, w, i == v.cursor, rows[i].item >= 0 && rows[i].item == next)
		if i == v.cursor {
			row = draw.WithStyle(draw.CurrentLine, row)
		}
		out = append(out, row)
	}
	return out
}

const (
	statusWidth    = 13 // "○ not started"
	minResultWidth = 13 // "3 of 4 right…"
)

func (v *homeView) row(r homeRow, c *course.Course, p *grading.Progress, w int, here, next bool) string {
	mark := "  "
	if here {
		mark = draw.Current.Render(draw.HereGlyph) + " "
	}
	end := ""
	if next {
		end = " " + draw.Suggested.Render("← next") + " "
	}
	if r.item < 0 {
		title, tally := mark+v.chapter(r.chapter, c, here)+" ", chapterTally(c, p, r.chapter)+" "
		if note := chapterNote(c, p, r.chapter); note != "" && !v.open[r.chapter] && v.filter == "" {
			tally = draw.Muted.Render(draw.Truncate(note, w-draw.Width(title+tally)-2)+"  ") + tally
		}
		return draw.Justify(title, tally, w)
	}
	it := c.Items[r.item]
	text := it.Title()
	if here {
		text = draw.Selected.Render(text)
	}
	lead := "  "
	if it.Exercise != nil {
		sg := verdictview.StatusSign(p.Status[it.Exercise.ID])
		lead = "    " + sg.Style.Render(draw.Fit(sg.Glyph+" "+sg.Word, statusWidth)) + "  "
	}
	if h, ok := v.hits[r.item]; ok && !next {
		end = " " + h.Excerpt(max(0, w-draw.Width(mark+lead+text)-4)) + " "
	}
	if result := c.Result(r.item, p); result != "" && (next || end == "") {
		end = cmp.Or(end, " ")
		room := max(minResultWidth, w-draw.Width(mark+lead+text+end)-2)
		end = "  " + draw.Muted.Render(draw.Truncate(result, room)) + end
	}
	return draw.Justify(mark+lead+text, end, w)
}

func (v *homeView) chapter(n int, c *course.Course, here bool) string {
	sign := "+ "
	if v.open[n] || v.filter != "" {
		sign = "- "
	}
	style := draw.Title
	if here {
		style = draw.Selected
	}
	return draw.Muted.Render(sign) + style.Render(strconv.Itoa(n+1)+" "+c.Chapters[n].Title)
}

// chapterNote sums up the reviews and the finale of a collapsed chapter that the learner has reached.
func chapterNote(c *course.Course, p *grading.Progress, chapter int) string {
	passed, all := c.Tally(p, chapter)
	sum, incomplete := c.Reviews(p, chapter)
	switch finale := c.Finale(); {
	case sum.Answered == 0 && passed+c.Skipped(p, chapter) < all:
		return ""
	case incomplete > 1:
		return fmt.Sprint(incomplete, " reviews unfinished")
	case sum.Answered == 0 && incomplete > 0:
		return "review not answered"
	case incomplete > 0:
		return "review unfinished"
	case c.Ending(p) >= 0 && c.Items[finale].Chapter == chapter && p.Lessons.Finale() != workshop.Done:
		return "finale " + c.Result(finale, p)
	case sum.Answered > 0:
		return fmt.Sprintf("review %d of %d right", sum.Right, sum.Answered)
	}
	return ""
}

func chapterTally(c *course.Course, p *grading.Progress, chapter int) string {
	passed, all := c.Tally(p, chapter)
	skipped := c.Skipped(p, chapter)
	tally := strconv.Itoa(passed) + " of " + strconv.Itoa(all) + " passed"
	switch {
	case all == 0:
		return ""
	case passed == all:
		return verdictview.StatusSign(grade.Passed).String()
	case skipped == all:
		return verdictview.StatusSign(workshop.Skipped).String()
	case skipped > 0:
		tally = draw.SkipGlyph + " " + strconv.Itoa(skipped) + " skipped · " + tally
	}
	return draw.Muted.Render(tally)
}

// preview shows the beginning of what the cursor is on. task returns the text of an exercise.
func (v *homeView) preview(w, h int, c *course.Course, task func(e *exercises.Exercise) string) []string {
	r, ok := v.selected(c)
	if !ok {
		return nil
	}
	var lines []string
	switch {
	case r.item < 0:
		lines = v.md.Render(c.Chapters[r.chapter].IntroOn(c.Route), w)
	case c.Items[r.item].Exercise != nil:
		lines = v.md.Render(task(c.Items[r.item].Exercise), w)
	default:
		page := c.Items[r.item].Lesson.On(c.Route).Page()
		parts := page.Parts
		if _, found := v.hits[r.item]; !found { // only a search looks beyond the first pause
			parts = parts[:lessons.NextPause(parts, 0)]
		}
		lines = v.md.Fragments(append([]lessons.Fragment{page.Title}, lessons.WithoutAnswers(parts...)...), w)
	}
	if at := lineWith(lines, v.filter); at >= h {
		lines = lines[at-2:]
	}
	var out []string
	for i, l := range lines {
		if i == h-1 && len(lines) > h {
			return append(out, draw.Muted.Render("…"))
		}
		out = append(out, draw.Window(l, 0, w))
	}
	return out
}

// lineWith returns the index of the first line that contains phrase, or -1. The phrase may be wrapped across lines, so
// lineWith drops words from the end until there is a match: "a b c", then "a b", then "a".
func lineWith(lines []string, phrase string) int {
	phrase = strings.ToLower(strings.TrimSpace(phrase))
	for ; phrase != ""; phrase = strings.TrimSpace(phrase[:strings.LastIndex(phrase, " ")+1]) {
		for i, l := range lines {
			if strings.Contains(strings.ToLower(ansi.Strip(l)), phrase) {
				return i
			}
		}
	}
	return -1
}
