package lessons

import (
	"regexp"
	"strings"
)

// Experiment is a paragraph that starts in bold and follows a sample, such as "**Try it.** Change `a` to `b`."
type Experiment struct {
	// Text is the Markdown of the paragraph and of any block that it introduces. Fragment is its parsed form.
	Text string
	Fragment
	// Quote is the first code in Text that occurs in the sample, or "". It is the text to change.
	Quote string
	// Offset is the position in the sample's code at which the change starts. Unless the sample has a cursor
	// part, it is guessed from Quote.
	Offset int
}

func newExperiment(paragraph *Part, s *Sample) Experiment {
	e := Experiment{Text: paragraph.Markdown, Fragment: paragraph.Fragment}
	e.Quote, e.Offset = findQuote(e.Text, s.Code)
	if s.cursor != nil {
		e.Offset = *s.cursor
	}
	return e
}

// quotedCode matches a code span, and the word before it if that matters.
var quotedCode = regexp.MustCompile("(?i)(?:\\b(press|second|last)\\s+)?`([^`]+)`")

// findQuote returns the first code span of an instruction that occurs in code, and the offset of the change. After
// "second" or "last", that occurrence is meant. If the next span is an edited form of the quote, the change starts at
// their first difference.
func findQuote(instruction, code string) (quote string, offset int) {
	spans := quotedCode.FindAllStringSubmatch(strings.ReplaceAll(instruction, "\n", " "), -1)
	for i, span := range spans {
		word, quote := strings.ToLower(span[1]), span[2]
		offset := strings.Index(code, quote)
		if offset < 0 || word == "press" {
			continue
		}
		if word == "last" {
			offset = strings.LastIndex(code, quote)
		} else if next := strings.Index(code[offset+len(quote):], quote); word == "second" && next >= 0 {
			offset += len(quote) + next
		}
		if i+1 < len(spans) {
			offset += sharedStart(quote, spans[i+1][2])
		}
		return quote, offset
	}
	return "", 0
}

// sharedStart returns the length of the start that a and b share, up to its last punctuation or space.
func sharedStart(a, b string) int {
	n := 0
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return strings.LastIndexAny(a[:n], `({["., `) + 1
}
