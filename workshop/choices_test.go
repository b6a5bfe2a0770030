package workshop_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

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
