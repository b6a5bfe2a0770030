package tui

import (
	"regexp"
	"strings"
	"unicode"
)

// foldCode breaks lines of code that are wider than w cells between their words. What is typed in a shell says at the
// end of a line that it goes on. Pictures stay as they are.
func foldCode(text string, w int, isGo bool) string {
	if !isGo && strokes.MatchString(text) {
		return text
	}
	var out []string
	goesOn := false // the command of the line before
	for _, l := range strings.Split(strings.ReplaceAll(text, "\t", "    "), "\n") {
		command := !isGo && (goesOn || strings.HasPrefix(l, "ramaworkshop ") || strings.HasPrefix(l, "cd "))
		switch {
		case width(l) <= w:
			out = append(out, l)
		case command:
			out = append(out, foldCommand(l, w)...)
		default:
			out = append(out, foldLine(l, w)...)
		}
		goesOn = command && strings.HasSuffix(l, `\`)
	}
	return strings.Join(out, "\n")
}

// foldCommand breaks a line of a shell so that one can type it as it stands. Only a word that has no room is wider
// than w.
func foldCommand(l string, w int) []string {
	lead := spaces(leadOf(l))
	next := lead
	if lead == "" {
		next = "  "
	}
	var out []string
	row, end := lead, false
	for i, word := range typedWords(strings.TrimSpace(l)) {
		if end = word == `\`; end {
			break
		}
		switch {
		case i == 0:
			row += word
		case width(row)+1+width(word)+len(` \`) <= w:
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

// typedWords are the words of a command, with their quotes.
func typedWords(s string) []string {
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

// foldLine breaks a line of Go, or of a value: behind a comma where that leaves no short line, and outside of texts.
// What follows is indented further; a comment goes on as one.
func foldLine(l string, w int) []string {
	var out []string
	lead := leadOf(l)
	next := spaces(min(lead+4, w/2))
	for width(l) > w {
		at := breakOf(l, w)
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

// breakOf is the byte behind which a line breaks, -1 where it has no place for that.
func breakOf(l string, w int) int {
	comma, outside, inside := -1, -1, -1
	quoted, cells, lead := false, 0, leadOf(l)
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
			return i // the comment has lines of its own
		}
		if r == '"' && before != '\\' {
			quoted = !quoted
		}
		cells += width(string(r))
		before = r
	}
	switch {
	case comma > 0 && 2*width(l[:comma]) >= w:
		return comma
	case outside > 0:
		return outside
	}
	return inside
}

func leadOf(l string) int { return len(l) - len(strings.TrimLeftFunc(l, unicode.IsSpace)) }

// strokes are the lines of a picture, which are quieter than what it shows.
var strokes = regexp.MustCompile(`[─-╿]+`)
