package clustercmd

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
)

var (
	promptCommands = slices.Concat(
		[]syntax.Completion{{Name: "connect", Shape: " [ADDRESS [--tls-dir DIR]]", About: "use a real cluster"}},
		syntax.Commands[:syntax.ClusterCommands],
		[]syntax.Completion{{Name: "disconnect", About: "return to the simulation"}},
	)
	// otherCommands work like syntax.CLICommands, but without the program's name they mean something else.
	otherCommands = []string{"append", "select", "query", "help", "--help", "check", "explain", "doctor", "version"}
)

// NodeActions lists the subcommands of "cluster" that take a node.
var NodeActions = []syntax.Completion{
	{Name: "kill", About: "kill the node and its workers"},
	{Name: "start", About: "start it again"},
	{Name: "pause", About: "freeze its processes"},
	{Name: "resume", About: "let them continue"},
	{Name: "partition", About: "disconnect it from the other nodes"},
	{Name: "heal", About: "reconnect it"},
	{Name: "logs", About: "print its logs"},
}

// Usage returns the help for a connected prompt.
func Usage() (text string) {
	for _, c := range promptCommands {
		text += fmt.Sprintf("%-38s %s\n", c.Name+c.Shape, c.About)
	}
	return text + "These commands work as in a shell, and accept --help: " + strings.Join(syntax.CLICommands, " ") +
		"\nAny other input is Go, in which c is this cluster."
}

// Catalog holds the names that completion offers.
type Catalog struct {
	Modules, Nodes []string
	// Program describes the selected module, or is nil.
	Program *task.Program
	// Paths has paths to stored keys, by PState.
	Paths map[string][]string
}

// SetCatalog replaces the names that completion offers.
func (r *Runner) SetCatalog(c Catalog) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.catalog = c
}

// finishedWords matches up to the last white space that is not within a string.
var finishedWords = regexp.MustCompile(`^(?:(?:"(?:\\.|[^"\\])*"|'[^']*'|\x60[^\x60]*\x60|[^"])*\s)?`)

// Complete returns replacements for text[start:cursor]. Both are byte offsets. It does no I/O.
func (r *Runner) Complete(parse Parser, text string, cursor int) (start int, found []syntax.Completion) {
	r.mu.Lock()
	defer r.mu.Unlock()
	start = len(finishedWords.FindString(text[:cursor]))
	words := strings.Fields(strings.TrimPrefix(text[:start], syntax.Program+" "))
	switch {
	case !r.selected.Connected && strings.HasPrefix(text[:cursor], "conn") && start == 0:
		found = slices.Clone(promptCommands[:1]) // a shorter prefix is more likely Go
	case !r.selected.Connected:
	case len(words) == 0:
		found = slices.Concat(promptCommands[1:], completions(syntax.CLICommands...), promptCommands[:1])
	case len(words) == 1 && words[0] == "use":
		found = completions(r.catalog.Modules...)
	case !strings.HasPrefix(text, syntax.Program) && slices.Contains([]string{"append", "select", "query"}, words[0]):
		found = completions(r.catalog.afterShort(words)...)
	default:
		found = r.catalog.afterLine(parse, text[:start])
	}
	typed := text[start:cursor]
	return start, slices.DeleteFunc(found, func(c syntax.Completion) bool { return !strings.HasPrefix(c.Name, typed) })
}

// afterLine lists what can follow the start of a command line.
func (c Catalog) afterLine(parse Parser, text string) []syntax.Completion {
	lines, _ := syntax.CommandLines(text + "x") // in place of the word that is being completed
	if len(lines) == 0 {
		return nil
	}
	args := lines[len(lines)-1].Args
	in := parse(args[:len(args)-1])
	if in.Command == "help" {
		in = parse(in.Operands)
	}
	switch {
	case in.Next == "MODULE":
		return completions(c.Modules...)
	case in.Next == "NODE":
		return completions(c.Nodes...)
	case in.Next == "" && in.Command == "cluster" && len(in.Operands) == 0:
		return slices.Concat(completions("up"), NodeActions, completions("stop", "down", "drill"))
	}
	return completions(in.Choices...)
}

// afterShort lists what can follow the first words of append, select or query.
func (c Catalog) afterShort(words []string) (next []string) {
	if c.Program == nil || len(words) > 2 {
		return nil
	}
	objects := words[1:]
	if len(objects) == 0 {
		objects = program.NamesOf(c.Program).For(words[0])
		next = slices.Clone(objects)
	}
	for _, name := range objects {
		for _, t := range c.Program.Handled(name) { // the record types of a depot
			next = append(next, t+"{")
		}
	}
	if len(objects) == 1 {
		next = append(next, c.Paths[objects[0]]...)
	}
	return next
}

func completions(names ...string) (all []syntax.Completion) {
	for _, name := range names {
		all = append(all, syntax.Completion{Name: name})
	}
	return all
}
