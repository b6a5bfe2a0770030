package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// TestCourseHandoutsLinkWhatTheyName compares each mention of a chapter or lesson with the headings of the same page.
func TestCourseHandoutsLinkWhatTheyName(t *testing.T) {
	var (
		link    = regexp.MustCompile(`href="#([^"]*)"`)
		section = regexp.MustCompile(`(?s) class="(\w+)" id="([^"]*)">(.*?)<h\d[^>]*>(?:\d+\. )?(.*?)</h`)
		mention = regexp.MustCompile(`(?is)\b(chapter|lesson)\s+(?:<a href="#([^"]*)">)?<em>(.*?)</em>`)
	)
	selections := []string{"deploy"} // it names other chapters
	for _, route := range lessons.Routes() {
		selections = append(selections, route.ID)
	}
	linked, plain := 0, 0
	for _, selection := range selections {
		page := handoutPage(t, wholeCourse(), selection)
		for _, m := range link.FindAllStringSubmatch(page, -1) {
			if n := strings.Count(page, ` id="`+m[1]+`"`); n != 1 {
				t.Errorf("%s: the link to %s has %d targets", selection, m[1], n)
			}
		}
		idByName := map[string]string{}
		for _, m := range section.FindAllStringSubmatch(page, -1) {
			kind, id, beforeHeading, title := m[1], m[2], m[3], visibleText(m[4])
			idByName[kind+" "+title] = id
			if kind != "exercise" && !strings.Contains(beforeHeading, backLink) {
				t.Errorf("%s: %s does not lead back to the contents", selection, id)
			}
		}
		for _, m := range mention.FindAllStringSubmatch(page, -1) {
			name, target := strings.ToLower(m[1])+" "+visibleText(m[3]), m[2]
			if target != idByName[name] || target == "" && selection == lessons.FullRoute {
				t.Errorf("%s: the %s links to %q, want %q", selection, name, target, idByName[name])
			}
			if target == "" {
				plain++
			} else {
				linked++
			}
		}
	}
	if linked < 20 || plain == 0 {
		t.Errorf("only %d linked and %d plain mentions were found; has their form changed?", linked, plain)
	}
}

func TestHandoutLinksOnlyMentions(t *testing.T) {
	link := regexp.MustCompile(`<a href="#([^"]*)">`)
	for text, want := range map[string]string{
		"See the chapter *Two*.":                       "chapter-two",
		"> Chapter\n> _Two_ has the lesson *Two*.":     "chapter-two lesson-twin",
		"The lesson *Q&amp;A on\n`*words`*":            "lesson-questions",
		"In the chapter *One*, *Two* is a number.":     "chapter-one",
		"*Two* is a number, and so is *One*.":          "",
		"In this\nchapter *Two* is a number.":          "",
		"It ends the chapter. *Two* is a number.":      "",
		"The subchapter *Two*, the chapter **Two**":    "",
		"The lesson *One*, `the chapter *One*`":        "",
		"The chapter *Three* is not in this handout.":  "",
		"The lesson *Summary* could be either of two.": "",
		"[The chapter *Two*](twin)":                    "lesson-twin",
		"The chapter *[Two](twin)*":                    "lesson-twin",
	} {
		chapters, err := lessons.Load(fstest.MapFS{
			"01-one/chapter.md":      {Data: []byte("# One")},
			"01-one/01-first.md":     {Data: []byte("# First\n\n" + text)},
			"02-two/chapter.md":      {Data: []byte("# Two")},
			"02-two/01-twin.md":      {Data: []byte("# Two")},
			"02-two/02-questions.md": {Data: []byte("# Q&A on `*words`")},
			"02-two/03-summary.md":   {Data: []byte("# Summary")},
			"03-three/chapter.md":    {Data: []byte("# Three")},
			"03-three/01-recap.md":   {Data: []byte("# Summary")},
		})
		if err != nil {
			t.Fatal(err)
		}
		page := handoutPage(t, &workshop.Course{Catalog: &exercises.Catalog{}, Chapters: chapters}, "one", "two")
		_, body, _ := strings.Cut(page, "<main>")
		var got []string
		for _, m := range link.FindAllStringSubmatch(body, -1) {
			got = append(got, m[1])
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%q links to %q, want %q", text, got, want)
		}
	}
}
