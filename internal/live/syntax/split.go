// Package syntax is the grammar of the prompt. All front ends, the inputs of samples and real clusters share it.
//
// [Next] and [Split] divide text into inputs. [Classify] decides what an input is: Go, a short command ([Parse]), a
// command line ([CommandLines]), or a word for the front end.
package syntax

import (
	"go/token"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// MaxText is the maximum size of the text that is entered at once, in bytes.
const MaxText = textfile.MaxFile

// Input is an input, and the numbers of its first and last line in a paste.
type Input struct {
	Text        string
	First, Last int
}

var (
	// lead matches what can precede an input: a byte-order mark, the marker of an example, and comments.
	lead = regexp.MustCompile(`^[\s\x{feff}]*(?:([>$])(?:\s+|$))?(?:/\*.*?\*/\s*)*(?:(?://|;;|; |#(?:[^{]|$)).*)?`)
	// declaration matches the start of a Go declaration, and captures the name if there is a single one.
	declaration = regexp.MustCompile(`^(?:func|type|var|const|import|package)\b *(\w*)`)
	// spansInput matches a statement whose effect lasts only until the end of its input.
	spansInput = regexp.MustCompile(`^(defer|import)\b`)
)

// Next reads the lines of one input, and returns the input without markers and without comments that precede it. The
// input is "" for a line without code. ok is false if the lines ended first; the input is then incomplete, or "".
// The argument of readLine is true for every line but the first. scope is the zero value if it is not known.
func Next(scope Scope, readLine func(continued bool) (line string, ok bool)) (input string, ok bool) {
	var text strings.Builder
	var s Scanner
	for {
		line, ok := readLine(s.continues)
		if ok {
			text.WriteString(s.add(scope, line) + "\n")
		}
		if !ok || !s.continues {
			return strings.TrimSpace(text.String()), ok
		}
	}
}

// Scanner follows inputs line by line. The zero value is ready for the first line, and a copy continues independently.
type Scanner struct {
	state     lineState
	continues bool // the last input needs another line
	example   bool // that input started with the marker ">"
}

// Add scans the next line.
func (s *Scanner) Add(line string) { s.add(Scope{}, line) }

// Whole reports whether the last input needs no continuation line.
func (s *Scanner) Whole() bool { return !s.continues }

// InRawString reports whether the next line starts within a raw string.
func (s *Scanner) InRawString() bool { return s.continues && s.state.open == "`" }

// add scans a line, and returns the part that belongs to an input.
func (s *Scanner) add(scope Scope, line string) string {
	line = strings.TrimRight(line, "\r\n")
	if !s.continues {
		m := lead.FindStringSubmatch(line)
		line = line[len(m[0]):]
		if line == "" {
			return ""
		}
		_, isShort := Parse(line)
		s.state, s.example = lineState{shell: isCommandLine(line), short: isShort}, m[1] == ">"
		if scope.Declares != nil && scope.Classify(line) == Go {
			s.state = lineState{}
		} else if takesLine(line) {
			return line
		}
	} else if s.example && strings.HasPrefix(line+" ", ". ") { // the marker of a continuation line
		line = line[min(2, len(line)):]
	}
	kept, complete := s.state.scan(line)
	s.continues = !complete
	return kept
}

// lineState is what the earlier lines of an input leave open. With it, each line is scanned only once.
type lineState struct {
	shell, short bool
	open         string // the start of an unterminated literal or comment
	depth        int
	last         string // the last token that is not a comment
}

// scan reports whether a line completes the input. It returns the line without a shell's comment after Go code.
func (s *lineState) scan(line string) (kept string, complete bool) {
	if s.open == "" && textfile.IsFence(line) { // it would open a raw string
		return line, true
	}
	if s.shell {
		return line, s.scanShell(line)
	}
	kept, carried := line, s.open
	s.open = ""
	for t := range tokens(carried + line) {
		switch {
		case t.open && t.text[0] == '`':
			s.open = "`"
		case t.open && t.isComment():
			s.open = "/* "
		case t.text[0] == '#' && t.isComment():
			kept = line[:t.at-len(carried)]
		case !t.isComment():
			s.depth, s.last = s.depth+t.nesting(), t.text
		}
	}
	switch {
	case s.open != "", s.depth > 0, s.last == `\`:
		return kept, false
	case s.depth < 0, s.short, s.last == "", s.last == "," && strings.TrimSpace(line) == "":
		return kept, true
	}
	// As in Go, an operator or a keyword continues the statement.
	if token.IsKeyword(s.last) {
		return kept, slices.Contains([]string{"break", "continue", "fallthrough", "return"}, s.last)
	}
	return kept, len(s.last) > 1 || !strings.Contains("+-*/%&|^<>=!,.:~", s.last)
}

// Split divides text into inputs, in linear time. whole is false if the last one is incomplete.
func Split(text string) (inputs []Input, whole bool) { return split(text, Scope{}) }

func split(text string, scope Scope) (inputs []Input, whole bool) {
	lines, n := strings.Split(text, "\n"), 0
	readLine := func(bool) (string, bool) {
		if n == len(lines) {
			return "", false
		}
		n++
		return lines[n-1], true
	}
	for n < len(lines) {
		in := Input{First: n + 1}
		if in.Text, whole = Next(scope, readLine); in.Text != "" {
			in.Last = in.First + strings.Count(in.Text, "\n")
			inputs = append(inputs, in)
		}
	}
	return inputs, whole
}

// HasFence reports whether one of the inputs in text is the delimiter of a Markdown code block.
func HasFence(text string, scope Scope) bool {
	if !strings.Contains(text, "```") && !strings.Contains(text, "~~~") {
		return false
	}
	inputs, _ := split(text, scope)
	return slices.ContainsFunc(inputs, func(in Input) bool { return textfile.IsFence(in.Text) })
}

// SplitPaste is like Split, but keeps consecutive declarations together, because they may refer to each other. A paste
// of only Go is one input. With stepwise, that applies only if it has a defer or import statement.
func SplitPaste(text string, scope Scope, stepwise bool) (joined []Input) {
	inputs, _ := split(text, scope)
	isCommand := func(in Input) bool { return scope.Classify(in.Text) != Go }
	spans := func(in Input) bool { return spansInput.MatchString(in.Text) }
	together := !slices.ContainsFunc(inputs, isCommand) && (!stepwise || slices.ContainsFunc(inputs, spans))
	for len(inputs) > 0 {
		n := max(1, leadingDeclarations(inputs))
		if together {
			n = len(inputs)
		}
		var texts []string
		for _, in := range inputs[:n] {
			texts = append(texts, in.Text)
		}
		joined, inputs = append(joined, Input{strings.Join(texts, "\n"), inputs[0].First, inputs[n-1].Last}), inputs[n:]
	}
	return joined
}

// leadingDeclarations counts the declarations with which inputs start, up to one that declares a name again.
func leadingDeclarations(inputs []Input) int {
	declared := map[string]bool{}
	for i, in := range inputs {
		m := declaration.FindStringSubmatch(in.Text)
		if m == nil || declared[m[1]] {
			return i
		}
		declared[m[1]] = m[1] != ""
	}
	return len(inputs)
}
