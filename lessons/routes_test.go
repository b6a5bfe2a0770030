package lessons_test

import (
	"fmt"
	"os"
	"regexp"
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
			order := lessons.StudyOrder(lessons.All())
			n := 1 + slices.IndexFunc(order, func(c *lessons.Chapter) bool { return c.ID == b.Chapter })
			if n <= last || b.Minutes <= 0 {
				t.Fatalf("%s: chapter %s is unknown or out of order, or has no time", r.ID, b.Chapter)
			}
			last = n
			var exercises []string
			for _, id := range b.Lessons {
				l := lessons.Find(lessons.All(), id)
				if l == nil || chapterNumber(l.Chapter) > chapterNumber(b.Chapter) {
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

// routeTable returns the manual's table of estimated times, with a column for each route.
func routeTable() string {
	rows := []string{"| Chapter |", "|---|"}
	for i, c := range lessons.All() {
		rows = append(rows, fmt.Sprintf("| %d %s |", i+1, c.Title))
	}
	rows = append(rows, "| **Total** |")
	for _, r := range lessons.Routes() {
		cells := slices.Repeat([]string{" "}, len(rows))
		cells[0], cells[1], cells[len(rows)-1] = " `"+r.ID+"` ", "---", " "+lessons.FormatMinutes(r.Minutes())+" "
		for _, b := range r.Blocks {
			cell := &cells[1+chapterNumber(b.Chapter)]
			if *cell = fmt.Sprintf(" %d ", b.Minutes); b.Day > 1 {
				*cell += fmt.Sprintf("(day %d) ", b.Day)
			}
		}
		for i := range rows {
			rows[i] += cells[i] + "|"
		}
	}
	return strings.Join(rows, "\n") + "\n"
}

func TestManualShowsTheRoutes(t *testing.T) {
	b, err := os.ReadFile("../docs/teaching.md")
	if err != nil {
		t.Fatal(err)
	}
	page := strings.ReplaceAll(string(b), "\r\n", "\n")
	if table := routeTable(); !strings.Contains(page, "\n\n"+table+"\n") {
		t.Errorf("docs/teaching.md must have this table:\n%s", table)
	}
}

// isOn reports whether a route lists a lesson or an exercise.
func isOn(r *lessons.Route, id string) bool {
	return slices.ContainsFunc(r.Blocks, func(b lessons.Block) bool {
		return slices.Contains(b.Lessons, id) || slices.Contains(b.Exercises, id)
	})
}

func TestManualMapsTheCoreRoute(t *testing.T) {
	b, err := os.ReadFile("../docs/teaching.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(b), "| Topic |")
	table, _, _ = strings.Cut(table, "\nNo exercise")
	omitted := regexp.MustCompile(`\(.*?\)`)
	for _, quoted := range strings.Fields(strings.Join(omitted.FindAllString(table, -1), " ")) {
		id := strings.Trim(quoted, "(`,)")
		if !isOn(lessons.FindRoute("two-day"), id) {
			t.Errorf("the route two-day lacks %s", id)
		}
	}
	table = omitted.ReplaceAllString(table, "")
	var ids []string
	for _, b := range lessons.FindRoute(lessons.CoreRoute).Blocks {
		ids = slices.Concat(ids, b.Lessons, b.Exercises)
	}
	for _, id := range ids {
		if !strings.Contains(table, "`"+id+"`") {
			t.Errorf("the table of topics lacks %s", id)
		}
	}
	if n := strings.Count(table, "`") / 2; n != len(ids) {
		t.Errorf("the table has %d IDs, and the route has %d", n, len(ids))
	}
}
