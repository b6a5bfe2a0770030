package interp_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/interp"
)

const dotImportHead = `package main; import . "` + interp.DSL + `"; `

func TestOwnNamesWin(t *testing.T) {
	for _, c := range []struct {
		name, own, other string
		grader           bool
		want             string
	}{
		{name: "type", own: `type ReplicaInfo struct{ Host string }`, other: `var got = ReplicaInfo{"a"}`, want: "{a}\n"},
		{name: "generic", own: `func Batch[T any](v T) T { return v }`, other: `var got = Batch(1)`, want: "1\n"},
		{name: "values", own: `const Secret = 1; var _, Gen = 0, 2`, other: `var got = Secret + Gen`, want: "3\n"},
		{name: "import name", other: `import Gen "strings"; var got = Gen.ToUpper("a")`, want: "A\n"},
		{name: "subpackage", own: `const Sets = 1`,
			other: `import . "` + interp.DSL + `/helpers"; var got, _ = Sets, Newest`, want: "1\n"},
		{name: "qualified", own: `const ErrUnanswered = 1`,
			other: `import "` + interp.DSL + `"; var got = L{ErrUnanswered, rama.ErrUnanswered != nil}`, want: "[1 true]\n"},
		{name: "grader means the DSL", own: `type Faults int; var n Faults`, grader: true,
			other: `var got = L{Faults("stop") != nil, n}`, want: "[true 0]\n"},
		{name: "grader means the learner", own: `const Faults = 1`, grader: true, other: `var got = Faults + 1`, want: "2\n"},
		{name: "grader's own", grader: true, other: `const Faults = 1; var got = Faults`, want: "1\n"},
		{name: "grader's name is not suggested", own: `var _ = find`, grader: true, other: `var got, fine int`,
			want: "find is not declared; declare it"},
		{name: "own name is suggested", own: `var _ = find`, other: `var got, fine int`, want: "did you mean fine?"},
		{name: "both meanings", own: `type Batch int`, other: `var got = Batch(Emit(), Emit())`, want: "your Batch hides"},
		{name: "twice", own: `type Batch int`, other: `var got, Batch int`, want: "Batch is declared twice"},
		{name: "original name", own: `type Key int`, other: `var got int`, want: "Key is already declared by the DSL"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var o interp.CheckOptions
			if c.grader {
				o.Required = []string{"other.go"}
			}
			checked, problems := interp.Check([]interp.File{
				{Name: "main.go", Text: []byte(dotImportHead + `import "fmt"; func init() { fmt.Println(L{got}...) };` + c.own)},
				{Name: "other.go", Text: []byte(dotImportHead + c.other + "; var _ L")},
			}, o)
			if runs := strings.HasSuffix(c.want, "\n"); checked == nil || !runs {
				if runs || !strings.Contains(fmt.Sprint(problems), c.want) {
					t.Errorf("got the problems %v, want %q", problems, c.want)
				}
				return
			}
			var out strings.Builder
			if _, err := checked.Load(interp.LoadOptions{Stdout: &out}); err != nil || out.String() != c.want {
				t.Errorf("got %q, %v, want %q", &out, err, c.want)
			}
			if w := checked.Warnings(); !strings.Contains(fmt.Sprint(w), "the Go compiler does not allow") {
				t.Errorf("the warnings are %v", w)
			}
		})
	}
}

func TestOwnNamesWinInSession(t *testing.T) {
	var out strings.Builder
	s := interp.NewSession(interp.LoadOptions{Stdout: &out})
	file := interp.File{Name: "main.go", Text: []byte(dotImportHead + "\ntype Secret struct{ Of L }\n")}
	if problems, err := s.Open([]interp.File{file}); len(problems) > 0 || err != nil {
		t.Fatal(problems, err)
	}
	for _, input := range []string{
		`theirs := []ReplicaInfo{{}}`, `type ReplicaInfo int`, `Batch := 2`, `var _ []rama.ReplicaInfo = theirs`,
		`fmt.Print(Secret{L{1}}, Batch, ReplicaInfo(3), len(theirs))`,
	} {
		if problems, err := s.Run("in", input, func(interp.Typed) {}); len(problems) > 0 || err != nil {
			t.Fatal(input, problems, err)
		}
	}
	if want := "{[1]} 2 3 1"; out.String() != want {
		t.Errorf("got %q, want %q", &out, want)
	}
}
