package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// translatedSamples maps each lesson with a block of Clojure to the sample that the block translates.
var translatedSamples = map[string]struct{ lesson, sample string }{
	"one-platform":  {"first-module", "guestbook"},
	"partitioners":  {"partitioners", "hash"},
	"hops":          {"hops", "hop"},
	"shapes":        {"shapes", "profiles"},
	"emitting":      {"emitting", "knock"},
	"two-places":    {"two-places", "retry"},
	"at-least-once": {"at-least-once", "microbatch"},
}

var clojureBlock = regexp.MustCompile("(?s)```clojure\n(.*?)```")

// TestLessonsQuoteTheTranslator checks that the Clojure of chapters 1 to 7 consists of whole forms of the translator's
// output, apart from spacing.
func TestLessonsQuoteTheTranslator(t *testing.T) {
	t.Parallel()
	oneLine := func(code string) string { return strings.Join(strings.Fields(code), " ") }
	for _, c := range lessons.All()[:7] {
		for _, l := range c.Lessons {
			for _, block := range clojureBlock.FindAllStringSubmatch(l.Text, -1) {
				from, ok := translatedSamples[l.ID]
				if !ok {
					t.Fatalf("add the lesson %s to translatedSamples", l.ID)
				}
				quote, translation := oneLine(block[1]), translateSample(t, from.lesson, from.sample)
				whole := strings.HasPrefix(quote, "(") && strings.Count(quote, "(") == strings.Count(quote, ")")
				if !whole || !strings.Contains(oneLine(translation), quote) {
					t.Errorf("the lesson %s has\n%s\nbut its sample translates to\n%s", l.ID, block[1], translation)
				}
			}
		}
	}
}

func TestEveryRouteShowsClojure(t *testing.T) {
	t.Parallel()
	for _, r := range lessons.Routes() {
		for _, c := range lessons.All()[:7] {
			hasClojure := func(l *lessons.Lesson) bool { return clojureBlock.MatchString(l.On(r).Text) }
			if r.Follows == "" && !slices.ContainsFunc(r.LessonsOf(c), hasClojure) {
				t.Errorf("the route %s shows no Clojure in the chapter %s", r.ID, c.ID)
			}
		}
	}
}

// translateSample translates the variables and types that a sample and its setup declare.
func translateSample(t *testing.T, lesson, name string) string {
	t.Helper()
	samples := lessons.Find(lessons.All(), lesson).Page().Samples
	i := slices.IndexFunc(samples, func(s *lessons.Sample) bool { return s.Name == name })
	if i < 0 {
		t.Fatalf("the lesson %s has no sample %s", lesson, name)
	}
	source := `package main
import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"
var _ = ops.Inc
`
	inputs, _ := syntax.Split(samples[i].Before + samples[i].Code + "\n" + samples[i].After)
	for _, in := range inputs {
		if word, _ := syntax.FirstWord(in.Text); word == "var" || word == "type" {
			source += in.Text + "\n"
		}
	}
	out, err := program.Clojure(t.Context(), []exercises.File{{Name: "main.go", Text: []byte(source)}})
	if err != nil {
		t.Fatal(err)
	}
	if len(out.Mistakes) > 0 {
		t.Fatalf("%s/%s: %v", lesson, name, out.Mistakes)
	}
	return out.String()
}
