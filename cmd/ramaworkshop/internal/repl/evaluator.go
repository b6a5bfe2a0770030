package repl

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// evaluator is the part of the REPL that is shared by the terminal prompt and the prompt pane. It manages a session and
// the session's files, and formats errors.
type evaluator struct {
	session *program.Session
	Options
}

const (
	// stepCommand opens the stepper on the user's most recent call.
	stepCommand = "step"
	// exitCommand exits the prompt, as does "quit".
	exitCommand = "exit"
	// helpCommand shows help for the prompt. With an argument, as in "help HashPartition", it explains that term.
	helpCommand = "help"
	promptHelp  = "Enter Go or DSL code. The value of an expression is printed.\nPackages do not need to be " +
		"imported.\nThe variable c is a cluster, and ctx is a context.\nEnter \"help WORD\" to look up a term or a name, " +
		`as in "help HashPartition".`
)

// noHelpMessage returns the message for a term that has no help.
func noHelpMessage(word string) string {
	var words []string
	for _, t := range lessons.Terms() {
		words = append(words, t.Word)
	}
	s := fmt.Sprintf("No help found for %q", word)
	if like := near.Name(word, append(words, lessons.AllNames()...)); like != "" {
		return fmt.Sprintf("%s; did you mean %q?", s, like)
	}
	return s + "."
}

// reloadFiles reloads the session's source files, and returns the resulting errors and notes. It returns nil if the
// files have not changed.
func (t *evaluator) reloadFiles(ctx context.Context) (*program.Answer, error) {
	if t.Reload == nil {
		return nil, nil
	}
	files, err := t.Reload()
	if err != nil || slices.EqualFunc(files, t.Files, exercises.File.Equal) {
		return nil, nil // ignore the error: a file can be missing briefly while an editor saves it
	}
	t.Files = files
	a, err := t.session.Reopen(ctx, files)
	if err != nil {
		return nil, err
	}
	name := files[0].Name
	var notes []string
	switch {
	case len(a.Mistakes) > 0:
		notes = append(notes, name+" was saved with an error. The declarations from the last version that loaded "+
			"are still in effect.")
	case len(a.Changed) > 0:
		notes = append(notes, "Reloaded from "+name+": "+strings.Join(a.Changed, ", ")+".")
	}
	if len(a.Removed) > 0 && len(a.Mistakes) == 0 {
		notes = append(notes, "Removed from "+name+": "+strings.Join(a.Removed, ", ")+".")
	}
	a.Notes = append(notes, a.Notes...)
	return a, nil
}

// declares reports whether the session declares name.
func (t *evaluator) declares(name string) bool {
	_, list := t.session.Complete(name, len(name))
	return slices.ContainsFunc(list, func(c interp.Candidate) bool { return c.Name == name && c.Package == "" })
}

// parseCommand recognizes the REPL's own commands: step, help and exit. It returns the command, or "" if text is Go
// code.
func (t *evaluator) parseCommand(text string) string {
	word, rest, _ := strings.Cut(strings.TrimSpace(text), " ")
	switch word {
	case exitCommand, "quit", stepCommand:
		if rest != "" {
			return ""
		}
	case helpCommand:
		if strings.ContainsAny(rest, "=(+/;\n") {
			return ""
		}
	default:
		return ""
	}
	if t.declares(word) {
		return ""
	}
	if word == "quit" {
		return exitCommand
	}
	return word
}

// complete returns the start offset of the word at the cursor, and the completions for that word. Completions of DSL
// names include their documentation.
func (t *evaluator) complete(text string, cursor int) (start int, out []tui.Completion) {
	start, list := t.session.Complete(text, cursor)
	for _, c := range list {
		out = append(out, tui.Completion{Name: c.Name, Shape: c.Shape, About: workshop.About(c.Package, c.Of, c.Name)})
	}
	return start, out
}

// stepOptions returns the options for opening the stepper on the user's last call. If there is nothing to step through,
// it returns a reason to show to the user.
func (t *evaluator) stepOptions() (o tui.StepOptions, reason string, err error) {
	s, err := t.session.Steps()
	if err != nil {
		return o, "", err
	}
	if len(s.Entries) == 0 {
		return o, "Nothing to step through yet. " +
			"Only code that runs on tasks in this process is recorded: Run, a TestPState, " +
			"or a module on an in-process cluster (c := NewCluster()).", nil
	}
	first, _, more := strings.Cut(s.Text, "\n")
	if more {
		first += " …"
	}
	return tui.StepOptions{
		Title: first, Before: s.Before, Entries: s.Entries, Note: s.Note, Ran: s.Files,
		Source: tui.Source{Name: s.Source.Name, Text: string(s.Source.Text)},
	}, "", nil
}

// formatProblems formats the errors and warnings that an input produced.
func (t *evaluator) formatProblems(a *program.Answer) (out []string) {
	for _, m := range a.Mistakes {
		out = append(out, t.formatMistake(m))
	}
	for _, m := range a.Warnings {
		m.Text = "warning: " + m.Text
		out = append(out, t.formatMistake(m))
	}
	return out
}

// formatMistake formats an error, together with the input line that caused it.
func (t *evaluator) formatMistake(m dataflow.Mistake) string {
	name, at, _ := strings.Cut(m.At, ":")
	if t.session == nil {
		return m.String()
	}
	text, typed := t.session.Typed(name)
	if !typed {
		return m.String()
	}
	var line, col int
	if _, err := fmt.Sscanf(at, "%d:%d", &line, &col); err != nil {
		return m.Text
	}
	lines := strings.Split(text, "\n")
	if line < 1 || line > len(lines) || col < 1 || col > len(lines[line-1])+1 {
		return m.Text
	}
	before := lines[line-1][:col-1]
	pad := strings.Map(func(c rune) rune {
		if c == '\t' {
			return c
		}
		return ' '
	}, before)
	if !utf8.ValidString(before) {
		pad = strings.Repeat(" ", len(before))
	}
	return fmt.Sprintf("  %s\n  %s^ %s", lines[line-1], pad, m.Text)
}
