package task

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// StreamOptions are the dynamic options of a stream topology.
type StreamOptions struct {
	// MaxExecuting is how many records a task processes at a time.
	MaxExecuting int
	// TimeoutMillis is how long an attempt to process a record may show no sign of life.
	TimeoutMillis int64
	// MaxRetries is how often a record is tried again; below 0 without end.
	MaxRetries int
	// AsyncMillis is how long the function of an Async may run.
	AsyncMillis int64
}

// DepotOptions are the dynamic options of a depot.
type DepotOptions struct {
	// MaxPending is how many appends with FullAck wait, for one topology and partition, until their
	// record's first attempt begins.
	MaxPending int
	// AckFailure fails an append when the first attempt to process its record fails; otherwise the
	// append waits for a later attempt.
	AckFailure bool
	// MaxEntries and Excess trim a partition to its newest MaxEntries·(1+Excess) records; MaxEntries 0
	// keeps all.
	MaxEntries int64
	Excess     float64
	// TrimMillis is how long after an append the partition is trimmed.
	TrimMillis int64
	// Coordinate keeps what a topology of the module has not processed.
	Coordinate bool
	// MaxRecords is how many records of a partition one microbatch has at most.
	MaxRecords int
	// TraceOneIn traces one in so many records; 0 none.
	TraceOneIn int64
}

// MicrobatchOptions are the dynamic options of a microbatch topology, times in milliseconds.
type MicrobatchOptions struct {
	// Poll is how long it waits, when something has come after a rest, for more.
	Poll int64
	// EmptySleep is after how long without records it runs all the same.
	EmptySleep int64
	// ForceDelay is how much time is at least between the beginnings of two attempts.
	ForceDelay int64
	// Timeout is how long nothing may happen in an attempt before it is given up.
	Timeout int64
	// AsyncMillis is how long the function of an Async may run.
	AsyncMillis int64
}

// QueryOptions are the dynamic options of a query topology.
type QueryOptions struct {
	Timeout int64 // of a query, in milliseconds
	// AsyncMillis is how long the function of an Async may run.
	AsyncMillis int64
}

// The names of the options that set AsyncMillis.
const (
	streamAsyncTimeout     = "topology.stream.async.timeout.seconds"
	microbatchAsyncTimeout = "topology.microbatch.async.timeout.seconds"
	queryAsyncTimeout      = "topology.query.async.timeout.seconds"
)

// The defaults, and what else has a number: the original's are not published.
const (
	defaultMaxExecuting  = 10_000
	defaultTimeoutMillis = 60_000 // twice what the function of an Async may take
	defaultAsyncMillis   = 30_000
	defaultMaxPending    = 10_000
	defaultExcess        = 0.2
	defaultMaxRecords    = 1_000
	defaultTrimMillis    = 600_000

	// catchUpRecords is how many records, which were appended before, one source begins in a turn. They
	// fill at most half of MaxExecuting, so that they alone never throttle appends.
	catchUpRecords = 1_000
)

// DefaultStreamOptions are those of a topology for which nothing is set.
func DefaultStreamOptions() StreamOptions {
	return StreamOptions{
		MaxExecuting: defaultMaxExecuting, TimeoutMillis: defaultTimeoutMillis, MaxRetries: -1,
		AsyncMillis: defaultAsyncMillis,
	}
}

// DefaultDepotOptions are those of a depot for which nothing is set.
func DefaultDepotOptions() DepotOptions {
	return DepotOptions{
		MaxPending: defaultMaxPending, AckFailure: true, Excess: defaultExcess, Coordinate: true,
		MaxRecords: defaultMaxRecords, TrimMillis: defaultTrimMillis,
	}
}

// DefaultMicrobatchOptions are those of a topology for which nothing is set.
func DefaultMicrobatchOptions() MicrobatchOptions {
	return MicrobatchOptions{Poll: 200, EmptySleep: 60_000, Timeout: 60_000, AsyncMillis: defaultAsyncMillis}
}

// DefaultQueryOptions are those of a topology for which nothing is set.
func DefaultQueryOptions() QueryOptions {
	return QueryOptions{Timeout: 30_000, AsyncMillis: defaultAsyncMillis}
}

// option is a dynamic option by name; it is one of a topology, or one of a depot.
type option struct {
	name       string
	stream     func(o *StreamOptions, v any) error
	microbatch func(o *MicrobatchOptions, v any) error
	query      func(o *QueryOptions, v any) error
	depot      func(o *DepotOptions, v any) error
}

// Options iterates over all options, grouped by the kind of object that they apply to, such as "depot".
func Options() iter.Seq2[string, string] {
	return func(yield func(kind, name string) bool) {
		for _, o := range options {
			if kind, _ := o.objects(&Program{}); !yield(kind, o.name) {
				return
			}
		}
	}
}

