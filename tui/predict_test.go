package tui

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/stepper"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// Nothing that was not predicted can be seen, however the learner steps.
func TestPredictionHides(t *testing.T) {
	tr := stepper.NewTravel(wordsRun())
	p, err := stepper.NewPrediction(tr, nil)
	if err != nil {
		t.Fatal(err)
	}
	if tr.Pos != 0 || len(tr.Visible) != 0 {
		t.Errorf("it begins at %d with %d entries", tr.Pos, len(tr.Visible))
	}
	for range 100 {
		tr.Step(1)
	}
	if got := tr.Output(); got != "" || !tr.AtEnd() || strings.Contains(tr.Status(), " of ") {
		t.Errorf("printed %q, %s", got, tr.Status())
	}
	p.Answer("a 1")
	n := tr.Pos
	tr.Step(-5)
	tr.GoToEnd()
	tr.GoTo(n)
	if got := tr.Output(); got != "a 1\n" || p.Score() != "1 of 1" {
		t.Errorf("printed %q, %s", got, p.Score())
	}
	p.Answer("nothing more") // too early
	p.Answer("a 2")
	p.Answer("a is counted 2 times")
	if p.Done || p.Next != 0 || p.Score() != "3 of 4" {
		t.Errorf("%+v", p)
	}
	tr.GoToEnd()
	if p.Answer("nothing more"); !p.Done || !p.Last.Correct || tr.Covered || p.Summary() != "You predicted 3 of 4 lines correctly." {
		t.Errorf("%+v, %s", p, p.Summary())
	}
}

// Predicting begins where the stepper is; what was printed before is not asked for.
func TestPredictionFromHere(t *testing.T) {
	tr := stepper.NewTravel(wordsRun())
	tr.GoTo(0)
	p, _ := stepper.NewPrediction(tr, nil)
	at := p.Next
	p.End()
	tr.GoTo(at)
	if p, _ = stepper.NewPrediction(tr, nil); tr.Pos != at || p.Next <= at {
		t.Errorf("it goes on from %d, asking for %d", tr.Pos, p.Next)
	}
	p.End()
	tr.GoToEnd()
	if p, _ = stepper.NewPrediction(tr, nil); tr.Pos != 0 || p.Next != at {
		t.Errorf("at the end it goes on from %d, asking for %d", tr.Pos, p.Next)
	}
	if _, err := stepper.NewPrediction(stepper.NewTravel(mendedVerdict().Journal), nil); err != ErrNoPrints {
		t.Errorf("got %v", err)
	}
}

// Why something printed is told from the print backwards.
func TestBecause(t *testing.T) {
	f := func(s stepper.Entries, src *stepper.SourceFile, text, want string) {
		t.Helper()
		for i := len(s); i > 0; i-- {
			e := s.ByID(int64(i))
			if e.Text != text+"\n" {
				continue
			}
			word, causes := s.Causes(e, src)
			for _, c := range causes {
				word += "\n" + s.Describe(c)
			}
			if word != want {
				t.Errorf("%s: got\n%s\nwant\n%s", text, word, want)
			}
			return
		}
		t.Errorf("%s is not printed", text)
	}
	words := stepper.NewSourceFile("words.go", wordsText)
	f(wordsRun(), words, "a 2", "because\n*n = 2\n$$counts › \"a\": 1 → 2\nHashPartition *word = \"a\" → task 0")
	f(wordsRun(), words, "a is counted 2 times",
		"because\na client reads $$counts at Key(\"a\"): 2\n$$counts › \"a\": 1 → 2\nHashPartition *word = \"a\" → task 0")
	f(wordsRun(), nil, "b 1",
		"because\nHashPartition *word = \"b\" → task 0\n*lines #0 appended: L{\"a\", \"b\", \"a\"}  (Random: task 2)")
	alone := aloneRun(t)
	f(alone, stepper.NewSourceFile("alone.go", aloneText), "B 2", "because\n*v = 2")
	f(alone, stepper.NewSourceFile("alone.go", aloneText), "between", "after\nB 1")
}

func TestPredictInWorkshop(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.press("w").has("This run prints nothing, so there is nothing to predict.")
	h = predictWords(newHarness(t, 80, 24))
	h.has("▸6 Source", "Type the next line of output. Press → to step", "What is printed next? ▏", "enter submit  ctrl+n no more output")
	h.press("enter").has("Type the next line of output, or press ctrl+n").press("q", "space", "1").has("What is printed next? q 1▏")
	h.press("left", "x", "right", "y").has("What is printed next? q x1y▏")
	h.press("ctrl+u", "a", "space", "1", "enter").has("✓ printed   a 1", "1 of 1 correct", "What is printed next? ▏")
	for range 9 {
		h.press("right")
	}
	h.has("Predict the next line, or press ctrl+n if there is none.").press("left", "tab", "shift+tab", "shift+tab", "up")
	h.has("▸5 Journal", "1 of 1 correct")
	if strings.Contains(h.text(), "b 1") {
		t.Errorf("what is to be predicted can be seen:\n%s", h.text())
	}
	h.press("ctrl+n").has("✗ printed   b 1", "  predicted nothing more", "because   HashPartition", "1 of 2 correct")
	h.press("esc").has("You predicted 1 of 2 lines correctly. Press w to try again.", "Main · entry").press("right")
	h.press("w").has("What is printed next? ▏").press("x", "enter").has("✗ printed   a 2").press("y", "enter")
	h.press("0", "enter").has("✗ There is no more output. You predicted 0 of 2 lines correctly.")
	h.press("5", "o").has("a is counted 2 times")
	h = predictWords(newHarness(t, 80, 24)).press("a")
	h.save(countsID, "// changed\n").has("not yet").press("5").has("▸5 Journal", " task 14 · ")
}

