package clustercmd

import (
	"fmt"
	"regexp"
	"strings"
)

const programName = "ramaworkshop"

// A commandLine holds the arguments of one child process. background is set if the line ended with "&".
type commandLine struct {
	args       []string
	background bool
}

const quoted = `'[^']*'|"(?:\\.|[^"\\])*"|\\['" ]`

var (
	// shellToken matches a line continuation, a comment, a word (as group 1), or else an operator or one character.
	shellToken = regexp.MustCompile(`(?s)\\[ \t]*\n|#[^\n]*|((?:` + quoted + `|\\\S|[^\s'"\\|&;<>])+)|&&|.`)
	quotedPart = regexp.MustCompile(`(?s)` + quoted)
	unescaper  = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, `$`)
	// continuesGo matches the second word of a Go statement, such as "nodes := 3" or "status == ok".
	continuesGo = regexp.MustCompile(`^([:=,(]|[-+*/%!<>]=?$)`)
)

// split divides text into command lines by a shell's rules for quotes, comments and continued lines, and removes the
// program's name. It expands nothing, so *depot and $$pstate need no quotes.
func split(text string) (lines []commandLine, err error) {
	var args []string
	for _, match := range shellToken.FindAllStringSubmatch(strings.ReplaceAll(text, "\r\n", "\n")+"\n", -1) {
		switch token := match[0]; {
		case match[1] != "":
			args = append(args, quotedPart.ReplaceAllStringFunc(token, unquote))
		case token == "\n" || token == "&":
			if len(args) > 1 && args[0] == programName {
				args = args[1:]
			}
			if len(args) > 0 {
				lines = append(lines, commandLine{args, token == "&"})
			}
			args = nil
		case token == "'" || token == `"`:
			return nil, fmt.Errorf("the quote %s is not closed", token)
		case strings.ContainsAny(token[:1], "|&;<>"):
			return nil, fmt.Errorf("%s needs a shell, and the prompt has none: enter one command per line", token)
		}
	}
	if len(args) > 0 {
		return nil, fmt.Errorf(`the command %s ends with \: add the rest of it`, args[0])
	}
	return lines, nil
}

func unquote(part string) string {
	switch part[0] {
	case '\'':
		return part[1 : len(part)-1]
	case '"':
		return unescaper.Replace(part[1 : len(part)-1])
	}
	return part[1:]
}

var valueToken = regexp.MustCompile("\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|[][(){},]")

// splitValues divides Go or JSON values at the commas between them.
func splitValues(text string) (values []string) {
	depth, start := 0, 0
	for _, at := range valueToken.FindAllStringIndex(text, -1) {
		switch text[at[0]] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			depth--
		case ',':
			if depth == 0 {
				values, start = append(values, strings.TrimSpace(text[start:at[0]])), at[1]
			}
		}
	}
	if last := strings.TrimSpace(text[start:]); last != "" {
		values = append(values, last)
	}
	return values
}
