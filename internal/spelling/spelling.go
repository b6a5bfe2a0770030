// Package spelling finds likely misspellings: unknown words that are similar to a dictionary word. Other unknown words,
// such as most names and technical terms, are not reported.
//
// The dictionary is SCOWL for American and British English, from the Debian packages wamerican and
// wbritish. Its license is in scowl.txt.
package spelling

import (
	"bytes"
	"compress/flate"
	_ "embed" // for the dictionary
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// packed is the sorted, prefix-compressed dictionary. Each entry starts with a capital letter, which gives the length
// of the prefix shared with the previous word: A for 0, B for 1, and so on. The rest of the word comes next. For
// example, after the word "cat", the entry "Cw" means "caw".
//
//go:embed words.flate
var packed []byte

var dictionary = sync.OnceValue(func() map[string]bool {
	text, err := io.ReadAll(flate.NewReader(bytes.NewReader(packed)))
	if err != nil {
		panic("spelling: the embedded word list is corrupt: " + err.Error())
	}
	out := make(map[string]bool, 70_000)
	last := ""
	for len(text) > 0 {
		end := 1
		for end < len(text) && text[end] >= 'a' {
			end++
		}
		last = last[:text[0]-'A'] + string(text[1:end])
		out[last], text = true, text[end:]
	}
	return out
})

// Checker checks text against the dictionary and any added words. The zero value is ready to use.
type Checker struct{ known map[string]bool }

// Know adds all words of the text to the checker's dictionary.
func (c *Checker) Know(text string) {
	if c.known == nil {
		c.known = map[string]bool{}
	}
	for _, w := range word.FindAllString(norm.NFC.String(text), -1) {
		c.known[strings.ToLower(w)] = true
		for _, part := range camelCasePart.FindAllString(w, -1) { // split names such as NumPartitions
			c.known[strings.ToLower(part)] = true
		}
	}
}

// Names adds the proper names of the text to the checker's dictionary. Any word that is capitalized in the middle of a
// sentence counts as a proper name.
func (c *Checker) Names(text string) {
	for _, at := range word.FindAllStringIndex(text, -1) {
		if w := text[at[0]:at[1]]; unicode.IsUpper([]rune(w)[0]) && !startsSentence(text[:at[0]]) {
			c.Know(w)
		}
	}
}

var (
	word          = regexp.MustCompile(`\pL[\pL\pM]*(?:['’]\pL[\pL\pM]*)*`)
	camelCasePart = regexp.MustCompile(`\p{Lu}*\p{Ll}+`)
)

// Doubt is a likely misspelling. Word is the word with its accents composed, At is its offset in the text, and Meant is
// the suggested correction.
type Doubt struct {
	Word, Meant string
	At          int
}

// Check returns the likely misspellings in the text, without duplicates. It returns nothing if the text does not appear
// to be English.
func (c *Checker) Check(text string) []Doubt {
	var out []Doubt
	seen := map[string]bool{}
	unknown, total := 0, 0
	for _, at := range word.FindAllStringIndex(text, -1) {
		w := norm.NFC.String(text[at[0]:at[1]])
		if !isSeparateWord(text, at[0], at[1]) || strings.ToLower(w[1:]) != w[1:] {
			continue
		}
		total++
		low := strings.ToLower(w)
		if c.isKnown(low) || strings.ContainsAny(w, "'’") {
			continue
		}
		unknown++
		if unicode.IsUpper([]rune(w)[0]) && !startsSentence(text[:at[0]]) || seen[low] {
			continue // a proper name, or a word that was already checked
		}
		seen[low] = true
		if meant := c.suggest(low); meant != "" {
			out = append(out, Doubt{w, meant, at[0]})
		}
	}
	if total >= 20 && unknown*4 > total {
		return nil
	}
	return out
}

// isSeparateWord reports whether text[from:to] is a separate word, rather than part of an
// identifier, path or number.
func isSeparateWord(text string, from, to int) bool {
	const parts = "_/\\.@#$*%&=~0123456789"
	before, after := byte(' '), byte(' ')
	if from > 0 {
		before = text[from-1]
	}
	if to < len(text) {
		after = text[to]
	}
	if after == '.' && (to+1 == len(text) || !unicode.IsLetter(rune(text[to+1]))) {
		after = ' ' // the period ends a sentence, so it counts as a separator
	}
	return !strings.ContainsRune(parts, rune(before)) && !strings.ContainsRune(parts, rune(after))
}

// startsSentence reports whether a new sentence or line starts after the given text.
func startsSentence(before string) bool {
	before = strings.TrimRight(before, " \"“(*_")
	return before == "" || strings.ContainsRune(".!?:\n-|>#", rune(before[len(before)-1]))
}

// isKnown reports whether w is a known word, or is derived from known words.
func (c *Checker) isKnown(w string) bool {
	has := func(w string) bool { return c.known[w] || dictionary()[w] }
	if len(w) < 3 || has(w) {
		return true
	}
	for _, end := range [][2]string{
		{"s", ""}, {"es", ""}, {"ies", "y"}, {"ed", ""}, {"ed", "e"}, {"ing", ""}, {"ing", "e"}, {"er", ""},
		{"er", "e"}, {"ers", ""}, {"ers", "e"}, {"able", ""}, {"able", "e"}, {"ly", ""}, {"ness", ""}, {"less", ""},
	} {
		stem, ok := strings.CutSuffix(w, end[0])
		if ok && len(stem) > 2 && has(stem+end[1]) {
			return true
		}
	}
	// Accept compounds and prefixed words, such as subtask, uncommitted and keyspace.
	for i := 2; i <= len(w)-3; i++ {
		if (i > 2 && has(w[:i]) || slices.Contains(prefixes, w[:i])) && has(w[i:]) {
			return true
		}
	}
	return false
}

var prefixes = []string{"re", "un", "in", "de", "co"}

// suggest returns a dictionary word that is one edit away from w, or "". If w has at most four letters, the only edit
// tried is a swap of adjacent letters. Other edits would turn almost any short string into a word.
func (c *Checker) suggest(w string) string {
	found := map[string]bool{}
	try := func(w string) {
		if dictionary()[w] && len(w) > 1 {
			found[w] = true
		}
	}
	r := []rune(w)
	for i := 1; i < len(r); i++ {
		swapped := slices.Clone(r)
		swapped[i-1], swapped[i] = r[i], r[i-1]
		try(string(swapped))
	}
	if len(found) == 0 && len(r) > 4 {
		for i := range len(r) + 1 {
			for l := 'a'; l <= 'z'; l++ {
				try(string(r[:i]) + string(l) + string(r[i:]))
				if i < len(r) {
					try(string(r[:i]) + string(l) + string(r[i+1:]))
				}
			}
			if i < len(r) {
				try(string(r[:i]) + string(r[i+1:]))
			}
		}
	}
	if len(found) == 0 {
		return ""
	}
	return slices.Sorted(maps.Keys(found))[0]
}
