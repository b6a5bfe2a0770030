package lessons

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
)

// Question is a multiple-choice question of a lesson. It starts at a marker such as <!-- question: gift -->, and ends
// with a list whose items start with [ ] or [x].
type Question struct {
	ID string
	// At is the file and line of the marker.
	At string
	// Number is the position among the questions of the page, counting from 1.
	Number int
	// Parts are the text of the question, followed by its choices.
	Parts   []*Part
	Choices []Choice
	// Right is the index of the marked choice.
	Right int
	// Sample is the last sample among the parts, or nil.
	Sample *Sample
	// Digest changes when the text, the choices or the reasons change.
	Digest string
}

// List returns the part that has the choices.
func (q *Question) List() *Part { return q.Parts[len(q.Parts)-1] }

// ChoiceLetters names the choices of a question, and so limits their number. Digits would be mistaken for the values
// that many choices consist of.
const ChoiceLetters = "abcdef"

// Letter returns the name of the ith choice.
func Letter(i int) string { return ChoiceLetters[i : i+1] }

var questionID = regexp.MustCompile(`^[\pL\pM\pN_.-]+$`)

// findQuestions attaches each valid question to its parts. The parts of an invalid one remain ordinary text.
func (p *Page) findQuestions(marked []markedPart) {
	index, starts, seen := map[*Part]int{}, map[*Part]bool{}, map[string]bool{}
	for i, part := range p.Parts {
		index[part] = i
	}
	for _, m := range marked {
		starts[m.part] = starts[m.part] || questionID.MatchString(m.name)
	}
	var withoutChoices []error
	for _, m := range marked {
		q := &Question{ID: m.name, At: fmt.Sprintf("%s:%d", p.file, m.line), Number: len(p.Questions) + 1}
		if m.part != nil {
			q.Parts = throughChoices(p.Parts[index[m.part]:], starts)
		}
		var err error
		switch hasID := questionID.MatchString(q.ID); {
		case !hasID && !q.hasReason():
			continue // an author's remark, such as <!-- question: ask about retries here -->
		case !hasID:
			err = errors.New("needs an ID of letters, digits and hyphens, as in <!-- question: gift -->")
		case seen[q.ID]:
			err = errors.New("has the same ID as an earlier question of the lesson; rename one")
		case m.part == nil || len(q.Parts) == 1:
			err = errors.New("has no text; write an unindented paragraph between the marker and the choices")
		case q.Parts == nil:
			err = errors.New("has no choices; before the next heading, add an unindented list whose items start with [ ] or [x]")
		default:
			err = q.readChoices()
		}
		seen[q.ID] = true
		if err == nil {
			q.attach()
			p.Questions = append(p.Questions, q)
			continue
		}
		err = fmt.Errorf("%s: question %q %w", q.At, q.ID, err)
		if q.Parts == nil {
			withoutChoices = append(withoutChoices, err)
		} else {
			p.QuestionErrors = append(p.QuestionErrors, err)
		}
	}
	// In a lesson that asks nothing, a comment such as <!-- question: TODO --> is a remark too.
	if len(p.Questions)+len(p.QuestionErrors) > 0 {
		p.QuestionErrors = append(p.QuestionErrors, withoutChoices...)
	}
}

// hasReason reports whether the first choice has a reason, which the item of an ordinary task list lacks.
func (q *Question) hasReason() bool {
	return q.Parts != nil && secondBlock(q.List().Blocks[0].FirstChild()) != nil
}

// throughChoices returns the parts up to and including the first list that starts with a check box, or else the last
// one that has a later box and a reason. It returns nil if there is neither before a heading or the start of another
// question.
func throughChoices(parts []*Part, starts map[*Part]bool) (found []*Part) {
	for i, part := range parts {
		block := part.Blocks[0]
		if i > 0 && (starts[part] || block.Kind() == ast.KindHeading) || part.Question != nil {
			break
		}
		if block.Kind() != ast.KindList {
			continue
		}
		hasBox := func(item ast.Node) bool { return boxOf(part.Children(item)) != "" }
		items := part.Children(block).Blocks
		switch first := slices.IndexFunc(items, hasBox); {
		case first == 0:
			return parts[: i+1 : i+1]
		case first > 0 && slices.ContainsFunc(items, hasSecondParagraph):
			found = parts[: i+1 : i+1]
		}
	}
	return found
}

func hasSecondParagraph(item ast.Node) bool {
	return secondBlock(item) != nil && IsParagraph(secondBlock(item))
}

// secondBlock returns the second block of a list item, or nil. goldmark's ChildCount is wrong if the item has a table.
func secondBlock(item ast.Node) ast.Node {
	if first := item.FirstChild(); first != nil {
		return first.NextSibling()
	}
	return nil
}

// readChoices sets the choices from the last part. If they are valid, it removes their check boxes from the document.
func (q *Question) readChoices() error {
	list := q.List()
	items := list.Children(list.Blocks[0]).Blocks
	if len(items) < 2 || len(items) > len(ChoiceLetters) {
		return fmt.Errorf("needs 2 to %d choices, but has %d", len(ChoiceLetters), len(items))
	}
	var right []string
	seen := map[string]bool{}
	for i, n := range items {
		item := list.Children(n)
		c, err := newChoice(item, Letter(i))
		if err != nil {
			return err
		}
		if seen[c.spelling()] {
			return fmt.Errorf("repeats an earlier choice as choice %s; change one", Letter(i))
		}
		if boxOf(item)[1] != ' ' {
			q.Right, right = i, append(right, Letter(i))
		}
		seen[c.spelling()] = true
		q.Choices = append(q.Choices, c)
	}
	if len(right) == 0 {
		return errors.New("has no right choice; mark one with [x]")
	}
	if len(right) > 1 {
		return fmt.Errorf("has more than one right choice (%s); mark only one with [x]", strings.Join(right, ", "))
	}
	for i := range q.Choices {
		q.Choices[i].removeBox()
	}
	return nil
}

// attach makes the parts and the samples refer to the question, and computes its digest.
func (q *Question) attach() {
	digest := sha256.New()
	for _, part := range q.Parts {
		part.Question = q
		if part.Kind == SamplePart {
			q.Sample, part.Sample.Question = part.Sample, q
		}
		fmt.Fprintln(digest, strings.Fields(part.Markdown)) // wrapping a line is not a change
	}
	q.List().Kind = ChoicesPart
	q.Digest = fmt.Sprintf("%.8x", digest.Sum(nil))
}

// Options returns the choices with their letters, without anything that gives the answer away.
func (q *Question) Options() (text []Fragment) {
	for i, c := range q.Choices {
		c.Text.Label, c.Text.Tight = Letter(i)+". ", i < len(q.Choices)-1
		text = append(text, c.Text)
	}
	return text
}

// Verdict returns the ith choice, labelled as right or wrong, and its reason.
func (q *Question) Verdict(i int) []Fragment {
	c := q.Choices[i]
	c.Text.Label = "Wrong choice " + Letter(i) + ": "
	if i == q.Right {
		c.Text.Label = "Right choice " + Letter(i) + ": "
	}
	return []Fragment{c.Text, c.Reason}
}

// Answer returns the verdict of the right choice, followed by those of the others.
func (q *Question) Answer() []Fragment {
	text := q.Verdict(q.Right)
	for i := range q.Choices {
		if i != q.Right {
			text = append(text, q.Verdict(i)...)
		}
	}
	return text
}
