package syntax

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Program is the name with which a command line may start.
const Program = "ramaworkshop"

// CLICommands lists the commands that work without the program's name. None of them needs a terminal.
var CLICommands = strings.Fields(`cluster deploy status nodes modules scale run depot export destroy backup restore
	verify rebuild node token tls profile pause-topology resume-topology set-option skip-record`)

// A CommandLine holds the arguments of one command. Background is set if the line ended with "&".
type CommandLine struct {
	Args       []string
	Background bool
}

const quoted = `'[^']*'|"(?:\\.|[^"\\])*"|\\['" ]`

var (
	// shellToken matches a line continuation, a comment, a word (as group 1), or else an operator or one character.
	shellToken = regexp.MustCompile(
		`(?s)\\[ \t]*\n|(?:#|//[ \t])[^\n]*|((?:` + quoted + `|\\\S|[^\s'"\\|&;<>])+)|&&|.`)
	quotedPart = regexp.MustCompile(`(?s)` + quoted)
	unescaper  = strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\$`, `$`)
	// goOperator matches the second word of a Go statement, such as "nodes := 3" or "status == ok".
	goOperator = regexp.MustCompile(`^([:=,(\[{]|([-+*/%!<>]=?|<-|<<|\+\+|\|\|)(\s|$)|&&$|` +
		`([-+*/%&|^]|<<|>>|&\^)=|[&|^>].*[,({\[][ \t]*(\n|$))`)
	// oddAddress matches an address that starts like a Go operator, such as :1973 and [::1]:1973.
	oddAddress = regexp.MustCompile(`^(\[\S*\])?:\d`)
	// quotedObject matches the arguments of `append Words '*words' 1`, and moduleAndObject also those without quotes.
	quotedObject    = regexp.MustCompile(`^\pL[^\s"({]*\s+('[*$]|\\)`)
	moduleAndObject = regexp.MustCompile(`^(--|\pL[^\s"({]*\s+['"]?[*$])`)
	bareWord        = regexp.MustCompile(`^'?\pL[\pL\d_?!-]*'?(\s|$)`)
	wordValue       = regexp.MustCompile(`^(true|false|null|nil|[0-9a-f-]{36})(\s|$)`)
)

// isCommandLine reports whether an input follows a shell's rules, whatever the target is.
func isCommandLine(text string) bool {
	word, rest := cutWord(text)
	switch word {
	case "append", "select":
		return quotedObject.MatchString(rest)
	case "connect":
		return oddAddress.MatchString(rest) || !goOperator.MatchString(rest)
	case Program, "disconnect", "inspect":
	default:
		if !slices.Contains(CLICommands, word) {
			return false
		}
	}
	return !goOperator.MatchString(rest)
}

// namesModule distinguishes the command lines `append Words *words 1` and `query Words total` from the short commands
// `append 1` and `query total true`.
func (c Command) namesModule() bool {
	if c.Word == "query" && c.Name != "" {
		return bareWord.MatchString(c.Args) && !wordValue.MatchString(c.Args)
	}
	return c.Name == "" && !c.NeedsSimulation() && moduleAndObject.MatchString(c.Args)
}

// scanShell reports whether a line completes a command line.
func (s *lineState) scanShell(line string) (complete bool) {
	matches := shellToken.FindAllString(s.open+line+"\n", -1)
	s.open = ""
	if i := slices.IndexFunc(matches, func(t string) bool { return t == "'" || t == `"` }); i >= 0 {
		s.open = matches[i]
	}
	return s.open == "" && matches[len(matches)-1] == "\n"
}

// CommandLines parses an input by a shell's rules for quotes, comments and continued lines, and removes the program's
// name. It expands nothing, so *depot and $$pstate need no quotes.
func CommandLines(text string) (lines []CommandLine, err error) {
	const noShell = " needs a shell, and the prompt has none: enter one command per line"
	var args []string
	semicolon := -1
	text += "\n"
	for _, m := range shellToken.FindAllStringSubmatchIndex(text, -1) {
		switch token, isWord := text[m[0]:m[1]], m[2] >= 0; {
		case isWord && semicolon >= 0:
			return nil, Error{text, semicolon, ";" + noShell}
		case isWord:
			args = append(args, quotedPart.ReplaceAllStringFunc(token, unquote))
		case token == ";":
			semicolon = m[0]
		case token == "\n" || token == "&":
			if len(args) > 1 && args[0] == Program {
				args = args[1:]
			}
			if len(args) > 0 {
				lines = append(lines, CommandLine{args, token == "&"})
			}
			args = nil
		case token == "'" || token == `"`:
			return nil, Error{text, m[0], "the quote " + token + " is not closed"}
		case strings.ContainsAny(token[:1], "|&<>"):
			return nil, Error{text, m[0], token + noShell}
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
