package tui

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/verdictview"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// fakeConsole has canned responses to a few inputs.
type fakeConsole struct {
	output  func(live.Output)
	o       live.Options
	entries []*journal.Entry
}

// realConsoles returns a prompt that runs the learner's file.
func realConsoles() ConsoleOptions {
	return ConsoleOptions{
		Read: func(file string) ([]exercises.File, error) {
			text, err := os.ReadFile(file)
			return []exercises.File{{Name: verdictview.FileName, Text: text}}, err
		},
		Cluster: func(string) string { return "" }, Help: func(string) string { return "" },
		Parse: func(args []string) clustercmd.Invocation {
			return clustercmd.Invocation{Command: args[0], Operands: args[1:]}
		},
		Start: func(ctx context.Context, o live.Options) (prompt.Console, error) {
			o.ReplayLimit = suite.Patience
			return live.Open(ctx, o)
		},
	}
}

func fakeConsoles() ConsoleOptions {
	c := realConsoles()
	c.Start = func(_ context.Context, o live.Options) (prompt.Console, error) {
		o.Emit(live.Output{Kind: live.Note, Text: "Loaded from main.go: Counts."})
		return &fakeConsole{output: o.Emit, o: o, entries: mendedVerdict().Journal}, nil
	}
	return c
}

func (c *fakeConsole) Enter(ctx context.Context, text string) (live.Outcome, error) {
	c.output(live.Output{Kind: live.Input, Text: text})
	switch {
	case text == "forever":
		for ctx.Err() == nil {
			c.output(live.Output{Text: "again and "})
			c.output(live.Output{Text: "again\n"})
		}
		c.output(live.Output{Kind: live.Note, Text: "Stopped."})
	case text == "wrong":
		c.output(live.Output{
			Kind: live.Problem, Text: "  wrong\n  ^ undefined: wrong; declare it, or check the spelling of the name",
		})
	case text == "large":
		c.output(live.Output{Kind: live.Value, Value: strings.Repeat("long ", 300_000)})
	case text == "tree":
		inner := value.MapOf("lists", value.NewList("groceries", "work", "the garden behind the house"), "name", "Alice")
		c.output(live.Output{Kind: live.Value, Value: value.MapOf("alice", inner, "bob", value.MapOf("name", "Bob"))})
	case text == "fails":
		return live.Outcome{}, errors.New("the prompt has ended")
	default:
		c.output(live.Output{Kind: live.Result, Text: strconv.Itoa(strings.Count(strings.TrimSpace(text), "\n")+1) + " lines ran"})
	}
	return live.Outcome{}, nil
}

func (*fakeConsole) Peek(context.Context, program.Peek) (*program.Peeked, error) {
	return nil, errors.ErrUnsupported
}

func (*fakeConsole) AcceptNames(*idnames.Table) {}

func (*fakeConsole) Printed() <-chan struct{} { return nil }

func (*fakeConsole) Flush() {}

func (*fakeConsole) Scope() syntax.Scope { return syntax.Scope{} }

func (*fakeConsole) Offer(context.Context, *live.Failure) error { return nil }

func (c *fakeConsole) Reload(context.Context) error {
	if files, _ := c.o.Read(); !files[0].Equal(c.o.Files[0]) {
		c.o.Files, c.entries = files, nil
		c.output(live.Output{Kind: live.Note, Text: "main.go was saved: Counts is new."})
	}
	return nil
}

func (*fakeConsole) Complete(_ context.Context, text string, at int) (int, []Completion) {
	if strings.HasPrefix("tree", text[:at]) {
		return 0, []Completion{{Name: "tree", About: "grows"}}
	}
	return at, nil
}

func (c *fakeConsole) State() (live.State, error) {
	return live.State{Steps: &program.Steps{Entries: c.entries, Files: c.o.Files}, HasTasks: true}, nil
}

func (*fakeConsole) Resume(context.Context, *live.Job) (live.Outcome, error) {
	return live.Outcome{}, nil
}

