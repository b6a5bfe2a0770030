//go:build exercise

package main

import (
	"fmt"
	"sort"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// printing is a program whose prints are predicted: what it printed as it was given out, what was
// predicted, and the mistakes that are known by what somebody who makes them predicts.
type printing struct {
	depot     string
	original  []string
	predicted []string
	mistakes  []mispredicted
}

type mispredicted struct {
	lines     []string
	code, why string
}

// printingHints are what an exercise says of predictions that are wrong in no known way.
type printingHints struct{ changed, order, few, many, another string }

// gradePrinting runs a program, and judges its prediction.
func gradePrinting(t *grade.T, p printing, hints printingHints, run func() error) {
	before := len(t.Prints())
	if err := run(); err != nil {
		t.NoError("program "+p.depot+" can be run", err)
	}
	prints := t.Prints()[before:]
	var printed []string
	for _, one := range prints {
		printed = append(printed, trimmed([]string{one.Text})...)
	}
	t.Check("program "+p.depot, func(k *grade.C) {
		code, why := p.judge(printed, hints)
		if n := agree(trimmed(p.predicted), printed); code != "" && len(p.predicted) > 0 && n < len(prints) {
			// It can be seen where the two part.
			k.FailAt(prints[n].At, prints[n].Event, code, "%s", why)
		} else if code != "" {
			k.Fail(code, "%s", why)
		}
	})
}

// judge says what is wrong with a prediction, nothing when it is right.
func (p printing) judge(printed []string, hints printingHints) (code, why string) {
	predicted := trimmed(p.predicted)
	if !same(printed, p.original) {
		return "program-changed", "The output differs from the original, so " + hints.changed +
			" so that your prediction can be checked. After you pass the exercise, you can change anything without losing " +
			"your progress."
	}
	if len(predicted) == 0 {
		return "unanswered", "You have not made a prediction yet. In the prediction variable for this program, list the " +
			"lines that the program prints, in order."
	}
	if same(predicted, printed) {
		return "", ""
	}
	at := firstDifference(predicted, printed)
	switch {
	case plain(strings.Join(predicted, " ")) == plain(strings.Join(printed, " ")):
		return "lines-in-one", at + " The words and their order are correct, but each printed line must be a separate " +
			`string: {"first line", "second line"}.`
	case strings.Contains(at, "*"):
		return "name-for-value", at + " When a variable is passed as an argument, its value is printed, not its name."
	}
	for _, m := range p.mistakes {
		if same(predicted, m.lines) {
			return m.code, at + " " + m.why
		}
	}
	switch {
	case same(sorted(predicted), sorted(printed)):
		return "another-order", at + " You have all the lines, but in the wrong order" + hints.order
	case len(predicted) < len(printed) && same(predicted, printed[:len(predicted)]):
		return "too-few", at + " " + hints.few
	case len(predicted) > len(printed) && same(predicted[:len(printed)], printed):
		return "too-many", at + " " + hints.many
	}
	// Who makes two mistakes is told of the first.
	n := agree(predicted, printed) + 1
	for _, m := range p.mistakes {
		if n <= len(predicted) && n <= len(m.lines) && same(predicted[:n], m.lines[:n]) {
			return m.code, at + " " + m.why
		}
	}
	return "another-line", at + " " + hints.another
}

// firstDifference says how far a prediction is right, and no more.
func firstDifference(predicted, printed []string) string {
	n := agree(predicted, printed)
	right := "The first line is wrong:"
	switch {
	case n == 1:
		right = "The first line is correct. After that,"
	case n > 1:
		right = fmt.Sprintf("The first %d lines are correct. After that,", n)
	}
	switch {
	case n == len(printed):
		return fmt.Sprintf("%s the program prints nothing more, but you predicted %q.", right, predicted[n])
	case n == len(predicted):
		return fmt.Sprintf("%s the program prints %q, but your prediction has no more lines.", right, printed[n])
	}
	return fmt.Sprintf("%s the program prints %q, but you predicted %q.", right, printed[n], predicted[n])
}

// agree is how many lines two prints begin with alike.
func agree(a, b []string) int {
	n := 0
	for n < len(a) && n < len(b) && plain(a[n]) == plain(b[n]) {
		n++
	}
	return n
}

// trimmed is lines without empty ones, and without spaces that nobody sees.
func trimmed(ls []string) []string {
	var out []string
	for _, l := range strings.Split(strings.Join(ls, "\n"), "\n") {
		if l = strings.Join(strings.Fields(l), " "); l != "" {
			out = append(out, l)
		}
	}
	return out
}

// plain is a line without what is a matter of spelling: who writes "Heard, 1" has predicted "heard 1".
func plain(l string) string {
	l = strings.NewReplacer(",", "", ":", "", "\"", "", "'", "", "<nil>", "nil").Replace(strings.ToLower(l))
	return strings.Join(strings.Fields(l), " ")
}

func sorted(ls []string) []string {
	out := append([]string{}, ls...)
	sort.Strings(out)
	return out
}

func same(a, b []string) bool { return len(a) == len(b) && agree(a, b) == len(a) }
