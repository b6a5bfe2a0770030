package coursecheck

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// CheckSamples runs the samples of the lessons and the prompts of the exercises, and returns the number that passed. If
// ids is not empty, it checks only the prompts of those exercises.
func (d *Checker) CheckSamples(ctx context.Context, ids []string) (passed int) {
	check := func(flaws []error, files []exercises.File, samples ...*lessons.Sample) {
		for _, flaw := range flaws {
			d.report(flaw.Error())
		}
		for _, s := range samples {
			if s == nil {
				continue
			}
			if err := live.CheckSample(ctx, s, files); err != nil {
				d.report(value.EscapeLines(strings.TrimSpace(err.Error())))
			} else {
				passed++
			}
		}
	}
	for _, c := range d.Chapters {
		for _, l := range c.Lessons {
			if len(ids) == 0 {
				page := l.Page()
				check(slices.Concat(page.SampleErrors, page.QuestionErrors), nil, page.Samples...)
				for _, q := range page.Questions {
					if err := q.CheckContext(); err != nil {
						d.report(err.Error())
					}
				}
			}
		}
	}
	for _, e := range d.Catalog.Exercises {
		if e.Start != nil && (len(ids) == 0 || slices.Contains(ids, e.ID)) {
			check(e.PromptErrors, []exercises.File{{Name: "main.go", Text: e.Start}}, e.Prompt)
		}
	}
	return passed
}

// samplesPattern matches the name of a .samples file. Like the loader of courses, it skips hidden files, such as those
// that macOS adds to an archive.
const samplesPattern = "[^.]*.samples"

// unusedSamplesFiles returns a problem for each .samples file that belongs to no lesson or exercise.
func (d *Checker) unusedSamplesFiles() (problems []string) {
	inChapters, _ := fs.Glob(d.Files, "*/"+samplesPattern) // only an invalid pattern is an error
	for _, name := range inChapters {
		stem := strings.TrimSuffix(name, ".samples")
		hasLesson := exists(d.Files, stem+".md") && lessons.Find(d.Chapters, lessons.Name(path.Base(stem))) != nil
		if !hasLesson && exists(d.Files, path.Join(path.Dir(name), "chapter.md")) {
			problems = append(problems, value.Escape(fmt.Sprintf("%s is not used, because %s.md is not a lesson: name "+
				"it after a lesson in its folder, or remove it", name, stem)))
		}
	}
	inExercises, _ := fs.Glob(d.Files, "*/*/"+samplesPattern)
	for _, name := range inExercises {
		if path.Base(name) != "exercise.samples" && exists(d.Files, path.Join(path.Dir(name), "exercise.md")) {
			problems = append(problems, value.Escape(name)+" is not used: name it exercise.samples, or remove it")
		}
	}
	return problems
}

// HasQuestions reports whether any lesson has a valid question.
func (d *Checker) HasQuestions() bool {
	hasQuestions := func(l *lessons.Lesson) bool { return len(l.Page().Questions) > 0 }
	return slices.ContainsFunc(d.Chapters, func(c *lessons.Chapter) bool {
		return slices.ContainsFunc(c.Lessons, hasQuestions)
	})
}
