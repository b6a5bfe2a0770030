package main

import (
	"html"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/handout"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func wholeCourse() *workshop.Course {
	return &workshop.Course{Catalog: exercises.All(), Chapters: lessons.All()}
}

// courseWithLesson returns a course of two chapters, whose first lesson has the given text and .samples file.
func courseWithLesson(t *testing.T, text, samples string) *workshop.Course {
	t.Helper()
	chapters, err := lessons.Load(fstest.MapFS{
		"01-one/chapter.md":       {Data: []byte("# One")},
		"01-one/01-first.md":      {Data: []byte(text)},
		"01-one/01-first.samples": {Data: []byte(samples)},
		"02-two/chapter.md":       {Data: []byte("# Two")},
		"02-two/01-next.md":       {Data: []byte("# Next\n<!-- exercises: next -->")},
	})
	if err != nil {
		t.Fatal(err)
	}
	catalog := &exercises.Catalog{Exercises: []*exercises.Exercise{{ID: "next", Task: "# Count"}}}
	return &workshop.Course{Catalog: catalog, Chapters: chapters}
}

func handoutPage(t testing.TB, c *workshop.Course, ids ...string) string {
	t.Helper()
	var page strings.Builder
	h, err := handout.New(c, ids)
	if err == nil {
		err = h.WriteHTML(&page)
	}
	if err != nil {
		t.Fatal(err)
	}
	return page.String()
}

// visibleText returns the words of some HTML, separated by single spaces.
func visibleText(markup string) string {
	text := html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(markup, ""))
	return strings.Join(strings.Fields(text), " ")
}

// TestHandoutFollowsRoutes compares each route's handout with what a learner on that route reads, while another route
// is chosen.
func TestHandoutFollowsRoutes(t *testing.T) {
	for i, route := range lessons.Routes() {
		c := wholeCourse()
		c.Route = lessons.Routes()[(i+1)%len(lessons.Routes())]
		h, err := handout.New(c, []string{route.ID})
		if err != nil {
			t.Fatal(err)
		}
		got, want, text := map[string][]string{}, map[string][]string{}, ""
		for _, s := range h.Sections() {
			got[s.Kind] = append(got[s.Kind], s.ID)
			for _, part := range s.Parts {
				text += part.Words()
			}
		}
		for _, b := range route.Blocks {
			want["chapter"] = append(want["chapter"], b.Chapter)
		}
		for _, l := range route.Order(c.Chapters) {
			if route.HasLesson(l.Chapter, l.ID) {
				want["lesson"] = append(want["lesson"], l.ID)
				words := ""
				for _, part := range l.On(route).Page().Parts {
					words += part.Words()
				}
				if !strings.Contains(text, words) {
					t.Errorf("%s: the text of %s differs", route.ID, l.ID)
				}
			}
		}
		for kind := range want {
			if !slices.Equal(got[kind], want[kind]) {
				t.Errorf("%s: got the %ss %v, want %v", route.ID, kind, got[kind], want[kind])
			}
		}
		for _, e := range c.Catalog.Exercises {
			if has := slices.Contains(got["exercise"], e.ID); has != route.HasExercise(e.Chapter, e.ID) {
				t.Errorf("%s: exercise %s included: %v", route.ID, e.ID, has)
			}
			isShown := func(hint string) bool { return strings.Contains(text, lessons.Parse(hint).Words()) }
			if slices.ContainsFunc(e.Hints, isShown) {
				t.Errorf("%s: the handout has a hint of %s", route.ID, e.ID)
			}
		}
	}
}

func TestHandoutSamples(t *testing.T) {
	const lesson = "# T\n<!-- sample: a -->\n```go\nf()\n```\nBetween\n\n<!-- sample: b -->\n```go\ng()\n```"
	for samples, want := range map[string]string{
		"-- a/setup --\nhidden()":                  "f() Between g()",
		"-- a/want --\n1\n-- b/want --":            "f() Result: 1 Between g() Result: (no output)",
		"-- a/inputs --\nx":                        "f() Entered at the prompt: x Between",
		"-- a/inputs --\nx\ny\n-- a/want --\n<b>":  "prompt: x y Result of the last input: <b> Between",
		"-- a/want --\r\n1\r\n```\r\n# *text*\r\n": "Result: 1 ``` # *text* Between g()",
	} {
		_, body, _ := strings.Cut(handoutPage(t, courseWithLesson(t, lesson, samples), "first"), "<main>")
		if got := visibleText(body); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", samples, got, want)
		}
	}
}

