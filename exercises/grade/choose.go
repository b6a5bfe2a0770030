package grade

import (
	"fmt"
	"strings"
)

// Choice is one answer to a multiple-choice question. The learner's file declares it as a constant.
type Choice struct {
	// Name is the name of the Go constant that represents this choice, and Text is the constant's value.
	Name, Text string
	// Code and Why are reported if the learner picks this choice. Code identifies the mistake, and Why explains it.
	// Both are empty for the correct choice.
	Code, Why string
}

// Choose checks the answer to a multiple-choice question. The learner answers by setting a variable to one of several
// string constants, as in answer = Twice. The quoted form, answer = "Twice", is accepted too. If the answer matches no
// choice, the failure message lists the choices.
func (c *C) Choose(variable, answer string, choices []Choice) {
	fail := func(code, why string, args ...any) {
		c.During(Span{}) // a choice is not the result of a run
		c.Fail(code, why, args...)
	}
	var names []string
	for _, o := range choices {
		if answer == o.Text {
			if o.Code != "" {
				fail(o.Code, "%s", o.Why)
			}
			return
		}
		// Collect the names to list in the failure message. Skip the "not answered yet" placeholder, whose text is
		// empty.
		if o.Text != "" {
			names = append(names, o.Name)
		}
	}
	for _, o := range choices {
		if !strings.EqualFold(strings.TrimSpace(answer), o.Name) {
			continue
		}
		if o.Code != "" {
			fail("name-in-quotes", "%s is the string %q, but it must be a constant, written without quotes: %s = %s. The "+
				"answer that you chose is also wrong. %s", variable, answer, variable, o.Name, o.Why)
		}
		return
	}
	fail("no-choice", "%s is the string %q, which is not one of the possible answers. Set it to one of these "+
		"constants, without quotes: %s.", variable, answer, joinOr(names))
}

// joinOr joins names as "a, b or c".
func joinOr(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return fmt.Sprintf("%s or %s", strings.Join(names[:len(names)-1], ", "), names[len(names)-1])
}
