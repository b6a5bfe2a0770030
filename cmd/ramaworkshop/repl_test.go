//go:build unix

package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestPromptKeys checks that Ctrl+C interrupts the running code without exiting the REPL. Ctrl+D and SIGTERM must exit
// the REPL.
func TestPromptKeys(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	w := openWindow(t, "ramaworkshop", "repl").awaitText("Ctrl+D to exit")
	w.press("x := 20 + 1\rx * 2\r").awaitText("42")
	w.press("fmt.Print(\"run\", \"ning\"); for {}\r").awaitText("running").press("\x03").awaitText("Stopped.")
	w.press("x * 3\r").awaitText("63")
	// Test Ctrl+C during a channel receive, which cannot be interrupted. The sleep gives the receive time to start
	// before the key is pressed.
	w.press("go func() { time.Sleep(time.Second / 2); fmt.Print(\"wait\", \"ing\") }(); <-make(chan int)\r").
		awaitText("waiting")
	w.press("\x03").awaitText("did not respond to the interrupt").awaitText("Variables lost: x.")
	w.press("x\r").awaitText("x is not declared")
	w.press("ops.IsE\t").awaitText("IsEven reports whether a Long is even.").press("\x03\x04").awaitExit(0)

	w = openWindow(t, "ramaworkshop", "repl").awaitText("Ctrl+D to exit").press("6 * 7\r").awaitText("42")
	if err := w.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	w.awaitExit(128 + int(syscall.SIGTERM))

	w = openWindow(t, "ramaworkshop", "repl", "--plain").awaitText("> ").press("6 * 7\n").awaitText("42")
	w.press("fmt.Print(\"be\", \"gun\"); for {}\n").awaitText("begun").press("\x03").awaitText("Stopped.").
		press("(3 +\n").awaitText(". ").press("4)\n").awaitText("7")
	w.press("Run(ops.Plus(1, 2).Out(\"*v\"))\n").awaitText("> ").press("step\n").awaitText("recorded 2 entries").
		press("step 2\n")
	w.awaitText("*v").press("quit\n").awaitText("> ").press("6 * 7\n").awaitText("42")
	w.press("\x04").awaitExit(0)
}

// TestPromptAndItsFile checks that the REPL reloads its source file when the file is saved. It also checks that the
// user can step through the last call.
func TestPromptAndItsFile(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "own.go")
	write := func(text string) {
		if err := os.WriteFile(file, []byte("package main\n\n"+text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("func By() int { return 2 }")
	w := openWindow(t, "ramaworkshop", "repl", file).awaitText("Ctrl+D to exit").press("By() * 100\r").awaitText("200")
	write("func By() int { return 3 }")
	w.press("By() * 100\r").awaitText("Reloaded from own.go: By.").awaitText("300")
	write("func By() int { return no }")
	w.press("By() * 1000\r").awaitText("own.go was saved with an error").awaitText("3000")

	w.press("step\r").awaitText("Nothing to step through yet")
	w.press("Run(ops.Plus(1, 2).Out(\"*v\"), ops.Println(\"OUT\", \"*v\"))\r").awaitText("OUT 3")
	w.press("step\r").awaitText("start of the run · 3 entries")
	w.press("q").awaitText("> step").press("2 * 21\r").awaitText("42").press("exit\r").awaitExit(0)
}
