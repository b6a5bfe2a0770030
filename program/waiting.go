package program

import (
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// until says when a call of the DSL returns that a program still waited for at its end.
var until = map[string]string{
	"rama.(*Cluster).WaitForMicrobatch": "that call waits until the topology has processed the requested number of " +
		"records in total. Check that the program appends enough records, because otherwise the call never returns",
	"rama.(*Depot).Append": `that call waits until every stream topology has processed the record; use "ramaworkshop ` +
		`step" to see how far the record got`,
}

// whatItWaitsFor goes on the sentence about a program that did not end.
func whatItWaitsFor(end sandbox.Outcome) string {
	if s := until[end.Waits[strings.LastIndexByte(end.Waits, '/')+1:]]; s != "" {
		return end.Message + "; " + s
	}
	return end.Message
}

// topologyFails goes on the sentence about a program that did not end while a topology failed.
const topologyFails = "; a topology is failing, so the program may be waiting for a result that will never arrive"

// whereTopologiesFail is whatItWaitsFor where topologies failed at that moment: who polls a PState waits for them, and
// need not look elsewhere first.
func whereTopologiesFail(end sandbox.Outcome) string {
	said, _, _ := strings.Cut(end.Message, "; look for ")
	return said + topologyFails
}
