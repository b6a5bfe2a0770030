package interp_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// TestSession replays the REPL transcripts in testdata/session. An input line starts with "> ", and a continuation line
// starts with ". ". All other lines are the expected response. The -rewrite flag regenerates the transcripts.
func TestSession(t *testing.T) {
	files, _ := filepath.Glob("testdata/session/*.txt")
	for _, path := range files {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txt"), func(t *testing.T) {
			want, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			got := runTranscript(string(want))
			if got == string(want) {
				return
			}
			if *write {
				if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
					t.Fatal(err)
				}
				return
			}
			t.Errorf("%s is now\n%s", path, got)
		})
	}
}

// runTranscript replays the inputs of a recorded REPL session, and returns the resulting transcript.
func runTranscript(script string) string {
	var out bytes.Buffer
	s := interp.NewSession(interp.LoadOptions{Stdout: &out})
	var typed []string
	n := 0
	answer := func() {
		if len(typed) == 0 {
			return
		}
		n++
		problems, err := s.Run(fmt.Sprint("in", n), strings.Join(typed, "\n"), func(r interp.Typed) {
			for _, v := range r.Values {
				fmt.Fprintf(&out, "%v (%v)\n", v, v.Type())
			}
			for _, g := range r.Gone {
				fmt.Fprintf(&out, "gone: %s\n", g)
			}
		})
		for _, p := range problems {
			fmt.Fprintln(&out, p)
		}
		if err != nil {
			fmt.Fprintln(&out, "error:", err)
		}
		typed = nil
	}
	for _, l := range strings.Split(strings.TrimSuffix(script, "\n"), "\n") {
		begins := strings.HasPrefix(l, "> ") || strings.HasPrefix(l, "# ") || l == ""
		if begins {
			answer()
		}
		if begins || strings.HasPrefix(l, ". ") {
			fmt.Fprintln(&out, l)
		}
		if strings.HasPrefix(l, "> ") || strings.HasPrefix(l, ". ") {
			typed = append(typed, l[2:])
		}
	}
	answer()
	return out.String()
}

// TestCorpusInSession loads each corpus program into a REPL session, and runs the program from the prompt. The output
// must match that of a normal run.
func TestCorpusInSession(t *testing.T) {
	suite.OnlyMedium(t)
	ran := 0
	for _, name := range programs(t, corpus) {
		want, err := os.ReadFile(strings.TrimSuffix(name, ".go") + ".out")
		if err != nil {
			continue
		}
		var out bytes.Buffer
		s := interp.NewSession(interp.LoadOptions{Stdout: &out})
		base := filepath.Base(name)
		problems, err := s.Open([]interp.File{{Name: base, Text: readFile(t, name)}})
		if len(problems) > 0 && failsCheck(t, name) {
			continue
		}
		if len(problems) == 0 && err == nil {
			problems, err = s.Run("typed", "var betweenThem = 1\nmain()", func(interp.Typed) {})
		}
		if d := storedDifference(out.String(), string(want)); len(problems) > 0 || err != nil || d != "" {
			t.Errorf("%s: %v %v %s", base, problems, err, d)
		}
		ran++
	}
	if ran < 100 {
		t.Errorf("only %d programs ran", ran)
	}
}

func failsCheck(t *testing.T, name string) bool {
	_, problems := interp.Check([]interp.File{{Name: filepath.Base(name), Text: readFile(t, name)}}, interp.CheckOptions{})
	return len(problems) > 0
}

// TestPieceIsCheckedWithWhatItNeeds checks that the REPL type-checks only an input and its dependencies. Otherwise,
// each input would take longer as the session grows.
func TestPieceIsCheckedWithWhatItNeeds(t *testing.T) {
	s := interp.NewSession(interp.LoadOptions{})
	run := func(text string) {
		t.Helper()
		if problems, err := s.Run("typed", text, func(interp.Typed) {}); len(problems) > 0 || err != nil {
			t.Fatal(problems, err)
		}
	}
	run("type Count int\nfunc (c Count) Next() Count { return c + 1 }\nvar Before Count")
	const many = 100
	for i := range many {
		run(fmt.Sprintf("v%d := %d", i, i))
		run(fmt.Sprintf("func f%d() int { return v%d }", i, i))
		run(fmt.Sprintf("n%d := Count(%d)", i, i))
	}
	for text, limit := range map[string]int{
		"v7 := 8": 6, "f8() + f9()": 9, "fmt.Sprint(n3.Next())": 6, "func f5() int { return 3 }": 6, "v6 = f6()": 7, "v3 := \"text\"": 6,
	} {
		if run(text); s.Checked() > limit {
			t.Errorf("%s is checked with %d declarations", text, s.Checked()-1)
		}
	}
	if _, list := s.Complete("f4", 2); len(list) != 11 || list[0].Shape != "() int" {
		t.Errorf("names are %v", list)
	}
}
