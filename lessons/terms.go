package lessons

import (
	_ "embed"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

//go:embed glossary.md
var glossary string

// Term is an entry of the glossary.
type Term struct {
	Word    string   // the term itself, such as "depot" or "hot partition"
	Aliases []string // alternative names that FindTerm accepts
	Text    string   // the definition in Markdown, with Word in bold
	Lesson  *Lesson  // the lesson that introduces the term
}

// Terms returns the glossary, in the order of the course.
var Terms = sync.OnceValue(func() []Term {
	var out []Term
	for _, entry := range strings.Split(strings.ReplaceAll(glossary, "\r\n", "\n"), "\n## ")[1:] {
		m := glossaryEntry.FindStringSubmatch(entry)
		if m == nil || Find(All(), m[2]) == nil {
			panic(fmt.Sprintf("lessons: the glossary entry %q does not name an existing lesson", entry))
		}
		t := Term{Word: m[1], Text: strings.TrimSpace(m[4]), Lesson: Find(All(), m[2])}
		if m[3] != "" {
			t.Aliases = strings.Split(m[3], ", ")
		}
		out = append(out, t)
	}
	return out
})

// glossaryEntry matches an entry of glossary.md. It captures the term, the lesson ID, the aliases and the definition.
var glossaryEntry = regexp.MustCompile(`^(.+)\n+<!-- lesson: ([\w-]+)(?:; also: (.+))? -->\n((?s).+)`)

// termIndex maps every term and alias to its glossary entry. The keys are in lower case and singular.
var termIndex = sync.OnceValue(func() map[string]Term {
	index := map[string]Term{}
	for _, t := range Terms() {
		for _, word := range append([]string{t.Word}, t.Aliases...) {
			index[singular(word)] = t
		}
	}
	return index
})

var bold = regexp.MustCompile(`\*\*([^*]+)\*\*`)

// emphasisWords lists words that lessons put in bold for emphasis, and that are not glossary terms.
var emphasisWords = []string{
	"as a whole", "class", "every", "exactly once", "fails", "from its beginning", "go on", "later", "leads", "nothing",
	"row", "stops", "the last", "waits in the client", "what", "where",
}

// TermsOf returns the terms that a lesson introduces. A built-in lesson gets its terms from the glossary. In a custom
// course, each bold phrase is a term, and the surrounding paragraph or list item is the definition.
func TermsOf(l *Lesson) []Term {
	if Find(All(), l.ID) == l {
		return slices.DeleteFunc(slices.Clone(Terms()), func(t Term) bool { return t.Lesson != l })
	}
	var out []Term
	parts := strings.Split(l.Text, "\n\n")
	for i, p := range parts {
		if strings.HasSuffix(p, ":") && i+1 < len(parts) {
			// The paragraph ends with a colon, so also include the block after it, such as a diagram.
			p += "\n\n" + parts[i+1]
		}
		for _, m := range bold.FindAllStringSubmatch(p, -1) {
			if !strings.ContainsAny(m[1], ".?`\"") && !slices.Contains(emphasisWords, strings.ToLower(m[1])) {
				out = append(out, Term{Word: m[1], Text: listItem(p, m[0]), Lesson: l})
			}
		}
	}
	return out
}

// FindTerm looks up a term or an alias in the glossary. It ignores case and accepts plurals.
func FindTerm(word string) (Term, bool) {
	t, ok := termIndex()[singular(strings.Join(strings.Fields(word), " "))]
	return t, ok
}

// TermsIn returns the terms that a text uses, in order of first use. The longest match wins: "stream topology" is
// not also a use of "topology".
func TermsIn(text string) []Term {
	longest := 1
	for word := range termIndex() {
		longest = max(longest, len(strings.Fields(word)))
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) && r != '-' })
	var out []Term
	seen := map[string]bool{}
	for i := 0; i < len(words); {
		n := min(longest, len(words)-i)
		for ; n > 0; n-- {
			if t, ok := FindTerm(strings.Join(words[i:i+n], " ")); ok {
				if !seen[t.Word] {
					out = append(out, t)
				}
				seen[t.Word] = true
				break
			}
		}
		i += max(1, n)
	}
	return out
}

// singular returns the lower-case singular form of a word.
func singular(word string) string {
	word = strings.ToLower(word)
	if w, ok := strings.CutSuffix(word, "ies"); ok {
		return w + "y"
	}
	if strings.HasSuffix(word, "ches") || strings.HasSuffix(word, "shes") {
		return strings.TrimSuffix(word, "es")
	}
	if strings.HasSuffix(word, "ss") {
		return word
	}
	return strings.TrimSuffix(word, "s")
}

// listItem searches a Markdown paragraph for the first list item that contains the given text. It returns that item, or
// the whole paragraph if there is no such item.
func listItem(paragraph, text string) string {
	if !strings.HasPrefix(paragraph, "- ") {
		return paragraph
	}
	for _, item := range strings.Split(paragraph, "\n- ") {
		if strings.Contains(item, text) {
			return strings.ReplaceAll(strings.TrimPrefix(item, "- "), "\n  ", "\n")
		}
	}
	return paragraph
}
