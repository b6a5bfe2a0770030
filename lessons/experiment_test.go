package lessons

import (
	"regexp"
	"strings"
	"testing"
)

func TestFindQuote(t *testing.T) {
	const code = "f(0), e, é(1)\ng(0), f(0), f(0)"
	for instruction, want := range map[string]string{
		"Press `e`, and delete `g`.":             "g(0), f(0), f(0)",
		"Change `f(0)` to\n`f(10)`.":             "0), e, é(1)\ng(0), f(0), f(0)",
		"Change `é(1)` to `è(1)`.":               "é(1)\ng(0), f(0), f(0)",
		"Insert `h()` before the second `f(0)`.": "f(0), f(0)",
		"Replace the last\n`f` with `ff`.":       "f(0)",
		"Delete the second `g`.":                 "g(0), f(0), f(0)",
		"Add `h()`.":                             code,
	} {
		if _, offset := findQuote(instruction, code); code[offset:] != want {
			t.Errorf("%q points at %q, want %q", instruction, code[offset:], want)
		}
	}
}

func TestExperimentsQuoteTheirSamples(t *testing.T) {
	for _, ch := range All() {
		for _, l := range ch.Lessons {
			found := 0
			for _, s := range l.Page().Samples {
				e := s.Experiment
				if !strings.HasPrefix(e.Text, "**Try it.**") {
					continue
				}
				found++
				if e.Quote == "" {
					t.Errorf("%s: the experiment does not quote the text to change", s.At)
				}
			}
			if want := strings.Count(l.Text, "**Try it.**"); found != want {
				t.Errorf("lesson %s: %d of %d experiments follow a sample", l.ID, found, want)
			}
		}
	}
}

// TestLaterLessonsHaveSomethingToTry allows an activity that is not an edit of a sample, such as one on a cluster.
func TestLaterLessonsHaveSomethingToTry(t *testing.T) {
	activity := regexp.MustCompile(`\*\*(Try it|In the exercise|In your file)\.\*\*`)
	for _, ch := range All()[7:] {
		if ch.ID == "deploy" {
			continue // most of its practice is in the exercises
		}
		for _, l := range ch.Lessons {
			for _, r := range Routes() {
				on := l.On(r)
				if !activity.MatchString(on.Text) && len(on.Page().Questions) == 0 && l.ID != "conclusion" {
					t.Errorf("lesson %s has nothing to try on route %s", l.ID, r.ID)
				}
			}
		}
	}
}

func TestExperimentExtent(t *testing.T) {
	for text, want := range map[string]string{
		"**Try it.** Ask.\n\n- tell":             "Try it. Ask.",
		"***Try it.*** Ask.\n\nTell.":            "Try it. Ask.",
		"__Try it.__ Enter:\n```\nx\n```\nTell.": "Try it. Enter: x",
		"**Try it. Do this:**\n\n1. x\n\nTell.":  "Try it. Do this: x",
		"**Try it.** Guess:\n\nTell.":            "Try it. Guess:",
		"**Try it.** Guess:\n\n> Tell.":          "Try it. Guess:",
		"**Try it.** Guess:\n\n## Tell":          "Try it. Guess:",
	} {
		parts := lessonWith(t, "# T\n<!-- sample: a -->\n```go\nA\n```\n"+text, "").Page().Parts
		if got := printed(WithoutAnswers(parts[1:NextPause(parts, 0)]...)); got != want || len(parts) != 3 {
			t.Errorf("%q pauses after %q, and has %d parts", text, got, len(parts))
		}
	}
}
