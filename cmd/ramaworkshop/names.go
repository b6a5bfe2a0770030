package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// namesReport is the JSON output of the names command.
type namesReport struct {
	Version int          `json:"version"`
	Words   []namedWord  `json:"words"`
	Names   []namedThing `json:"names"`
}

type namedWord struct {
	Word  string `json:"word"`
	Means string `json:"means"`
	Rama  string `json:"rama"`
}

type namedThing struct {
	Section string   `json:"section"`
	Go      string   `json:"go"`
	Clojure string   `json:"clojure"`
	Java    string   `json:"java"`
	Differs []string `json:"differs"`
	Lessons []string `json:"lessons"`
}

func newNames(f *flags) *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{
		Use: "names [WORD]", Short: "Look up the Clojure and Java names of the Go API",
		Long: "List the course's terms and Go names, with their equivalents in Rama's\ndocumentation and in Rama's Clojure " +
			"and Java APIs. If you give WORD, the output\nincludes only the entries whose Go, Clojure or Java name contains " +
			"WORD.",
		Example:           "  ramaworkshop names\n  ramaworkshop names NoneElem\n  ramaworkshop names keypath --json",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			text, tables := lessons.Names(), lessons.NameTables()
			if len(args) == 1 {
				if text, tables = lookUpNames(args[0]); text == "" {
					return unknownNameError(args[0])
				}
			}
			if asJSON {
				return printJSON(cmd.OutOrStdout(), reportNames(tables))
			}
			return tui.PrintMarkdown(cmd.OutOrStdout(), text, f.plain)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the output as JSON")
	return cmd
}

// lookUpNames looks up a word in the tables of equivalent Go, Clojure and Java names. It returns the matching rows,
// both as text and as tables. The text is empty if nothing matches.
func lookUpNames(word string) (text string, tables []lessons.NameTable) {
	if tables = lessons.FindNames(word); len(tables) == 0 {
		return "", nil
	}
	return lessons.NamesText(tables) + "\n\n" + suggestLessons(word, tables), tables
}

// suggestLessons suggests the lessons that are most relevant to the names in the given tables.
func suggestLessons(word string, tables []lessons.NameTable) string {
	var names []string
	for _, t := range tables {
		for _, r := range t.Rows {
			names = append(names, r.Names()...)
		}
	}
	isExact := func(n string) bool { return strings.EqualFold(n, strings.TrimPrefix(word, "ops.")) }
	if i := slices.IndexFunc(names, isExact); i >= 0 {
		names = names[i : i+1]
	}
	slices.Sort(names)
	var lines []string
	for _, n := range slices.Compact(names) {
		if in := lessonsWith(n); len(in) > 0 {
			lines = append(lines,
				fmt.Sprintf("- Lessons that use `%s`: %s", n, strings.Join(in[:min(3, len(in))], ", ")))
		}
	}
	return strings.Join(lines, "\n")
}

func lessonsWith(name string) []string {
	ids := []string{}
	for _, l := range lessons.LessonsWith(lessons.All(), name) {
		ids = append(ids, l.ID)
	}
	return ids
}

func reportNames(tables []lessons.NameTable) namesReport {
	out := namesReport{Version: 1, Words: []namedWord{}, Names: []namedThing{}}
	found := map[string][]string{} // maps a name to the lessons that mention it
	for _, t := range tables {
		for _, r := range t.Rows {
			cells := plainCells(r.Cells)
			if t.Columns[0] != "Go" {
				out.Words = append(out.Words, namedWord{cells[0], cells[1], cells[2]})
				continue
			}
			n := namedThing{
				Section: t.Title, Go: cells[0], Clojure: cells[1], Java: cells[2],
				Differs: plainCells(r.Differs), Lessons: []string{},
			}
			for _, name := range r.Names() {
				if found[name] == nil {
					found[name] = lessonsWith(name)
				}
				for _, id := range found[name] {
					if !slices.Contains(n.Lessons, id) {
						n.Lessons = append(n.Lessons, id)
					}
				}
			}
			out.Names = append(out.Names, n)
		}
	}
	return out
}

// plainCells removes Markdown backticks.
func plainCells(cells []string) []string {
	out := []string{}
	for _, c := range cells {
		out = append(out, strings.ReplaceAll(c, "`", ""))
	}
	return out
}

func unknownNameError(word string) error {
	names := lessons.AllNames()
	lower := make([]string, len(names))
	for i, n := range names {
		lower[i] = strings.ToLower(n)
	}
	if suggestion := near.Name(strings.ToLower(word), lower); suggestion != "" {
		return fmt.Errorf("unknown name %q; did you mean %q?", word, names[slices.Index(lower, suggestion)])
	}
	return fmt.Errorf(`unknown name %q; run "ramaworkshop names" to list all names`, word)
}

func completeNames(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return describedNames(), cobra.ShellCompDirectiveNoFileComp
}
