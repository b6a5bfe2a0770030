package lessons

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"
)

//go:embed names.md
var namesPage string

// Names returns a Markdown page that translates the course's terms and Go names into those that Rama uses. The first
// heading is the title.
func Names() string { return namesText() }

// namesText returns the text of names.md, followed by tables generated from the DSL reference.
var namesText = sync.OnceValue(func() string {
	return strings.TrimSpace(namesPage) + "\n\n" + NamesText(withEquivalents(referenceTables()))
})

// NameTable is one table of the page that [Names] returns. Each row can have notes on how Rama differs.
type NameTable struct {
	Title   string
	Columns []string
	Rows    []NameRow
}

// NameRow is a row of a NameTable.
type NameRow struct {
	Cells   []string // the Markdown text of each column
	Differs []string // Markdown notes on how Rama behaves differently
}

// differenceMark marks the rows and notes of features that behave differently in Rama.
const differenceMark = " ≠"

// NameTables returns the tables of the Names page, which translates the course's terms and Go names to Rama's own.
var NameTables = sync.OnceValue(func() []NameTable {
	var out []NameTable
	for _, section := range strings.Split(namesPage, "\n## ")[1:] {
		title, body, _ := strings.Cut(section, "\n")
		out = append(out, parseNameTable(title, body))
	}
	return append(out, referenceTables()...)
})

func parseNameTable(title, body string) NameTable {
	lines := strings.Split(strings.TrimSpace(body), "\n")
	t := NameTable{Title: title, Columns: rowCells(lines[0])}
	for _, line := range lines[2:] { // skip the header row and the separator line
		t.Rows = append(t.Rows, NameRow{Cells: rowCells(line)})
	}
	return t
}

// rowCells splits a table row into cells. The escape sequence \| does not end a cell, and becomes a literal |.
func rowCells(line string) []string {
	const bar = "\x00"
	line = strings.ReplaceAll(strings.Trim(line, "|"), `\|`, bar)
	cells := strings.Split(line, "|")
	for i, c := range cells {
		cells[i] = strings.TrimSpace(strings.ReplaceAll(c, bar, "|"))
	}
	return cells
}

var (
	inlineCode = regexp.MustCompile("`[^`]+`")
	identifier = regexp.MustCompile(`[A-Za-z]\w*`)
)

func codeIn(markdown string) []string {
	var out []string
	for _, c := range inlineCode.FindAllString(markdown, -1) {
		out = append(out, strings.Trim(c, "`"))
	}
	return out
}

// Names returns the exported Go names in the row, in order.
func (r NameRow) Names() []string {
	var out []string
	for _, c := range codeIn(r.Cells[0]) {
		for _, name := range identifier.FindAllString(c, -1) {
			placeholder := len(name) == 1 && !strings.HasPrefix(c, name)
			if name[0] <= 'Z' && !placeholder && !slices.Contains(out, name) {
				out = append(out, name)
			}
		}
	}
	return out
}

// FindNames searches all columns of the tables on the Names page, and returns the tables with only their matching rows.
// Only whole words match: "range" finds SortedMapRange and sorted-map-range, but "all" does not find Call. A search for
// punctuation alone is matched literally.
func FindNames(word string) []NameTable {
	if words := splitWords(word); words != "" {
		return filterRows(func(cell string) bool { return strings.Contains(splitWords(cell), words) })
	}
	word = strings.TrimSpace(word)
	return filterRows(func(cell string) bool { return word != "" && strings.Contains(cell, word) })
}

func filterRows(match func(cell string) bool) []NameTable {
	var out []NameTable
	for _, t := range NameTables() {
		found := t
		found.Rows = nil
		for _, r := range t.Rows {
			if slices.ContainsFunc(r.Cells, match) {
				found.Rows = append(found.Rows, r)
			}
		}
		if len(found.Rows) > 0 {
			out = append(out, found)
		}
	}
	return out
}

var (
	camelBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	nonWord       = regexp.MustCompile(`[^a-z0-9]+`)
)

// splitWords normalizes a name for searching. It returns lower-case words with spaces around them. For example, both
// "LocalSelect" and "local-select>" become " local select ".
func splitWords(text string) string {
	text = strings.ToLower(camelBoundary.ReplaceAllString(text, "$1 $2"))
	if text = strings.Trim(nonWord.ReplaceAllString(text, " "), " "); text == "" {
		return ""
	}
	return " " + text + " "
}

// AllNames returns every Go, Java and Clojure name on the Names page, in order.
func AllNames() []string {
	var out []string
	for _, t := range NameTables() {
		for _, r := range t.Rows {
			for _, c := range codeIn(strings.Join(r.Cells, " ")) {
				out = append(out, anyName.FindAllString(c, -1)...)
			}
		}
	}
	for _, e := range Reference() {
		out = append(out, e.Name)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// anyName matches a Go, Java or Clojure name of at least three characters.
var anyName = regexp.MustCompile(`[A-Za-z][\w-]+[\w>?!]`)

// NamesText formats tables as Markdown, as on the Names page.
func NamesText(ts []NameTable) string {
	var b strings.Builder
	for _, t := range ts {
		b.WriteString("## " + t.Title + "\n\n")
		line := func(cells []string) {
			for _, c := range cells {
				b.WriteString("| " + strings.ReplaceAll(c, "|", `\|`) + " ")
			}
			b.WriteString("|\n")
		}
		line(t.Columns)
		b.WriteString(strings.Repeat("|---", len(t.Columns)) + "|\n")
		var notes []string
		namesByNote := map[string]string{}
		for _, r := range t.Rows {
			cells := slices.Clone(r.Cells)
			if len(r.Differs) > 0 {
				cells[0] += differenceMark
			}
			line(cells)
			for _, note := range r.Differs {
				if namesByNote[note] == "" {
					notes = append(notes, note)
				}
				namesByNote[note] += "`" + qualifiedName.FindString(strings.Trim(r.Cells[0], "`")) + "` "
			}
		}
		b.WriteString("\n")
		for _, note := range notes {
			b.WriteString("- " + strings.TrimSpace(namesByNote[note]) + differenceMark + " " + note + "\n")
		}
		b.WriteString("\n")
	}
	return strings.TrimSpace(b.String())
}

// LessonsWith returns the lessons whose code uses the given Go name. The lesson with the most uses comes first.
func LessonsWith(cs []*Chapter, name string) []*Lesson {
	pattern := regexp.MustCompile(`\b` + regexp.QuoteMeta(name) + `\b`)
	var out []*Lesson
	uses := map[*Lesson]int{}
	for _, c := range cs {
		for _, l := range c.Lessons {
			if !strings.Contains(l.Text, name) {
				continue
			}
			for _, code := range lessonCode.FindAllString(l.Text, -1) {
				if strings.Contains(code, name) {
					uses[l] += len(pattern.FindAllString(code, -1))
				}
			}
			if uses[l] > 0 {
				out = append(out, l)
			}
		}
	}
	slices.SortStableFunc(out, func(a, b *Lesson) int { return uses[b] - uses[a] })
	return out
}

// lessonCode matches fenced code blocks and inline code.
var lessonCode = regexp.MustCompile("(?s)```.*?```|`[^`\n]+`")
