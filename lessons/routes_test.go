package lessons_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func chapterNumber(id string) int {
	return 1 + slices.IndexFunc(lessons.All(), func(c *lessons.Chapter) bool { return c.ID == id })
}

func TestRoutesNameWhatExists(t *testing.T) {
	for _, r := range lessons.Routes() {
		last := 0
		for _, b := range r.Blocks {
			n := chapterNumber(b.Chapter)
			if n <= last || b.Minutes <= 0 {
				t.Fatalf("%s: chapter %s is unknown or out of order, or has no time", r.ID, b.Chapter)
			}
			last = n
			var exercises []string
			for _, id := range b.Lessons {
				l := lessons.Find(lessons.All(), id)
				if l == nil || l.Chapter != b.Chapter {
					t.Fatalf("%s: chapter %s has no lesson %s", r.ID, b.Chapter, id)
				}
				exercises = append(exercises, l.Exercises...)
			}
			for _, id := range b.Exercises {
				if !slices.Contains(exercises, id) {
					t.Errorf("%s: no lesson of the route introduces the exercise %s", r.ID, id)
				}
			}
		}
	}
	if full := lessons.Routes()[0]; full.ID != lessons.FullRoute || len(full.Blocks) != len(lessons.All()) {
		t.Error("the first route must be the whole course, with a time for every chapter")
	}
}

// routeTable returns a route's table as the manual shows it.
func routeTable(r *lessons.Route) string {
	table := "| Chapter | Estimated time | Exercises |\n|---|---|---|\n"
	day := 0
	for i, b := range r.Blocks {
		exercises := "all"
		if b.Lessons != nil {
			exercises = "none"
		}
		if b.Exercises != nil {
			exercises = "`" + strings.Join(b.Exercises, "`, `") + "`"
		}
		n := chapterNumber(b.Chapter)
		table += fmt.Sprintf("| %d %s | %s | %s |\n", n, lessons.All()[n-1].Title, lessons.FormatMinutes(b.Minutes), exercises)
		if day += b.Minutes; b.Day > 0 && (i+1 == len(r.Blocks) || r.Blocks[i+1].Day != b.Day) {
			table += fmt.Sprintf("| **Day %d** | **%s** | |\n", b.Day, lessons.FormatMinutes(day))
			day = 0
		}
	}
	return table + fmt.Sprintf("| **Total of `%s`** | **%s** | |\n", r.ID, lessons.FormatMinutes(r.Minutes()))
}

func TestManualShowsTheRoutes(t *testing.T) {
	b, err := os.ReadFile("../docs/teaching.md")
	if err != nil {
		t.Fatal(err)
	}
	page := strings.ReplaceAll(string(b), "\r\n", "\n")
	for _, r := range lessons.Routes() {
		if table := routeTable(r); !strings.Contains(page, "\n\n"+table+"\n") {
			t.Errorf("docs/teaching.md must have this table for the route %s:\n%s", r.ID, table)
		}
	}
}
