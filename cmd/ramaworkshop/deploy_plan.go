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
func printPlan(w io.Writer, plan *deploy.Plan, asJSON bool) (err error) {
	var text strings.Builder
	for i := range plan.Changes {
		c := &plan.Changes[i]
		if c.Action == engine.ActionRefuse {
			c.Detail = withFlagAdvice(errors.New(c.Detail)).Error()
		}
		fmt.Fprintf(&text, "%-8s %s\n", c.Action, value.Escape(strings.TrimSpace(c.Object+" "+c.Detail)))
	}
	if len(plan.Changes) == 0 {
		text.WriteString("No depot, PState, topology or record type would be added, changed or deleted.\n")
	}
	if !plan.Refused {
		fmt.Fprintf(&text, "The update of %s would be accepted. Nothing was changed.\n", plan.Module)
	}
	if asJSON {
		err = printJSON(w, plan)
	} else {
		_, err = io.WriteString(w, text.String())
	}
	if err == nil && plan.Refused {
		err = fmt.Errorf("the update of %s would be refused; nothing was changed", plan.Module)
	}
	return err
}
