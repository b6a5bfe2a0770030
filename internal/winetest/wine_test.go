//go:build medium && linux

package winetest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

func TestGradingOnSaveDuringBursts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := onConsole(t, command(t, dir, "watch", "--plain", "--dir", "ws")).sees("Watching")
	exercises, err := filepath.Glob(filepath.Join(dir, "ws/[0-9]*/*/main.go"))
	must(t, err)
	file := filepath.Join(dir, "ws/01-overview/first-module/main.go")
	for round := range 3 {
		name := fmt.Sprint("missing", round)
		must(t, os.WriteFile(file, []byte("package main\n\nvar _ = "+name+"\n"), 0o600))
		// Files keep changing until the verdict appears, so that a burst coincides with the reading of the folder.
		for !strings.Contains(c.text(), name) && len(c.exited) == 0 {
			for _, main := range exercises {
				must(t, os.WriteFile(main+".orig", []byte(name), 0o600))
			}
			time.Sleep(30 * time.Millisecond)
		}
		if len(c.exited) > 0 {
			t.Fatalf("save %d was not graded: %s", round, c.text())
		}
	}
	c.press("\x03").exits(0)
}

func TestPlainModeOnAConsole(t *testing.T) {
	t.Parallel()
	c := onConsole(t, command(t, t.TempDir(), "--plain", "--dir", "ws")).sees(`Type "next"`)
	// The console echoes and edits the line. Wine may draw it in the row where the read began, above the prompt.
	c.press("helq").sees("helq").press("\x7fp\r").sees("quit: exit ramaworkshop.")
	c.press("open first-module\rprompt\r7000+77\r8000+88\r").sees("7077").sees("8088")
	c.press("exit\rquit\r").exits(0)
}

func TestCtrlCEndsPlainMode(t *testing.T) {
	t.Parallel()
	onConsole(t, command(t, t.TempDir(), "--plain", "--dir", "ws")).sees(`Type "next"`).press("\x03").exits(130)
}

func TestRedirectedInput(t *testing.T) {
	t.Parallel()
	// The last line has no line end, and the input has no command to exit.
	inputs := "7000+77\r\nlen(\"" + strings.Repeat("x", 70001) + "\")\n8000+88"
	want := regexp.MustCompile(`(?s)7077.*70001.*8088`)
	for mode, text := range map[string]string{"--plain": "open first-module\r\nprompt\r\n" + inputs, "repl": inputs} {
		for _, source := range []string{"pipe", "file"} {
			t.Run(mode+"/"+source, func(t *testing.T) {
				t.Parallel()
				dir := t.TempDir()
				cmd := command(t, dir, mode, "--dir", "ws")
				cmd.Stdin = strings.NewReader(text)
				if source == "file" {
					name := filepath.Join(dir, "inputs")
					must(t, os.WriteFile(name, []byte(text), 0o600))
					file, err := os.Open(name)
					must(t, err)
					defer file.Close()
					cmd.Stdin = file
				}
				if out, err := cmd.CombinedOutput(); err != nil || !want.Match(out) {
					t.Errorf("error %v, and the output should match %s:\n%.5000s", err, want, out)
				}
			})
		}
	}
}

// Input comes from the pipe, although the process also has a console to read from.
func TestPipeOnAConsole(t *testing.T) {
	t.Parallel()
	cmd := command(t, t.TempDir())
	exe := "Z:" + strings.ReplaceAll(cmd.Args[1], "/", `\`)
	cmd.Args = []string{cmd.Args[0], "cmd", "/c", "echo help| " + exe + " --plain --dir ws"}
	onConsole(t, cmd).sees("quit: exit ramaworkshop.").exits(0)
}
