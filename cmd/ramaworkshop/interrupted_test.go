//go:build unix

package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/creack/pty"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const sleeperSource = `package main

import (
	"fmt"
	"time"
)

func main() {
	fmt.Println("begun")
	time.Sleep(time.Hour)
}
`

// startInTerminal starts a command in a new pseudo-terminal and captures its output. The returned function waits for
// the command to exit.
func startInTerminal(t *testing.T, cmd *exec.Cmd) (tty *os.File, output *said, wait func()) {
	t.Helper()
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
	if err != nil {
		t.Fatal(err)
	}
	output = newSaid()
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, _ = io.Copy(output, tty) // returns an error when the program exits
	}()
	return tty, output, func() {
		_ = cmd.Wait() // the error only repeats the exit status
		<-copied
		tty.Close()
	}
}

// TestCtrlC checks that Ctrl+C makes a command exit with exactly one message. The command has several processes, which
// all receive the signal and may handle it in any order.
func TestCtrlC(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	file := filepath.Join(home, "main.go")
	if err := os.WriteFile(file, []byte(sleeperSource), 0o600); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", "run", file)
		cmd.Env = append(os.Environ(), "HOME="+home)
		tty, output, wait := startInTerminal(t, cmd)
		output.expect("begun")
		if _, err := tty.Write([]byte{'c' & 31}); err != nil {
			t.Fatal(err)
		}
		wait()
		if got, status := <-output.text, cmd.ProcessState.ExitCode(); status != 130 ||
			strings.TrimSpace(strings.ReplaceAll(got, "^C", "")) != "ramaworkshop: interrupted" {
			t.Errorf("status %d, %q", status, got)
		}
	}
}

// TestCtrlCSteps checks that ctrl+c during the step command stops the program and shows the journal recorded so far. If
// the journal is empty, the command must exit.
func TestCtrlCSteps(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	home := t.TempDir()
	file := filepath.Join(home, "main.go")
	for text, want := range map[string]int{
		sleeperSource: 0,
		strings.Replace(sleeperSource, `fmt.Println("begun")`, `_ = fmt.Sprint()`, 1): 130,
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", "step", file)
		cmd.Env = append(os.Environ(), "HOME="+home, "TERM=xterm-256color")
		tty, output, wait := startInTerminal(t, cmd)
		if want == 0 && !eventually(func() bool { return output.has("begun") }) {
			t.Fatalf("the program does not start: %q", <-output.text)
		}
		output.expect("Press Ctrl+C to stop it and step through the run so far")
		if _, err := tty.Write([]byte{'c' & 31}); err != nil {
			t.Fatal(err)
		}
		if want == 0 {
			output.expect("start of the run · 1 entry")
			if _, err := tty.WriteString("q"); err != nil {
				t.Fatal(err)
			}
		}
		wait()
		if got := cmd.ProcessState.ExitCode(); got != want {
			t.Errorf("status %d, want %d", got, want)
		}
	}
}

func TestTerminated(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "main.go")
	if err := os.WriteFile(file, []byte(sleeperSource), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "ramaworkshop", "run", file)
	output := newSaid()
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	output.expect("begun\n")
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	_ = cmd.Wait()
	const want = "ramaworkshop: stopped by signal \"terminated\"\n"
	if got, status := <-output.text, cmd.ProcessState.ExitCode(); status != 143 || got != want {
		t.Errorf("status %d, %q", status, got)
	}
}

// TestProgramRemoved checks that the watch command keeps working when its executable is removed, as happens during "go
// install".
func TestProgramRemoved(t *testing.T) {
	suite.OnlyMedium(t)
	if _, err := os.Stat("/proc/self/exe"); err != nil {
		t.Skip("only Linux can start a program that is gone")
	}
	installed, err := exec.LookPath("ramaworkshop")
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(installed)
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	program := filepath.Join(home, "ramaworkshop")
	if err := os.WriteFile(program, b, 0o700); err != nil {
		t.Fatal(err)
	}
	folder := filepath.Join(home, "w")
	cmd := exec.CommandContext(t.Context(), program, "--dir", folder, "watch", "mend-the-counts")
	cmd.Env = append(os.Environ(), "HOME="+home)
	output := newSaid()
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	output.expect("Press Ctrl+C to stop.")
	if err := os.Remove(program); err != nil {
		t.Fatal(err)
	}
	e := exercises.All().Find("mend-the-counts")
	found, err := filepath.Glob(filepath.Join(folder, "*", e.ID, "main.go"))
	if err != nil || len(found) != 1 {
		t.Fatal(found, err)
	}
	for _, text := range []string{"// first\n", "// second\n"} {
		if err := os.WriteFile(found[0], append([]byte(text), e.Solution...), 0o600); err != nil {
			t.Fatal(err)
		}
		output.expect("mend-the-counts: passed")
	}
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err, <-output.text)
	}
}