func TestPredictMainFails(t *testing.T) {
	h := newHarness(t, 80, 24).open(countsID)
	h.set.stepMain = func(_ context.Context, _ string) (Ran, error) {
		return Ran{Wrong: "main.go:1:1: no"}, nil
	}
	h.press("w").has(" main.go:1:1: no", "Main failed before it printed anything")
	h.set.stepMain = func(context.Context, string) (Ran, error) {
		return Ran{Output: "a 1\n", Wrong: "main.go:1:1: no", Journal: wordsRun()}, nil
	}
	h = h.open(countsID)
	h.press("w").press("esc").has("You made no predictions.", "Main failed: press 5 and then o")
	h.press("5", "o").has("main.go:1:1: no")
}

func TestPlainPredictMain(t *testing.T) {
	f, env := newFolder(t)
	ran := Ran{Output: "a 1\n", Journal: wordsRun()}
	out := typing(t, func(in io.Reader, out io.Writer) error {
		return Run(t.Context(), Options{
			Folder: f, Grader: &fakeGrader{}, Env: env, In: in, Out: out, Plain: true,
			StepMain: func(context.Context, string) (Ran, error) { return ran, nil },
		})
	}, "predict", "open "+countsID, "predict", "b 1", "/step", "/check", "next")
	for _, want := range []string{
		"> predict\nNo run recorded yet", "Main is running.\nPredict the output", "Incorrect. The program printed: a 1\n",
		"> /step\nEntry 15", "> /check\nChecking", "> next\nYou have not passed \"Fix the counts\" yet.",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is not in\n%s", want, out)
		}
	}
}

func TestPlainPredict(t *testing.T) {
	step := func(words ...string) string {
		return typing(t, func(in io.Reader, out io.Writer) error {
			return Step(t.Context(), StepOptions{
				Title: "words.go", Entries: wordsRun(), Source: Source{"words.go", wordsText},
				In: in, Out: out, Plain: true, Env: []string{"TERM=xterm"}, Predict: words[0] != "predict",
			})
		}, words...)
	}
	compareGolden(t, "plain-predict", step("a 1", "c 1", "",
		"/step 2", "/journal 2", "/output", "/back", "/last", "/nonsense",
		"a 2", "nothing more", "/help", "a 3"))
	compareGolden(t, "plain-predict-word", step("predict", "a 1", "/quit", "step", "quit"))
}

// Where the journal ends before the run does, nothing is judged that comes after it.
func TestPredictionEndsWithTheJournal(t *testing.T) {
	cut := &Repeat{Cut: "The journal holds the first 7 entries; 9 more were left out."}
	tr := stepper.NewTravel(wordsRun())
	p, err := stepper.NewPrediction(tr, cut)
	if err != nil {
		t.Fatal(err)
	}
	for range 100 {
		if p.Done {
			break
		}
		p.Answer(tr.All[p.Next-1].Text)
	}
	if s := p.Summary(); !p.Done || !p.Last.Correct || p.Correct != p.Asked || !strings.Contains(s, "9 more were left out") {
		t.Errorf("at the end of the journal: over %v, right %v, %s", p.Done, p.Last.Correct, s)
	}
	if _, err := stepper.NewPrediction(stepper.NewTravel(mendedVerdict().Journal), cut); err != ErrPrintsLater {
		t.Errorf("without a print in the journal: %v", err)
	}
}

func TestLastEntrySaysHowItEnded(t *testing.T) {
	for _, c := range []struct {
		r    *Repeat
		want string
	}{
		{nil, "This is the last entry."},
		{&Repeat{}, "This is the last entry."},
		{&Repeat{Wrong: "main.go:3:1: boom\nmore"}, "This is the last entry. The program ended with an error: main.go:3:1: boom."},
		{&Repeat{Cut: "There were more."}, "End of the journal. There were more."},
	} {
		if got := c.r.EndMessage(); got != c.want {
			t.Errorf("%+v: %q, want %q", c.r, got, c.want)
		}
	}
}

// That a journal ends before its run does is seen at once, and where it ends.
func TestCutJournalSaysSo(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const cut = "The journal holds the first 100000 entries; 140002 more were left out."
	for _, w := range []int{80, 120} {
		for _, o := range []StepOptions{{Repeat: &Repeat{Cut: cut}}, {Note: cut}} {
			o.Title, o.Entries, o.Source = "main.go", tuitest.Clicks(4, 2), Source{"main.go", "package main\n"}
			d := startStepper(t, w, 24, o).sees("start of the run · 5 entries", "140002")
			d.press("right").sees("entry 1 of 5").misses("140002")
			d.press("$").sees("entry 5 of 5", cut).press("right").sees("End of the journal.").press("q").wait()
		}
	}
}
