//go:build unix && medium

package differential

import (
	"fmt"
	"strings"
	"testing"
)

// explainProbes runs each form of explain on programs that open a cluster at different times.
func explainProbes() family {
	probes := map[string]string{}
	for _, form := range []string{"", "--overview", "--clojure"} {
		for _, opening := range openings {
			for _, opener := range openers {
				probes[fmt.Sprint("explain", len(probes))] = "explain main.go " + form + "\n" +
					fmt.Sprintf(openingProgram, opening, opener)
			}
		}
	}
	return family{"explain", probes, func(t *testing.T, v *version) results {
		node, complete := startLog(t, v)
		defer node.stop()
		all := results{}
		for id, probe := range probes {
			args, source, _ := strings.Cut(complete(probe), "\n")
			dir := writeFiles(t, map[string]string{"main.go": source})
			if stdout, _, err := output(command(t, dir, v.binary, strings.Fields(args)...)); err != nil {
				all[id] = result{Err: err.Error()}
			} else {
				all.set(id, "names the module", fmt.Sprint(strings.Contains(stdout, "Log")))
			}
		}
		return all
	}}
}
