package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// The DSL reference needs the stubs, whose package "go generate ./..." would reach later.
//go:generate go generate ../../workshop
//go:generate go test -tags medium -vet=off . -run Reference$|^TestClojure$|ExerciseCount|^TestScripts$/^first_start$ -rewrite

// generatedMark separates the introduction of a reference page from the part that is generated from the code.
const generatedMark = "<!-- The rest is generated: go generate ./... -->\n"

func checkGenerated(t *testing.T, page, want string) {
	t.Helper()
	file := filepath.Join("../../docs/reference", page)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	intro, _, _ := strings.Cut(string(text), generatedMark)
	suite.Golden(t, file, intro+generatedMark+want)
}

func TestExerciseCountInReadme(t *testing.T) {
	const file = "../../README.md"
	text, err := os.ReadFile(file)
	count := regexp.MustCompile(`The \d+ exercises`)
	if err != nil || !count.Match(text) {
		t.Fatalf("no match for %s: %v", count, err)
	}
	current := fmt.Sprintf("The %d exercises", len(exercises.All().IDs()))
	suite.Golden(t, file, count.ReplaceAllString(string(text), current))
}

func TestCommandReference(t *testing.T) {
	t.Parallel()
	root := newRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	var index, entries strings.Builder
	var describe func(c *cobra.Command)
	describe = func(c *cobra.Command) {
		name := strings.TrimPrefix(c.CommandPath(), "ramaworkshop ")
		fmt.Fprintf(&index, "| [`%s`](#%s) | %s |\n", name, strings.ReplaceAll(name, " ", "-"), c.Short)
		fmt.Fprintf(&entries, "\n## %s\n\n```text\n%s```\n", name, helpText(c))
		for _, sub := range c.Commands() {
			if c.HasParent() && sub.IsAvailableCommand() && name != "completion" {
				describe(sub)
			}
		}
	}
	fmt.Fprintf(&entries, "\n## ramaworkshop\n\n```text\n%s```\n", helpText(root))
	for _, group := range root.Groups() {
		fmt.Fprintf(&index, "\n| %s | |\n|---|---|\n", strings.TrimSuffix(group.Title, ":"))
		for _, c := range root.Commands() {
			if c.GroupID == group.ID && !c.Hidden {
				describe(c)
			}
		}
	}
	checkGenerated(t, "cli.md", index.String()+entries.String())
}

// helpText returns a command's help text. It omits the --help flag, the global flags and the list of subcommands.
func helpText(c *cobra.Command) string {
	about := c.Long
	if about == "" {
		about = c.Short + "."
	}
	text := c.UseLine() + "\n\n" + strings.TrimSpace(about) + "\n"
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name != "help" {
			flags.AddFlag(f)
		}
	})
	if flags.HasAvailableFlags() {
		text += "\nFlags:\n" + flags.FlagUsagesWrapped(100)
	}
	if c.Example != "" {
		text += "\nExamples:\n" + strings.TrimRight(c.Example, "\n") + "\n"
	}
	return text
}

func TestOptionReference(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	last := ""
	for kind, name := range task.Options() {
		if kind != last {
			fmt.Fprintf(&b, "\n## %s options\n\n| Option | Default | Meaning |\n|---|---|---|\n",
				strings.ToUpper(kind[:1])+kind[1:])
		}
		last = kind
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, value.String(task.OptionDefault(name)), task.OptionHelp(name))
	}
	checkGenerated(t, "options.md", b.String())
}
