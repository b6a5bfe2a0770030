package draw

import (
	"regexp"
	"strings"
	"unicode"
)

// WrapCode wraps lines of code to w cells, breaking between words. Shell commands get a continuation backslash.
// Diagrams are returned unchanged.
func WrapCode(text string, w int, isGo bool) string {
	if !isGo && isDiagram(text) {
		return text
	}
	var out []string
	continued := false // the previous line ends with a continuation backslash
	for _, l := range strings.Split(strings.ReplaceAll(text, "\t", "    "), "\n") {
		command := !isGo && (continued || strings.HasPrefix(l, "ramaworkshop ") || strings.HasPrefix(l, "cd "))
		switch {
		case Width(l) <= w:
			out = append(out, l)
		case command:
			out = append(out, WrapCommand(l, w)...)
		default:
			out = append(out, foldLine(l, w)...)
		}
		continued = command && strings.HasSuffix(l, `\`)
	}
	return strings.Join(out, "\n")
}

// isDiagram reports whether text looks like a diagram or a table, which must not be wrapped. A diagram has box-drawing
// characters. A table has at least two lines with three or more columns.
func isDiagram(text string) bool {
	return BoxDrawing.MatchString(text) || len(threeColumns.FindAllString(text, 2)) == 2
}

var threeColumns = regexp.MustCompile(`\S  +\S(.*\S)?  +\S.*`)

// WrapCommand breaks a shell command into lines with continuation backslashes, so that it can be typed as shown. Words
// are never split, so a long word can make a line wider than w.
func WrapCommand(l string, w int) []string {
	lead := Spaces(indentOf(l))
	next := lead
	if lead == "" {
		next = "  "
	}
	var out []string
	row, end := lead, false
	for i, word := range splitWords(strings.TrimSpace(l)) {
		if end = word == `\`; end {
			break
		}
		switch {
		case i == 0:
			row += word
		case Width(row)+1+Width(word)+len(` \`) <= w:
			row += " " + word
		default:
			out = append(out, row+` \`)
			row = next + word
		}
	}
	if end {
		row += ` \`
	}
	return append(out, row)
}

// splitWords splits a command into words, and keeps their quotes.
func splitWords(s string) []string {
	var out []string
	word, quote := "", rune(0)
	for _, r := range s {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
		case quote == 0 && r == ' ':
			if word != "" {
				out = append(out, word)
			}
			word = ""
			continue
		}
		word += string(r)
	}
	if word == "" {
		return out
	}
	return append(out, word)
}

// foldLine wraps a line of Go code or a formatted value, preferably after a comma and outside strings. Continuation
// lines are indented. A wrapped comment repeats "//" on each line.
func foldLine(l string, w int) []string {
	var out []string
	lead := indentOf(l)
	next := Spaces(min(lead+4, w/2))
	for Width(l) > w {
		at := findBreak(l, w)
		if at < 0 {
			break
		}
		rest := strings.TrimLeft(l[at:], " ")
		if strings.HasPrefix(strings.TrimSpace(l), "//") {
			rest = "// " + rest
		}
		out = append(out, strings.TrimRight(l[:at], " "))
		l = next + rest
	}
	return append(out, l)
}

// findBreak returns the byte offset at which to wrap a line, or -1 if it cannot be wrapped.
func findBreak(l string, w int) int {
	comma, outside, inside := -1, -1, -1
	quoted, cells, lead := false, 0, indentOf(l)
	comment := strings.HasPrefix(l[lead:], "//")
	before := ' '
	for i, r := range l {
		if r == ' ' && i > lead && before != ' ' && cells <= w && !(comment && i == lead+2) {
			switch {
			case quoted:
				inside = i
			case before == ',':
				comma, outside = i, i
			default:
				outside = i
			}
		}
		if !quoted && !comment && i > lead && strings.HasPrefix(l[i:], "//") && before == ' ' && cells <= w {
			// Break the line before a trailing comment, so that the comment gets its own lines.
			return i
		}
		if r == '"' && before != '\\' {
			quoted = !quoted
		}
		cells += Width(string(r))
		before = r
	}
	switch {
	case comma > 0 && 2*Width(l[:comma]) >= w:
		return comma
	case outside > 0:
		return outside
	}
	return inside
}

func indentOf(l string) int { return len(l) - len(strings.TrimLeftFunc(l, unicode.IsSpace)) }

// BoxDrawing matches a run of box-drawing characters, such as the lines of a diagram.
var BoxDrawing = regexp.MustCompile(`[─-╿]+`)
