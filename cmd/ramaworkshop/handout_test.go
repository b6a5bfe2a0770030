package main

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

var (
	foldedText = regexp.MustCompile(`(?s)<details>.*?</details>`)
	printOnly  = regexp.MustCompile(`(?s)<div class="print" hidden>.*?</div>|<section class="print answers" hidden>.*?</section>`)
)

// backLink leads from a chapter or lesson to the contents.
const backLink = `<a class="back" href="#contents">Contents</a>`

// handoutViews returns the words of a handout's text on a screen with everything folded, and on paper.
func handoutViews(page string) (screen, paper string) {
	_, body, _ := strings.Cut(page, "<main>")
	body = foldedText.ReplaceAllString(strings.ReplaceAll(body, backLink, ""), " ")
	return visibleText(printOnly.ReplaceAllString(body, " ")), visibleText(body)
}

func TestHandoutFoldsAnswers(t *testing.T) {
	const lesson = "# T\n<!-- sample: a -->\n```go\nf()\n```\n**Try it.** Ask.\n\nTell.\n\n- More.\n\nIntroduce.\n" +
		"<!-- question: q -->\nWhich?\n<!-- sample: b -->\n```go\ng()\n```\n- [ ] no\n\n  Sorry.\n- [x] <i>yes\n\n  Well.\n\nEnd."
	page := handoutPage(t, courseWithLesson(t, lesson, "-- a/want --\nseven\n-- b/want --\neight"), "full")
	screen, paper := handoutViews(page)
	if want := "1. One T f() Try it. Ask. Question 1 Which? g() no <i>yes End. 2. Two"; !strings.HasPrefix(screen, want) {
		t.Errorf("a screen shows %q, want %q", screen, want)
	}
	want := "1. One T f() Try it. Ask. Result, before any change: seven Tell. More. Introduce. Question 1 Which? g() no <i>yes End. " +
		"Answers T, question 1 Right choice b: <i>yes Well. Wrong choice a: no Sorry. Result: eight 2. Two"
	if !strings.HasPrefix(paper, want) {
		t.Errorf("paper shows %q, want %q", paper, want)
	}
	if folded := visibleText(strings.Join(foldedText.FindAllString(page, -1), " ")); !strings.Contains(folded, "Well.") ||
		!strings.Contains(folded, "seven Tell.") {
		t.Errorf("unfolding shows only %q", folded)
	}
}

func TestCourseHandoutHidesEveryExplanation(t *testing.T) {
	screen, paper := handoutViews(handoutPage(t, wholeCourse(), lessons.FullRoute))
	compact := func(s string) string { return strings.Join(strings.Fields(s), "") }
	screen, paper = compact(screen), compact(paper)
	for _, l := range (*lessons.Route)(nil).Order(lessons.All()) {
		for i, part := range l.Page().Parts {
			if part.Kind != lessons.ExperimentPart {
				continue
			}
			explanation := compact(l.Page().Parts[i+1].Words())
			if strings.Contains(screen, explanation) || !strings.Contains(paper, explanation) {
				t.Errorf("%s: the explanation is on the screen, or is not printed", part.Sample.At)
			}
		}
	}
}

func TestHandoutStyles(t *testing.T) {
	const lesson = "# T\n\n`go`\u200f שלום \u202e\n\n- שלום\n\n[a](first \"b &amp; c\")\n\n```go\nif \"<\u200f\" {\n```"
	c := courseWithLesson(t, lesson, "")
	c.Name = "Queues <2>"
	page := handoutPage(t, c, "full")
	for _, want := range []string{
		"<title>Queues &lt;2&gt;</title>", "<html>", `<p dir="auto"><code dir="ltr">go</code>&#8207; `, `\u202e</p>`,
		`<ul dir="auto">`, "(b &amp; c)", `<span class="keyword">if</span> <span class="literal">&#34;&lt;\u200f&#34;</span>`,
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s", want)
		}
	}
	if page := handoutPage(t, wholeCourse(), "depots"); !strings.Contains(page, `<html lang="en">`) ||
		!strings.Contains(page, "<title>Rama workshop: 2. Depots</title>") {
		t.Error("the built-in course lacks its language or its title")
	}
}

// TestTerminalAgreesWithHandout combines pieces of Markdown, and compares the letters that each output shows. No piece
// has a link to the web, whose address only the terminal shows.
func TestTerminalAgreesWithHandout(t *testing.T) {
	pieces := []string{
		"\n", "\n", "\n\n", "\n\n", "word ", "- ", "* ", "1. ", "1) ", "> ", "  ", "    ", "\t", "## ", "===\n", "---\n", "`", "*",
		"\n```\n", "\n````go\n", "\n~~~\n", "[text][ref] ", "[ref] ", "\n\n[ref]: target 'a &amp; b'\n", "![alt](image) ",
		`\&amp;`, "&eacute;", "<b>", "\n<div>\n", "\n<pre>\nx\n</pre> y\n", "\n| h | i |\n|---|--:|\n| c | `d\\|e` |\n", "[ ] ",
	}
	letters := func(s string) string { return strings.Join(regexp.MustCompile(`\pL+|[<&\[]`).FindAllString(s, -1), "") }
	rng := rand.New(rand.NewPCG(1, 1))
	for range suite.Size(150, 20_000) {
		text := "# T\n\n"
		for range 12 {
			text += pieces[rng.IntN(len(pieces))]
		}
		c := courseWithLesson(t, text, "")
		_, body, _ := strings.Cut(handoutPage(t, c, "first"), `id="lesson-first">`+"\n"+backLink)
		want := letters(visibleText(body))
		for _, plain := range []bool{false, true} {
			var out strings.Builder
			if err := tui.PrintLesson(&out, c.Chapters[0].Lessons[0].Page().Whole(), plain); err != nil {
				t.Fatal(err)
			}
			lines := slices.DeleteFunc(strings.Split(out.String(), "\n"), announcement.MatchString)
			if got := letters(strings.Join(lines, "\n")); got != want {
				t.Fatalf("%q, plain=%v: the terminal shows\n%s\nbut the handout has\n%s", text, plain, &out, body)
			}
		}
	}
}

// announcement matches the lines with which plain mode surrounds code.
var announcement = regexp.MustCompile(`^((Code|Text), \d+ lines?:|End of (code|text)\.)$`)
