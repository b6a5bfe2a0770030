package lessons

import (
	"fmt"
	"strings"
	"testing"
)

func TestPromptSteps(t *testing.T) {
	const marker, steps = "<!-- prompt-steps -->\n", "Press `8` for the prompt:\n\n```text\nreset\nwait\n```\n"
	p := lessonWith(t, twoSamples+"Text.\n"+marker+steps, "").Page()
	got := p.Samples[1].PromptSteps
	if p.Samples[0].PromptSteps != nil || got == nil || got.Inputs != "reset\nwait" ||
		got.Paragraph.Words() != "Press 8 for the prompt:" || len(p.SampleErrors) > 0 {
		t.Errorf("got the steps %+v and the errors %v", got, p.SampleErrors)
	}
	if p := lessonWith(t, twoSamples+steps, "").Page(); p.Samples[1].PromptSteps != nil {
		t.Error("a paragraph without the marker has the role")
	}
	for _, text := range []string{
		"# T\n" + marker + steps, twoSamples + marker, twoSamples + marker + "- item", twoSamples + marker + steps + marker + steps,
	} {
		if got := fmt.Sprint(lessonWith(t, text, "").Page().SampleErrors); !strings.Contains(got, "must precede") {
			t.Errorf("%q: got the errors %s", text, got)
		}
	}
}
