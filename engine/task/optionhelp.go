package task

// optionHelp maps the name of each dynamic option to a short description.
var optionHelp = map[string]string{
	"topology.stream.max.executing.per.task": "maximum number of records that one task processes at a time",
	"topology.stream.timeout.seconds":        "time without progress after which an attempt to process a record fails",
	"topology.max.retries":                   "maximum retries of a failed record (-1: no limit)",
	"topology.query.timeout.millis":          "timeout for a query",
	"topology.microbatch.poll.new.data.frequency.millis": "delay between the first record reaching an idle topology and " +
		"the start of a microbatch",
	"topology.microbatch.empty.sleep.time.millis": "how long an idle topology waits before it runs a microbatch " +
		"with no records",
	"topology.microbatch.force.delay.millis":    "minimum time between the starts of two microbatches",
	"topology.microbatch.phase.timeout.seconds": "time without progress before a microbatch attempt fails",
	"depot.microbatch.max.records": "maximum number of records that one microbatch reads from " +
		"each partition",
	"depot.trace.one.in": "trace one of every N records (0: no tracing)",
	"depot.max.pending.streaming.per.partition": "maximum number of appends per partition that can wait for " +
		"processing to start; further appends are throttled",
	"depot.ack.failure.on.any.streaming.failure": "true: an append fails if the first attempt to process its record " +
		"fails; false: it waits for a retry",
	"depot.max.entries.per.partition": "records to keep per partition (0: keep all)",
	"depot.excess.proportion": "extra records to keep when trimming, as a fraction of depot.max.entries.per.partition " +
		"(0.2: 20% more)",
	"depot.trim.coordinate.local.topologies": "whether trimming keeps a record until all of the module's topologies " +
		"have processed it",
	"depot.trim.delay.seconds": "time from an append until its partition is trimmed",
	streamAsyncTimeout:         "timeout for one call of an Async function",
	microbatchAsyncTimeout:     "timeout for one call of an Async function",
	queryAsyncTimeout:          "timeout for one call of an Async function",
}

// optionDefault holds each option's default, in the option's own unit. For example, an option whose name ends in
// ".seconds" has its default in seconds.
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
		"depot.trim.delay.seconds":                           seconds(d.TrimMillis),
		streamAsyncTimeout:                                   seconds(s.AsyncMillis),
		microbatchAsyncTimeout:                               seconds(m.AsyncMillis),
		queryAsyncTimeout:                                    seconds(q.AsyncMillis),
	}
}()

// OptionDefault returns an option's default value. A duration is in the unit that the option's name specifies, such as
// seconds for topology.stream.timeout.seconds.
func OptionDefault(name string) any { return optionDefault[name] }

// OptionHelp returns a short description of an option, or "" for an unknown name.
func OptionHelp(name string) string { return optionHelp[name] }
