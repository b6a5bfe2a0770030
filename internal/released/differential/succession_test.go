//go:build unix && medium

package differential

import (
	"fmt"
	"os/exec"
	"strings"
)

// retryFunction repeats a refused update, as a release script does.
const retryFunction = `retry() { for _ in $(seq 60); do "$@" && return; sleep 1; done; return 1; }` + "\n"

// migratingBody returns a module in which the depot *in or the PState $$values has a migration that sets a bit in each
// value. The delay of the function stands for a large object. There is no migration if bit is 0.
func migratingBody(object string, bit, delayMillis int) string {
	migration := fmt.Sprintf(`"bit %d", func(n int) int { time.Sleep(%d * time.Millisecond); return n | %[1]d }`,
		bit, delayMillis)
	options, schema := "", "Long"
	switch {
	case bit == 0:
	case object == "*in":
		options = "DepotMigration(" + migration + ")"
	default:
		schema = "Migrated(Long, " + migration + ")"
	}
	return fmt.Sprintf(`setup.DeclareDepot("*in", Random, %s)
s := topologies.Stream("core")
s.DeclarePState("$$values", MapSchema(Long, %s))
s.Source("*in", "*n", LocalTransform("$$values", Key("*n"), TermVal("*n")))`, options, schema)
}

// successionProbes generates scripts that update a module while the migration of the previous update is running. The
// number of values that an abandoned migration misses depends on timing, so a script fails if there is any.
func successionProbes(g generator) family {
	scripts := map[string]string{}
	for _, object := range []string{"*in", "$$values"} {
		// The later updates keep the first migration, remove it, or replace it.
		for _, bits := range [][]int{{1, 1}, {1, 0, 2}, pick(g, []int{1, 2}, []int{1, 2, 4}, []int{1, 1, 2})} {
			module, rows := fmt.Sprint("Succession", len(scripts)), 3000+g.IntN(1000)
			var script strings.Builder
			script.WriteString(retryFunction)
			script.WriteString(deployScript(module, migratingBody(object, 0, 0), launchCommand+" --tasks "+pick(g, "1", "2")))
			// The last three digits of a multiple of 1000 show the bits.
			fmt.Fprintf(&script, "seq %d | sed 's/$/000/' | ramaworkshop append %s '*in' --file -\n", rows, module)
			want := 0
			for i, bit := range bits {
				want |= bit
				delay := min(1, len(bits)-1-i) // the last migration need not be slow
				script.WriteString(deployScript(module, migratingBody(object, bit, delay),
					"retry "+updateCommand+pick(g, "", " --json")))
			}
			fmt.Fprintf(&script, "right=$(ramaworkshop export %s '%s' | grep -c '00%d}*$')\n", module, object, want)
			fmt.Fprintf(&script, "echo value converted $right of %d\ntest $right = %[1]d\n", rows)
			scripts[module] = script.String()
		}
	}
	return scriptFamily("succession", scripts, (*exec.Cmd).CombinedOutput)
}
