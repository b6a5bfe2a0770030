package lessons

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"

	"github.com/yuin/goldmark/ast"
)

// Page is the structure of a lesson. The screen, plain mode and the handout present it.
type Page struct {
	Title Fragment
	Parts []*Part
	// Samples are the runnable code blocks. SampleErrors explains why others that are marked cannot run.
	Samples      []*Sample
	SampleErrors []error
	// Questions are the valid questions. QuestionErrors explains why others are shown as ordinary text.
	Questions      []*Question
	QuestionErrors []error

	file string
}

// PartKind is the role of a block in a lesson.
type PartKind int

// The kinds of part.
const (
	ProsePart      PartKind = iota // any block without a special role
	NotePart                       // a quotation that starts with noteLabel in bold
	SamplePart                     // a runnable code block
	ExperimentPart                 // a paragraph that starts in bold and follows a sample
	ChoicesPart                    // the list that ends a question
)

// noteLabel starts a note about a difference from Rama.
const noteLabel = "Difference from Rama."

// Part is a top-level block of a lesson. Only an experiment can have a second block.
type Part struct {
	Kind PartKind
	Fragment
	// Markdown is the source of the block.
	Markdown string
	// Sample is set for a sample and for its experiment.
	Sample *Sample
	// Question is set for all parts of a question.
	Question *Question
	// Summary is the first sentence of a note. It is the whole note if no sentence ends in its first paragraph.
	Summary Fragment
}

// newPage finds the structure of a document. The function samples turns marked parts into samples.
func newPage(file string, d Document, samples func(marked []markedPart) ([]*Sample, []error)) *Page {
	doc := Parse(d.Text)
	p := &Page{Title: doc.Of(), file: file}
	byOffset := map[int]*Part{}
	for i, block := range doc.Blocks {
		if heading, ok := block.(*ast.Heading); ok && i == 0 && heading.Level == 1 {
			p.Title = doc.Of(block)
			continue
		}
		end := len(d.Text)
		if next := block.NextSibling(); next != nil {
			end = max(block.Pos(), next.Pos())
		}
		part := &Part{Fragment: doc.Of(block), Markdown: strings.TrimSpace(d.Text[block.Pos():end])}
		part.findNote()
		p.Parts, byOffset[block.Pos()] = append(p.Parts, part), part
	}
	marked := map[string][]markedPart{}
	for _, m := range d.markers {
		start := len(d.Text) - len(strings.TrimLeftFunc(d.Text[m.offset:], unicode.IsSpace))
		marked[m.kind] = append(marked[m.kind], markedPart{m, byOffset[start]})
	}
	p.Samples, p.SampleErrors = samples(marked[sampleMarker])
	p.findQuestions(marked[questionMarker])
	p.findPromptSteps(marked[stepsMarker])
	p.findExperiments()
	return p
}

// markedPart is a marker, and the part that directly follows it. The part is nil if the marker is inside another block.
type markedPart struct {
	marker
	part *Part
}

// boldStart returns the bold text with which a paragraph starts, or nil if n is no such paragraph.
func boldStart(n ast.Node) ast.Node {
	if paragraph, ok := n.(*ast.Paragraph); ok {
		if bold, ok := paragraph.FirstChild().(*ast.Emphasis); ok && bold.Level == 2 {
			return bold
		}
	}
	return nil
}

var (
	wordWithPeriod = regexp.MustCompile(`([\pL\pM\pN'’]*)\.(?: |$)`)
	// abbreviation matches a word whose period need not end a sentence. A single letter ends "e.g.", "i.e." or "z. B.".
	abbreviation = regexp.MustCompile(`(?i)^(\pL\pM*|al|approx|ca|cf|eg|esp|etc|excl|fig|ie|incl|resp|viz|vs)$`)
)

// findNote sets the kind and the summary of a part that is a note.
func (p *Part) findNote() {
	quote := p.Blocks[0]
	label := boldStart(quote.FirstChild())
	if quote.Kind() != ast.KindBlockquote || label == nil || p.Of(label).Words() != noteLabel {
		return
	}
	p.Kind, p.Summary = NotePart, p.Fragment
	for n := label.NextSibling(); n != nil; n = n.NextSibling() {
		text, ok := n.(*ast.Text)
		if !ok {
			continue
		}
		words := text.Value(p.Source)
		for _, m := range wordWithPeriod.FindAllSubmatchIndex(words, -1) {
			end := m[3] + len(".")
			endsWord := end < len(words) || text.SoftLineBreak()
			endsParagraph := end == len(words) && n.NextSibling() == nil
			if endsParagraph || endsWord && !abbreviation.Match(words[m[2]:m[3]]) {
				p.Summary.End = text.Segment.Start + end
				return
			}
		}
	}
}

// findExperiments sets the kind of each experiment, and attaches it to its sample. An experiment that ends with a colon
// includes the next block, such as the inputs to enter.
func (p *Page) findExperiments() {
	var parts []*Part
	for i := 0; i < len(p.Parts); i++ {
		part := p.Parts[i]
		parts = append(parts, part)
		block := part.Blocks[0]
		startsBold := boldStart(block) != nil || IsParagraph(block) && strings.HasPrefix(part.Markdown, "**")
		if i == 0 || p.Parts[i-1].Kind != SamplePart || part.Question != nil || !startsBold {
			continue
		}
		part.Kind, part.Sample = ExperimentPart, p.Parts[i-1].Sample
		if i+1 < len(p.Parts) && strings.HasSuffix(part.Words(), ":") && p.Parts[i+1].canBeIntroduced() {
			i++
			part.Blocks = append(part.Blocks, p.Parts[i].Blocks...)
			part.Markdown += "\n\n" + p.Parts[i].Markdown
		}
		part.Sample.Experiment = newExperiment(part, part.Sample)
	}
	p.Parts = parts
}

// canBeIntroduced reports whether a part is a block of code, a list or a table that has no role yet.
func (p *Part) canBeIntroduced() bool {
	return p.Kind == ProsePart && p.Question == nil && (isCodeOrTable(p.Blocks[0]) || p.Blocks[0].Kind() == ast.KindList)
}

// NextPause returns the number of parts up to and including the first experiment or choices at index from or later. If
// there is none, it returns the number of all parts.
func NextPause(parts []*Part, from int) int {
	for i := from; i < len(parts); i++ {
		if parts[i].Kind == ExperimentPart || parts[i].Kind == ChoicesPart {
			return i + 1
		}
	}
	return len(parts)
}

// Heading returns a label such as "Question 2" for the first part of a question. It is empty for any other part.
func (p *Part) Heading() Fragment {
	if p.Question == nil || p != p.Question.Parts[0] {
		return Fragment{}
	}
	return Fragment{Label: "Question " + strconv.Itoa(p.Question.Number)}
}

// WithoutAnswers returns the text of some parts, with only the choices of each question.
func WithoutAnswers(parts ...*Part) (text []Fragment) {
	for _, p := range parts {
		if p.Kind == ChoicesPart {
			text = append(text, p.Question.Options()...)
		} else {
			text = append(text, p.Heading(), p.Fragment)
		}
	}
	return text
}

// WithAnswers returns the text of some parts, with each answer after its choices.
func WithAnswers(parts ...*Part) (text []Fragment) {
	for _, p := range parts {
		text = append(text, WithoutAnswers(p)...)
		if p.Kind == ChoicesPart {
			text = append(text, p.Question.Answer()...)
		}
	}
	return text
}

// Whole returns the title and all text of the page, as it is printed.
func (p *Page) Whole() []Fragment { return append([]Fragment{p.Title}, WithAnswers(p.Parts...)...) }
