package tui

import (
	"context"
	"io"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/creack/pty"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// startPrompt runs a prompt in a pseudo-terminal of w by h cells until EOF. The prompt's inputs are collected in *got.
func startPrompt(t *testing.T, w, h int, typed ...string) (d *driver, got *[]string) {
	t.Helper()
	master, slave, err := pty.Open()
	if err != nil {
		t.Skip("needs access to a pseudo-terminal:", err)
	}
	if err := pty.Setsize(master, &pty.Winsize{Rows: uint16(h), Cols: uint16(w)}); err != nil {
		t.Fatal(err)
	}
	d = newDriver(t, w, h)
	got = &[]string{}
	copied := make(chan struct{})
	go func() {
		defer close(copied)
		_, _ = io.Copy(keyModeFilter{d}, master)
	}()
	t.Cleanup(func() {
		master.Close()
		<-copied
	})
	d.run(func(ctx context.Context, in io.Reader, _ io.Writer) error {
		defer slave.Close()
		go func() { _, _ = io.Copy(master, in) }() // returns when the driver's input is closed
		p, ok := OpenPrompt(ctx, PromptOptions{
			Complete: func(text string, at int) (int, []Completion) {
				from := strings.LastIndexAny(text[:at], " .(") + 1
				var list []Completion
				for _, c := range []Completion{
					{Name: "Select", Shape: "(path)", About: "Select reads."},
					{Name: "SelectOne", Shape: "(path)", About: "SelectOne reads one value."},
					{Name: "Append", Shape: "(v)", About: "Append appends."},
				} {
					if strings.HasPrefix(c.Name, text[from:at]) {
						list = append(list, c)
					}
				}
				return from, list
			},
			Typed: typed, In: slave, Out: slave, Env: []string{"TERM=xterm-256color"}, Profile: colorprofile.NoTTY,
		})
		if !ok {
			t.Error("there is no terminal")
			return nil
		}
		defer p.Close()
		for {
			text, err := p.Read(nil, nil)
			if err == io.EOF {
				return nil
			}
			if err != nil {
				return err
			}
			*got = append(*got, text)
		}
	})
	return d, got
}

// keyModeFilter is a writer that removes the escape sequences for enhanced keyboard modes. The tests' terminal emulator
// would mistake them for cursor movement.
type keyModeFilter struct{ w io.Writer }

var keyModeSequence = regexp.MustCompile(`\x1b\[[<>?=][0-9;]*u`)

// Write implements io.Writer.
func (k keyModeFilter) Write(b []byte) (int, error) {
	if _, err := k.w.Write(keyModeSequence.ReplaceAll(b, nil)); err != nil {
		return 0, err
	}
	return len(b), nil
}

// checkInputs waits for the prompt to exit and checks the inputs that it read.
func (d *driver) checkInputs(got *[]string, want ...string) {
	d.t.Helper()
	if err := d.wait(); err != nil {
		d.t.Error(err)
	}
	if a, b := strings.Join(*got, "\n--\n"), strings.Join(want, "\n--\n"); a != b {
		d.t.Errorf("typed is\n%s\nand not\n%s", a, b)
	}
}

func TestPromptLines(t *testing.T) {
	d, got := startPrompt(t, 60, 16)
	d.sees(">").press("1 + 2", "enter").sees("> 1 + 2\n>")
	d.press("func f() {", "enter", "return", "enter", "}").sees("> func f() {\n.     return\n. }")
	d.press("enter").sees(". }\n>")
	d.press("wrong", "ctrl+c").misses("wrong").press("ctrl+c").sees("press ctrl+d to exit")
	d.press("ctrl+d")
	d.checkInputs(got, "1 + 2", "func f() {\n    return\n}")
}

func TestPromptHistory(t *testing.T) {
	t.Parallel()
	d, got := startPrompt(t, 60, 16, "first", "x := 1", "func f() {\n}", "x := 2")
	d.sees(">").press("up").sees("> x := 2").press("up").sees("> func f() {\n. }").press("up", "up").sees("> x := 1")
	d.press("ctrl+c").misses("x := 1").press("x", "up").sees("> x := 2").press("up").sees("> x := 1")
	d.press("down").sees("> x := 2").press("down").misses("x := 2").press("up", "enter").sees("> x := 2\n>")
	d.press("up").sees("> x := 2\n> x := 2").press("enter").sees("> x := 2\n> x := 2\n>").press("ctrl+d")
	d.checkInputs(got, "x := 2", "x := 2")
}

func TestPromptCompletion(t *testing.T) {
	d, got := startPrompt(t, 60, 16)
	d.sees(">").press("c.Sel", "tab").sees("> c.Select", "SelectOne(path)", "SelectOne reads one value.")
	d.press("tab", "tab").sees("> c.SelectOne", "▸ SelectOne").press("(", ")").misses("reads")
	d.press("left", "App", "tab").sees("> c.SelectOne(Append)", "Append appends.").press("x", "enter")
	d.sees("> c.SelectOne(Appendx)\n>").press("nothing", "tab").sees("no completions").press("ctrl+c", "ctrl+d")
	d.checkInputs(got, "c.SelectOne(Appendx)")
}

// TestPromptLongText checks that an input taller than the window can be typed, and is printed in full when it runs.
func TestPromptLongText(t *testing.T) {
	suite.OnlyMedium(t)
	d, got := startPrompt(t, 40, 12)
	lines := []string{"func f() {"}
	for i := range 300 {
		lines = append(lines, "    line("+strconv.Itoa(i)+")")
	}
	text := strings.Join(append(lines, "}"), "\n")
	d.sees(">").press("\x1b[200~" + text + "\x1b[201~").sees("line(299)").press("enter").sees("line(299)\n. }\n>").press("ctrl+d")
	d.checkInputs(got, text)
}
