package task

// optionHelp says in a few words what each option does.
var optionHelp = map[string]string{
	"topology.stream.max.executing.per.task":             "maximum records in progress per task",
	"topology.stream.timeout.seconds":                    "timeout for one attempt to process a record",
	"topology.max.retries":                               "maximum retries of a failed record (-1: no limit)",
	"topology.query.timeout.millis":                      "timeout for a query",
	"topology.microbatch.poll.new.data.frequency.millis": "time to wait for more records after the first arrives",
	"topology.microbatch.empty.sleep.time.millis":        "idle time before an empty microbatch runs",
	"topology.microbatch.force.delay.millis":             "minimum time between the starts of two microbatches",
	"topology.microbatch.phase.timeout.seconds":          "time without progress before a microbatch attempt fails",
	"depot.microbatch.max.records":                       "maximum records per partition in a microbatch",
	"depot.trace.one.in":                                 "trace one in this many records (0: no tracing)",
	"depot.max.pending.streaming.per.partition":          "maximum waiting appends per partition before throttling",
	"depot.ack.failure.on.any.streaming.failure":         "fail an append if the first attempt to process it fails",
	"depot.max.entries.per.partition":                    "records to keep per partition (0: keep all)",
	"depot.excess.proportion": "fraction by which a partition can exceed its limit before " +
		"trimming",
	"depot.trim.coordinate.local.topologies": "keep records until all topologies have processed them",
}

// optionDefault is the value of each option where nothing is set, as one sets it.
var optionDefault = func() map[string]any {
	s, m, q, d := DefaultStreamOptions(), DefaultMicrobatchOptions(), DefaultQueryOptions(), DefaultDepotOptions()
	seconds := func(millis int64) any { return float64(millis) / 1000 }
	return map[string]any{
		"topology.stream.max.executing.per.task":             int64(s.MaxExecuting),
		"topology.stream.timeout.seconds":                    seconds(s.TimeoutMillis),
		"topology.max.retries":                               int64(s.MaxRetries),
		"topology.query.timeout.millis":                      q.Timeout,
		"topology.microbatch.poll.new.data.frequency.millis": m.Poll,
		"topology.microbatch.empty.sleep.time.millis":        m.EmptySleep,
		"topology.microbatch.force.delay.millis":             m.ForceDelay,
		"topology.microbatch.phase.timeout.seconds":          seconds(m.Timeout),
		"depot.microbatch.max.records":                       int64(d.MaxRecords),
		"depot.trace.one.in":                                 d.TraceOneIn,
		"depot.max.pending.streaming.per.partition":          int64(d.MaxPending),
		"depot.ack.failure.on.any.streaming.failure":         d.AckFailure,
		"depot.max.entries.per.partition":                    d.MaxEntries,
		"depot.excess.proportion":                            d.Excess,
		"depot.trim.coordinate.local.topologies":             d.Coordinate,
	}
}()

// OptionDefault is the value of an option where nothing is set, as one sets it.
func OptionDefault(name string) any { return optionDefault[name] }

// OptionHelp says in a few words what an option does, "" when there is none of that name.
func OptionHelp(name string) string { return optionHelp[name] }
