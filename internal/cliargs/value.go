package cliargs

import (
	"encoding/json"
	"fmt"
	"go/parser"
	"regexp"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// goExprStart matches the start of a Go expression that is not JSON, such as CreateUser{, Set{,
// NewUUID( or []byte{.
var goExprStart = regexp.MustCompile(`^(\[(\d*|\.{3})\]|map\[[\w.]+\])*[\pL_][\pL\d_.]*[{(]`)

// Value parses a command-line argument that is JSON, a UUID, the output of value.Exact, or a Go expression. It calls
// loadSource only for a Go expression, which may use the record types in the module's source.
func Value(text string, loadSource func() (*bundle.Source, error)) (any, error) {
	// Remove a byte order mark, because the argument may be the contents of a file.
	text = strings.TrimPrefix(text, "\ufeff")
	plain := strings.TrimSpace(text)
	if strings.HasPrefix(plain, value.ExactPrefix) {
		v, err := value.ParseExact(plain)
		if err != nil {
			return nil, fmt.Errorf(`invalid value %s: %w; pass the "exact" field of a saved record unchanged`,
				value.Cut(plain, value.Quoted), err)
		}
		return v, nil
	}
	if id, err := uuid.Parse(plain); err == nil && id.String() == plain {
		return id, nil
	}
	if goExprStart.MatchString(plain) {
		source, err := loadSource()
		if err != nil {
			return nil, err
		}
		return parseExpression(text, source)
	}
	return JSON(text, valuejson.Plain)
}

// JSON parses a command-line argument that must be JSON.
func JSON(text string, form valuejson.Form) (any, error) {
	text = strings.TrimPrefix(text, "\ufeff")
	v, err := valuejson.Parse([]byte(text), form)
	if err != nil {
		return nil, jsonError(strings.TrimSpace(text), err)
	}
	return v, nil
}

// Argument returns the text that Value needs for a value in JSON or Go. Value alone takes only some expressions for Go,
// so that it can explain a shell's mistakes in JSON.
func Argument(text string) string {
	_, err := parser.ParseExpr(text)
	isGo := err == nil && !strings.HasPrefix(strings.TrimSpace(text), "{") // Go 1.28 parses a literal without a type
	if !isGo || json.Valid([]byte(text)) || uuid.Validate(text) == nil || goExprStart.MatchString(text) {
		return text
	}
	return "any(" + text + ")"
}

// parseExpression parses a value that is written as a Go expression.
func parseExpression(text string, source *bundle.Source) (any, error) {
	v, problems, err := evaluate("", source.Local(text), "", source)
	if len(problems) > 0 {
		if err := missingQuotesError("invalid value", text, problems, nil); err != nil {
			return nil, err
		}
		return nil, positionedError("invalid value", text, problems[0])
	}
	if err == nil {
		v, err = value.From(v)
	}
	if err != nil {
		return nil, fmt.Errorf("invalid value %s: %w", value.Cut(text, value.Quoted), err)
	}
	return source.Original(v), nil
}

// jsonError returns the error for invalid JSON, with advice on quoting.
func jsonError(text string, err error) error {
	const quotes = "put the argument in single quotes so that the shell keeps the double quotes"
	short := value.Cut(text, value.Quoted)
	switch {
	case text == "":
		return fmt.Errorf("the value is empty; to pass an empty string from a shell, write %s", `'""'`)
	case strings.Contains(text, `"`), json.Valid([]byte(text)),
		// A list without letters or colons, such as "[1, 2", contains no strings, so advice on quoting would not help.
		text[0] == '[' && !strings.Contains(text, ":") && !strings.ContainsFunc(text, unicode.IsLetter):
		return fmt.Errorf("invalid value %s: %w", short, err)
	case strings.ContainsAny(text[:1], "{["):
		return fmt.Errorf(`%s is not valid JSON (%w): %s, as in '{"name": "Alice"}'`, short, err, quotes)
	case strings.ContainsAny(text[:1], "-0123456789"):
		return fmt.Errorf("%s is not a valid number (%w); to pass it as a string, write %s",
			short, err, quoteString(text))
	}
	return fmt.Errorf("%s is not valid JSON. A string needs double quotes: %s, as in %s",
		short, quotes, quoteString(text))
}
