package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// printPlan prints the result of "deploy --dry-run". It returns an error if the update would be refused.
func printPlan(w io.Writer, plan *deploy.Plan, asJSON bool) error {
	var text strings.Builder
	unreliable := false
	for i := range plan.Changes {
		c := &plan.Changes[i]
		if c.Action == engine.ActionRefuse {
			c.Detail = withFlagAdvice(errors.New(c.Detail)).Error()
		}
		fmt.Fprintf(&text, "%-8s %s\n", c.Action, value.Escape(strings.TrimSpace(c.Object+" "+c.Detail)))
		if c.Trial != nil {
			printExamples(&text, c.Trial.Examples)
			unreliable = unreliable || c.Trial.Failed+c.Trial.Unfinished > 0
		}
	}
	if len(plan.Changes) == 0 {
		text.WriteString("No depot, PState, topology or record type would be declared differently. Functions and " +
			"dataflow code are not compared.\n")
	}
	var refusal error
	if plan.Refused {
		err := fmt.Errorf("the update of %s would be refused; nothing was changed", plan.Module)
		refusal = &failure{err, exitUsage, struct {
			*deploy.Plan
			Error string `json:"error"`
		}{plan, err.Error()}}
	} else if unreliable {
		fmt.Fprintf(&text, "The update of %s would be accepted, but a migration did not convert its whole sample. Nothing "+
			"was changed.\n", plan.Module)
	} else {
		fmt.Fprintf(&text, "The update of %s would be accepted. Nothing was changed.\n", plan.Module)
	}
	switch {
	case !asJSON:
		if _, err := io.WriteString(w, text.String()); err != nil {
			return err
		}
	case refusal == nil: // otherwise the failure's JSON has the plan
		return printJSON(w, plan)
	}
	return refusal
}

func printExamples(w io.Writer, examples []engine.Example) {
	line := func(label, text string) { fmt.Fprintf(w, "%9s%-11s %s\n", "", label+":", value.Escape(text)) }
	for _, e := range examples {
		switch {
		case e.After != "":
			line("before", e.Before)
			line("after", e.After)
		case e.Error != "":
			line(e.Outcome, e.Before+": "+e.Error)
		default:
			line(e.Outcome, e.Before)
		}
	}
}
