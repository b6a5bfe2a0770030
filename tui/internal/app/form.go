package app

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// A question asks for one field of a command.
type question struct {
	typed
	field string
	// parse converts the text to the field's value. Its error completes the sentence "This ...".
	parse func(text string) (any, error)
}

// A form collects the fields of an action that the user enters, one after the other.
type form struct {
	questions []question
	answers   []any
	refused   bool // the user has confirmed a text that does not fit the current question
}

func (f *form) current() question { return f.questions[len(f.answers)] }

// newForm asks for the text of an action, and then for the fields that the learner has added to its command.
func newForm(a action, declared []cliargs.Field) (f form) {
	given := strings.Fields(a.fields)
	if text, ok := a.args[len(a.args)-1].(typed); ok {
		parse := parseNotBlank
		if text.label == "location" { // only a location can be cleared
			parse = parsers["string"]
		}
		f.questions = append(f.questions, question{text, given[len(given)-1], parse})
	}
	for _, field := range declared {
		parse := parsers[field.Type]
		if parse == nil || slices.Contains(given, field.Name) {
			continue
		}
		zero := "0"
		switch field.Type {
		case "string":
			zero = ""
		case "bool":
			zero = "false"
		}
		f.questions = append(f.questions, question{typed{label: field.Name, initial: zero}, field.Name, parse})
	}
	return f
}

// parsers has the Go types for which the pane asks. A record stores every integer as an int64.
var parsers = map[string]func(string) (any, error){
	"string":  func(text string) (any, error) { return text, nil },
	"bool":    parseBool,
	"int":     integerParser(math.MinInt, math.MaxInt),
	"int8":    integerParser(math.MinInt8, math.MaxInt8),
	"int16":   integerParser(math.MinInt16, math.MaxInt16),
	"int32":   integerParser(math.MinInt32, math.MaxInt32),
	"rune":    integerParser(math.MinInt32, math.MaxInt32),
	"int64":   integerParser(math.MinInt64, math.MaxInt64),
	"uint":    integerParser(0, math.MaxInt),
	"uint8":   integerParser(0, math.MaxUint8),
	"byte":    integerParser(0, math.MaxUint8),
	"uint16":  integerParser(0, math.MaxUint16),
	"uint32":  integerParser(0, math.MaxUint32),
	"uint64":  integerParser(0, math.MaxInt64),
	"float32": floatParser(math.MaxFloat32),
	"float64": floatParser(math.MaxFloat64),
}

func parseNotBlank(text string) (any, error) {
	if strings.TrimSpace(text) == "" {
		return nil, errors.New("cannot be blank")
	}
	return text, nil
}

func parseBool(text string) (any, error) {
	b, err := strconv.ParseBool(strings.TrimSpace(text))
	if err != nil {
		return nil, errors.New("must be true or false")
	}
	return b, nil
}

func integerParser(lowest, highest int64) func(string) (any, error) {
	return func(text string) (any, error) {
		n, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		switch {
		case errors.Is(err, strconv.ErrSyntax):
			return nil, errors.New("must be an integer, such as 2")
		case err != nil || n < lowest || n > highest:
			return nil, fmt.Errorf("must be between %d and %d", lowest, highest)
		}
		return n, nil
	}
}

func floatParser(highest float64) func(string) (any, error) {
	return func(text string) (any, error) {
		x, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		switch {
		case errors.Is(err, strconv.ErrSyntax) || math.IsNaN(x):
			return nil, errors.New("must be a number, such as 2.5")
		case math.Abs(x) > highest: // an overflow gives an infinity
			return nil, fmt.Errorf("must be between %g and %g", -highest, highest)
		}
		return x, nil
	}
}
