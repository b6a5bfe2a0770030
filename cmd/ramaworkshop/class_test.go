package main

import (
	"encoding/csv"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
	"github.com/ramaworkshop/ramaworkshop/workshop/class"
)

func TestClassOutputKeepsNamesAsText(t *testing.T) {
	long := strings.Repeat("名", 90)
	names := [][2]string{
		{"Zoë", "Zoë"}, {"Maria 2", "Maria 2"}, {"May", "May"}, {`A, "B"`, `A, "B"`}, {long, long},
		{"=1+1", "'=1+1"}, {"+1", "'+1"}, {"-1", "'-1"}, {"@SUM(A1)", "'@SUM(A1)"}, {"＝1", "'＝1"}, {"a;=1", "a;'=1"},
		{"007", "'007"}, {"1-2", "'1-2"}, {"May 5", "'May 5"}, {"true", "'true"},
		{"\t=1", `'\t=1`}, {"a\x1b[2J\r\n\u202eb", `a\x1b[2J\r\n\u202eb`},
	}
	now := time.Now()
	summary := &class.Summary{}
	for _, n := range names {
		finding := workshop.Finding{Check: n[0], Text: n[0] + ".", Description: n[0]}
		summary.Learners = append(summary.Learners, &class.Learner{Name: n[0], Stuck: true, Current: &workshop.Position{
			Exercise: n[0], Since: &now, Finding: &finding,
		}})
		summary.Findings = append([]class.CommonFinding{{Exercise: n[0], Finding: finding}}, summary.Findings...)
	}
	var table, sheet strings.Builder
	printClass(&table, summary, lessons.All(), now)
	for line := range strings.SplitSeq(table.String(), "\n") {
		if ansi.StringWidth(line) > 80 || strings.ContainsFunc(line, value.IsControl) {
			t.Errorf("too wide, or has a control character: %q", line)
		}
	}
	printClassCSV(&sheet, summary)
	text, marked := strings.CutPrefix(sheet.String(), "\ufeff")
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil || !marked || len(rows) != 1+len(names) {
		t.Fatalf("%v in %q", err, sheet.String())
	}
	for i, n := range names {
		if got := rows[i+1][0]; got != n[1] {
			t.Errorf("%q is written as %q, want %q", n[0], got, n[1])
		}
	}
}

func TestPlainWatchPrintsOnlyChanges(t *testing.T) {
	var out strings.Builder
	show := classPrinter(&out, lessons.All(), tui.ClassOptions{HideNames: true})
	for _, passed := range []int{1, 1, 2} {
		if err := show(&class.Summary{Learners: []*class.Learner{{Name: "Ada", Passed: passed}}}); err != nil {
			t.Fatal(err)
		}
	}
	if strings.Count(out.String(), class.Hidden) != 2 {
		t.Errorf("want two tables without names, got\n%s", &out)
	}
}
