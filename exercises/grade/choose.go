package grade

import (
	"fmt"
	"strings"
)

// Choice is an answer that the learner's file offers: a constant, and what is wrong with choosing it.
type Choice struct {
	// Name is the constant's, and Text its value.
	Name, Text string
	// Code and Why are the finding of who chooses it; the right one has none.
	Code, Why string
}

// Choose is for a question that is answered by setting a variable to one of several constants of the
// learner's file. Go takes any text there, so what is none of them is refused, and the choices are told.
// The name of the right one in quotes is the right answer, too.
func (c *C) Choose(variable, answer string, choices []Choice) {
	var names []string
	for _, o := range choices {
		if answer == o.Text {
			if o.Code != "" {
				c.Fail(o.Code, "%s", o.Why)
			}
			return
		}
		if o.Text != "" { // "" is for who has not answered yet
			names = append(names, o.Name)
		}
	}
	for _, o := range choices {
		if !strings.EqualFold(strings.TrimSpace(answer), o.Name) {
			continue
		}
		if o.Code != "" {
			c.Fail("name-in-quotes", "%s is the string %q, but it must be a constant, written without quotes: %s = %s. The "+
				"answer that you chose is also wrong. %s", variable, answer, variable, o.Name, o.Why)
		}
		return
	}
	c.Fail("no-choice", "%s is the string %q, which is not one of the possible answers. Set it to one of these "+
		"constants, without quotes: %s.", variable, answer, list(names))
}

// list is names in a sentence.
func list(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	return fmt.Sprintf("%s or %s", strings.Join(names[:len(names)-1], ", "), names[len(names)-1])
}
