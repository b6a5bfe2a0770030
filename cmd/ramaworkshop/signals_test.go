//go:build unix

package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/charmbracelet/x/term"
	"github.com/creack/pty"
	"github.com/hinshun/vt10x"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// window is a pseudo-terminal that runs the workshop.
type window struct {
	t            *testing.T
	home         string
	cmd          *exec.Cmd
	master       *os.File
	initialState *term.State

	mu      sync.Mutex
	screen  vt10x.Terminal
	changed chan struct{}
	closed  chan struct{}
}

// openWindow runs a command in a new emulated terminal. The command's home and temporary directories are inside the
// test's temporary directory.
func openWindow(t *testing.T, name string, args ...string) *window {
	t.Helper()
	w := &window{
		t: t, home: t.TempDir(), screen: vt10x.New(vt10x.WithSize(80, 24), vt10x.WithWriter(io.Discard)),
		changed: make(chan struct{}, 1), closed: make(chan struct{}),
	}
	write := func(name, text string) {
		if err := os.WriteFile(filepath.Join(w.home, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, dir := range []string{"bin", "tmp"} {
		if err := os.Mkdir(filepath.Join(w.home, dir), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	write("bin/editor", "#!/bin/sh\ntrap 'exit 130' INT\necho x >> ~/edits\n"+
		// Ctrl+c ends this editor with SIGINT.
		"echo Editor $(($(wc -l < ~/edits))) runs.\nwhile :; do sleep 0.1; done\n")
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(self, filepath.Join(w.home, "bin", "ramaworkshop")); err != nil {
		t.Fatal(err)
	}
	w.cmd = exec.Command(name, args...)
	w.cmd.Dir = w.home
	w.cmd.Env = append(os.Environ(), "HOME="+w.home, "TMPDIR="+filepath.Join(w.home, "tmp"), "TERM=xterm-256color",
		"VISUAL="+filepath.Join(w.home, "bin", "editor"), "PATH="+w.home+"/bin:"+os.Getenv("PATH"), "TMUX=", "PS1=$ ", "ENV=")
	if name == "ramaworkshop" {
		w.cmd.Path, w.cmd.Err = filepath.Join(w.home, "bin", name), nil
	}
	master, slave, err := pty.Open()
	if err != nil {
		t.Skip("needs access to a pseudo-terminal:", err)
	}
	if err := pty.Setsize(master, &pty.Winsize{Rows: 24, Cols: 80}); err != nil {
		t.Fatal(err)
	}
	if w.initialState, err = term.GetState(slave.Fd()); err != nil {
		t.Fatal(err)
	}
	w.master, w.cmd.Stdin, w.cmd.Stdout, w.cmd.Stderr = master, slave, slave, slave
	w.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := w.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = w.cmd.Process.Kill()
		if t.Failed() { // a process that is left would keep the terminal open, and block the reader
			_ = exec.Command("pkill", "-KILL", "-s", fmt.Sprint(w.cmd.Process.Pid)).Run()
		}
		slave.Close()
		master.Close()
		<-w.closed
	})
	go w.read()
	return w
}

// kittyKeyboard matches the sequences of the Kitty keyboard protocol. They must be removed from the output, because the
// test's terminal emulator misreads them as "restore cursor".
//
// unfinishedSequence matches an escape sequence that is cut off at the end of a read.
var kittyKeyboard, unfinishedSequence = regexp.MustCompile(`\x1b\[[?<=>][0-9;]*u`), regexp.MustCompile(`\x1b(\[[?<=>]?[0-9;]*)?$`)

func (w *window) read() {
	defer close(w.closed)
	buf := make([]byte, 1<<16)
	var held []byte
	for {
		n, err := w.master.Read(buf)
		if err != nil {
			return
		}
		text := kittyKeyboard.ReplaceAll(append(held, buf[:n]...), nil)
		held = bytes.Clone(unfinishedSequence.Find(text))
		w.mu.Lock()
		_, _ = w.screen.Write(text[:len(text)-len(held)])
		w.mu.Unlock()
		select {
		case w.changed <- struct{}{}:
		default:
		}
	}
}

// awaitText waits until the given text is on the screen. It fails the test after a minute without new output.
func (w *window) awaitText(text string) *window {
	w.t.Helper()
	for {
		w.mu.Lock()
		screen := w.screen.String()
		w.mu.Unlock()
		if strings.Contains(screen, text) {
			return w
		}
		select {
		case <-w.changed:
		case <-time.After(time.Minute):
			w.t.Fatalf("%q does not come:\n%s", text, screen)
		}
	}
}

func (w *window) press(keys string) *window {
	w.t.Helper()
	if _, err := io.WriteString(w.master, keys); err != nil {
		w.t.Fatal(err)
	}
	return w
}

// skipTour leaves the tour that the first start opens.
func (w *window) skipTour() *window {
	w.t.Helper()
	return w.awaitText("esc skip the tour").press("\x1b").awaitText("exercises passed")
}

// awaitExit waits for the command to exit. It checks the exit status, and that the command has cleaned up.
func (w *window) awaitExit(status int) {
	w.t.Helper()
	_ = w.cmd.Wait()
	if got := w.cmd.ProcessState.ExitCode(); got != status {
		w.t.Errorf("the exit status is %d, want %d", got, status)
	}
	w.awaitRestored()
	if es, err := os.ReadDir(filepath.Join(w.home, "tmp")); err != nil || len(es) > 0 {
		w.t.Errorf("temporary files are left: %v, %v", es, err)
	}
	// Check that the program left no process in its session. Poll, because a signaled process may take a moment to
	// exit.
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		out, err := exec.Command("pgrep", "-s", fmt.Sprint(w.cmd.Process.Pid)).Output()
		if err != nil {
			return // no processes are left
		}
		if time.Now().After(deadline) {
			w.t.Fatalf("processes are left: %s", out)
		}
	}
}

// awaitRestored waits until the terminal's original modes are restored.
func (w *window) awaitRestored() {
	w.t.Helper()
	const taken = vt10x.ModeAltScreen | vt10x.ModeHide | vt10x.ModeMouseMask
	for deadline := time.Now().Add(time.Minute); ; {
		w.mu.Lock()
		mode := w.screen.Mode() & taken
		w.mu.Unlock()
		now, err := term.GetState(w.master.Fd())
		if err == nil { // macOS sets PENDIN when ICANON is restored, and clears it at the next read
			now.Lflag = now.Lflag&^syscall.PENDIN | w.initialState.Lflag&syscall.PENDIN
		}
		if err == nil && mode == 0 && reflect.DeepEqual(now, w.initialState) {
			return
		}
		if time.Now().After(deadline) {
			w.t.Fatalf("the terminal is not given back: modes %b, %v, %v", mode, now, err)
		}
		// Wait for more output. The test may not yet have read the escape sequence that restores the terminal's modes.
		select {
		case <-w.changed:
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// openExercise opens the exercise "mend-the-counts" in the UI.
func (w *window) openExercise() *window {
	const id = "mend-the-counts"
	w.awaitText("quit").press("/").awaitText("find:").press(id).awaitText("find: " + id).
		press("\r").awaitText("Showing matches for")
	return w.press("\r").awaitText("1 Exercise").awaitText("Recorded a run")
}

const endless = "package main\n\nimport \"context\"\n\nfunc Main(ctx context.Context) error {\n\tfor {\n\t}\n}\n"

// TestSignals sends signals to the workshop in each UI state. The workshop must exit and restore the terminal.
func TestSignals(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	states := map[string]func(t *testing.T) *window{
		"tour":     func(t *testing.T) *window { return openWindow(t, "ramaworkshop").awaitText("quit") },
		"chapters": func(t *testing.T) *window { return openWindow(t, "ramaworkshop").skipTour() },
		"help": func(t *testing.T) *window {
			return openWindow(t, "ramaworkshop").skipTour().press("?").awaitText("Keys")
		},
		"editor": func(t *testing.T) *window {
			return openWindow(t, "ramaworkshop").skipTour().openExercise().press("e").awaitText("Editor 1 runs.")
		},
		"Main": func(t *testing.T) *window {
			w := openWindow(t, "ramaworkshop").skipTour().openExercise()
			file := filepath.Join(w.home, "ramaworkshop", "03-streams", "mend-the-counts", "main.go")
			if err := os.WriteFile(file, []byte(endless), 0o644); err != nil {
				t.Fatal(err)
			}
			return w.press("x").awaitText("Main is running")
		},
		"run": func(t *testing.T) *window {
			file := filepath.Join(t.TempDir(), "endless.go")
			text := strings.Replace(endless, "\tfor {", "\tprintln(\"it runs\")\n\tfor {", 1)
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			return openWindow(t, "ramaworkshop", "run", file).awaitText("it runs")
		},
	}
	// The long suite tests every signal in every UI state. The default suite tests only these pairs.
	quick := map[string]syscall.Signal{
		"chapters": syscall.SIGINT, "help": syscall.SIGHUP, "editor": syscall.SIGTERM, "Main": syscall.SIGHUP,
		"run": syscall.SIGTERM,
	}
	for name, open := range states {
		for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP} {
			if name == "editor" && sig == syscall.SIGINT {
				// Skip this case, because the workshop ignores SIGINT while an editor is running.
				continue
			}
			t.Run(name+"/"+sig.String(), func(t *testing.T) {
				if sig != quick[name] {
					suite.OnlyLong(t)
				}
				w := open(t)
				if err := w.cmd.Process.Signal(sig); err != nil {
					t.Fatal(err)
				}
				w.awaitExit(128 + int(sig))
			})
		}
	}
}

// TestInterruptKey checks the effect of ctrl+c. While an editor is running, the key interrupts only the editor.
// Otherwise, it makes the UI or the watch command exit with status 0.
func TestInterruptKey(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	w := openWindow(t, "ramaworkshop").skipTour().openExercise()
	for i := range 3 {
		w.press("e").awaitText(fmt.Sprintf("Editor %d runs.", i+1)).
			press("\x03").awaitText("The editor was interrupted.")
	}
	w.press("\x03").awaitExit(0)
	openWindow(t, "ramaworkshop", "watch").awaitText("Save a file").press("\x03").awaitExit(0)
}

// TestStopped checks that ctrl+z suspends the workshop and fg resumes it, repeatedly. It also checks that the workshop
// can be killed while it is suspended.
func TestStopped(t *testing.T) {
	t.Parallel()
	shell, err := exec.LookPath("bash")
	if err != nil {
		t.Skip("install bash to run this test:", err)
	}
	w := openWindow(t, shell, "--norc", "--noprofile", "-i").awaitText("$ ").press("ramaworkshop\r").awaitText("q quit")
	for range 2 {
		w.press("\x1a").awaitText("Stopped").press("clear; echo $((6*7)) > seen; cat seen\r").awaitText("42").
			press("fg\r").awaitText("q quit")
	}
	// Suspend the job, kill it, and poll until it has exited. Do not use bash's "wait" builtin, which returns early for
	// a suspended job.
	w.press("\x1a").awaitText("Stopped").
		press("clear; p=$(jobs -p); kill %1; while kill -0 $p 2>&-; do sleep .1; done\r")
	w.awaitText("Exit 143")
	w.press("stty -a | grep -o ' isig'\r").awaitText("isig").press("exit\r")
	_ = w.cmd.Wait()
}