// objects names those that may have the option.
func (o option) objects(p *Program) (kind string, names []string) {
	switch {
	case o.stream != nil:
		kind = "stream topology"
		for _, s := range p.Streams {
			names = append(names, s.Name)
		}
	case o.microbatch != nil:
		kind = "microbatch topology"
		for _, m := range p.Microbatches {
			names = append(names, m.Name)
		}
	case o.query != nil:
		kind = "query topology"
		for _, q := range p.Queries {
			names = append(names, q.Name)
		}
	default:
		kind = "depot"
		for _, d := range p.Depots {
			names = append(names, d.Name)
		}
	}
	return kind, names
}

// options are all there are.
var options = []option{
	{name: "topology.stream.max.executing.per.task", stream: func(o *StreamOptions, v any) error {
		return whole(v, 1, &o.MaxExecuting)
	}},
	{name: "topology.stream.timeout.seconds", stream: func(o *StreamOptions, v any) error {
		return seconds(v, &o.TimeoutMillis)
	}},
	{name: streamAsyncTimeout, stream: func(o *StreamOptions, v any) error { return seconds(v, &o.AsyncMillis) }},
	{name: "topology.max.retries", stream: func(o *StreamOptions, v any) error {
		return whole(v, -1, &o.MaxRetries)
	}},
	{name: "depot.max.pending.streaming.per.partition", depot: func(o *DepotOptions, v any) error {
		return whole(v, 0, &o.MaxPending)
	}},
	{name: "depot.ack.failure.on.any.streaming.failure", depot: func(o *DepotOptions, v any) error {
		return truth(v, &o.AckFailure)
	}},
	{name: "depot.max.entries.per.partition", depot: func(o *DepotOptions, v any) error {
		return whole(v, 0, &o.MaxEntries)
	}},
	{name: "depot.excess.proportion", depot: func(o *DepotOptions, v any) (err error) {
		s, err := number(v, 0)
		if err == nil {
			o.Excess = s
		}
		return err
	}},
	{name: "depot.trim.coordinate.local.topologies", depot: func(o *DepotOptions, v any) error {
		return truth(v, &o.Coordinate)
	}},
	{name: "depot.trim.delay.seconds", depot: func(o *DepotOptions, v any) error { return seconds(v, &o.TrimMillis) }},
	{name: "depot.microbatch.max.records", depot: func(o *DepotOptions, v any) error {
		return whole(v, 1, &o.MaxRecords)
	}},
	{name: "depot.trace.one.in", depot: func(o *DepotOptions, v any) error {
		return whole(v, 0, &o.TraceOneIn)
	}},
	{name: "topology.query.timeout.millis", query: func(o *QueryOptions, v any) error {
		return whole(v, 1, &o.Timeout)
	}},
	{name: queryAsyncTimeout, query: func(o *QueryOptions, v any) error { return seconds(v, &o.AsyncMillis) }},
	{name: "topology.microbatch.poll.new.data.frequency.millis", microbatch: func(o *MicrobatchOptions, v any) error {
		return whole(v, 0, &o.Poll)
	}},
	{name: "topology.microbatch.empty.sleep.time.millis", microbatch: func(o *MicrobatchOptions, v any) error {
		return whole(v, 1, &o.EmptySleep)
	}},
	{name: "topology.microbatch.force.delay.millis", microbatch: func(o *MicrobatchOptions, v any) error {
		return whole(v, 0, &o.ForceDelay)
	}},
	{name: "topology.microbatch.phase.timeout.seconds", microbatch: func(o *MicrobatchOptions, v any) error {
		return seconds(v, &o.Timeout)
	}},
	{name: microbatchAsyncTimeout, microbatch: func(o *MicrobatchOptions, v any) error {
		return seconds(v, &o.AsyncMillis)
	}},
}

// OptionNames are the options that an object of the module has, or that any of them has: then target is "".
func (p *Program) OptionNames(target string) []string {
	var out []string
	for _, o := range options {
		if _, names := o.objects(p); target == "" && len(names) > 0 || slices.Contains(names, target) {
			out = append(out, o.name)
		}
	}
	return out
}

func whole[T int | int64](v any, low T, to *T) error {
	n, ok := v.(int64)
	if !ok || n < int64(low) || n > math.MaxInt32 {
		return fmt.Errorf("an integer of at least %d, not %s", low, shown(v))
	}
	*to = T(n)
	return nil
}

func number(v any, low float64) (float64, error) {
	f, ok := v.(float64)
	if n, isLong := v.(int64); isLong {
		f, ok = float64(n), true
	}
	if !ok || !(f >= low) || f > math.MaxInt32 {
		return 0, fmt.Errorf("a number of at least %v, not %s", low, shown(v))
	}
	return f, nil
}

// seconds stores a positive number of seconds as milliseconds.
func seconds(v any, millis *int64) error {
	s, err := number(v, 0.001)
	if err == nil {
		*millis = int64(math.Round(s * 1000))
	}
	return err
}

func truth(v any, to *bool) error {
	b, ok := v.(bool)
	if !ok {
		return fmt.Errorf("true or false, not %s", shown(v))
	}
	*to = b
	return nil
}

