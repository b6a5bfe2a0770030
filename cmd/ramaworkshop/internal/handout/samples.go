package handout

import (
	"cmp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// transcriptLanguage marks the fenced blocks with a sample's inputs or result.
const transcriptLanguage = "transcript"

// Text returns a section for a terminal, with the inputs and the result below each sample. Those of a
// question follow its answer.
func (s Section) Text() []lessons.Fragment {
	text := []lessons.Fragment{s.Title}
	for _, part := range s.Parts {
		text = append(text, lessons.WithAnswers(part)...)
		if part.Kind == lessons.SamplePart && part.Question == nil {
			text = append(text, inputs(part.Sample), result(part.Sample))
		} else if part.Kind == lessons.ChoicesPart && part.Question.Sample != nil {
			text = append(text, inputs(part.Question.Sample), result(part.Question.Sample))
		}
	}
	return text
}

// inputs returns the labelled inputs of a sample. The fragment is empty if there are none.
func inputs(s *lessons.Sample) lessons.Fragment {
	if s.Inputs == "" {
		return lessons.Fragment{}
	}
	return transcript("Entered at the prompt:", s.Inputs)
}

// result returns the labelled result of a sample. The fragment is empty if the course specifies none.
func result(s *lessons.Sample) lessons.Fragment { return qualifiedResult(s, "") }

// unchangedResult is like result, for a place after the experiment, where a reader would expect the changed result.
func unchangedResult(s *lessons.Sample) lessons.Fragment {
	return qualifiedResult(s, ", before any change")
}

func qualifiedResult(s *lessons.Sample, qualifier string) lessons.Fragment {
	if s.Want == nil {
		return lessons.Fragment{}
	}
	label := "Result"
	if strings.Contains(s.Inputs, "\n") {
		label = "Result of the last input"
	}
	return transcript(label+qualifier+":", cmp.Or(*s.Want, "(no output)"))
}

// transcript returns a label and a literal text. The fence is longer than any row of backticks in the text.
func transcript(label, text string) lessons.Fragment {
	fence := strings.Repeat("`", max(3, strings.Count(text, "`")+1))
	return lessons.Parse(label + "\n\n" + fence + transcriptLanguage + "\n" + text + "\n" + fence)
}
