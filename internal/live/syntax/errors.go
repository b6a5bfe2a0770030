package syntax

import (
	"go/token"
	"regexp"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Error is a mistake at a byte offset of an input.
type Error struct {
	Input   string
	At      int
	Message string
}

// Error shows the line of the mistake, and below it a caret and the message.
func (e Error) Error() string {
	start := strings.LastIndexByte(e.Input[:e.At], '\n') + 1
	line, _, _ := strings.Cut(e.Input[start:], "\n")
	pad := strings.Map(func(c rune) rune {
		if c == '\t' {
			return c
		}
		return ' '
	}, e.Input[start:e.At])
	return "  " + line + "\n  " + pad + "^ " + e.Message
}

// Check finds the mistakes in a command's values that would otherwise be reported for the call around them, and habits
// from Clojure and Java. declares reports whether the user has declared a name.
func (c Command) Check(declares func(name string) bool) error {
	if c.PKeyAt > 0 && c.PKey == "" {
		return Error{c.Text, c.PKeyAt, `--pkey needs a value, such as "a"`}
	}
	if c.Word == "select" {
		if path, at := translatePath(c.Args, declares); path != "" {
			return Error{c.Text, c.ArgsAt + at, "a path is written in Go here: " + path}
		}
	}
	if at, message := checkValues(c.Args); message != "" {
		return Error{c.Text, c.ArgsAt + at, message}
	}
	if at, message := checkValues(c.PKey); message != "" {
		return Error{c.Text, c.PKeyAt + at, message}
	}
	return nil
}

func checkValues(text string) (at int, message string) {
	switch open, stray := unclosed(text); {
	case stray.text != "" && len(open) > 0:
		return stray.at, "expected " + open[len(open)-1].closer() + " before this " + stray.text
	case stray.text != "":
		return stray.at, "this " + stray.text + " closes nothing; remove it"
	case len(open) > 0:
		t := open[len(open)-1]
		return t.at, "this " + t.text[:len(t.closer())] + " is never closed; add the matching " + t.closer()
	}
	var last lexeme
	depth := 0
	for t := range tokens(text) {
		adjoins := t.at == last.end()
		switch depth += t.nesting(); {
		case t.text == ";" && depth == 0:
			return t.at, "a short command ends here; enter one command per line"
		case last.text == "--" && depth == 0 && adjoins && token.IsIdentifier(t.text):
			return last.at, "a short command has no flag --" + t.text
		case last.text == "new" && token.IsIdentifier(t.text):
			return last.at, "a record is written in Go here: " + t.text + "{…}"
		case last.text == ":" && adjoins && keyword.MatchString(text[max(0, last.at-1):t.end()]):
			return last.at, `Go has no keywords such as :` + t.text + `; write a string, and a map as {"` + t.text + `": 1}`
		}
		last = t
	}
	if len(last.text) == 1 && strings.Contains(`+-*/%|^<>=!:\`, last.text) {
		return last.at, "a value is missing after " + last.text
	}
	return 0, ""
}

var (
	// keyword matches a Clojure keyword where Go has no colon.
	keyword = regexp.MustCompile(`^[{(]?:\pL`)
	// clojureCall matches text that ends with the start of a Clojure call that no other call encloses.
	clojureCall = regexp.MustCompile(`^([^()]*\([^()]*\))*([^()]*[\s\[])?\($`)
	// foreignToken matches a string, a number, a keyword or a symbol of Clojure or Java.
	foreignToken = regexp.MustCompile(`"(?:\\.|[^"\\])*"|-?\d[\w.-]*|:?[\pL_][\w?<>=-]*`)
)

// navigators maps the names of navigators in Clojure and Java to those in Go, and those to themselves.
var navigators = sync.OnceValue(func() map[string]string {
	names := map[string]string{}
	for _, e := range lessons.Reference() {
		if e.Section != "Paths" || e.Name == "Path" || e.Name == "Nav" || strings.HasSuffix(e.Name, "In") {
			continue
		}
		names[e.Name] = e.Name
		for _, code := range []string{e.Clojure, e.Java} {
			if name := foreignToken.FindString(code); strings.HasPrefix(code, "`") && names[name] == "" {
				names[name] = e.Name
			}
		}
	}
	return names
})

// maxTranslated bounds the tokens of a path that translatePath examines.
const maxTranslated = 100

// translatePath returns the Go form of a path that starts in Clojure or Java, and the offset of its first foreign name.
// The result is "" for any other path. Of a path with nested navigators or functions, it has only the beginning.
func translatePath(path string, declares func(string) bool) (translated string, at int) {
	var steps [][]string // each has a navigator and its arguments
	at, rest := -1, ""
	for _, m := range foreignToken.FindAllStringIndex(path, maxTranslated) {
		t, last := path[m[0]:m[1]], len(steps)-1
		name, before := navigators()[t], strings.TrimSpace(path[:m[0]])
		if t[0] == ':' {
			t = `"` + t[1:] + `"`
		}
		open, _ := unclosed(before)
		inCall := len(open) > 0 && open[len(open)-1].text == "("
		switch isLiteral := strings.ContainsAny(t[:1], `"-0123456789`); {
		case t == "Path" && last < 0:
		case isLiteral && inCall && last >= 0:
			steps[last] = append(steps[last], t)
		case isLiteral && (path[m[0]] == ':' || strings.HasPrefix(path, "[")):
			steps, name = append(steps, []string{"Key", t}), "Key"
		case name != "" && !declares(t) && (!inCall || clojureCall.MatchString(before)):
			steps = append(steps, []string{name})
		default:
			rest = ", …"
		}
		if rest != "" {
			break
		}
		if at < 0 && name != "" && name != t {
			at = m[0]
		}
	}
	if at < 0 {
		return "", 0
	}
	var calls []string
	for _, s := range steps {
		calls = append(calls, strings.TrimSuffix(s[0]+"("+strings.Join(s[1:], ", ")+")", "()"))
	}
	return strings.Join(calls, ", ") + rest, at
}

// Advice returns a remark on Go code that did not compile, if it resembles a command or has a foreign navigator.
// at is the text from the error's position on.
func Advice(text, at string, declares func(name string) bool) string {
	word, rest := cutWord(text)
	var words []string
	for _, c := range Commands {
		words = append(words, c.Name)
	}
	name := foreignToken.FindString(at)
	switch m := call.FindStringSubmatch(strings.TrimSuffix(text, ";")); {
	case m != nil && commandIndex(m[1]) >= 0 && !declares(m[1]) && (m[1] != "append" || len(SplitValues(m[2])) == 1):
		return "as a command, write: " + strings.TrimSpace(m[1]+" "+m[2])
	case token.IsIdentifier(word) && !declares(word) && !continuesGo.MatchString(rest) && near.Name(word, words) != "":
		return "as a command, did you mean " + near.Name(word, words) + "?"
	case strings.HasPrefix(at, name) && navigators()[name] != "" && navigators()[name] != name && !declares(name):
		return "the navigator " + name + " is " + navigators()[name] + " in Go"
	}
	return ""
}
