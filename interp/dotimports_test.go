package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

const (
	withDot    = `package main; import . "` + interp.DSL + `"; var _ L` + "\n"
	withoutDot = `package main; import "` + interp.DSL + `"; var _ rama.L` + "\n"
	dotHelpers = `package main; import . "` + interp.DSL + `/helpers"; var _ = Newest` + "\n"
)

func TestDotImportClashes(t *testing.T) {
	const rename = "Batch is already declared by the DSL; rename yours, for example to MyBatch"
	const dropDot = ", or import package rama without the dot in every file"
	const migrate = ". If a module has stored records of this type, renaming it needs a migration; see " +
		"docs/modules/updates.md"
	for _, c := range []struct {
		name, own, other string
		grader           bool
		want             string // all problems
	}{
		{name: "type", own: withDot + "type Batch int", other: withDot,
			want: "main.go:2:6: " + rename + dropDot + migrate},
		{name: "function", own: withDot + "func Batch() {}", other: withDot, want: "main.go:2:6: " + rename + dropDot},
		{name: "uses are not reported", own: withDot + "var _ = Batch + 1\nconst Batch = 1", other: withDot,
			want: "main.go:3:7: " + rename + dropDot},
		{name: "dot in another file", own: withoutDot + "var Batch int", other: withDot,
			want: "main.go:2:5: " + rename + dropDot},
		{name: "no dot", own: withoutDot + "type Batch int", other: withoutDot + "var _, _ = Batch(1), rama.Batch()"},
		{name: "local name", own: withDot + "func _() { type Batch int; var _ Batch }", other: withDot},
		{name: "subpackage", own: dotHelpers + "const Sets = 1", other: withDot,
			want: "main.go:2:7: Sets is already declared by package helpers; rename yours, for example to MySets, or " +
				"import package helpers without the dot in every file"},
		{name: "grader's dot", own: withoutDot + "type Batch int", other: withDot, grader: true,
			want: "main.go:2:6: " + rename},
		{name: "grader's name, learner's dot", own: dotHelpers, other: withDot + "const Sets = 1", grader: true,
			want: "main.go:1:22: the exercise's grader declares Sets, and so does package helpers; import package " +
				"helpers without the dot"},
		{name: "grader's name and dot", own: withDot, other: withDot + "const Batch = 1", grader: true,
			want: "other.go:2:7: the exercise's grader declares Batch, and so does the DSL; ask the course's author " +
				"to rename the grader's"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := problemsOf(c.own, c.other, c.grader); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

func TestOnlyOwnNamesAreSuggested(t *testing.T) {
	own, other := withDot+"var _ = find", withDot+"var fine int"
	if got := problemsOf(own, other, false); !strings.Contains(got, "did you mean fine?") {
		t.Errorf("with a name in another file: %s", got)
	}
	if got := problemsOf(own, other, true); !strings.Contains(got, "find is not declared; declare it") {
		t.Errorf("with a name in the grader: %s", got)
	}
}

// problemsOf checks a program of the files main.go and other.go, and returns its problems, one on each line.
func problemsOf(own, other string, otherIsGrader bool) string {
	var o interp.CheckOptions
	if otherIsGrader {
		o.Required = []string{"other.go"}
	}
	files := []interp.File{{Name: "main.go", Text: []byte(own)}, {Name: "other.go", Text: []byte(other)}}
	_, problems := interp.Check(files, o)
	var lines []string
	for _, p := range problems {
		lines = append(lines, p.Error())
	}
	return strings.Join(lines, "\n")
}

func TestDotImportClashesInSession(t *testing.T) {
	s := interp.NewSession(interp.LoadOptions{})
	const want = "Batch is already declared by the DSL; rename yours, for example to MyBatch"
	for _, input := range []string{`type Batch int`, `Batch := 2`, `func Batch() {}`} {
		problems, err := s.Run("in", input, func(interp.Typed) {})
		if err != nil || len(problems) != 1 || problems[0].Message != want {
			t.Errorf("%s: got %v, %v", input, problems, err)
		}
	}
}

func TestSessionOpensFileWithoutDot(t *testing.T) {
	var out strings.Builder
	s := interp.NewSession(interp.LoadOptions{Stdout: &out})
	file := interp.File{Name: "main.go", Text: []byte(withoutDot + "type Secret struct{ Of rama.L }\n")}
	if problems, err := s.Open([]interp.File{file}); len(problems) > 0 || err != nil {
		t.Fatal(problems, err)
	}
	problems, err := s.Run("in", `fmt.Print(Secret{rama.L{1}})`, func(interp.Typed) {})
	if got := fmt.Sprint(&out, problems, err); got != "{[1]} [] <nil>" {
		t.Errorf("got %s", got)
	}
	problems, err = s.Run("in", `Key("a")`, func(interp.Typed) {})
	if got := fmt.Sprint(problems, err); !strings.Contains(got, "write rama.Key, because") {
		t.Errorf("without the package's name: %s", got)
	}
}
