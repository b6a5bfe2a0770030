package program

import (
	"cmp"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/interp/sandbox"
)

// blockingCalls explains what each blocking DSL call waits for. It is used when a program times out
// in such a call.
var blockingCalls = map[string]string{
	"rama.(*Cluster).WaitForMicrobatch": "that call waits until the topology has processed the requested number of " +
		"records in total. Check that the program appends enough records, because otherwise the call never returns",
	"rama.(*Depot).Append": `that call waits until every stream topology has processed the record; use "ramaworkshop ` +
		`step" to see how far the record got`,
}

// whatItWaitsFor returns the message for a program that timed out. If the program was blocked in a DSL call, the
// message explains what the call waits for.
func whatItWaitsFor(end sandbox.Outcome) string {
	if s := blockingCalls[end.Waits[strings.LastIndexByte(end.Waits, '/')+1:]]; s != "" {
		return end.Message + "; " + s
	}
	return end.Message
}

// topologyFails is appended to the timeout message if a topology was failing.
const topologyFails = "; a topology is failing, so the program may be waiting for a result that will never arrive"

// whereTopologiesFail returns the timeout message to use when a topology was failing. It drops the usual advice to look
// for an infinite loop, because the program was probably just waiting for that topology.
func whereTopologiesFail(end sandbox.Outcome) string {
	return cmp.Or(end.Observed, end.Message) + topologyFails
}
