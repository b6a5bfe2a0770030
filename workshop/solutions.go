package workshop

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// HoldSolutions hides the solutions of the given exercises if hold is true, and makes them available again otherwise.
// This is not access control, because learners can change the setting themselves.
func (f *Folder) HoldSolutions(es []*exercises.Exercise, hold bool) error {
	return f.changeSettings(func(s *settings) {
		for _, e := range es {
			if s.Held = slices.DeleteFunc(s.Held, func(id string) bool { return id == e.ID }); hold {
				s.Held = append(s.Held, e.ID)
			}
		}
	})
}

// Held returns the IDs of the exercises whose solutions are hidden. A solution is no longer hidden once the learner has
// passed the exercise.
func (f *Folder) Held(p *Progress) []string {
	s, _ := f.settings() // Open has already reported a damaged settings file
	return slices.DeleteFunc(s.Held, func(id string) bool { return p.Record(id).PassedAt != nil })
}

// Solution returns the reference solution of an exercise. It returns an error if that solution is still hidden from the
// learner (see Held).
func (f *Folder) Solution(e *exercises.Exercise) ([]byte, error) {
	p, err := f.Progress()
	if err != nil {
		return nil, err
	}
	if slices.Contains(f.Held(p), e.ID) {
		return nil, fmt.Errorf("the solution of %s is held back until you pass the exercise or your teacher releases it",
			e.ID)
	}
	return e.Solution, nil
}

// Comparison presents a solution as the difference between two texts.
type Comparison struct {
	From, To string
	Subject  string // what From is, such as "your file"
}

// Identical returns a sentence if there is no difference to show, and otherwise "".
func (c Comparison) Identical() string {
	if c.From != c.To {
		return ""
	}
	return strings.ToUpper(c.Subject[:1]) + c.Subject[1:] + " is identical to the solution."
}

// OwnFile is the Subject of a Comparison with the learner's whole file.
const OwnFile = "your file"

// CompareSolution compares the learner's answer with the Solution. The to-do app also has the answers to earlier
// exercises, which need not be the course's. Only the exercise's handler is compared there, or else the course's own
// file before and after the exercise.
func (f *Folder) CompareSolution(e *exercises.Exercise) (Comparison, error) {
	solution, err := f.Solution(e)
	if err != nil {
		return Comparison{}, err
	}
	if e.IsAppClient() {
		solution = exercises.WithAppFields(solution, f.start(e).files())
	}
	text, err := f.Read(e)
	whole := Comparison{From: string(text), To: string(solution), Subject: OwnFile}
	if err != nil || !hasApp(e) || whole.From == whole.To {
		return whole, err
	}
	own, _ := f.program(e) // a file that cannot be read or parsed has no handler
	if handler := own.source().HandlerText(e.Handler); handler != "" {
		wanted := program{main: solution}.source().HandlerText(e.Handler)
		return Comparison{From: unindented(handler), To: unindented(wanted), Subject: "your " + e.Handler + " handler"}, nil
	}
	if f.base(e, own).equal(program{main: e.Start}) && f.start(e).equal(program{main: e.Start}) {
		return whole, nil
	}
	return Comparison{From: string(e.Start), To: string(solution), Subject: "the course's app before this exercise"}, nil
}

// unindented returns a handler as an element of a list, without the indentation of its first line on any line.
func unindented(handler string) string {
	code := strings.TrimLeft(handler, " \t")
	return strings.ReplaceAll(code, "\n"+strings.TrimSuffix(handler, code), "\n") + ","
}
