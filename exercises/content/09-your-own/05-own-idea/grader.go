//go:build exercise

package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// mostSites is the maximum number of fault sites (hops and writes) for which the grader tries every possible fault in a
// run.
const mostSites = 60

// faults are the kinds of faults to inject.
const faults = "stop; lose; double; delay; rerun"

// The again function returns a shell command that reproduces the simulated run h. The command is split over two lines
// to fit in the grader's feedback.
func again(h grade.History) string {
	return "\n  ramaworkshop run 09-your-own/own-idea " + strings.Replace(h.Options(), " --faults", " \\\n    --faults", 1)
}

// comparedAsGo guesses whether the learner's Main failed because it compared a PState value with an int, as in got ==
// 3. PStates return int64 values, so that comparison is always false.
//
// ok is true if the only number in err is a value, n, that was read from a PState.
func comparedAsGo(t *grade.T, err error) (n int64, ok bool) {
	if err == nil {
		return 0, false
	}
	said := numbers.FindAllString(err.Error(), -1)
	for _, pstate := range t.Written() {
		for _, r := range t.Reads(pstate) {
			for _, v := range r.Got {
				if n, ok := v.(int64); ok && len(said) == 1 && said[0] == fmt.Sprint(n) {
					return n, true
				}
			}
		}
	}
	return 0, false
}

var numbers = regexp.MustCompile(`-?\d+`)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	t.AllowFullJournal() // it is read only to see whether Main is small, and has written anything
	seed := uint64(t.Seed())
	err := t.In(grade.History{Seed: seed}, Main)
	ok, small := false, len(t.Hops())+len(t.Writes("")) <= mostSites
	t.Check("Main succeeds without faults", func(k *grade.C) {
		switch n, asGo := comparedAsGo(t, err); {
		case asGo:
			k.Fail("compared-as-go", "Main returned an error even without faults: %v\n%d was read from a PState, where "+
				"an integer is an int64. In an interface value, that never equals an int; Equal ignores the type.", err, n)
		case err != nil:
			k.Fail("fails-already", "Main returned an error even without faults: %v", err)
		case len(t.Written()) == 0:
			k.Fail("nothing-written", "Main returned no error, but no topology wrote to a PState. Main should launch a "+
				"module, append a record and read the result.")
		default:
			ok = true
		}
	})
	if !ok {
		return
	}
	err = t.In(grade.History{Seed: seed, Forgets: true}, Main)
	t.Check("Main detects missing data", func(k *grade.C) {
		if ok = err != nil; !ok {
			k.Fail("checks-nothing", "In this run, the grader deliberately discarded all writes to %v, but Main still "+
				"returned no error.", t.Written())
		}
	})
	if !ok {
		return
	}
	if small {
		t.Explore(faults, 1, func(t *grade.T) {
			err := Main(t.Context())
			t.Check("your module survives every single fault", func(k *grade.C) {
				explain(k, err, "In a simulated run", t.Faults(),
					fmt.Sprintf(" To replay the run:\n  ramaworkshop run 09-your-own/own-idea \\\n    --faults '%s'", t.Faults()))
			})
		})
	}
	h, happened, err := t.Histories(40, faults, Main)
	t.Check("your module passes the simulated runs with faults", func(k *grade.C) {
		if err == nil && happened == 0 {
			k.Fail("nothing-goes-wrong", "No faults occurred in 40 simulated runs.")
		}
		explain(k, err, fmt.Sprint("In the simulated run with seed ", h.Seed), h.Faults, " To replay the run:"+again(h))
	})
}

// explain fails the check k and describes err, the error from the learner's Main. It does nothing if err is nil.
//
// The string arguments become parts of the message: "run" names the simulated run, "injected" lists the run's faults,
// and "replay" explains how to repeat the run.
func explain(k *grade.C, err error, run, injected, replay string) {
	var failed *TopologyError
	what := "These faults are enough to reproduce the failure: " + injected + "."
	if injected == "" {
		what = "No fault is needed to reproduce the error: a different order of events is enough."
	}
	switch {
	case err == nil:
	case errors.Is(err, ErrUnanswered) || errors.As(err, &failed):
		k.Fail("gives-up", "The function Main stopped with this error: %v. Either a machine crashed before responding, or "+
			`a record had to be retried. A client should handle both cases, as the lesson's "send" and "wait" functions do. `+
			"%s%s", err, what, replay)
	default:
		k.Fail("breaks", "%s, Main returned an error: %v. %s The panes show what happened.%s", run, err, what, replay)
	}
}

var remedies = []grade.Advice{
	{Code: "checks-nothing", Text: "Read a value that should have been written, and return an error if the value is " +
		"wrong."},
	{Code: "nothing-goes-wrong", Text: "In Main, append more records or launch the module with more tasks."},
}
