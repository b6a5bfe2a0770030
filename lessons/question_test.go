package lessons

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

const (
	rightChoice = "- [x] `1`\n\n  Because.\n"
	wrongChoice = "- [ ] `2`\n\n  No.\n"
	question    = "<!-- question: q -->\nWhat?\n\n" + wrongChoice + rightChoice
)

// printed returns the labels and words of some fragments.
func printed(text []Fragment) string {
	var b strings.Builder
	for _, f := range text {
		b.WriteString(f.Label + f.Words() + " ")
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

func TestQuestionsInAnyStyle(t *testing.T) {
	const want = "T Before. Question 1 What? a. 2 b. 1 Right choice b: 1 Because. Wrong choice a: 2 No. After."
	for name, changes := range map[string][]string{
		"as documented":        {},
		"Windows":              {"\n", "\r\n"},
		"asterisks":            {"- [", "* ["},
		"numbers":              {"- [", "1. [", "\n  ", "\n   "},
		"capital":              {"[x]", "[X]"},
		"tabs":                 {"] `", "]\t`", "\n  ", "\n\t"},
		"text below the box":   {"] `", "]\n  `"},
		"no code":              {"`", ""},
		"emphasis":             {"`", "*"},
		"no empty lines":       {"Before.\n\n", "Before.\n", "What?\n\n", "What?\n"},
		"text beside marker":   {"-->\n", "--> "},
		"line after marker":    {"-->\n", "-->\n\n"},
		"x is a link label":    {"After.", "After.\n\n[x]: https://example.org"},
		"remarks":              {"What?", "What?\n<!-- question: too short? -->\n\n<!-- question: add more here -->"},
		"heading as the text":  {"What?", "## What?"},
		"title with more text": {"# T", "\n\n#   T  ##"},
	} {
		text := strings.NewReplacer(changes...).Replace("# T\n\nBefore.\n\n" + question + "\nAfter.\n")
		p := lessonWith(t, text, "").Page()
		if got := printed(p.Whole()); got != want || len(p.QuestionErrors) > 0 {
			t.Errorf("%s: got %q, %v", name, got, p.QuestionErrors)
		}
		if got := printed(WithoutAnswers(p.Parts...)); got != "Before. Question 1 What? a. 2 b. 1 After." {
			t.Errorf("%s: without answers, got %q", name, got)
		}
	}
}

func TestMalformedQuestions(t *testing.T) {
	const marker = "<!-- question: r -->\nWhy?\n\n"
	for text, want := range map[string]string{
		marker + wrongChoice + "- [ ] 3\n\n  No.\n":                     "has no right choice",
		marker + rightChoice + wrongChoice + "- [x] 3\n\n  No.\n":       "more than one right choice (a, c)",
		marker + rightChoice + "- [ ] `3`\n":                            "no reason for choice b",
		marker + rightChoice + "- [ ] `3`\n  The same paragraph.\n":     "no reason for choice b",
		marker + rightChoice + "- `3`\n\n  No.\n":                       "no [ ] or [x] at the start of choice b",
		marker + rightChoice + "-\n":                                    "no [ ] or [x] at the start of choice b",
		marker + rightChoice + "- [ ] \n\n  No.\n":                      "no text in choice b",
		marker + rightChoice:                                            "needs 2 to 6 choices, but has 1",
		marker + rightChoice + strings.Repeat(wrongChoice, 6):           "needs 2 to 6 choices, but has 7",
		marker + "## Heading\n\n" + rightChoice + wrongChoice:           "has no choices",
		marker + rightChoice + "- [ ] `1`\n\n  No.\n":                   "repeats an earlier choice as choice b",
		"<!-- question: why? -->\nWhy?\n\n" + rightChoice + wrongChoice: "needs an ID",
		"<!-- question -->\nWhy?\n\n" + rightChoice + wrongChoice:       "needs an ID",
		"<!-- question: r -->\n" + rightChoice + wrongChoice:            "has no text",
		"<!-- question: r -->\nWhy?\n":                                  "has no choices",
		"<!-- question: r s -->\nWhy?\n\n" + rightChoice + wrongChoice:  "needs an ID",
		question: "has the same ID",

		marker + "- [x] a | b\n  --|--\n  1 | 2\n- [ ] none\n\n  No.\n": "beside the check box of choice a",

		marker + "- [x] a | b\n  --|--\n\n  Yes.\n- [ ] c | d\n  --|--\n\n  No.\n": "beside the check box of choice a",

		marker + "- a | b\n  --|--\n" + rightChoice: "no [ ] or [x] at the start of choice a",

		marker + rightChoice + "- [ ] | a | b |\n  |--|--|\n\n  No.\n": "beside the check box of choice b",

		marker + rightChoice + "- [ ] ```go\n  f()\n  ```\n\n  No.\n": "beside the check box of choice b",

		marker + rightChoice + "- [ ] This\n  ```go\n  f()\n  ```\n": "no reason for choice b",

		marker + "- [x]\n  ```\n  f()\n  ```\n  Yes.\n- [ ]\n  ```\n  f()\n  ```\n  No.\n": "repeats an earlier choice",
	} {
		p := lessonWith(t, "# T\n\n"+question+"\nText.\n\n"+text, "").Page()
		got := fmt.Sprint(p.QuestionErrors)
		if len(p.Questions) != 1 || len(p.QuestionErrors) != 1 || !strings.Contains(got, "1-l.md:15: ") || !strings.Contains(got, want) {
			t.Errorf("%q: got %d questions and %s, want %q", text, len(p.Questions), got, want)
		}
		if shown := printed(WithoutAnswers(p.Parts...)); strings.Count(shown, "[x]") != strings.Count(text, "[x]") {
			t.Errorf("%q is not shown as it is written: %s", text, shown)
		}
	}
}

// Learners would see the [x] of such a question, so it is an error even in a lesson that has no other question.
func TestMistakeInTheFirstChoice(t *testing.T) {
	for _, first := range []string{"- [] 3", "- 3", "- ( ) 3", "- [  ] 3", "- [] 3\n- [ ] 4\n- [ ] 5"} {
		p := lessonWith(t, "# T\n\n<!-- question: r -->\nWhy?\n\n"+first+"\n\n  No.\n"+rightChoice, "").Page()
		if got := fmt.Sprint(p.QuestionErrors); !strings.Contains(got, "no [ ] or [x] at the start of choice a") {
			t.Errorf("%q: got the errors %s", first, got)
		}
	}
	text := "# T\n\n<!-- question: r -->\nGiven:\n\n- milk\n- [x] eggs\n\nWhy?\n\n" + rightChoice + wrongChoice
	if p := lessonWith(t, text, "").Page(); len(p.Questions) != 1 || len(p.QuestionErrors) > 0 {
		t.Errorf("with a list in the text, got %d questions and the errors %v", len(p.Questions), p.QuestionErrors)
	}
}

func TestTextThatIsNoQuestion(t *testing.T) {
	for _, text := range []string{
		"What?\n\n" + rightChoice + wrongChoice,
		"<!-- question: keep this list? -->\nText.\n- [x] a\n- [ ] b",
		"<!-- question: TODO -->\nText.",
		"<!-- question: TODO -->\nText.\n\n- Install Go.\n- [ ] Read the notes.",
		"<!-- question: TODO -->\nText.\n\n- Install Go.\n- [ ] Read:\n  - the notes",
		"<!-- question: ask about retries -->\nText.",
		"````markdown\n" + question + "````",
	} {
		if p := lessonWith(t, "# T\n\n"+text, "").Page(); len(p.Questions)+len(p.QuestionErrors) > 0 {
			t.Errorf("%q has %d questions and the errors %v", text, len(p.Questions), p.QuestionErrors)
		}
	}
}

func TestDigestFollowsTheMeaning(t *testing.T) {
	digest := func(changes ...string) string {
		return lessonWith(t, "# T\n\n"+strings.NewReplacer(changes...).Replace(question), "").Page().Questions[0].Digest
	}
	if digest() != digest("What?", "What?\n\n", "\n", "\r\n") {
		t.Error("white space changes the digest")
	}
	for _, change := range [][]string{{"What", "Why"}, {"`2`", "`3`"}, {"No.", "Never."}, {"[x]", "[ ]", "[ ]", "[x]"}} {
		if digest() == digest(change...) {
			t.Errorf("%q keeps the digest", change)
		}
	}
}

func TestBlocksInChoices(t *testing.T) {
	const code, table = "  ```go\n  f()\n  ```\n", "  | h |\n  |---|\n  | c |\n"
	for item, want := range map[string][2]string{
		" This\n" + code + "\n  No.\n":      {"This f()", "No."},
		" This\n" + table + "\n  No.\n":     {"This h c", "No."},
		" This:\n\n" + code + "\n  No.\n":   {"This: f()", "No."},
		" This:\n\n      f()\n\n  No.\n":    {"This: f()", "No."},
		" This:\n\n" + table + "\n" + code:  {"This: h c", "f()"},
		"\n" + code + table + "\n  No.\n":   {"f() h c", "No."},
		"\n" + table + "\n  No.\n":          {"h c", "No."},
		"\n\n" + code + "\n  No.\n":         {"f()", "No."},
		" This\n\n" + code:                  {"This", "f()"},
		" This\n\n      f()\n":              {"This", "f()"},
		" This\n  \n" + table + "\n  No.\n": {"This", "h c No."},
		" This:\n\n  No:\n" + code:          {"This:", "No: f()"},
		" This\n  - No.\n":                  {"This", "No."},
	} {
		p := lessonWith(t, "# T\n\n"+question+"- [ ]"+item, "").Page()
		if len(p.Questions) != 1 {
			t.Errorf("%q: %v", item, p.QuestionErrors)
			continue
		}
		c := p.Questions[0].Choices[2]
		if got := [2]string{printed([]Fragment{c.Text}), printed([]Fragment{c.Reason})}; got != want {
			t.Errorf("%q: got the choice and the reason %q, want %q", item, got, want)
		}
	}
}

func TestQuestionThatNeedsEarlierCode(t *testing.T) {
	const (
		marker = "<!-- question: q -->\n"
		base   = "<!-- sample: base -->\n```go\nx := 7\n```\n\n"
		own    = "<!-- sample: own -->\n```go\nx * 2\n```\n\n"
	)
	for _, c := range []struct{ text, setup, want string }{
		{base + marker + "What?\n\n" + own, "SAMPLE base", `includes the sample "base"`},
		{base + marker + "What?\n\n" + own, "x := 7", ""},
		{marker + "What?\n\n" + base + own, "SAMPLE base", ""},
		{base + marker + "After the code\n*above*, what?\n\n" + own, "", `refers to "the code above"`},
		{base + own + marker + "The previous sample prints what?\n\n", "", `refers to "The previous sample"`},
		{base + marker + own + "What does the code above print?\n\n", "", ""},
		{base + own + marker + "Is the price above 5?\n\n", "", ""},
	} {
		p := lessonWith(t, "# T\n\n"+c.text+rightChoice+wrongChoice, "-- own/setup --\n"+c.setup).Page()
		err := p.Questions[0].CheckContext()
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%q with the setup %q: got %v, want %q", c.text, c.setup, err, c.want)
		}
	}
}

func TestCheckKey(t *testing.T) {
	for _, c := range []struct{ right, wrong, output, want string }{
		{"`1`", "`2`", "1", ""},
		{"`1`", "an error", "1", ""},
		{"`{\"a\":1 \"b\":2}`", "`{}`", `{"a": 1, "b": 2}`, ""},
		{"`[1 2]`", "`[12]`", "[1 2]", ""},
		{"`\"a b\"`", "`\"a  b\"`", `"a b"`, ""},
		{"an error", "`nil`", "failed: no such key", ""},
		{"`HashBy(\"a\")`", "`Random`", "1", ""},
		{"Add `1`.", "Remove it.", "2", ""},
		{"`cafe\u0301s`", "`cafe\u0301 s`", "cafe\u0301s", ""},
		{"`Cafe\u0301(1)`", "`Random`", "1", ""},
		{"`2`", "`1`", "1", "which is choice a, but choice b is marked"},
		{"`1`", "1", "1", "which is choice a"},
		{"It depends.", "`1`", "1", "which is choice a"},
		{"`nil`", "an error", "failed: no such key", "which is choice a"},
		{"`3`.", "`2`.", "2", "which is choice a"},
		{"`sent 2`.", "`3`", "", "gives no output, but"},
		{"An error.", "`3`", "1", "the marked choice is An error"},
		{"`2`", "`3`", "1", "gives 1, but the marked choice is 2"},
		{"2", "3", "1", "the marked choice is 2"},
		{"`\"1\"`", "`3`", "1", "the marked choice is"},
		{"`sent 2`", "`sent 3`", "sent 1", "the marked choice is"},
		{"an error", "`3`", "1", "the marked choice is an error"},
	} {
		text := strings.NewReplacer("`1`", c.right, "`2`", c.wrong).Replace(question)
		err := lessonWith(t, "# T\n\n"+text, "").Page().Questions[0].CheckKey(c.output, strings.HasPrefix(c.output, "failed"))
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%v: got %v", c, err)
		}
	}
}

// TestLongLessonsCostInProportion counts allocated bytes, which copying a text for each marker would multiply.
func TestLongLessonsCostInProportion(t *testing.T) {
	allocated := func(sections int) float64 {
		var text strings.Builder
		for i := range sections {
			fmt.Fprintf(&text, "\n## H\n\n<!-- sample: s%d -->\n```go\nf()\n```\n\n**Try** `f`.\n\nText.\n\n%s", i,
				strings.Replace(question, ": q", fmt.Sprint(": q", i), 1))
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		p := lessonWith(t, "# T\n"+text.String(), "").Page()
		runtime.ReadMemStats(&after)
		if len(p.Questions) != sections || len(p.Samples) != sections {
			t.Fatalf("%d sections have %d questions and %d samples", sections, len(p.Questions), len(p.Samples))
		}
		return float64(after.TotalAlloc - before.TotalAlloc)
	}
	if growth := allocated(1000) / allocated(100); growth > 15 {
		t.Errorf("a lesson ten times as long allocates %.0f times as much", growth)
	}
}
