package workshop_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestDamagedChoicesAreKeptAndReportedOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	reopen := func() *workshop.Folder {
		f, err := workshop.Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	markRead := func(f *workshop.Folder) error {
		return f.UpdateLessonRecord("logs", func(r *workshop.LessonRecord) { r.Read = true })
	}
	for name, report := range map[string]func(f *workshop.Folder) string{
		"opening": func(*workshop.Folder) string { return strings.Join(reopen().Notes, " ") },
		"reading": func(f *workshop.Folder) string {
			_, err := f.LessonRecords()
			return message(err)
		},
		"writing": func(f *workshop.Folder) string { return message(markRead(f)) },
	} {
		f, damaged := reopen(), `{"`+name+`": {"read": tr`
		if err := f.Keep("choices.json", []byte(damaged)); err != nil {
			t.Fatal(err)
		}
		_, aside, _ := strings.Cut(report(f), "It was moved to ")
		aside = strings.TrimSuffix(aside, ".")
		if kept, err := os.ReadFile(aside); string(kept) != damaged || filepath.Base(filepath.Dir(aside)) != ".ramaworkshop" {
			t.Errorf("after %s, %q has %q (%v)", name, aside, kept, err)
		}
		if again := report(f); again != "" {
			t.Errorf("%s reports the damage again: %s", name, again)
		}
		err := markRead(f)
		if records, _ := reopen().LessonRecords(); err != nil || !records["logs"].Read {
			t.Errorf("after %s, the new file has %v (%v)", name, records, err)
		}
	}
}

func message(err error) string {
	if err == nil {
		return ""
	}
	return err.Error()
}

func TestResultFollowsAnswersAndEditsAfterItIsCached(t *testing.T) {
	t.Parallel()
	course, dir := t.TempDir(), t.TempDir()
	open := func(question string) (*workshop.Folder, *lessons.Lesson) {
		text := "# Quiz\n\n<!-- question: q -->\n" + question + "\n\n- [x] a\n\n  Yes.\n- [ ] b\n\n  No.\n"
		err := errors.Join(os.MkdirAll(course+"/01-c", 0o755), os.WriteFile(course+"/01-c/chapter.md", []byte("# C"), 0o644),
			os.WriteFile(course+"/01-c/01-quiz.md", []byte(text), 0o644))
		if err != nil {
			t.Fatal(err)
		}
		f, err := workshop.Take(dir, course)
		if err != nil {
			t.Fatal(err)
		}
		return f, f.Chapters[0].Lessons[0]
	}
	for _, step := range []struct {
		choice         int
		question, want string
	}{{1, "Why?", "0 of 1 right, 1 will return"}, {0, "Why?", "1 of 1 right"}, {0, "How?", "not answered"}} {
		f, l := open("Why?")
		err := f.UpdateLessonRecord(l.ID, func(r *workshop.LessonRecord) {
			r.Choices["q"] = workshop.Choice{Digest: l.Page().Questions[0].Digest, Index: step.choice}
		})
		open("Why?")
		f, l = open(step.question)
		if records, _ := f.LessonRecords(); err != nil || records.Result(l, nil) != step.want {
			t.Errorf("%+v: got %q (%v)", step, records.Result(l, nil), err)
		}
	}
}
