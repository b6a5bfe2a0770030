package live

import (
	"go/token"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// Command is a short command, such as `select $$counts Key("zoe") --pkey "zoe"`.
type Command struct {
	Word string
	// Name is the depot, PState or query, or "" if it is omitted.
	Name string
	// Args is the rest of the input, except for the --pkey flag, whose value is PKey.
	Args, PKey string
}

// commands documents the short commands.
var commands = []Completion{
	{"append", " [*DEPOT] VALUE", "append a record"},
	{"select", " [$$PSTATE] PATH [--pkey VALUE]", "read a PState"},
	{"query", " NAME [VALUE, ...]", "invoke a query topology"},
	{"use", " MODULE", "choose among several modules"},
	{"load", "", "append the records of Main"},
	{"crash", " [TASK]", "crash a task after its next write"},
	{"lose", "", "drop the next hop"},
	{"wait", " [DURATION]", "let time pass, for retries and ticks"},
	{"undo", "", "remove the last input"},
	{"reset", "", "remove all inputs"},
	{"replay", " [on|off]", "rerun all inputs, as a save does"},
}

var (
	queryName = regexp.MustCompile(`^[\pL_][\pL\d_?!-]*(\s|$)`)
	// pkeyOrString includes string literals so that a "--pkey" inside one can be skipped.
	pkeyOrString = regexp.MustCompile("\"(?:\\\\.|[^\"\\\\])*\"|`[^`]*`|(?:^|\\s)--pkey(?:[\\s=]|$)")
)

// Parse recognizes a short command. Go statements that start with the same word, such as append(xs, 1), select {} and
// wait := 1, are not commands. The caller must check that the user has not declared the word.
func Parse(text string) (c Command, ok bool) {
	c.Word, c.Args = cutWord(text)
	known := slices.ContainsFunc(commands, func(k Completion) bool { return k.Name == c.Word })
	if !known || startsGoStatement(c.Word, c.Args) {
		return Command{}, false
	}
	switch {
	case c.Word == "append" && strings.HasPrefix(c.Args, "*"),
		c.Word == "select" && strings.HasPrefix(c.Args, "$"),
		c.Word == "query" && queryName.MatchString(c.Args):
		c.Name, c.Args = cutWord(c.Args)
	}
	if c.Word == "select" {
		for _, at := range pkeyOrString.FindAllStringIndex(c.Args, -1) {
			if first := c.Args[at[0]]; first != '"' && first != '`' {
				c.Args, c.PKey = strings.TrimSpace(c.Args[:at[0]]), strings.TrimSpace(c.Args[at[1]:])
				break
			}
		}
	}
	return c, true
}

func startsGoStatement(word, rest string) bool {
	switch {
	case rest == "":
		return false
	case strings.ContainsAny(rest[:1], ":=,("):
		return true
	case word == "select" && rest[0] == '{':
		return true
	}
	return false
}

// cutWord splits text after its first word, and trims both parts.
func cutWord(text string) (word, rest string) {
	text = strings.TrimSpace(text)
	if i := strings.IndexFunc(text, unicode.IsSpace); i >= 0 {
		return text[:i], strings.TrimSpace(text[i:])
	}
	return text, ""
}

// Whole reports whether text is a complete input, which needs no continuation line.
func Whole(text string) bool {
	if c, ok := Parse(text); ok {
		return program.Whole(c.Args + " " + c.PKey + "\n;")
	}
	return program.Whole(text)
}

// misspelledCommand returns the first word of text, and the command that it resembles or "".
func misspelledCommand(text string) (word, like string) {
	word, rest := cutWord(text)
	if !token.IsIdentifier(word) || startsGoStatement(word, rest) {
		return word, ""
	}
	var words []string
	for _, c := range commands {
		words = append(words, c.Name)
	}
	return word, near.Name(word, words)
}

// split divides text into inputs: one per line, unless a line is incomplete.
func split(text string) (inputs []string) {
	next, lines := "", strings.Split(text, "\n")
	for i, line := range lines {
		next += line
		if !Whole(next) && i < len(lines)-1 {
			next += "\n"
			continue
		}
		if strings.TrimSpace(next) != "" {
			inputs = append(inputs, strings.TrimSpace(next))
		}
		next = ""
	}
	return inputs
}

// SplitPasted divides several lines into inputs if one of them is a short command. Go code stays one input, because its
// declarations may refer to each other.
func SplitPasted(text string) []string {
	for line := range strings.Lines(text) {
		if _, isCommand := Parse(line); isCommand {
			return split(text)
		}
	}
	return []string{text}
}
