package main

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

func TestDSLReference(t *testing.T) {
	t.Parallel()
	anchor := strings.NewReplacer(".", "", " ", "-")
	// A package, a type and a method can have the same anchor. Add a number to each duplicate, as GitHub does.
	anchors, taken := map[*lessons.Entry]string{}, map[string]int{}
	unique := func(heading string) string {
		a := anchor.Replace(strings.ToLower(heading))
		if taken[a]++; taken[a] > 1 {
			return fmt.Sprintf("%s-%d", a, taken[a]-1)
		}
		return a
	}
	var index, entries strings.Builder
	section := ""
	for _, e := range lessons.Reference() {
		if e.Section != section {
			section = e.Section
			fmt.Fprintf(&index, "- [%s](#%s)\n", section, unique(section))
		}
		anchors[e] = unique(e.Name)
	}
	section = ""
	for _, e := range lessons.Reference() {
		if e.Section != section {
			section = e.Section
			fmt.Fprintf(&entries, "\n## %s\n", section)
		}
		text := entryText(e)
		if e.ExampleOf != e.Name {
			link := fmt.Sprintf("See the example of [%s](#%s).", e.ExampleOf, anchors[lessons.EntryOf(e.ExampleOf)])
			text = strings.Replace(text, "```go\n"+e.Example+"\n```", link, 1)
		}
		fmt.Fprintf(&entries, "\n### %s\n\n%s\n", e.Name, text)
	}
	checkGenerated(t, "dsl.md", "\n"+index.String()+entries.String())
}

// selfContained matches an example in which every line is a call of Run, SelectIn or TransformIn. These calls have only
// literal arguments, so the example does not depend on any other example.
var selfContained = regexp.MustCompile(`^((Run|SelectIn|TransformIn)\(.*\n?)+$`)

// TestReferenceExamples runs every example of the DSL reference in the REPL, and compares the output with the example's
// comments.
//
// The long suite also checks that the examples do not depend on each other, by running them in separate REPL sessions.
func TestReferenceExamples(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	sessions := map[string][]*lessons.Entry{}
	for _, e := range lessons.Reference() {
		if e.ExampleOf != e.Name {
			continue
		}
		session := e.Section
		if suite.Long() && !selfContained.MatchString(e.Example) {
			session = e.Name
		}
		sessions[session] = append(sessions[session], e)
	}
	const separator = "--- end of example\n"
	for _, entries := range sessions {
		var input strings.Builder
		for _, e := range entries {
			fmt.Fprintf(&input, "%s\nfmt.Print(%q)\n", e.Example, separator)
			if strings.Contains(e.Example, "c.Launch(") {
				input.WriteString("c.Close()\nc = NewCluster()\n")
			}
		}
		cmd := exec.CommandContext(t.Context(), "ramaworkshop", "repl")
		cmd.Dir, cmd.Stdin = t.TempDir(), strings.NewReader(input.String())
		cmd.Env = append(os.Environ(), "HOME="+cmd.Dir)
		out, err := cmd.CombinedOutput()
		outputs := strings.Split(string(out), separator)
		// Some examples show an error, so the exit status can be 1.
		if status := cmd.ProcessState.ExitCode(); status != 0 && status != 1 || len(outputs) != len(entries)+1 {
			t.Errorf("the session that starts with %s failed (%v):\n%s", entries[0].Name, err, out)
			continue
		}
		for i, e := range entries {
			want := ""
			for line := range strings.Lines(e.Example + "\n") {
				_, comment, _ := strings.Cut(line, "// ")
				want += comment
			}
			if outputs[i] != want {
				t.Errorf("the example of %s prints\n%swant\n%s", e.Name, outputs[i], want)
			}
		}
	}
}
