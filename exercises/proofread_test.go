package exercises_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

func TestProofread(t *testing.T) {
	files := fstest.MapFS{
		"README.md":        {Data: []byte("Teh author's own notes.")},
		"words.txt":        {Data: []byte("wordz\n")},
		"01-a/chapter.md":  {Data: []byte("# Basics\n\nWhat a Kafka is, and its wordz.\n")},
		"01-a/01-first.md": {Data: []byte("# First\n\nThe partitons of `wrod` and a [picture](pic.txt).\n\n```text\n" + strings.Repeat("=", 90) + "\nteh\n```\n")},
		"01-a/02-next.md": {Data: []byte("# Next\n\nAfter [the first](first), [this](01-first.md#x) and [that](02-secnd.md).\r\n" +
			"Look at [it](https://go.dev/doc), [not](https:///x) there.\nType `ramaworkshop lesson frist`.\n")},
		"01-a/03-cafe\u0301.md":      {Data: []byte("# Accents\n\nType `ramaworkshop lesson cafe\u0301`.\n")},
		"01-a/02-second/exercise.md": {Data: []byte("# Second\n\nType `ramaworkshop hint second`, or `f[T](x)`. Recieve it.\n")},
		"01-a/pic.txt":               {Data: []byte("x")},
	}
	findLongLines := func(text string) (out []string) {
		for _, l := range strings.Split(text, "\n") {
			if len(l) > 85 {
				out = append(out, "  "+l)
			}
		}
		return out
	}
	got, err := exercises.Proofread(files, findLongLines)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{
		`01-a/01-first.md:3: unknown word "partitons"; did you mean "partitions"? If the spelling is correct, add the word to words.txt`,
		`01-a/01-first.md:6: this line is wider than the screen: ` + strings.Repeat("=", 60) + "…",
		`01-a/02-next.md:3: broken link 02-secnd.md; did you mean "second"?`,
		`01-a/02-next.md:4: the link https:///x has no host`,
		`01-a/02-next.md:5: "ramaworkshop lesson frist" does not refer to a lesson or exercise in this course; did you mean "first"?`,
		`01-a/02-second/exercise.md:3: unknown word "Recieve"; did you mean "receive"? If the spelling is correct, add the word to words.txt`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// TestProofreadWorkshop checks that Proofread finds no problems in the built-in lessons. It then plants typos, by
// dropping a letter from long words, and checks that most of them are caught.
func TestProofreadWorkshop(t *testing.T) {
	found, err := exercises.Proofread(os.DirFS("../lessons/content"), func(string) []string { return nil })
	if err != nil {
		t.Fatal(err)
	}
	tasks, err := exercises.Proofread(os.DirFS("content"), func(string) []string { return nil })
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range slices.Concat(found, tasks) {
		// This test checks lessons and exercises separately, so a link from one to the other looks broken. Ignore those
		// findings.
		if !strings.Contains(f, "does not refer to a lesson or exercise") {
			t.Error(f)
		}
	}
	original, _ := os.ReadFile("../lessons/content/01-overview/chapter.md")
	long := regexp.MustCompile(`\b[a-z]{8,}\b`).FindAllString(string(original), -1)
	misspelled := ""
	for _, w := range long {
		misspelled += "A " + w[:3] + w[4:] + " is here.\n"
	}
	files := fstest.MapFS{"01-a/chapter.md": {Data: []byte("# Basics\n\n" + misspelled)}}
	found, err = exercises.Proofread(files, func(string) []string { return nil })
	if err != nil || len(found) == 0 || len(found)*10 < len(long)*6 {
		t.Errorf("of %d wrong words %d are found: %v %v", len(long), len(found), found, err)
	}
}
