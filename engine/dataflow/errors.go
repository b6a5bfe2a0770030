package dataflow

import (
	"errors"
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// DefinitionError is any other mistake that is found where dataflow is defined. Reason is a
// sentence that says the rule and the nearest fix.
type DefinitionError struct{ At, Reason string }

func (e *DefinitionError) Error() string { return place(e.At) + e.Reason }

// Rejected returns a DefinitionError with the message and the code of reason.
func Rejected(at Pos, reason error) error {
	return errcode.Of(reason).Wrap(&DefinitionError{string(at), reason.Error()})
}

func place(at string) string {
	if at == "" {
		return ""
	}
	return at + ": "
}

// RunError is what failed an event: the statement it happened at, and why.
type RunError struct {
	At     Pos
	Reason error
}

func (e *RunError) Error() string { return place(string(e.At)) + e.Reason.Error() }

// Unwrap returns the reason.
func (e *RunError) Unwrap() error { return e.Reason }

// failAt gives an error its place, unless it has one.
func failAt(at Pos, err error) error {
	if err == nil {
		return nil
	}
	var re *RunError
	if errors.As(err, &re) {
		return err
	}
	return &RunError{at, err}
}

// usedAt adds to an error that names a place in a function of the program where that is used.
func usedAt(at Pos, err error) error {
	where, reason := Apart(err)
	if at == "" || where == "" || where == at {
		return err
	}
	if errors.As(err, new(used)) {
		return err // of functions that call each other the innermost use
	}
	return &RunError{where, used{reason, at}}
}

// Apart takes the place that an error names out of it, "" where there is none: the rest says what else it does, also
// what was added around the place, such as which migration has called the function there. Not so a path, which stands
// at the place.
func Apart(err error) (at Pos, reason error) {
	var re *RunError
	for pe, ok := err.(*path.Error); ok && errors.As(err, &re); pe, ok = err.(*path.Error) {
		err = pe.Reason
	}
	switch {
	case !errors.As(err, &re):
		return "", err
	case err == error(re):
		return re.At, re.Reason
	}
	return re.At, placeless{err, strings.Replace(err.Error(), re.Error(), re.Reason.Error(), 1)}
}

// placeless is an error without the place in its text.
type placeless struct {
	error
	text string
}

func (p placeless) Error() string { return p.text }

func (p placeless) Unwrap() error { return p.error }

// used is an error of a function that is used at a place.
type used struct {
	error
	at Pos
}

func (u used) Error() string { return fmt.Sprintf("%v; used at %s", u.error, u.at) }

func (u used) Unwrap() error { return u.error }

// ErrThrown is the reason of an event that Throw or Assert failed; it is wrapped with the
// message.
var ErrThrown = errors.New("thrown")

// thrown is a message of Throw or Assert.
type thrown struct{ message string }

func (t thrown) Error() string { return t.message }

func (t thrown) Is(err error) bool { return err == ErrThrown }

// Mistake is one thing that is wrong with a program, and its place, "" when there is none.
type Mistake struct{ At, Text string }

// String is the place and the text.
func (m Mistake) String() string { return place(m.At) + m.Text }

// mostTold is how many mistakes are told at once: who mends those sees the others.
const mostTold = 10

// mistakes are errors of which the text tells the first few.
type mistakes struct{ errs []error }

// Join is errors.Join for the mistakes of a module or definition: the text tells the first few, and how many more
// there are.
func Join(errs ...error) error {
	all := &mistakes{}
	for _, err := range errs {
		if m, ok := err.(*mistakes); ok {
			all.errs = append(all.errs, m.errs...)
		} else if err != nil {
			all.errs = append(all.errs, err)
		}
	}
	if len(all.errs) == 0 {
		return nil
	}
	return all
}

func (m *mistakes) Error() string {
	var lines []string
	for _, err := range m.errs[:min(len(m.errs), mostTold)] {
		lines = append(lines, err.Error())
	}
	if more := len(m.errs) - mostTold; more > 0 {
		lines = append(lines, andMore(more))
	}
	return strings.Join(lines, "\n")
}

func andMore(n int) string { return "and " + plural.Count(n, "more error") }

// Unwrap returns all of them, for errors.Is and errors.As.
func (m *mistakes) Unwrap() []error { return m.errs }

// Mistakes takes an error apart into what it says, for those who show places of their own: a
// module tells at once what is wrong with it, the first few mistakes and how many more there are.
func Mistakes(err error) []Mistake {
	out := allMistakes(err)
	if more := len(out) - mostTold; more > 0 {
		out = append(out[:mostTold], Mistake{"", andMore(more)})
	}
	return out
}

func allMistakes(err error) []Mistake {
	var joined interface{ Unwrap() []error }
	var de *DefinitionError
	var ue *UnboundVarError
	var re *RunError
	switch {
	case errors.As(err, &joined):
		var out []Mistake
		for _, e := range joined.Unwrap() {
			out = append(out, allMistakes(e)...)
		}
		return out
	case errors.As(err, &de):
		return []Mistake{{de.At, de.Reason}}
	case errors.As(err, &ue):
		plain := *ue
		plain.At = ""
		return []Mistake{{ue.At, plain.Error()}}
	case errors.As(err, &re):
		at, reason := Apart(err)
		return []Mistake{{string(at), reason.Error()}}
	}
	return []Mistake{{"", err.Error()}}
}
