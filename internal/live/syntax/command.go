package syntax

import (
	"fmt"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Completion is a suggested text. Shape is its type or signature, and About is a short description.
type Completion struct{ Name, Shape, About string }

// Commands documents the short commands. The first ClusterCommands of them also work without a simulation.
var Commands = []Completion{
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

// ClusterCommands is the number of Commands that need no simulation.
const ClusterCommands = 4

func commandIndex(word string) int {
	return slices.IndexFunc(Commands, func(k Completion) bool { return k.Name == word })
}

// Kind is the kind of an input.
type Kind int

// The kinds of input.
const (
	Go    Kind = iota
	Short      // see Parse
	Line       // see CommandLines
	Word       // help, step, browse, history, exit or quit; see FirstWord
)

// Scope is what the meaning of an input depends on.
type Scope struct {
	// Declares reports whether the user has declared a name. Such a name is Go, not a command.
	Declares func(name string) bool
	// Connected gives the commands of a real cluster priority over declared names.
	Connected bool
}

// twoWords matches the start of a command line that cannot be Go, unless its first word is a keyword.
var twoWords = regexp.MustCompile(`^\pL+ +(--)?\pL`)

// Classify returns the kind of an input.
func (s Scope) Classify(text string) Kind {
	word, rest := FirstWord(text)
	c, isShort := Parse(text)
	isLine := isCommandLine(text)
	switch {
	case !s.Connected, addressed.MatchString(text):
	case isLine, isShort && c.namesModule(), twoWords.MatchString(text) && !isShort && !token.IsKeyword(word) &&
		near.Name(word, CLICommands) != "":
		return Line
	case isShort:
		return Short
	}
	switch {
	case s.Declares(word):
		return Go
	case isLine:
		return Line
	case isShort:
		return Short
	case rest == "" && slices.Contains([]string{"exit", "quit", "step"}, word), takesLine(text),
		word == "help" && !strings.ContainsAny(rest, "=(+/;\n"):
		return Word
	}
	return Go
}

// addressed matches the words that are followed by a depot or PState, and by keys.
var addressed = regexp.MustCompile(`^(browse|history)([ \t]+([\pL$]|\*\S).*)?\s*$`)

// takesLine reports whether the rest of an input's line is text, although it may look like unfinished Go. That is a key
// such as user: or a/, or the name after help, such as local-select> or +compound.
func takesLine(text string) bool {
	if addressed.MatchString(text) {
		return true
	}
	word, name := FirstWord(text)
	return word == "help" && len(strings.Fields(name)) == 1 && !strings.Contains(name, ":=")
}

// selector matches the start of an input that is meant to select a target, and captures its command. The second
// group is set for a Go assignment.
var selector = regexp.MustCompile(
	`^(?:` + Program + `\s+(?:-\S+\s+(?:\S+\s+)??)*)?(connect|disconnect|use)\b\s*(:?=|,)?`)

// Selector returns "connect", "disconnect" or "use" if an input has that command, however malformed, and otherwise "".
func (s Scope) Selector(text string) string {
	if s.Classify(text) != Line {
		return s.leadingSelector(text)
	}
	for _, command := range commandSeparator.Split(quotedPart.ReplaceAllString(text, "x"), -1) {
		if word := s.leadingSelector(command); word != "" {
			return word
		}
	}
	return ""
}

var opensTarget = regexp.MustCompile(`(?m)^\s*(var\s+)?c\b[\w\s,:]*=\s*(rama\.)?OpenCluster\b`)

// OpensTarget reports whether Go code, which need not compile, is meant to assign another real cluster to c.
func OpensTarget(text string) bool { return opensTarget.MatchString(text) }

var commandSeparator = regexp.MustCompile(`[;&|]+\s*`)

func (s Scope) leadingSelector(text string) string {
	m := selector.FindStringSubmatch(text)
	if m == nil || m[2] != "" {
		return ""
	}
	rest := text[len(m[0]):]
	if s.Declares(m[1]) && s.Classify(text) == Go && (rest == "" || !isWordByte(rest[0])) { // two words are never Go
		return ""
	}
	return m[1]
}

// Command is a short command, such as `select $$counts Key("zoe") --pkey "zoe"`.
type Command struct {
	// Text is the input, and Word its first word.
	Text, Word string
	// Name is the depot, PState or query, or "" if it is omitted.
	Name string
	// Args is the rest of the input, except for the --pkey flag, whose value is PKey. Comments are replaced by spaces.
	Args, PKey string
	// ArgsAt and PKeyAt are their offsets in Text. PKeyAt is 0 without the flag.
	ArgsAt, PKeyAt int
}

var (
	objectName = map[string]*regexp.Regexp{
		"append": regexp.MustCompile(`^(\*[^\s,]*),?\s*`),
		"select": regexp.MustCompile(`^(\$[^\s,]*),?\s*`),
		"query":  regexp.MustCompile(`^([\pL_][\pL\d_?!-]*)(?:\s+|$)`),
	}
	// startsWithUUID matches a value that could otherwise be the name of a query.
	startsWithUUID = regexp.MustCompile(`^[0-9a-f]{8}-[0-9a-f-]{27}`)
	// quotedName matches a name in quotes, and call a name with arguments in parentheses.
	quotedName = regexp.MustCompile(`^['"]([^\s'"]+)['"],?\s*`)
	call       = regexp.MustCompile(`(?s)^([\pL_][\pL\d_?!-]*)\s*\((.*)\)$`)
	// continuesGo matches what follows the first word of a Go statement, as in "wait := 1" and "append (xs, 1)".
	continuesGo = regexp.MustCompile(`^([=,(]|:([=\s]|$))`)
)

// Parse recognizes a short command, which may be incomplete. Go statements that start with the same word, such as
// append(xs, 1), select {} and wait := 1, are not commands.
func Parse(text string) (c Command, ok bool) {
	c.Text = text
	if c.Word, _ = cutWord(text); commandIndex(c.Word) < 0 {
		return Command{}, false
	}
	code := []byte(text)
	start := strings.Index(text, c.Word) + len(c.Word)
	end, flag, depth := start, -1, 0
	for t := range tokens(text[start:]) {
		t.at, depth = t.at+start, depth+t.nesting()
		switch {
		case t.isComment() && !t.open, t.text == `\` && strings.HasPrefix(strings.TrimLeft(text[t.end():], " \t"), "\n"):
			copy(code[t.at:], strings.Repeat(" ", len(t.text)))
		case t.text == "--" && c.Word == "select" && flag < 0 && pkeyFlag.MatchString(text[t.at:]):
			flag, end = t.at, t.end()
		case depth > 0 || t.text != ";" && t.text != "&":
			end = t.end()
		}
	}
	part := func(from, to int) (string, int) {
		s := strings.TrimLeftFunc(string(code[from:to]), unicode.IsSpace)
		return strings.TrimSpace(s), to - len(s)
	}
	if flag >= 0 {
		c.PKey, c.PKeyAt = part(min(flag+len("--pkey="), end), end)
		end = flag
	}
	c.Args, c.ArgsAt = part(start, end)
	if c.Word == "select" && strings.HasPrefix(c.Args, "{") || c.Word != "select" && continuesGo.MatchString(c.Args) {
		return Command{}, false
	}
	if name := objectName[c.Word]; name != nil && !startsWithUUID.MatchString(c.Args) {
		c.cutName(name.FindStringSubmatch(c.Args))
	}
	return c, true
}

var pkeyFlag = regexp.MustCompile(`^--pkey([\s=]|$)`)

// cutName takes the name from a match at the start of Args, if there is one.
func (c *Command) cutName(m []string) {
	if m != nil {
		c.Name, c.Args, c.ArgsAt = m[1], c.Args[len(m[0]):], c.ArgsAt+len(m[0])
	}
}

// Among recognizes one of the given names in forms that could otherwise be a value: `query total("a")`,
// `append "*visits" 1` and `select p MapKeys`. inputs has the number of arguments of each query, for each module.
func (c Command) Among(names []string, inputs ...map[string]int) Command {
	quoted, called := quotedName.FindStringSubmatch(c.Args), call.FindStringSubmatch(c.Args)
	word, rest := cutWord(c.Args)
	switch {
	case c.Name != "":
	case quoted != nil && slices.Contains(names, quoted[1]) && !c.isValue(quoted, inputs):
		c.cutName(quoted)
	case called != nil && slices.Contains(names, called[1]):
		c.Name, c.Args, c.ArgsAt = called[1], called[2], c.ArgsAt+len(c.Args)-len(called[2])-1
	case slices.Contains(names, word):
		c.cutName([]string{c.Args[:len(c.Args)-len(rest)], word})
	}
	return c
}

// stringOperator matches what continues an expression after a string.
var stringOperator = regexp.MustCompile(`^(\+\D|[=!]=|[<>][^-]|\[\w*:)`)

// isValue reports whether a match of quotedName is the start of the first value, although it equals a name.
func (c Command) isValue(quoted []string, inputs []map[string]int) bool {
	rest, hasComma := c.Args[len(quoted[0]):], strings.HasSuffix(strings.TrimSpace(quoted[0]), ",")
	switch {
	case rest != "" && !hasComma:
		return stringOperator.MatchString(rest)
	case c.Word != "query":
		return c.Word == "append" && rest == ""
	}
	others, fits := len(SplitValues(rest)), false
	for _, queries := range inputs {
		for name, n := range queries {
			if name == quoted[1] && n == others {
				return false
			}
			fits = fits || len(queries) == 1 && n == others+1 // only the name of a single query can be omitted
		}
	}
	return fits
}

// InBackground reports whether an input ends with "&".
func InBackground(text string) bool {
	last := ""
	for t := range tokens(text) {
		if !t.isComment() {
			last = t.text
		}
	}
	return last == "&"
}

// Usage describes the command.
func (c Command) Usage() string {
	k := Commands[commandIndex(c.Word)]
	return fmt.Sprintf("usage: %s%s (%s)", k.Name, k.Shape, k.About)
}

// NeedsSimulation reports whether the command controls a simulation.
func (c Command) NeedsSimulation() bool { return commandIndex(c.Word) >= ClusterCommands }

// FirstWord splits an input after its first word. It drops comments and a final semicolon.
func FirstWord(text string) (word, rest string) {
	end := 0
	for t := range tokens(text) {
		if !t.isComment() && t.text != ";" {
			end = t.end()
		}
	}
	return cutWord(text[:end])
}

// cutWord splits text after its first word, and trims both parts.
func cutWord(text string) (word, rest string) {
	text = strings.TrimSpace(text)
	if i := strings.IndexFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == ';' }); i >= 0 {
		return text[:i], strings.TrimSpace(text[i:])
	}
	return text, ""
}
