package program_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const (
	riderOfBody  = `err = c.PState("Bikes", "$$bikes").SelectInto(ctx, &rider, Key(bike, "rider"), NilToVal(""))`
	returnAppend = `_, err := c.Depot("Bikes", "*commands").Append(ctx, ReturnBike{ride, bike, at})`
)

// checkFinding checks the code and the text of a verdict, and that it marks a line that contains wantLine.
func checkFinding(t *testing.T, v *exercises.Verdict, answer, wantCode, wantText, wantLine string) {
	t.Helper()
	c := failedCheck(v)
	if c.Code != wantCode || !strings.Contains(c.Finding, wantText) {
		t.Errorf("got %s: %q, want %s: %q", c.Code, c.Finding, wantCode, wantText)
	}
	_, line, _ := dataflow.Pos(c.At).Split()
	if line == 0 || !strings.Contains(strings.Split(answer, "\n")[line-1], wantLine) {
		t.Errorf("the verdict marks %q, want a line with %s", c.At, wantLine)
	}
}

func TestBriefMarksTheCause(t *testing.T) {
	t.Parallel()
	e, g := exercise(t, "bike-hire"), grader(t)
	for _, c := range []struct{ answer, text, line string }{
		{"client-decides", "Between two requests of call 1, another web server made call 2.", ".Append("},
		{"client-writes-twice", "The web server died between two requests of call 4", ".Append("},
		{"return-ignores-error", "but Return returned no error", "ReturnBike{ride"},
		{"read-ignores-error", "returned no error", ".Select"},
		{"return-does-not-wait", "did not wait for a full ack", "ReturnBike{ride"},
		{"state-in-sync-map", "they ran on several", "sync.Map"},
		{"client-reads-each-ride", "requests", ".Select"},
		{"client-scans", "rows", ".Select"},
	} {
		t.Run(c.answer, func(t *testing.T) {
			i := slices.IndexFunc(e.Wrong(), func(a exercises.Wrong) bool { return strings.HasSuffix(a.Name, c.answer) })
			wrong := e.Wrong()[i]
			v, err := g.Grade(t.Context(), e, wrong.Text, patient)
			if err != nil {
				t.Fatal(err)
			}
			checkFinding(t, v, string(wrong.Text), wrong.Finding, c.text, c.line)
		})
	}
}

func TestBriefNamesABadFunction(t *testing.T) {
	t.Parallel()
	e, g := exercise(t, "bike-hire"), grader(t)
	for _, c := range []struct{ name, old, new, code, text, line string }{
		{"a panic", riderOfBody, `panic("no")`, "panic", "RiderOf ended in a panic: no", "panic("},
		{"a loop", riderOfBody, "for rider == \"\" {\n}", "deadline", "in RiderOf, ", "for "},
		{"a wait", riderOfBody, "<-make(chan int)", "deadline", "in RiderOf, ", "<-make"},
		{"polling", riderOfBody, "for rider != \"x\" {\n" + riderOfBody + "\n}", "endless", "RiderOf has not", "Select"},
		{"a goroutine", riderOfBody, "go func() {}()", "goroutine", "RiderOf starts a goroutine", "go func"},
		{"a signature", "day int64)", "day int)", "signature", "SecondsOn has another signature", "func SecondsOn"},
		{
			"an error", riderOfBody, "err = context.Canceled",
			"call-fails", `RiderOf("gold") failed: context canceled`, "func RiderOf",
		},
		{
			"a refused append without an ack", returnAppend,
			`_, err := c.Depot("Bikes", "*missing").Append(ctx, ReturnBike{ride, bike, at}, NoAck)`,
			"call-fails", "An append of Return(", "*missing",
		},
		{
			"a wrong select beside a log", riderOfBody,
			`c.Depot("Bikes", "*commands").Append(ctx, ReturnBike{"none", "none", 0}, NoAck)` + "\n" +
				strings.Replace(riderOfBody, `"rider"`, `"ride"`, 1) + "\nrider += `?`",
			"wrong-result", "RiderOf computed it", "func RiderOf",
		},
		{
			"a changed result", "return seconds, err", "return seconds / 60, err",
			"wrong-result", "SecondsOn computed it after its last request", "func SecondsOn",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			options := patient
			if c.code == "deadline" {
				suite.OnlyMedium(t)
				options.Timeout = 2 * time.Second
			}
			answer := variant{exercise: e.ID, replace: []string{c.old, c.new}}.text(t)
			v, err := g.Grade(t.Context(), e, []byte(answer), options)
			if err != nil {
				t.Fatal(err)
			}
			checkFinding(t, v, answer, c.code, c.text, c.line)
			if text := failedCheck(v).Finding; strings.Contains(text, "to return") {
				t.Errorf("the verdict names a call that the answer does not make: %s", text)
			}
		})
	}
}

// outboxWith returns the design "outbox" with another period, and with more declarations in its module.
func outboxWith(t *testing.T, period, more string) []byte {
	right := exercise(t, "bike-hire").Right()
	i := slices.IndexFunc(right, func(a exercises.Answer) bool { return strings.HasSuffix(a.Name, "outbox") })
	before, after, found := strings.Cut(string(right[i].Text), "20*time.Second)")
	if !found {
		t.Fatal("the outbox has no tick")
	}
	return []byte(before + period + ")\n" + more + after)
}

func TestBriefChargesNoIdleTicks(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e, g := exercise(t, "bike-hire"), grader(t)
	for _, c := range []struct{ outbox, other, topology string }{
		{"time.Minute", "6 * time.Minute", `Stream("other").Source("*other", "_", AllPartition())`},
		{"7001 * time.Millisecond", "7 * 24 * time.Hour", `Stream("other").Source("*other", "_", AllPartition())`},
		{"20 * time.Second", "25 * time.Minute", `Stream("other").Source("*other", "_", AllPartition())`},
		{"7 * time.Second", "24 * time.Hour", `Microbatch("other").Source("*other", "%t", Invoke("%t").Out("*t"))`},
	} {
		answer := outboxWith(t, c.outbox, `setup.DeclareTickDepot("*other", `+c.other+")\ntopologies."+c.topology)
		v, err := g.Grade(t.Context(), e, answer, patient)
		if err != nil || v.Status != grade.Passed {
			t.Errorf("ticks every %s and %s: got %+v, %v", c.outbox, c.other, failedCheck(v), err)
		}
	}
}

func TestBriefAllowsItsLag(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	e, g := exercise(t, "bike-hire"), grader(t)
	for period, want := range map[string]grade.Status{"50 * time.Second": grade.Passed, "70 * time.Second": grade.NotYet} {
		v, err := g.Grade(t.Context(), e, outboxWith(t, period, ""), patient)
		if err != nil || v.Status != want {
			t.Errorf("a tick every %s: got %+v, %v", period, failedCheck(v), err)
		}
	}
}
