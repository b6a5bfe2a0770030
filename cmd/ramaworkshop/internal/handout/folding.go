package handout

import (
	"fmt"
	"html"
	"html/template"
	"strings"

	"github.com/yuin/goldmark/ast"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// body returns the HTML of a section, in which everything that answers an experiment or a question is folded.
func (c *converter) body(s Section) template.HTML {
	var b strings.Builder
	c.shift = headingShift[s.Kind]
	b.WriteString(c.html(s.Title))
	for i := 0; i < len(s.Parts); i++ {
		switch part := s.Parts[i]; {
		case part.Question != nil:
			b.WriteString(c.question(s, part.Question))
			i += len(part.Question.Parts) - 1
		case part.Kind == lessons.ExperimentPart:
			explanation := explanationIn(s.Parts[i+1:])
			b.WriteString(`<div class="experiment">` + c.html(part.Fragment) + "</div>\n")
			b.WriteString(foldedOnScreen(c.html(unchangedResult(part.Sample)) + c.html(explanation...)))
			i += len(explanation)
		case part.Kind == lessons.SamplePart:
			b.WriteString(c.html(part.Fragment, inputs(part.Sample)))
			if part.Sample.Experiment.Text == "" {
				b.WriteString(c.html(result(part.Sample)))
			}
		default:
			b.WriteString(c.html(part.Fragment))
		}
	}
	return template.HTML(b.String())
}

// explanationIn returns the explanation in the parts that follow an experiment. It reaches to the next heading or
// question, or to the paragraph that introduces the next sample. A first paragraph always belongs to it.
func explanationIn(parts []*lessons.Part) (text []lessons.Fragment) {
	for i, part := range parts {
		introducesSample := i > 0 && i+1 < len(parts) && parts[i+1].Kind == lessons.SamplePart &&
			lessons.IsParagraph(part.Blocks[0])
		if part.Kind == lessons.SamplePart || part.Question != nil || introducesSample ||
			part.Blocks[0].Kind() == ast.KindHeading {
			break
		}
		text = append(text, part.Fragment)
	}
	return text
}

// foldedOnScreen folds the outcome of an experiment. Paper gets a copy, because browsers omit folded text in print.
func foldedOnScreen(markup string) string {
	if markup == "" {
		return ""
	}
	return "<details><summary>Predict first, then show what happens</summary>\n" + markup + "</details>\n" +
		`<div class="print" hidden>` + markup + "</div>\n"
}

// question returns the HTML of a question with its folded answer. It also keeps the answer for the end of the chapter.
func (c *converter) question(s Section, q *lessons.Question) string {
	var b, answer strings.Builder
	fmt.Fprintf(&b, "<div class=\"question\"><p class=\"label\">Question %d</p>\n", q.Number)
	for _, part := range q.Parts[:len(q.Parts)-1] {
		b.WriteString(c.html(part.Fragment))
	}
	b.WriteString(`<ol type="a" dir="auto">`)
	for _, choice := range q.Choices {
		paragraph, rest := choice.Text.SplitParagraph()
		b.WriteString("<li>" + c.inline(paragraph) + c.html(rest) + "</li>\n")
	}
	for _, f := range q.Answer() {
		if f.Label != "" {
			paragraph, rest := f.SplitParagraph()
			fmt.Fprintf(&answer, "<p class=\"verdict\"><strong>%s</strong><bdi>%s</bdi></p>\n",
				f.Label, c.inline(paragraph))
			f = rest
		}
		answer.WriteString(c.html(f))
	}
	if q.Sample != nil {
		answer.WriteString(c.html(inputs(q.Sample), result(q.Sample)))
	}
	fmt.Fprintf(&c.answers, "<h4>%s, question %d</h4>\n%s", html.EscapeString(s.Title.AsTitle()), q.Number, &answer)
	fmt.Fprintf(&b, "</ol>\n<details><summary>Show the answer</summary>\n%s</details></div>\n", &answer)
	return b.String()
}

// inline returns the HTML of the contents of a paragraph.
func (c *converter) inline(paragraph lessons.Fragment) string {
	markup := c.html(paragraph)
	return strings.TrimSuffix(strings.TrimPrefix(markup, `<p dir="auto">`), "</p>\n")
}

// takeAnswers returns the answers to the questions since the last call.
func (c *converter) takeAnswers() template.HTML {
	defer c.answers.Reset()
	return template.HTML(c.answers.String())
}
