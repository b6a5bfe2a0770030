package live

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// The words that a front end handles itself.
const (
	// Step opens the stepper on the latest input.
	Step = "step"
	// Exit leaves the prompt, as does "quit".
	Exit = "exit"
	// Help shows help for the prompt. With an argument, as in "help HashPartition", it explains that term.
	Help = "help"
)

// FrontEndWord returns Step, Exit or Help and its argument, or "" if text is for Enter.
func (r *Run) FrontEndWord(text string) (word, argument string) {
	word, argument = cutWord(text)
	switch {
	case r.Declares(word):
	case word == "quit" && argument == "":
		return Exit, ""
	case (word == Exit || word == Step) && argument == "", word == Help && !strings.ContainsAny(argument, "=(+/;\n"):
		return word, argument
	}
	return "", ""
}

// Usage returns the help for the prompt.
func Usage() string {
	text := "Enter Go or DSL code. The value of an expression is printed.\nPackages do not need to be " +
		"imported.\nThe variable c is a cluster, and ctx is a context.\nEnter \"help WORD\" to look up a term or a name, " +
		"as in \"help HashPartition\".\nShort commands (load and those after it need a simulation):"
	for _, c := range commands {
		text += fmt.Sprintf("\n  %-38s %s", c.Name+c.Shape, c.About)
	}
	return text
}

// NoHelp returns the text for a word that the glossary and the reference lack.
func NoHelp(word string) string {
	if c, ok := Parse(word); ok {
		return usage(c).Error()
	}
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

// NothingRecorded explains why a run has no journal.
const NothingRecorded = "Nothing to step through yet. Only code that runs on tasks in this process is recorded: Run, " +
	"a TestPState, or a module on an in-process cluster (c := NewCluster())."

// HelpText returns the answer to "help" or "help WORD". lookup explains a word, or returns "".
func HelpText(word string, lookup func(string) string) Output {
	if word == "" {
		return Output{Kind: Result, Text: Usage()}
	}
	if _, isCommand := Parse(word); isCommand || lookup(word) == "" {
		return Output{Kind: Result, Text: NoHelp(word)}
	}
	return Output{Kind: Manual, Text: lookup(word)}
}