// TestHandoutKeepsMarkupAsText puts markup in a title, a block, a quotation and a table.
func TestHandoutKeepsMarkupAsText(t *testing.T) {
	active := regexp.MustCompile(`(?i)<(script|img|iframe)|href="[^#]|<[^>]*onclick|[^\n\t -~]`)
	for markup, want := range map[string]string{
		"<script>f()</script>":            "<script>f()</script>",
		"<script>\nf()\n</script>":        "f() </script>",
		"<img src=x onclick=f()>":         "<img src=x onclick=f()>",
		"&lt;iframe&gt;":                  "<iframe>",
		"[a](javascript:f())":             "a (javascript:f())",
		"[a](JaVaScRiPt:f())":             "a (JaVaScRiPt:f())",
		"[a](&#106;avascript&colon;f())":  "a (javascript:f())",
		"[a](< java&Tab;script:f()>)":     "script:f()",
		`[a](javascript\://x/%0Af())`:     "//x/%0Af()",
		"[a]\n\n[a]: vbscript:f":          "a (vbscript:f)",
		"<javascript:f()>":                "javascript:f()",
		"[a](data:image/png;base64,AA)":   "a (data:image/png;base64,AA)",
		"[a](//example.invalid/first)":    "a (//example.invalid/first)",
		"![a](https://example.invalid/a)": "[Image: a (https://example.invalid/a)]",
		`[a](first '" onclick="f()')`:     `a (" onclick="f())`,
		"```\"onclick=f()\n<img>\n```":    "<img>",
		"\x1b[2J &#27;[2J é":              `\x1b[2J \x1b[2J é`,
	} {
		lesson := strings.ReplaceAll("# @\n\n@\n\n> x @\n\n| h |\n|---|\n| @ |", "@", markup)
		_, body, _ := strings.Cut(handoutPage(t, courseWithLesson(t, lesson, ""), "first"), "</header>")
		if active.MatchString(body) || !strings.Contains(visibleText(body), want) {
			t.Errorf("%q is not shown as the text %q:\n%s", markup, want, body)
		}
	}
}

func TestHandoutLinks(t *testing.T) {
	for destination, href := range map[string]string{
		"next":                          "#lesson-next",
		"../02-two/01-next.md#part":     "#lesson-next",
		"../02-two/01-next/":            "#exercise-next",
		"../02-two/01-next/exercise.md": "#exercise-next",
		"../02-two/chapter.md":          "#chapter-two",
		"two":                           "#chapter-two",
		"https://example.invalid/?a&b":  "https://example.invalid/?a&amp;b",
	} {
		c := courseWithLesson(t, "# T\n[*label*]("+destination+")", "")
		if !strings.Contains(handoutPage(t, c, "full"), `<a href="`+href+`"><em>label</em></a>`) {
			t.Errorf("%s does not link to %s", destination, href)
		}
		if href[0] == '#' && !strings.Contains(handoutPage(t, c, "one"), `<p dir="auto"><em>label</em> (`+destination+")") {
			t.Errorf("%s is not text in a handout without its target", destination)
		}
	}
}

// BenchmarkHandout renders the whole course.
func BenchmarkHandout(b *testing.B) {
	c := wholeCourse()
	b.Run("html", func(b *testing.B) {
		for b.Loop() {
			handoutPage(b, c, lessons.FullRoute)
		}
	})
	b.Run("text", func(b *testing.B) {
		for b.Loop() {
			h, err := handout.New(c, []string{lessons.FullRoute})
			if err == nil {
				err = printHandout(io.Discard, h, false)
			}
			if err != nil {
				b.Fatal(err)
			}
		}
	})
}
