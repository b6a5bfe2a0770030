package lessons

import (
	"fmt"
	"regexp"
	"slices"
)

// earlierCode matches words such as "the code above" and "the previous sample".
var earlierCode = regexp.MustCompile(`(?i)\b(the|this|that) (` +
	`(code|code block|sample|example|snippet|listing|program) above|` +
	`(above|previous|preceding) (code|sample|example|snippet|listing))([^\pL\pM]|$)`)

// CheckContext returns an error if the question needs code that is not part of it. Learners would see such a question
// without that code when it is repeated in another lesson.
func (q *Question) CheckContext() error {
	fail := func(problem, remedy string) error {
		return fmt.Errorf("%s: question %q %s, but a missed question is repeated alone in another lesson; %s",
			q.At, q.ID, problem, remedy)
	}
	hasCode := false
	for _, part := range q.Parts[:len(q.Parts)-1] {
		hasCode = hasCode || isCodeOrTable(part.Blocks[0])
		if m := earlierCode.FindStringSubmatch(part.Words()); m != nil && !hasCode {
			return fail(fmt.Sprintf("refers to %q", m[1]+" "+m[2]),
				"show that code between the question's marker and those words, or reword the question")
		}
		if part.Kind != SamplePart {
			continue
		}
		for _, name := range part.Sample.includes {
			isIncluded := func(p *Part) bool { return p.Kind == SamplePart && p.Sample.Name == name }
			if !slices.ContainsFunc(q.Parts, isIncluded) {
				return fail(fmt.Sprintf("includes the sample %q from outside the question", name),
					"show that code in the question, or copy it into the setup if the answer does not depend on it")
			}
		}
	}
	return nil
}
