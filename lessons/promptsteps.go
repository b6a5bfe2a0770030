package lessons

import (
	"fmt"
	"slices"
)

// PromptSteps is a paragraph that says what to enter at the prompt of the sample before it. The comment
// <!-- prompt-steps --> marks it.
type PromptSteps struct {
	Paragraph *Part
	// Inputs is the text of a ```text block that follows the paragraph, or "".
	Inputs string
}

// findPromptSteps attaches each marked paragraph to the last sample before it.
func (p *Page) findPromptSteps(marked []markedPart) {
	for _, m := range marked {
		at := slices.Index(p.Parts, m.part)
		var sample *Sample
		for _, part := range p.Parts[:max(0, at)] {
			if part.Kind == SamplePart {
				sample = part.Sample
			}
		}
		if sample == nil || sample.PromptSteps != nil || !IsParagraph(m.part.Blocks[0]) {
			p.SampleErrors = append(slices.Clip(p.SampleErrors), fmt.Errorf("%s:%d: <!-- %s --> must precede an "+
				"unindented paragraph, at most once after each valid sample; move or remove it",
				p.file, m.line, stepsMarker))
			continue
		}
		sample.PromptSteps = &PromptSteps{Paragraph: m.part}
		if at+1 < len(p.Parts) {
			if code, language, _ := m.part.Code(p.Parts[at+1].Blocks[0]); language == "text" {
				sample.PromptSteps.Inputs = code
			}
		}
	}
}