func (*fakeConsole) SetSample(context.Context, *lessons.Sample) error { return nil }
func (*fakeConsole) Hint(context.Context, string) live.Hint           { return live.Hint{} }
func (*fakeConsole) Close()                                           {}

// TestPromptPane checks that the prompt pane runs input, interrupts it, and steps through the last call.
func TestPromptPane(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := start(t, size[0], size[1], func(o *Options) { o.Console = fakeConsoles() })
		if err := workshop.TypedIn(d.folder.Dir).Add("before"); err != nil {
			t.Fatal(err)
		}
		name := "prompt-" + strconv.Itoa(size[0]) + "x" + strconv.Itoa(size[1])
		d.open(countsID).press("8").sees("▸8 Prompt", "main.go: Counts.").press("tr").sees("> tr").press("tab").sees("> tree")
		d.press("enter").sees("groceries").press("wrong", "enter").sees("^ undefined: wrong").golden(name)
		d.press("f(1,", "enter").sees(".").press("2)", "enter").sees("2 lines ran")
		d.press("up").sees(". 2)").press("ctrl+c").press("befo").sees("> befo").press("up").sees("> before").press("ctrl+c")
		d.press("forever", "enter").sees("again and again", "ctrl+c to interrupt").press("more", "enter").sees("your next input is waiting")
		d.press("ctrl+c").sees("Stopped.").misses("ctrl+c to interrupt").press("up").sees("> more").press("enter").sees("1 lines ran")
		d.press("large", "enter").sees("1500000 bytes total").press("\x1b[5~", "\x1b[5~").sees("again and again").press("pgdown", "pgdown")
		d.press("\x1b[200~" + strings.Repeat("x\n", 5000) + "\x1b[201~").sees("+ 5000 lines pasted").press("enter").sees("5000 lines ran")

		d.press("\x13").sees("esc to return to the prompt").press("right").sees("· append")
		d.press("esc").sees("▸8 Prompt", "5000 lines ran")
		d.save(countsID, string(d.exercise(countsID).Solution)).sees("main.go was saved: Counts is new.", "Nothing has been recorded")
		d.press("\x13").sees("Nothing to step through yet.")
		d.press("fails", "enter").sees("the prompt has ended").press("x", "enter").sees("8 to start a new one")
		d.press("esc").misses("▸8 Prompt").press("8").sees("main.go: Counts.").misses("has ended", "has exited")
		d.press("esc").misses("▸8 Prompt").press("q").wait()
	}
}

// TestPromptRestoresInput checks that reopening the prompt restores the unsubmitted input and the history. This must
// work even after the prompt has exited, or has been used with another file.
func TestPromptRestoresInput(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := start(t, 80, 24, func(o *Options) { o.Console = fakeConsoles() }).open(countsID)
	d.press("8").sees("main.go: Counts.").press("one", "enter").sees("1 lines ran").press("draft", "esc").misses("▸8 Prompt")
	d.press("8").sees("> draft").press("ctrl+c").press("up").sees("> one\n").press("ctrl+c")
	d.press("fails", "enter").sees("the prompt has ended").press("more", "esc").misses("▸8 Prompt")
	d.press("8").sees("main.go: Counts.", "> more").press("ctrl+c").press("up", "up").sees("> one")
	d.press("esc", "esc").open("route-selects").press("8").sees("main.go: Counts.").misses("> one").press("esc", "esc")
	d.open(countsID).press("8").sees("> one").press("esc", "q").wait()
}

// TestPromptLongLine checks that an input line wider than the prompt is wrapped and fully visible, both before and
// after the user presses Enter.
func TestPromptLongLine(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	d := start(t, 60, 16, func(o *Options) { o.Console = fakeConsoles() }).open(countsID).press("8").sees("main.go: Counts.")
	line := "begin " + strings.Repeat("and on ", 14) + "end"
	d.press(line).sees("> begin and on", "   and on", "end").press("enter").sees("> begin and on", "on end", "1 lines ran")
	d.press("tr", "tab").sees("> tree").press("ctrl+c", "esc", "q").wait()
}
