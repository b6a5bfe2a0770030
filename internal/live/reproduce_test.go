package live_test

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// answerPrompt is the prompt of an exercise whose file can be saved.
type answerPrompt struct {
	*live.Run
	t    testing.TB
	text []byte
	out  []live.Output
}

func openAnswer(t testing.TB, text []byte, change ...func(*live.Options)) *answerPrompt {
	t.Helper()
	p := &answerPrompt{t: t, text: text}
	read := func() ([]exercises.File, error) { return []exercises.File{{Name: "main.go", Text: p.text}}, nil }
	files, _ := read()
	o := live.Options{
		Files: files, Read: read, Simulated: true, Interactive: true, ReplayLimit: suite.Patience / 4,
		Emit: func(o live.Output) { p.out = append(p.out, o) },
	}
	for _, f := range change {
		f(&o)
	}
	var err error
	p.Run, err = live.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

// output returns what a step has emitted, as a screen shows it.
func (p *answerPrompt) output(step func() error) string {
	p.t.Helper()
	p.out = nil
	if err := step(); err != nil {
		p.t.Fatal(err)
	}
	state, err := p.State()
	if err != nil {
		p.t.Fatal(err)
	}
	var lines []string
	for _, o := range p.out {
		line := state.Names.Apply(o.String())
		if o.Kind == live.Value && o.Text != "" {
			line += "  " + o.Text
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func (p *answerPrompt) enter(text string) string {
	return p.output(func() error { _, err := p.Enter(p.t.Context(), text); return err })
}

func (p *answerPrompt) offer(f *live.Failure) string {
	return p.output(func() error { return p.Offer(p.t.Context(), f) })
}

func (p *answerPrompt) save(text []byte) string {
	p.text = text
	return p.output(func() error { return p.Reload(p.t.Context()) })
}

func (p *answerPrompt) want(got string, parts ...string) {
	p.t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			p.t.Errorf("no %q in:\n%s", part, got)
		}
	}
}

// gradeWrong grades a stored wrong answer, and returns its first failed check.
func gradeWrong(
	t testing.TB, verdicts answertest.Verdicts, e *exercises.Exercise, name string,
) (*exercises.Verdict, grade.Check, []byte) {
	t.Helper()
	all := e.Wrong()
	w := all[slices.IndexFunc(all, func(w exercises.Wrong) bool { return w.Name == name })]
	v := verdicts.Of(t, e.ID, w)
	return v, v.Checks[slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status == grade.NotYet })], w.Text
}

func TestFailedCheckWithAddedFields(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e := exercises.All().Find("edit-todo")
	const fields = "Priority uint8; Tags []string; Due *int64; Place struct{ X float32 }; hidden bool"
	text := []byte(strings.ReplaceAll(string(e.Start), "Todo struct {", "Todo struct {"+fields))
	v := answertest.Verdicts{}.Of(t, e.ID, exercises.Wrong{Name: "added-fields", Text: text})
	c := v.Checks[slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Status == grade.NotYet })]
	p := openAnswer(t, text)
	p.want(p.offer(live.FailedCheck(v, c)), "EditTodo{0, ", "These inputs reproduce the failed check.")
}

func TestFailedCheckAtThePrompt(t *testing.T) {
	t.Parallel()
	e := exercises.All().Find("share-list")
	v, c, text := gradeWrong(t, answertest.Verdicts{}, e, "only-owners")
	p, f := openAnswer(t, text), live.FailedCheck(v, c)
	p.enter(`append CreateUser{NewUUID(), "zoe", "Zoe"}`)
	p.want(p.offer(f), "Enter load failure to replace your 1 input")
	p.want(p.enter(`select $$profiles Key("zoe", "name")`), `"Zoe"`)
	p.want(p.enter("load failure"), `> append *userDepot ShareList{"alice", home, "bob"}`,
		"> select $$profiles Key(\"bob\", \"lists\"), All\ngarage  want [home garage]\nThese inputs reproduce the failed check.")
	p.want(p.save(e.Solution), "[home garage] (was garage) ✓")
	p.want(p.enter("undo"), "Removed select $$profiles")
	p.want(p.enter(`select Key(home, "name")`), `"At home"`)
	p.enter("reset")
	p.want(p.enter(`select $$lists Key(garage)`), "garage is not declared")
}

// TestFindingAtThePrompt compares a wrong run with a correct one, as a review does.
func TestFindingAtThePrompt(t *testing.T) {
	t.Parallel()
	right := exercises.All().Find("mend-the-counts").Solution
	wrong := bytes.Replace(right, []byte(`HashPartition("*k2"),`), nil, 1)
	p := openAnswer(t, right)
	p.enter(`append Item{"a", "b"}`)
	want, _ := p.State()
	p.save(wrong)
	got, _ := p.State()
	p.enter("reset")
	p.want(p.offer(live.Finding(got.Entries, want.Entries)), "select $$counts Key(\"b\")\nnil  want 1\nThese inputs reproduce")
	p.want(p.save(right), "1 (was nil) ✓")
	p.want(p.offer(live.Finding(got.Entries, want.Entries)), "do not reproduce the finding: there, the result was nil")
	p.want(p.offer(live.Finding(got.Entries, nil)), "> select $$counts", "may not reproduce")

	fault := &journal.Entry{Kind: journal.Fault, Module: got.Entries[0].Module, Why: "double", Text: "double hop 1"}
	out := p.offer(live.Finding(append(got.Entries, fault), want.Entries))
	p.want(out, `cannot repeat the finding, because its run has the fault "double hop 1"`)
	if strings.Contains(out, "> append") {
		t.Errorf("the records were loaded without their fault:\n%s", out)
	}
	p.want(p.enter("load failure"), "> append")
}

