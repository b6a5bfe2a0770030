package lessons

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func lessonWith(t *testing.T, text, hidden string) *Lesson {
	t.Helper()
	chapters, err := Load(fstest.MapFS{
		"1-c/chapter.md": {Data: []byte("# C")}, "1-c/1-l.md": {Data: []byte(text)}, "1-c/1-l.samples": {Data: []byte(hidden)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return chapters[0].Lessons[0]
}

const twoSamples = "\n# L\n\n<!-- sample: a -->\n```go\nA\n```\n\n```go\nstatic\n```\n<!-- sample: b -->\n\n```go\nB\n```\n"

func TestSampleParts(t *testing.T) {
	const hidden = "# a comment\n-- b/setup --\nSAMPLE a\n\tSAMPLE\nend\n-- b/inputs --\nin\n-- b/want --  \nout"
	for _, newline := range []string{"\n", "\r\n"} {
		l := lessonWith(t, strings.ReplaceAll(twoSamples, "\n", newline), "\ufeff"+strings.ReplaceAll(hidden, "\n", newline))
		if len(l.Page().Samples) != 2 {
			t.Fatalf("%d samples: %v", len(l.Page().Samples), l.Page().SampleErrors)
		}
		b := l.Page().Samples[1]
		got := []string{b.Before, b.Code, b.After, b.Inputs, *b.Want, l.Page().Parts[2].Markdown}
		if want := []string{"A\n", "B", "end\n", "in", "out", "```go\nB\n```"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMalformedSamples(t *testing.T) {
	for _, c := range []struct{ more, hidden, want string }{
		{"", "code\n", "1-l.samples:1: expected a header"},
		{"", "-- a/setup --\n\n-- a/input --\n", "1-l.samples:3: expected a header"},
		{"", "-- a/cursor --\nA\n", "1-l.samples:1: a/cursor must quote"},
		{"", "-- a/cursor --\nCURSOR\n", "1-l.samples:1: a/cursor must quote"},
		{"", "-- a/cursor --\nZCURSOR\n", "1-l.samples:1: a/cursor must quote"},
		{"", "\n-- c/want --\n", "1-l.samples:2: there is no sample named c"},
		{"", "-- a/want --\n-- a/want --\n", "1-l.samples:2: a/want appears twice"},
		{"", "-- a/setup --\nSAMPLE\nSAMPLE\n", "1-l.samples:3: SAMPLE appears twice"},
		{"", "-- a/setup --\nSAMPLE z\n", "1-l.samples:2: there is no sample named z"},
		{"<!-- sample: c -->\n", "", "1-l.md:17: sample c must be followed"},
		{"<!-- sample: a -->\n```go\n```\n", "", "1-l.md:17: the lesson already has"},
	} {
		l := lessonWith(t, twoSamples+c.more, c.hidden)
		if !strings.Contains(fmt.Sprint(l.Page().SampleErrors), c.want) || !strings.Contains(l.Text, "static") {
			t.Errorf("got %v, want %s and a readable lesson", l.Page().SampleErrors, c.want)
		}
	}
}

func TestCourseHasSamples(t *testing.T) {
	total := 0
	for i, c := range All() {
		for _, l := range c.Lessons {
			total += len(l.Page().Samples)
			for _, r := range Routes() {
				on := l.On(r)
				asks := strings.Contains(on.Text, "**Try it.**") || len(on.Page().Questions) > 0
				if i < 7 && (len(on.Page().Samples) == 0 || !asks) {
					t.Errorf("lesson %s has no sample or asks nothing on route %s", l.ID, r.ID)
				}
			}
		}
	}
	if total < 90 {
		t.Errorf("the course has %d samples, want at least 90", total)
	}
}
