package torture

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
)

const startFailure = "injected failure to start"

// moduleStart matches the first line of a module's definition.
var moduleStart = regexp.MustCompile(`\(setup \*Setup, topologies \*Topologies\) \{\n`)

// corruptWrites changes the module Torture so that the workloads report a violation if it processes any record.
var corruptWrites = strings.NewReplacer(
	`Term(ops.Plus, "*amount")`, `Term(ops.Plus, 1000000)`,
	`TermVal("*element")`, `TermVal(-1)`,
	`TermVal("*value")`, `TermVal(-1)`,
)

// failingUpdate returns an update that must be rolled back without a trace. One task of the new version fails to start
// after a delay, during which the other workers could run.
func (r *run) failingUpdate(s step, module string) operation {
	task, millis := s.random.IntN(layout.Tasks), s.random.IntN(2000)
	global := fmt.Sprintf(`setup.DeclareTaskGlobal("*failing", func(task int) any {
		if task == %d {
			delay.Sleep(%d * delay.Millisecond)
			panic(%q)
		}
		return task
	})
`, task, millis, startFailure)
	return operation{
		what: fmt.Sprintf("update %s to a version whose task %d fails after %d ms", module, task, millis), module: module,
		do: func(ctx context.Context) error {
			source, err := sourceOf(module)
			if err != nil {
				return err
			}
			for n, f := range source.Files {
				if moduleStart.MatchString(f.Text) {
					text := moduleStart.ReplaceAllString(corruptWrites.Replace(f.Text), "${0}"+global)
					source.Files[n].Text = strings.Replace(text, "\nimport ", "\nimport delay \"time\"\nimport ", 1)
				}
			}
			switch _, _, err = r.operator().Update(ctx, &deploy.Code{Source: source}, nil); {
			case err == nil:
				return errors.New("the update succeeded, although one of its tasks cannot start")
			case strings.Contains(err.Error(), "rolled back") && strings.Contains(err.Error(), startFailure):
				return nil
			}
			return err
		},
	}
}
