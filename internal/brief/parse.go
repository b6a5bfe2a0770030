package brief

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// token matches a string, an opening bracket with its type, a word, or any other character except for separators.
var token = regexp.MustCompile(`"(?:\\.|[^"\\])*"|\[\]byte\(|(?:#|[\pL\d_]+(?:\[\S*?\])?)?\{|[\pL\d_.+-]+|[^\s,]`)

// Parse reads a whole value as a Printer or value.String prints it. The text does not identify the type of a record, so
// each type must occur within the examples. The error is value.ErrParse.
func Parse(text string, examples []any) (any, error) {
	p := parser{tokens: token.FindAllString(text, -1), types: map[string]*value.RecordType{}}
	p.learn(value.NewList(examples...))
	if v, ok := p.value(0); ok && len(p.tokens) == 0 {
		return v, nil
	}
	return nil, value.ErrParse
}

// ParseCompared reads the Want or Got of a check, and reports whether it is a value. ids has the printed UUID for each
// name, which the text has as the string "<name>".
func ParseCompared(text string, ids map[string]string) (any, bool) {
	for name, id := range ids {
		text = strings.ReplaceAll(text, `"<`+name+`>"`, id)
	}
	v, err := value.ParseExact(value.ExactPrefix + text) // unlike value.Parse, it accepts keys in any order
	return v, err == nil && len(value.String(v)) == len(text)
}

type parser struct {
	tokens []string
	types  map[string]*value.RecordType // by the opening token
}

func (p *parser) learn(v any) {
	if r, ok := v.(*value.Record); ok {
		p.types[r.TypeName()+"{"] = value.TypeOf(r)
	}
	for child := range value.Children(v) {
		p.learn(child)
	}
}

// next returns "" at the end.
func (p *parser) next() (t string) {
	if len(p.tokens) > 0 {
		t, p.tokens = p.tokens[0], p.tokens[1:]
	}
	return t
}

func (p *parser) sees(i int, t string) bool { return i < len(p.tokens) && p.tokens[i] == t }

func (p *parser) value(depth int) (v any, ok bool) {
	t := p.next()
	switch {
	case depth > value.MaxDepth:
		return nil, false
	case t == "[]byte(":
		s, err := strconv.Unquote(p.next())
		return []byte(s), err == nil && p.next() == ")"
	case strings.HasPrefix(t, `"`):
		s, err := strconv.Unquote(t)
		return s, err == nil
	case t == "[" || strings.HasSuffix(t, "{"):
		return p.collection(t, depth)
	case strings.Contains(t, "-") && uuid.Validate(t) == nil:
		return uuid.MustParse(t), true
	}
	v, err := value.Parse(t)
	return v, err == nil
}

func (p *parser) collection(open string, depth int) (any, bool) {
	end, record := "}", p.types[open]
	if open == "[" {
		end = "]"
	}
	isMap := record == nil && (open == "{" || open == "M{")
	var parts []any
	for !p.sees(0, end) {
		if record != nil && p.sees(1, ":") { // fields may have their names, but must be in order
			if slices.Index(record.Fields, value.FieldKey(p.next())) != len(parts) {
				return nil, false
			}
			p.next()
		}
		v, ok := p.value(depth + 1)
		if !ok || isMap && len(parts)%2 == 0 && p.next() != ":" {
			return nil, false
		}
		parts = append(parts, v)
	}
	p.next()
	switch {
	case record != nil && len(parts) == len(record.Fields):
		return value.NewRecord(record, parts...), true
	case isMap && len(parts)%2 == 0:
		return value.MapOf(parts...), true
	case open == "#{" || open == "Set{":
		return value.NewSet(parts...), true
	}
	return value.NewList(parts...), open == "[" || open == "L{"
}
