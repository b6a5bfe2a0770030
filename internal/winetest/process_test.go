//go:build medium && linux

package winetest

import (
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	"github.com/hinshun/vt10x"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// command prepares a run of the Windows build in dir.
func command(t *testing.T, dir string, args ...string) *exec.Cmd {
	exe := os.Getenv("WINDOWS_BUILD")
	if exe == "" {
		t.Skip(`part of ".ci/long windows"`)
	}
	ctx, cancel := context.WithTimeout(t.Context(), suite.Patience)
	t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, "wine", append([]string{exe}, args...)...)
	cmd.Dir, cmd.WaitDelay = dir, suite.Patience
	return cmd
}

// A console is a process on a pseudo-terminal, which Wine presents to it as a Windows console.
type console struct {
	t      *testing.T
	tty    *os.File
	screen vt10x.Terminal
	exited chan int
}

func onConsole(t *testing.T, cmd *exec.Cmd) *console {
	const columns, rows = 200, 300 // nothing wraps or scrolls
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Cols: columns, Rows: rows})
	must(t, err)
	c := &console{t, tty, vt10x.New(vt10x.WithSize(columns, rows)), make(chan int, 1)}
	go io.Copy(c.screen, tty)
	go func() {
		_ = cmd.Wait()
		c.exited <- cmd.ProcessState.ExitCode()
		close(c.exited)
	}()
	t.Cleanup(func() {
		<-c.exited
		tty.Close()
	})
	return c
}

func (c *console) press(keys string) *console {
	_, err := c.tty.WriteString(keys)
	must(c.t, err)
	return c
}

func (c *console) sees(text string) *console {
	c.t.Helper()
	for end := time.Now().Add(suite.Patience); !strings.Contains(c.text(), text); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			c.t.Fatalf("the console does not show %q: %s", text, c.text())
		}
	}
	return c
}

func (c *console) text() string { return strings.Join(strings.Fields(c.screen.String()), " ") }

func (c *console) exits(want int) {
	c.t.Helper()
	if got := <-c.exited; got != want {
		c.t.Fatalf("exit status %d, want %d: %s", got, want, c.text())
	}
}
