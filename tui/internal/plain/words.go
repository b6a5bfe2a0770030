package plain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// word is something that can be typed in the plain workshop. Where the command line and the
// screens have the same thing, it is called the same.
type word struct {
	name, args string
	does       string
	run        bool // it needs a recorded run
	// takesKeys is set if all text after the first argument is passed as the second, because spaces in a key matter.
	takesKeys bool
	do        func(args []string) error
}

func (p *plain) commonWords() []word {
	return append(p.stepWords(), []word{
		{name: "prompt", does: "append records, read PStates and run Go", do: p.prompt},
		{
			name: "browse", args: "[NAME [KEY, ...]]", does: "show a page of a PState or depot, at any key",
			takesKeys: true, do: func(args []string) error { p.inspect(p.sayPage, strings.Join(args, " ")); return nil },
		},
		{name: "clojure", does: "show the file in the syntax of Rama's Clojure API", do: p.clojure},
		{name: "help", does: "list the commands", do: func([]string) error { p.help(); return nil }},
		{name: "quit", does: "exit ramaworkshop", do: func([]string) error { return errQuit }},
	}...)
}

// redefine changes what a word does.
func (p *plain) redefine(name string, do func(args []string) error) {
	p.words[slices.IndexFunc(p.words, func(w word) bool { return w.name == name })].do = do
}

func (p *plain) hasWord(name string) bool {
	return slices.ContainsFunc(p.words, func(w word) bool { return w.name == name })
}

// command does what a line says.
func (p *plain) command(line string) error {
	fields := strings.Fields(strings.TrimPrefix(line, "\ufeff"))
	if len(fields) == 0 {
		return nil
	}
	if len(fields) == 1 && choiceIndex(fields[0]) >= 0 && p.hasWord("answer") {
		fields = []string{"answer", fields[0]}
	}
	name := strings.ToLower(fields[0])
	for _, w := range p.words {
		if w.name != name {
			continue
		}
		if w.run && p.run.Travel.IsEmpty() {
			p.say("%s", p.nothing())
			return nil
		}
		if w.takesKeys && len(fields) > 2 {
			_, rest, _ := strings.Cut(line, fields[0])
			_, keys, _ := strings.Cut(rest, fields[1])
			return w.do([]string{fields[1], strings.TrimSpace(keys)})
		}
		return w.do(fields[1:])
	}
	p.say(`Unknown command %q. Type "help" to list the commands.`, fields[0])
	if _, ok := syntax.Parse(name); ok {
		p.say(`%s is a command of the prompt. Type "prompt" first.`, name)
	}
	if draw.HasNonLatinLetter(name) {
		p.say(draw.LayoutHint)
	}
	return nil
}

func (p *plain) help() {
	for _, w := range p.words {
		name := w.name
		if w.args != "" {
			name += " " + w.args
		}
		p.say("%s: %s.", name, w.does)
	}
}

// number is the number that follows a word, n without one.
func number(args []string, n int) int {
	if len(args) > 0 {
		if m, err := strconv.Atoi(args[0]); err == nil && m > 0 {
			return m
		}
	}
	return n
}

// clojure prints the subject's program in Clojure.
func (p *plain) clojure([]string) error {
	p.sayInClojure(runview.SourceFiles(p.run.Source, p.subject.Files()))
	return nil
}

func (p *plain) sayInClojure(files []exercises.File) {
	lines, problem := runview.Translate(p.ctx, program.Clojure, files)
	if problem != "" {
		p.say("%s", problem)
	}
	for _, l := range lines {
		fmt.Fprintln(p.out, l.Text)
	}
}
