//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestTypedAhead sends a whole dialog at once. The result depends on every line, and on their order.
func TestTypedAhead(t *testing.T) {
	t.Parallel()
	lines, want := []string{"n := 0"}, 0
	for i := range 30 {
		lines, want = append(lines, fmt.Sprintf("n = (n*31 + %d) %% 99991", i)), (want*31+i)%99991
	}
	lines = append(lines, "func twice(n int) int {", "\treturn 2 * n", "}", `Run(ops.Plus(1, 2).Out("*v"))`, "step",
		`qfmt.Println("got", twice(n))`, "")
	w := openWindow(t, "ramaworkshop", "repl").press(strings.Join(lines, "\r")).awaitText(fmt.Sprint("got ", 2*want))

	w.press("fmt.Print(\"run\", \"ning\"); for {}\r").awaitText("running").press("n = 0\r").awaitText("n = 0↵")
	w.press("\x03").awaitText("discarded the keys").press("-n\r").awaitText(fmt.Sprint(-want))
	w.press("\x04").awaitExit(0)
}

// TestOutputBetweenInputs prints more lines than are buffered, from a goroutine that outlives its input.
func TestOutputBetweenInputs(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const input = `go func() { for i := 0; i <= 300; i++ { time.Sleep(time.Millisecond); fmt.Println("tick", i) } }()` + "\r"
	file := filepath.Join(t.TempDir(), "main.go")
	const source = "package main\n\nimport (\"context\"; \"fmt\")\n\nfunc Main(context.Context) error { fmt.Println(1); return nil }\n"
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	openWindow(t, "ramaworkshop", "repl").press(input + "6*").awaitText("tick 300").press("70\r").awaitText("420")
	openWindow(t, "ramaworkshop", "repl", "--plain").press(input).awaitText("tick 300")
	openWindow(t, "ramaworkshop", "step", "--plain", file).press("prompt\r" + input).awaitText("tick 300")
	openWindow(t, "ramaworkshop", "step", file).awaitText("stepper").press("8" + input).awaitText("tick 300")
}

func TestLongLinesInAPipe(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	length := func(n int) string { return `len("` + strings.Repeat("x", n) + `")` }
	tooLong := length(syntax.MaxText)
	for _, front := range []struct{ arg, opening string }{{"repl", ""}, {"--plain", "open mend-the-counts\rprompt\r"}} {
		for _, c := range []struct {
			input, want string
			fails       bool
		}{
			{length(70000), "70000", false},
			{"-(\r" + tooLong + ")", "more than 32 MB", true},
			{"if 0 < " + tooLong + " {\rprintln(111 * 7)\r}", "No part of that input", true},
		} {
			cmd := exec.Command("ramaworkshop", "--dir", filepath.Join(t.TempDir(), "w"), front.arg)
			cmd.Stdin = strings.NewReader(front.opening + c.input + "\r7000+77")
			b, err := cmd.CombinedOutput()
			_, rest, found := strings.Cut(string(b), c.want)
			if !found || !strings.Contains(rest, "7077") || strings.Contains(string(b), "777\n") || (err != nil) != c.fails {
				t.Errorf("%s, %.20q: %v\n%.2000s", front.arg, c.input, err, b)
			}
		}
	}
}

func TestInputAfterItsProcessHasDied(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	w := openWindow(t, "ramaworkshop", "repl").press("6 * 7\r").awaitText("42")
	suite.Eventually(t, "the REPL has no child", func() bool {
		return exec.Command("pkill", "-KILL", "-P", fmt.Sprint(w.cmd.Process.Pid)).Run() != nil
	})
	w.press("7000+77\r").awaitText("which has not run").press("\x1b[A\r").awaitText("7077")
}
