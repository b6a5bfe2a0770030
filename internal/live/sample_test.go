package live_test

import (
	"flag"
	"os"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
)

var lessonsDir = flag.String("lessons", "../../lessons/content", "the course whose samples are checked")

func TestMain(m *testing.M) {
	program.ServeIfChild()
	os.Exit(m.Run())
}

// TestLessonSamples runs every sample of the course, as "author check" does. It reads the lessons from disk, so that an
// author can run it again without compiling.
func TestLessonSamples(t *testing.T) {
	t.Parallel()
	chapters, err := lessons.Load(os.DirFS(*lessonsDir))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range chapters {
		for _, l := range c.Lessons[:suite.Few(t, 1, len(c.Lessons))] {
			t.Run(c.ID+"/"+l.ID, func(t *testing.T) {
				t.Parallel()
				for _, err := range l.Page().SampleErrors {
					t.Error(err)
				}
				for _, s := range l.Page().Samples {
					if s.Want == nil {
						t.Errorf("%s: sample %s specifies no result", s.At, s.Name)
					}
					if err := live.CheckSample(t.Context(), s, nil); err != nil {
						t.Error(err)
					}
				}
			})
		}
	}
}

// TestExercisePrompts checks that the data of an exercise's prompt loads beside its start file and its solution.
func TestExercisePrompts(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, e := range exercises.All().Exercises {
		for _, err := range e.PromptErrors {
			t.Error(err)
		}
		if e.Prompt == nil {
			continue
		}
		for _, text := range [][]byte{e.Start, e.Solution} {
			if err := live.CheckSample(t.Context(), e.Prompt, []exercises.File{{Name: "main.go", Text: text}}); err != nil {
				t.Error(err)
			}
		}
	}
}
