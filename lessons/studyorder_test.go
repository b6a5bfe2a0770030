package lessons_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func TestStudyOrder(t *testing.T) {
	var ids []string
	for _, c := range lessons.StudyOrder(lessons.All())[9:] {
		ids = append(ids, c.ID)
	}
	if got, want := strings.Join(ids, " "), "deploy design-for-scale capstone production next-steps"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if id := lessons.All()[10].ID; id != "production" {
		t.Errorf("chapter 11 is %s, but learners' folders are named 11-production", id)
	}
}
