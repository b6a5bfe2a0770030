package live

import (
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

// Output is one item of a prompt's transcript, such as a value or an error. Its text is not escaped.
type Output struct {
	Kind  Kind
	Text  string
	Value any // set if Kind is Value; Text is then a remark, or ""
	// Names has the names of the IDs in Value. It may be used only until Emit returns.
	Names *idnames.Table
}

// Kind is the kind of an Output.
type Kind int

// The kinds of output.
const (
	Printed   Kind = iota // a chunk of the output of a program or command
	Value                 // a Rama value
	Result                // any other result, as text
	Error                 // a result that is an error
	Problem               // an error or warning about the input or the files
	Note                  // an informational message
	Expansion             // the Go code or command line that a short command stands for
	Changed               // a result that a replay changed
	Input                 // an echoed input
	Manual                // an entry of the reference or the glossary, in Markdown
)

// Completion is a suggested text.
type Completion = syntax.Completion

// String formats the output as plain text.
func (o Output) String() string {
	switch o.Kind {
	case Value:
		return value.String(o.Value)
	case Input:
		return "> " + o.Text
	}
	return o.Text
}
