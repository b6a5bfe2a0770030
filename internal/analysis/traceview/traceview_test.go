package traceview_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/traceview"
)

func TestRowsKeepEveryResult(t *testing.T) {
	files := map[string][]byte{"main.go": []byte("\tf(\"\x1b[2J\", " + strings.Repeat("x", 200) + "),\r\n")}
	for _, text := range []string{"", "true", strings.Repeat("found nothing ", 12), strings.Repeat("数", 100)} {
		for width := range 100 {
			trace := traceview.Trace{
				{Text: text}, {At: "main.go:1:2", Text: text, Depth: 1, Marked: true}, {At: "b.go:999:9", Text: text, Depth: 2},
			}.WithCode(files)
			rows := trace.Rows(width)
			all, want := strings.Join(strings.Fields(strings.Join(rows, "")), ""), strings.ReplaceAll(text, " ", "")
			if text != "" && strings.Count(all, want) != 3 || strings.Contains(all, "\x1b") || !strings.Contains(all, "b.go:") {
				t.Fatalf("at %d columns: %q", width, rows)
			}
			for _, row := range rows {
				if width >= 40 && utf8.RuneCountInString(row)+strings.Count(row, "数") > width {
					t.Fatalf("wider than %d: %q", width, row)
				}
			}
		}
	}
}

// deciding returns a trace of a statement in a file with Windows line ends.
func deciding(statement, at string, d traceview.DeadEnd) traceview.Trace {
	text := "\ufeffpackage main\nfunc f() {\n\t" + strings.ReplaceAll(statement, "\n", "\n\t") + "\n\tnext()\n}\n"
	files := map[string][]byte{"main.go": []byte(strings.ReplaceAll(text, "\n", "\r\n"))}
	step := traceview.Step{At: "main.go:" + at, Text: "stopped: " + d.Text, Depth: 1, Deciding: true, DeadEnd: d}
	return traceview.Trace{step}.WithCode(files)
}

func TestSourceIsTheStatementWithoutItsBody(t *testing.T) {
	for _, c := range [][3]string{
		{"3:2", "Select(\")\", // (\n\tAll).Out(\"*a\")", "Select(\")\", // (\n    All).Out(\"*a\")"},
		{"3", "Select(a,\n\tAll)", "Select(a,\n    All)"},
		{"3:2", "rama.If(And(a,\n\tb),\n\tEmit(1)).Else(Emit(2))", "rama.If(And(a,\n    b), …)"},
		{"3:8", "If(a, Emit(1), Emit(2))", "Emit(1)"},
		{"3", "If(a, Emit(1), Emit(2))", "If(a, Emit(1), Emit(2))"},
		{"3:2", "Loop(L{1},\n\tEmit(1)).Out(a)", "Loop(L{1}, …)"},
		{"3:2", "Batch(\n\tEmit(1))", "Batch(…)"},
		{"3:2", "if a &&\n\tb {\n\tg()\n}", "if a &&\n    b"},
		{"3:2", "for range 3 {\n\tg()\n}", "for range 3"},
		{"3:2", "return g(1,\n\t2)", "return g(1,\n    2)"},
	} {
		if got := deciding(c[1], c[0], traceview.DeadEnd{})[0].Source; got != c[2] {
			t.Errorf("%q at %s: got %q, want %q", c[1], c[0], got, c[2])
		}
	}
}

func TestDeadEndIsUnderlinedOnlyInALiteralPath(t *testing.T) {
	d := traceview.DeadEnd{Navigator: `Must("k")`, Index: 1, Length: 3, Received: 4, First: "{}", Text: "a long story"}
	for statement, want := range map[string]string{
		`LocalSelect("$$p", Key("é", "*b"), Must("*k"), Must("*l")).Out("*v")`: `Must("*k")`,
		"LocalTransform(p, Must(a),\n\trama.Must(b,\n\t\tc), None)":            `rama.Must(b,c)`,
		`return Path(All, Must("k"), None)`:                                    `Must("k")`,
		`return Path(Must("k"), Must("l"))`:                                    "",
		`return reversed(Path(All, Must("k"), None))`:                          "",
		`LocalSelect("$$p", Path(All, Must("k"), None)...)`:                    "",
		`LocalSelect("$$p", path...)`:                                          "",
		`LocalSelect("$$p", All, helper("k"), All)`:                            "",
		`macro("$$p", All, Must("k"), None)`:                                   "",
	} {
		trace := deciding(statement, "3:2", d)
		for width := 20; width < 100; width += 3 {
			rows, got := trace.Rows(width), ""
			for i, row := range rows {
				for column, r := range []rune(row) {
					if r == '^' {
						got += strings.TrimSpace(string([]rune(rows[i-1])[column]))
					}
				}
			}
			all := strings.Join(strings.Fields(strings.Join(rows, " ")), " ")
			if got != want || strings.Contains(all, "ended at navigator 2 of 3") != (want == "") ||
				strings.Contains(strings.ReplaceAll(all, "│ ", ""), "the path ended here") != (want != "") ||
				!strings.Contains(all, `Must("k") found nothing in 4 values; the first is {}`) {
				t.Fatalf("underlined %q, want %q:\n%s", got, want, strings.Join(rows, "\n"))
			}
		}
		if said := traceview.Spoken(trace); len(said) != 2 || said[1] != "The path ended at navigator 2 of 3." {
			t.Errorf("got %q", said)
		}
	}
}

func TestDecidingStatementKeepsItsPlaceAndItsAttempt(t *testing.T) {
	trace := traceview.Trace{
		{Text: "attempt 1"}, {At: "main.go:1", Code: "a()", Text: "1", Depth: 1},
		{Text: "attempt 2"}, {At: "main.go:2", Code: "b(f)", Text: "2", Depth: 1, Deciding: true, Reason: "It wrote"},
		{At: "main.go:9", Code: "n++", Text: "3", Depth: 2}, {Text: "… 12 lines omitted", Depth: 3},
		{At: "main.go:3", Code: "c()", Text: "4", Depth: 1}, {Text: "a query"},
	}
	const want = `It wrote:
  2 │ b(f)
    ╰ 2
      context: attempt 2
  9     n++   3
          … 12 lines omitted
Fix it.

Trace:
    attempt 1
  1   a()   1
    attempt 2
  2   (shown before the trace)
  3   c()   4
    a query`
	before := slices.Clone(trace)
	if got := strings.Join(trace.Rows(60, "Fix it."), "\n"); got != want || !slices.Equal(trace, before) {
		t.Errorf("got\n%s", got)
	}
}

func TestFirstSentence(t *testing.T) {
	for _, want := range [][3]string{
		{`ops.Inc got "a. \" b. c".`, " ", "Fix it. Now."}, {`Did you mean "*a"?`, " ", "A name."},
		{"It is 1.5.", " ", "No."}, {"Use f(a. b), e.g. here ... or there.", "\n", "Faults"},
		{"It failed:\n  1. a\n  2. b", "\n", "Next"}, {`an open " quote. More`, "", ""}, {`a \`, "", ""},
	} {
		if first, rest := traceview.FirstSentence(want[0] + want[1] + want[2]); first != want[0] || rest != want[2] {
			t.Errorf("%q: got %q and %q", want, first, rest)
		}
	}
}
