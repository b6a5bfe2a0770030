package review

// A check is one way to look for bugs.
type check struct {
	// name is shown while the check runs.
	name string
	kind checkKind
	// explainsMain is set if the check can explain why Main has failed. No other check runs in that case.
	explainsMain bool
	run          func(p *pass)
}

// A pass is what the checks of one cluster share.
type pass struct {
	*reviewer
	pairs  []*pair
	inputs *inputSearch
}

const failedRecordsCheck = "failed records"

// checks run in this order. A check omits the symptoms that the findings of earlier ones explain.
var checks = []check{
	// Results must not depend on the number of tasks.
	{name: "task counts", kind: inNoScope, explainsMain: true, run: func(p *pass) { taskCheck{p.reviewer}.checkTasks() }},
	// No record of Main may make a topology fail forever.
	{name: failedRecordsCheck, kind: inNoScope, explainsMain: true, run: func(p *pass) { p.inputs.checkFailedRecords() }},
	// A restart must lose nothing. Later replays take shortcuts that rely on this.
	{name: "restarts", kind: inEveryScope, run: func(p *pass) {
		(&restartCheck{reviewer: p.reviewer}).checkRestarts()
		p.TryCache()
	}},
	// The invariants must hold after each of Main's records.
	{name: "invariants", kind: inEveryScope, run: func(p *pass) { p.inputs.checkMain() }},
	{name: "invariants on all records", kind: inEveryScope, run: func(p *pass) { p.inputs.checkAllOfMain() }},
	// A record that is processed again must leave the same state.
	{name: "crashes and lost messages", kind: withFaults, run: func(p *pass) { faultCheck{p.reviewer}.checkRetries() }},
	{name: "reruns", kind: withFaults, run: func(p *pass) { faultCheck{p.reviewer}.checkReruns() }},
	// Overlapping records must give the result of one of their serial orders.
	{name: "races", kind: withFaults, run: func(p *pass) { raceCheck{p.reviewer}.checkRaces(p.pairs) }},
	{name: "late retries", kind: withFaults, run: func(p *pass) { raceCheck{p.reviewer}.checkOvertaking(p.pairs) }},
	// No input may break an invariant, or make a topology fail forever.
	{name: "generated inputs", kind: inEveryScope, run: func(p *pass) { p.inputs.search() }},
	{name: "crashes with generated inputs", kind: inNoScope, run: func(p *pass) { p.inputs.checkNewTrails() }},
	// The cost of a call must not grow with the data, or fall on one task.
	{name: "growth", kind: inNoScope, run: func(p *pass) { growthCheck{p.reviewer}.checkGrowth() }},
	{name: "balance", kind: inNoScope, run: func(p *pass) { balanceCheck{p.reviewer}.checkBalance() }},
}