// The check compares the nil that accompanies the error, and does not quote the error.
func TestFailingCallAtThePrompt(t *testing.T) {
	t.Parallel()
	v, c, text := gradeWrong(t, answertest.Verdicts{}, exercises.All().Find("route-selects"), "must-one")
	p := openAnswer(t, text)
	p.want(p.offer(live.FailedCheck(v, c)), `"nobody")`, "the call of the failed check, which fails here")
}

func TestNamesOfIDs(t *testing.T) {
	t.Parallel()
	p := openAnswer(t, exercises.All().Find("share-list").Solution)
	completions := func(text string) (names string) {
		_, list := p.Complete(t.Context(), text, len(text))
		for _, c := range list {
			names += c.Name + "\n"
		}
		return names
	}
	p.want(completions("append Share"), "ListID: home,")
	p.want(completions("x := wo"), "work\n")
	p.enter(`append CreateList{home, "home", "At home"}`)
	p.want(completions("select $$lists Key(ho"), "home)\n")
	p.want(completions("select $$lists Key(home, "), `"owners")`)
	p.want(p.Hint(t.Context(), `select Key(home, "name"`).Text, `"At home"`)
	p.want(p.enter(`select $$profiles Key("home", "lists"), All`), "\nhome")

	// A generated name can be typed, and a variable names its ID.
	p.enter(`append CreateList{NewUUID(), "ann", "Generated"}`)
	out := p.enter(`select $$profiles Key("ann", "lists"), All`)
	generated := out[strings.LastIndex(out, "\n")+1:]
	p.want(p.enter(`select $$lists Key(`+generated+`, "name")`), `"Generated"`)
	p.enter("trip := NewUUID()")
	p.enter(`append CreateList{trip, "eve", "Trip"}`)
	p.want(p.enter(`select $$profiles Key("eve", "lists"), All`), "\ntrip")

	// The user's declarations win, whether or not the name has been used.
	p.enter(`home, work := 1, "two"`)
	p.enter("func milk() int { return 3 }")
	p.want(p.enter("L{home, work, milk()}"), `[1 "two" 3]`)
	p.want(p.enter(`select $$profiles Key("home", "lists"), All`), "\nid")
}

// TestFailuresOfWrongAnswers loads the first failed check of the stored wrong answers. Of those that compare a value
// without a fault, 90% must be reproduced. The solution must then change the result of the last input.
func TestFailuresOfWrongAnswers(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	verdicts := answertest.Open(t)
	sample := []string{"route-selects/entries", "mend-the-counts/k2-first", "exactly-once/no-retry", "vans/no-van"}
	var mu sync.Mutex
	total, reproduced := map[string]int{}, map[string]int{}
	t.Run("answers", func(t *testing.T) {
		for _, e := range exercises.All().Exercises {
			if !slices.Contains([]string{"streams", "todo-app", "microbatches"}, e.Chapter) {
				continue
			}
			for _, w := range e.Wrong() {
				if !suite.Long() && !slices.Contains(sample, e.ID+"/"+w.Name) {
					continue
				}
				t.Run(e.ID+"/"+w.Name, func(t *testing.T) {
					t.Parallel()
					kind, ok := loadWrongAnswer(t, verdicts, e, w.Name)
					mu.Lock()
					defer mu.Unlock()
					total[kind]++
					if ok {
						reproduced[kind]++
					}
				})
			}
		}
	})
	t.Logf("reproduced %v of %v", reproduced, total)
	if 10*reproduced["value"] < 9*total["value"] {
		t.Errorf("%d of %d failed checks without faults were reproduced", reproduced["value"], total["value"])
	}
}

// isFault includes the events that a grader has interrupted.
func isFault(e *journal.Entry) bool {
	return e.Kind == journal.Fault || e.Kind == journal.Error && strings.Contains(e.Text, "the machine crashed")
}

func loadWrongAnswer(
	t *testing.T, verdicts answertest.Verdicts, e *exercises.Exercise, name string,
) (kind string, reproduced bool) {
	v, c, text := gradeWrong(t, verdicts, e, name)
	kind = "value"
	if c.Got == "" {
		kind = "no value"
	} else if slices.ContainsFunc(v.Journal, isFault) {
		kind = "fault"
	}
	f := live.FailedCheck(v, c)
	if f == nil {
		return kind, false
	}
	p := openAnswer(t, text)
	out := "\n" + p.offer(f)
	last := out[max(0, strings.LastIndex(out, "\n> ")):]
	if !strings.Contains(last, "These inputs reproduce") {
		if !strings.Contains(last, "which fails here") {
			p.want(last, " not reproduce the failed check")
		}
		t.Logf("not reproduced (%s): got %.80s%s", kind, c.Got, last)
		return kind, false
	}
	read, _, _ := strings.Cut(strings.TrimPrefix(last, "\n> "), "\n")
	if saved := p.save(e.Solution); c.Got != "" && !strings.Contains(saved, read[:min(len(read), 40)]) {
		t.Logf("the solution does not change the read (%s): %s\n%s", kind, last, saved)
		return kind, false
	}
	return kind, true
}
