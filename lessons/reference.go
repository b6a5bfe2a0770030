package lessons

import (
	"embed"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Each file in reference/ is a section of the DSL reference. It starts with "# Title", and has entries of this form:
//
//	## Name(arguments)
//	Clojure: `code`, or (a remark); left out if no equivalent is known
//	Java: likewise
//	Differs: how Rama behaves differently; optional. A field continues on
//	  indented lines.
//	Example: the name of the entry whose example this one shares; optional
//
//	The definition, which starts with the name.
//
//		the example, indented by a tab // with each line of output in a comment
//
//go:embed reference/*.txt
var referenceFiles embed.FS

// noEquivalent is shown where no equivalent in Rama is known.
const noEquivalent = "–"

// Entry documents a public name of the DSL. Its texts are Markdown.
type Entry struct {
	// Name is the qualified name, such as Key, ops.Inc, Cluster.Launch or helpers.Sets.Add. The prefix "rama." is
	// omitted. In the entry for a whole package, Name is the package name.
	Name    string
	Section string
	// Usage shows a call with placeholder arguments, such as "Name(a, b)", in plain text. The Clojure and Java fields
	// can refer to these placeholders.
	Usage         string
	Clojure, Java string
	// Differs describes how Rama's behavior differs from this implementation's. It is "" if no difference is known.
	Differs    string
	Definition string
	// Example is sample REPL input, with the output in comments. If the example is borrowed from another entry,
	// ExampleOf is that entry's name.
	Example, ExampleOf string
}

// Reference returns the entries of the DSL reference, section by section.
func Reference() []*Entry {
	entries, _ := reference()
	return entries
}

// EntryOf returns the entry that has exactly this Name, or nil.
func EntryOf(name string) *Entry {
	_, byName := reference()
	return byName[name]
}

var reference = sync.OnceValues(func() (entries []*Entry, byName map[string]*Entry) {
	byName = map[string]*Entry{}
	// Ignore the errors, because the pattern is valid and embedded files are always readable.
	files, _ := fs.Glob(referenceFiles, "reference/*.txt")
	for _, file := range files {
		text, _ := referenceFiles.ReadFile(file)
		parts := strings.Split(strings.ReplaceAll(string(text), "\r\n", "\n"), "\n## ")
		for _, part := range parts[1:] {
			e := parseEntry(part)
			e.Section = strings.TrimSpace(strings.TrimPrefix(parts[0], "#"))
			entries, byName[e.Name] = append(entries, e), e
		}
	}
	for _, e := range entries {
		if owner := byName[e.ExampleOf]; owner != nil && owner.ExampleOf == owner.Name {
			e.Example = owner.Example
		}
	}
	return entries, byName
})

var qualifiedName = regexp.MustCompile(`^[\w.]+`)

func parseEntry(text string) *Entry {
	head, body, _ := strings.Cut(text, "\n\n")
	lines := strings.Split(strings.ReplaceAll(head, "\n  ", " "), "\n")
	e := &Entry{Usage: lines[0], Name: qualifiedName.FindString(lines[0]), Clojure: noEquivalent, Java: noEquivalent}
	e.ExampleOf = e.Name
	fields := map[string]*string{"Clojure": &e.Clojure, "Java": &e.Java, "Differs": &e.Differs, "Example": &e.ExampleOf}
	for _, line := range lines[1:] {
		if name, value, _ := strings.Cut(line, ": "); fields[name] != nil {
			*fields[name] = value
		}
	}
	definition, example, _ := strings.Cut(body, "\n\n\t")
	e.Definition = strings.TrimSpace(definition)
	e.Example = strings.TrimSpace(strings.ReplaceAll(example, "\n\t", "\n"))
	return e
}

// decoration matches what surrounds a name in code: an import path, a receiver of one letter, and arguments.
var decoration = regexp.MustCompile(`^(.*\brama[./]|[a-z]\.)|[\[(].*$`)

// GuessEntries is like FindEntries, but ignores case, and accepts a name as it is written in code, such as s.Idle().
func GuessEntries(word string) (found []*Entry) {
	suffix := "." + strings.ToLower(decoration.ReplaceAllString(word, ""))
	for _, e := range Reference() {
		if strings.HasSuffix("."+strings.ToLower(e.Name), suffix) {
			found = append(found, e)
		}
	}
	return found
}

// FindEntries looks up a name in the DSL reference. The qualifier may be omitted: Count finds ops.Count and aggs.Count.
// An exact match comes first.
func FindEntries(word string) (found []*Entry) {
	word = strings.TrimSuffix(strings.TrimPrefix(word, "rama."), "()")
	if e := EntryOf(word); e != nil {
		found = append(found, e)
	}
	for _, e := range Reference() {
		if strings.HasSuffix(e.Name, "."+word) {
			found = append(found, e)
		}
	}
	return found
}

// ClojureCode returns the code of the Clojure equivalent, or "" if there is none.
func (e *Entry) ClojureCode() string {
	code, ok := strings.CutPrefix(e.Clojure, "`")
	if !ok {
		return ""
	}
	code, _, _ = strings.Cut(code, "`")
	return code
}

// Parameters returns the argument names in e.Usage. It assumes a simple list, as in "Name(a, b)".
func (e *Entry) Parameters() []string {
	return strings.FieldsFunc(e.Usage[len(e.Name):], func(r rune) bool { return strings.ContainsRune("(, )", r) })
}

// Summary returns the first sentence of the definition as plain text.
func (e *Entry) Summary() string {
	text := strings.ReplaceAll(strings.ReplaceAll(e.Definition, "\n", " "), "`", "")
	if end := strings.Index(text, ". "); end >= 0 {
		return text[:end+1]
	}
	return text
}

// Equivalents returns lines of Markdown that give the Clojure and Java equivalents and any difference from Rama.
func (e *Entry) Equivalents() []string {
	describe := func(text string) string {
		if text == noEquivalent {
			return "no known equivalent"
		}
		return text
	}
	lines := []string{"Clojure: " + describe(e.Clojure), "Java: " + describe(e.Java)}
	if e.Differs != "" {
		lines = append(lines, "Difference from Rama: "+e.Differs)
	}
	return lines
}

// Markdown formats the entry as Markdown: its definition, its Go example, and its equivalents in Clojure and Java.
func (e *Entry) Markdown() string {
	return e.Definition + "\n\n```go\n" + e.Example + "\n```\n\n- " + strings.Join(e.Equivalents(), "\n- ")
}

// referenceTables returns one table for each section of the DSL reference. Each row shows an entry in Go, Clojure and
// Java.
func referenceTables() (tables []NameTable) {
	for _, e := range Reference() {
		if len(tables) == 0 || tables[len(tables)-1].Title != e.Section {
			tables = append(tables, NameTable{Title: e.Section, Columns: []string{"Go", "Clojure", "Java"}})
		}
		row := NameRow{Cells: []string{"`" + e.Usage + "`", e.Clojure, e.Java}}
		if e.Differs != "" {
			row.Differs = []string{e.Differs}
		}
		t := &tables[len(tables)-1]
		t.Rows = append(t.Rows, row)
	}
	return tables
}

// withEquivalents keeps only the rows that have a Clojure equivalent, a Java equivalent or a note about a difference.
func withEquivalents(tables []NameTable) []NameTable {
	for i := range tables {
		tables[i].Rows = slices.DeleteFunc(tables[i].Rows, func(r NameRow) bool {
			return r.Cells[1] == noEquivalent && r.Cells[2] == noEquivalent && len(r.Differs) == 0
		})
	}
	return tables
}
