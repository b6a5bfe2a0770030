package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// newHelp returns the "help" command, which explains commands, course terms and DSL names.
func newHelp(f *flags) *cobra.Command {
	return &cobra.Command{
		Use: "help [COMMAND or TERM]", Short: "Show help for a command, or define a term",
		Long: "Show help for a command. If you give a term from the course, this command shows\nthe term's definition. If " +
			"you give a name from the DSL, it shows the name's\nsignature and definition, an example for " +
			"\"ramaworkshop repl\", and the Clojure\nand Java equivalents. Without an argument, it lists all commands.",
		Example: "  ramaworkshop help deploy\n  ramaworkshop help depot\n  ramaworkshop help HashPartition\n" +
			"  ramaworkshop help ops.Inc",
		ValidArgsFunction: func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			return append(commandsAndTerms(cmd.Root()), describedNames()...), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			word := strings.Join(args, " ")
			_, ok := lessons.FindTerm(word)
			about, _, err := cmd.Root().Find(args)
			if err == nil && (len(args) == 0 || about.HasParent()) {
				about.InitDefaultHelpFlag()
				if err := about.Help(); err != nil || !ok {
					return err
				}
				fmt.Fprintf(cmd.OutOrStdout(), "\nGlossary:\n\n")
			}
			text := wordHelp(word)
			if text == "" {
				return unknownTermError(cmd.Root(), word)
			}
			return tui.PrintMarkdown(cmd.OutOrStdout(), text, f.plain)
		},
	}
}

// wordHelp returns Markdown help for a course term or DSL name, or "" if it is unknown.
func wordHelp(word string) string {
	var parts []string
	if entries := lessons.FindEntries(word); len(entries) > 0 {
		parts = append(parts, formatEntries(word, entries))
	}
	if term, ok := lessons.FindTerm(word); ok {
		parts = append(parts, fmt.Sprintf("%s\n\nFor more, see the lesson *%s*: `ramaworkshop lesson %s`", term.Text,
			term.Lesson.Title, term.Lesson.ID))
	}
	if len(parts) > 0 {
		return strings.Join(parts, "\n\n## Glossary\n\n")
	}
	// Clojure and Java have lower-case names of their own.
	if entries := lessons.GuessEntries(word); len(entries) > 0 && !slices.Contains(lessons.AllNames(), word) {
		return formatEntries(word, entries)
	}
	text, _ := lookUpNames(word)
	return text
}

// typeQualifier matches the "Depot." in a method name such as "Depot.Append". The lessons write d.Append instead, so a
// search of the lessons must drop this prefix.
var typeQualifier = regexp.MustCompile(`^.*\b[A-Z]\w*\.`)

// formatEntries formats the DSL reference entries that a search for word found. If the first entry is an exact match,
// the others appear only as names under "See also".
func formatEntries(word string, entries []*lessons.Entry) string {
	var parts, others []string
	for i, e := range entries {
		if i > 0 && entries[0].Name == word {
			others = append(others, "`"+e.Name+"`")
			continue
		}
		text := "## " + e.Name + "\n\n" + entryText(e)
		if in := lessonsWith(typeQualifier.ReplaceAllString(e.Name, "")); len(in) > 0 {
			text += "\n- Lessons: " + strings.Join(in[:min(3, len(in))], ", ")
		}
		parts = append(parts, text)
	}
	if len(others) > 0 {
		parts = append(parts, "See also "+strings.Join(others, ", ")+".")
	}
	return strings.Join(parts, "\n\n")
}

// entryText returns the Markdown of an entry, starting with its signature.
func entryText(e *lessons.Entry) string {
	if signature := workshop.Signature(e.Name); signature != "" {
		return "```go\n" + signature + "\n```\n\n" + e.Markdown()
	}
	return e.Markdown()
}

// describedNames returns shell completions for the DSL's identifiers and their Clojure and Java equivalents. Only the
// Go identifiers have a description.
func describedNames() (names []string) {
	for _, e := range lessons.Reference() {
		names = append(names, cobra.CompletionWithDesc(e.Name, e.Summary()))
	}
	for _, name := range lessons.AllNames() {
		if lessons.EntryOf(name) == nil {
			names = append(names, name)
		}
	}
	return names
}

func commandsAndTerms(root *cobra.Command) []string {
	var out []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() {
			out = append(out, c.Name())
		}
	}
	for _, t := range lessons.Terms() {
		out = append(out, t.Word)
	}
	return out
}

func unknownTermError(root *cobra.Command, word string) error {
	if suggestion := near.Name(word, append(commandsAndTerms(root), lessons.AllNames()...)); suggestion != "" {
		return fmt.Errorf("unknown command or term %q; did you mean %q?", word, suggestion)
	}
	return fmt.Errorf("unknown command or term %q; "+
		"run \"ramaworkshop help\" to list commands, or \"ramaworkshop names\" to list terms", word)
}
