package live

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// The words that a front end handles itself.
const (
	// Step opens the stepper on the latest input.
	Step = "step"
	// Exit leaves the prompt, as does "quit".
	Exit = "exit"
	// Browse shows a place in a depot or PState, and History the records behind a key.
	Browse, History = "browse", "history"
)

// word runs help, or passes another word to the front end.
func (r *Run) word(p *paste, text string) error {
	switch word, topic := syntax.FirstWord(text); word {
	case "help":
		r.o.Emit(r.help(topic))
	case Step:
		p.Word, p.stopped = Step, "ran"
	case Browse, History:
		if r.o.BrowseHint == "" {
			return fmt.Errorf(`%s works only in the workshop and in "ramaworkshop inspect"; use select here`, word)
		}
		p.Word, p.Address, p.stopped = word, strings.TrimSpace(strings.TrimPrefix(text, word)), "ran"
	default:
		p.Word, p.stopped = Exit, "ran"
	}
	return nil
}

// help returns the answer to "help" or "help WORD".
func (r *Run) help(word string) Output {
	c, isCommand := syntax.Parse(word)
	browsing := ""
	if r.o.BrowseHint != "" {
		browsing = "\nEnter \"browse $$PSTATE KEY\" to inspect a key."
		if r.Scope().Connected {
			browsing += "\nEnter \"history $$PSTATE KEY\" for the depot records that contain it."
		}
	}
	switch {
	case word == "" && r.Scope().Connected:
		return Output{Kind: Result, Text: clustercmd.Usage() + browsing}
	case word == "":
		return Output{Kind: Result, Text: usage() + browsing}
	case browsing != "" && (word == Browse || word == History && r.Scope().Connected):
		return Output{Kind: Result, Text: strings.TrimSpace(browsing)}
	case isCommand:
		return Output{Kind: Result, Text: c.Usage()}
	case r.o.Help != nil && r.o.Help(word) != "":
		return Output{Kind: Manual, Text: r.o.Help(word)}
	}
	return Output{Kind: Result, Text: noHelp(word)}
}

func usage() string {
	text := "Enter Go or DSL code. The value of an expression is printed.\nPackages do not need to be " +
		"imported.\nThe variable c is a cluster, and ctx is a context.\nEnter \"help WORD\" to look up a term or a name, " +
		"as in \"help HashPartition\".\nShort commands (load and those after it need a simulation):"
	for _, c := range syntax.Commands {
		text += fmt.Sprintf("\n  %-38s %s", c.Name+c.Shape, c.About)
	}
	return text + "\nEnter \"connect\" for a real cluster, \"step\" to step through the last call, or \"exit\"."
}

// noHelp returns the text for a word that the glossary and the reference lack.
func noHelp(word string) string {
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
