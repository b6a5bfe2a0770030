package live

import (
	"context"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// literalAppend returns the request for a command such as those of the App pane:
//
//	append *listDepot AddTodo{ListID: home, TodoID: id7115, Content: "milk"}
//
// It returns nil for any other input, such as a record with a call or without field names.
func (p *process) literalAppend(ctx context.Context, c syntax.Command) *program.LiteralAppend {
	l := &program.LiteralAppend{Type: recordType(c.Args), Fields: map[string]string{}}
	fields, isLiteral := strings.CutSuffix(strings.TrimPrefix(c.Args, l.Type+"{"), "}")
	if c.Word != "append" || l.Type == "" || !isLiteral {
		return nil
	}
	for _, field := range syntax.SplitValues(fields) {
		name, text, _ := strings.Cut(field, ": ")
		if id, isVariable := p.catalog.IDs[text]; isVariable {
			text = id.String()
		} else if id, isName := p.names.Lookup(text); isName {
			text = id.String()
		}
		if !isConstant(text) {
			return nil
		}
		l.Fields[name] = text
	}
	o, err := p.resolve(ctx, c, p.current.name)
	if err != nil {
		return nil
	}
	l.Module, l.Depot, p.current.name = o.Module, o.Name, o.Name
	return l
}

// isConstant reports whether text is a printed value that means the same at the prompt. It accepts 10, but not 010.
func isConstant(text string) bool {
	v, err := value.Parse(text)
	switch value.KindOf(v) {
	case value.KindString, value.KindLong, value.KindBool, value.KindUUID:
		return err == nil
	}
	return false
}
