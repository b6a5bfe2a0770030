// Package handout collects lessons, chapters and routes of a course into one document, and renders it as a web page.
//
// It runs no sample. The results that it shows are those that the course specifies, and "author check" tests.
package handout

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// Handout is a selection from a course, without hints or solutions.
type Handout struct {
	// Route is the route for which the text was shortened, or nil.
	Route    *lessons.Route
	Chapters []*Chapter

	course  *workshop.Course
	lessons map[string]*lessons.Lesson // all lessons of the course, by ID
	added   map[sectionKey]bool
}

type sectionKey struct{ kind, id string }

// Chapter is a chapter's introduction, and the selected lessons, each followed by its exercises.
type Chapter struct {
	Section
	Contents []Section

	source *lessons.Chapter
}

// Section is a lesson, or the text of a chapter or an exercise.
type Section struct {
	Kind  string // "chapter", "lesson" or "exercise"
	ID    string
	Title lessons.Fragment
	Parts []*lessons.Part
}

// textSection returns the section for a document that starts with its title, and has only prose.
func textSection(kind, id, text string) Section {
	doc := lessons.Parse(text)
	return Section{kind, id, doc.Of(doc.Blocks[0]), []*lessons.Part{{Fragment: doc.Of(doc.Blocks[1:]...)}}}
}

// New returns the handout of the named lessons and chapters, or of one route. It groups the lessons by chapter, and
// omits repetitions.
func New(course *workshop.Course, ids []string) (*Handout, error) {
	h := &Handout{course: course, lessons: map[string]*lessons.Lesson{}, added: map[sectionKey]bool{}}
	for _, c := range course.Chapters {
		for _, l := range c.Lessons {
			h.lessons[l.ID] = l
		}
	}
	for _, id := range ids {
		if h.add(id) {
			continue
		}
		route, found := h.knownRoutes()[strings.TrimPrefix(id, "route:")]
		if !found {
			return nil, h.unknown(id)
		}
		if len(ids) > 1 {
			return nil, fmt.Errorf("%s is a route, which has its own versions and order of lessons; print it alone", id)
		}
		for _, c := range lessons.StudyOrder(course.Chapters) {
			if route.HasChapter(c.ID) {
				h.addChapter(c, route)
			}
		}
	}
	return h, nil
}

// CourseName returns the name of the course.
func (h *Handout) CourseName() string { return cmp.Or(h.course.Name, "Rama workshop") }

// Language returns the language of the text, which is known only for the built-in course.
func (h *Handout) Language() string {
	if h.course.Catalog == exercises.All() {
		return "en"
	}
	return ""
}

// Sections returns all texts in reading order.
func (h *Handout) Sections() (all []Section) {
	for _, c := range h.Chapters {
		all = append(append(all, c.Section), c.Contents...)
	}
	return all
}

func (h *Handout) has(kind, id string) bool { return h.added[sectionKey{kind, id}] }

// address returns the address of a section in the web page, or "" if the handout lacks the section.
func (h *Handout) address(kind, id string) string {
	if !h.has(kind, id) {
		return ""
	}
	return "#" + kind + "-" + url.PathEscape(id)
}

// add adds the lesson, or else the chapter, with an ID. It reports whether there is one.
func (h *Handout) add(id string) bool {
	lesson := h.lessons[id]
	for _, c := range h.course.Chapters {
		if slices.Contains(c.Lessons, lesson) {
			h.addLesson(h.chapter(c), lesson, h.course.Route)
			return true
		}
	}
	c := lessons.FindChapter(h.course.Chapters, strings.TrimPrefix(id, "chapter:"))
	if c != nil {
		h.addChapter(c, h.course.Route)
	}
	return c != nil
}

// knownRoutes returns the course's routes by ID. The full route is nil, so it fits every course.
func (h *Handout) knownRoutes() map[string]*lessons.Route {
	routes := map[string]*lessons.Route{}
	if h.course.Catalog == exercises.All() {
		for _, r := range lessons.Routes() {
			routes[r.ID] = r
		}
	}
	routes[lessons.FullRoute] = nil
	return routes
}

// chapter returns the handout's chapter for c. A new one has only a title.
func (h *Handout) chapter(c *lessons.Chapter) *Chapter {
	for _, added := range h.Chapters {
		if added.source == c {
			return added
		}
	}
	added := &Chapter{Section: h.introduction(c, c.Intro), source: c}
	added.Parts = nil
	h.Chapters = append(h.Chapters, added)
	h.added[sectionKey{"chapter", c.ID}] = true
	return added
}

func (h *Handout) introduction(c *lessons.Chapter, text string) Section {
	number := slices.Index(h.course.Chapters, c) + 1
	return textSection("chapter", c.ID, fmt.Sprintf("# %d. %s", number, strings.TrimPrefix(text, "# ")))
}

func (h *Handout) addChapter(c *lessons.Chapter, route *lessons.Route) {
	if !route.HasChapter(c.ID) {
		route = nil
	}
	added := h.chapter(c)
	added.Section = h.introduction(c, c.IntroOn(route))
	for _, l := range route.LessonsOf(c) {
		h.addLesson(added, l, route)
	}
}

func (h *Handout) addLesson(c *Chapter, l *lessons.Lesson, route *lessons.Route) {
	if h.has("lesson", l.ID) {
		return
	}
	if route != nil && route.HasLesson(l.Chapter, l.ID) {
		h.Route = route
	}
	l = l.On(route)
	c.Contents = append(c.Contents, Section{"lesson", l.ID, l.Page().Title, l.Page().Parts})
	h.added[sectionKey{"lesson", l.ID}] = true
	for _, id := range l.Exercises {
		if e := h.course.Catalog.Find(id); e != nil && !h.has("exercise", id) {
			c.Contents = append(c.Contents, textSection("exercise", id, "# Exercise: "+strings.TrimPrefix(e.Task, "# ")))
			h.added[sectionKey{"exercise", id}] = true
		}
	}
}

// unknown returns the error for an ID that add did not find.
func (h *Handout) unknown(id string) error {
	var lessonIDs, chapterIDs, similar []string
	for _, c := range h.course.Chapters {
		chapterIDs = append(chapterIDs, c.ID)
		for _, l := range c.Lessons {
			if slices.Contains(l.Exercises, id) {
				//lint:ignore ST1005 The second line is a sentence for the user.
				return fmt.Errorf("%s is an exercise, not a lesson; it belongs to the lesson %s\n"+
					`To print its task, run "ramaworkshop task %[1]s".`, id, l.ID)
			}
			lessonIDs = append(lessonIDs, l.ID)
		}
	}
	routeIDs := slices.Sorted(maps.Keys(h.knownRoutes()))
	for kind, ids := range map[string][]string{"lesson": lessonIDs, "chapter": chapterIDs, "route": routeIDs} {
		if name := near.Name(id[strings.Index(id, ":")+1:], ids); name != "" {
			similar = append(similar, fmt.Sprintf("the %s %q", kind, name))
		}
	}
	slices.Sort(similar)
	problem := fmt.Sprintf("unknown lesson, chapter or route %q", id)
	if len(similar) > 0 {
		return fmt.Errorf("%s; did you mean %s?", problem, strings.Join(similar, " or "))
	}
	return fmt.Errorf("%s; run \"ramaworkshop list\" to see the lessons\nChapters: %s\nRoutes: %s",
		problem, strings.Join(chapterIDs, ", "), strings.Join(routeIDs, ", "))
}