func shown(v any) string { return value.String(v) }

// ErrOption is a dynamic option that there is not, or that does not take the value.
var ErrOption = errors.New("cannot set option")

// SetOption sets a dynamic option of every topology and depot that target names: "" is all of the
// module, whichever have it.
func (p *Program) SetOption(target, name string, v any) error {
	return eachOption(p, target, name, func(o option, i int) error {
		switch {
		case o.stream != nil:
			return o.stream(&p.Streams[i].Options, v)
		case o.microbatch != nil:
			return o.microbatch(&p.Microbatches[i].Options, v)
		case o.query != nil:
			return o.query(&p.Queries[i].Options, v)
		}
		return o.depot(&p.Depots[i].Options, v)
	})
}

// CheckOption returns why SetOption would refuse a value.
func (p *Program) CheckOption(target, name string, v any) error {
	return eachOption(p, target, name, func(o option, _ int) error {
		switch {
		case o.stream != nil:
			return o.stream(&StreamOptions{}, v)
		case o.microbatch != nil:
			return o.microbatch(&MicrobatchOptions{}, v)
		case o.query != nil:
			return o.query(&QueryOptions{}, v)
		}
		return o.depot(&DepotOptions{}, v)
	})
}

// eachOption calls set for each object of target that has the option, with its number among those of its kind.
func eachOption(p *Program, target, name string, set func(o option, i int) error) error {
	var names []string
	var opt option
	for _, o := range options {
		names = append(names, o.name)
		if o.name == name {
			opt = o
		}
	}
	if opt.name == "" {
		return unknownOption(name, names)
	}
	found := false
	kind, objects := opt.objects(p)
	for i, object := range objects {
		if target != "" && target != object {
			continue
		}
		found = true
		if err := set(opt, i); err != nil {
			return fmt.Errorf("%w: %s must be %v; the default is %s", ErrOption, name, err, shown(OptionDefault(name)))
		}
	}
	if target != "" && !found {
		return fmt.Errorf("%w: %s applies to a %s, but the module has none with the name %q; available: %s",
			ErrOption, name, kind, target, strings.Join(objects, ", "))
	}
	return nil
}

func unknownOption(name string, names []string) error {
	s := "available: " + strings.Join(names, ", ")
	if like := near.Name(name, names); like != "" {
		s = "did you mean " + like + "?"
	}
	return fmt.Errorf("%w: unknown option %s; %s", ErrOption, name, s)
}

// Option is the value of a dynamic option. Target is "" for the module, or the name of a depot or topology.
type Option struct {
	At           dataflow.Pos // where the module declares the value, if it does
	Target, Name string
	Value        any
}

// Configure gives a running task the options that have been stored for its module. The answer is nil.
//
// It carries all of them, so it is idempotent, and makes up for an earlier Configure that was lost.
type Configure struct {
	Task int
	// Options are in the order in which they were set. A later one overrides an earlier one.
	Options []Option
	// Version increases with every change of Options. A worker uses it to ignore a message that was overtaken.
	Version uint64
	Reply   Reply
}

// Dest implements Message.
func (m *Configure) Dest() int { return m.Task }

func (m *Configure) run(t *Task)   { t.configure(m) }
func (m *Configure) reply() *Reply { return &m.Reply }

func (m *Configure) fields(w *wire) {
	integer(w, &m.Task)
	integer(w, &m.Version)
	each(w, &m.Options, func(w *wire, o *Option) {
		w.text(&o.Target)
		w.text(&o.Name)
		w.value(&o.Value)
	})
}

// ReloadOptions applies the dynamic options that were set before the thread restarted.
func (th *Thread) ReloadOptions() error {
	set, err := th.env.Set()
	for _, t := range th.tasks {
		if t != nil && len(set) > 0 {
			t.configure(&Configure{Options: set})
		}
	}
	return err
}

// configure gives the task's own options their values.
func (t *Task) configure(m *Configure) {
	// The values were checked before they were stored. An option fails only if an update has removed its target.
	for _, o := range m.Options {
		_ = t.setOption(o)
	}
	for i := range t.depots {
		t.trimLater(i)
	}
	t.traceAny()
	for _, s := range t.streams {
		s.touch()
		for i := range s.sources {
			s.wake(i, t.th.now)
		}
	}
	t.th.answer(m.Reply, nil, nil)
}

func (t *Task) setOption(set Option) error {
	return eachOption(t.th.env.Program, set.Target, set.Name, func(o option, i int) error {
		switch {
		case o.stream != nil:
			return o.stream(&t.streams[i].opt, set.Value)
		case o.microbatch != nil:
			return o.microbatch(&t.batches[i].opt, set.Value)
		case o.query != nil:
			return o.query(&t.parts[len(t.streams)+len(t.batches)+i].(*query).opt, set.Value)
		}
		return o.depot(&t.options[i], set.Value)
	})
}
