package stepper

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/valueview"
)

// How a print hangs together with what came before it.
const (
	// Because is the word with which Causes introduces the actual causes of a print.
	Because = "because"
	after   = "after"
)

// maxCauses is the maximum number of entries that Causes returns.
const maxCauses = 3

// Causes returns up to three entries that explain a print, nearest first: the bindings of its variables, the writes
// to the PStates that they were read from, and the hops of its event. The word is Because. If there are no such
// entries, Causes returns "after" and the previous entry of the same event.
func (s Entries) Causes(e *journal.Entry, src *SourceFile) (word string, es []*journal.Entry) {
	if e.Event == 0 {
		es = s.beforeGo(e, src)
	} else {
		c := lookback{story: s, src: src, want: map[string]bool{}}
		c.wants(e.At, nil)
		c.follow(e.ID, e.Event)
		es = c.out
	}
	if before := s.ByID(e.ID - 1); len(es) == 0 && before != nil && before.Event == e.Event && e.Event > 0 {
		return after, []*journal.Entry{before}
	}
	return Because, es[:min(len(es), maxCauses)]
}

// beforeGo is what a client was told before the program printed by itself: since its print before,
// the latest.
func (s Entries) beforeGo(e *journal.Entry, src *SourceFile) []*journal.Entry {
	c := lookback{story: s, src: src, want: map[string]bool{}}
	for id := e.ID - 1; id > 0 && len(c.out) < maxCauses; id-- {
		switch b := s.ByID(id); {
		case b.Kind == journal.Print && b.Event == 0:
			return c.out
		case b.Kind == journal.Select:
			c.out = append(c.out, b)
			if w := s.written(b); w != nil && len(c.out) == 1 {
				c.out = append(c.out, w)
				c.follow(w.ID, w.Event)
				return c.out
			}
		case b.Kind == journal.Ack && len(b.Names) > 0:
			c.out = append(c.out, b)
		}
	}
	return c.out
}

// written is the last write to what a client reads, nil when the journal does not show it.
func (s Entries) written(read *journal.Entry) *journal.Entry {
	for id := read.ID - 1; id > 0; id-- {
		w := s.ByID(id)
		if w.Kind == journal.Write && w.Module == read.Module && w.Task == read.Task && w.Object == read.Object {
			if len(w.Path) == 0 || strings.Contains(read.Text, valueview.Format(w.Path[0])) {
				return w
			}
		}
	}
	return nil
}

// lookback looks back from an entry.
type lookback struct {
	story Entries
	src   *SourceFile
	want  map[string]bool // variables and PStates
	out   []*journal.Entry
}

// wants adds the names in a statement, but for those that it binds itself.
func (c *lookback) wants(at string, bound []string) {
	for _, name := range c.src.names(at) {
		if !slices.Contains(bound, name) {
			c.want[name] = true
		}
	}
}

// follow goes back from an entry of an event to where its record came from.
func (c *lookback) follow(before, event int64) {
	for {
		begin := c.story.ByID(event)
		if begin == nil {
			return
		}
		for id := before - 1; id > event; id-- {
			if b := c.story.ByID(id); b.Event == event && c.explains(b) {
				c.out = append(c.out, b)
				c.wants(b.At, b.Names)
			}
		}
		cause := c.story.ByID(begin.Cause)
		if cause == nil {
			return
		}
		c.out = append(c.out, cause)
		before, event = cause.ID, cause.Event
	}
}

// explains reports whether an entry gave something that is wanted its value.
func (c *lookback) explains(e *journal.Entry) bool {
	names := e.Names
	switch e.Kind {
	case journal.Bind:
	case journal.Write:
		names = []string{e.Object}
	default:
		return false
	}
	found := false
	for _, name := range names {
		found = found || c.want[name]
		delete(c.want, name)
	}
	return found
}

var nameInCode = regexp.MustCompile(`"((?:\*|%|\$\$)[^"\s]+)"`)

// names are the variables and PStates that a statement names.
func (s *SourceFile) names(at string) []string {
	var out []string
	for _, m := range nameInCode.FindAllStringSubmatch(s.StatementAt(at), -1) {
		out = append(out, m[1])
	}
	return out
}

// wholeLines is over how many lines a statement is read.
const wholeLines = 4

// StatementAt returns the statement at a position on one line, including any methods called on its result. It reads at
// most four lines of source.
func (s *SourceFile) StatementAt(at string) string {
	s = s.FileAt(at)
	n := s.LineAt(at)
	if n == 0 {
		return ""
	}
	text := strings.Join(s.raw[n-1:min(n-1+wholeLines, len(s.raw))], "\n")
	if p, _ := ParseLocation(at); p.col > 0 && p.col <= len(s.raw[n-1]) {
		text = text[p.col-1:]
	}
	depth := 0
	for i, r := range text {
		switch r {
		case '(':
			depth++
		case ')':
			depth--
			if depth <= 0 && !strings.HasPrefix(text[i+1:], ".") {
				return draw.OneLine(text[:i+1])
			}
		}
	}
	return draw.OneLine(text)
}

// MaxExplanation is the maximum number of lines in the explanation of an entry.
const MaxExplanation = 3 + maxCauses
