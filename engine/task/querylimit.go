package task

import (
	"fmt"
	"time"
)

// A query answers in time by itself while the thread where it began runs. One whose thread is in a Go function that
// does not return can answer nobody, so clients know the timeouts, too.

// Configured tells clients of a dynamic option that was set for all tasks.
func (p *Program) Configured(target, name string, v any) {
	// The option was checked before it was set.
	_ = eachOption(p, target, name, func(o option, i int) error {
		if o.query == nil {
			return nil
		}
		opt := QueryOptions{}
		err := o.query(&opt, v)
		p.limits.Store(p.Queries[i].Name, opt.Timeout)
		return err
	})
}

// QueryLimit is how long a query may take.
func (p *Program) QueryLimit(query int) time.Duration {
	q := p.query(query)
	limit := q.Options.Timeout
	if set, ok := p.limits.Load(q.Name); ok {
		limit = set.(int64)
	}
	return time.Duration(limit) * time.Millisecond
}

// QueryBusy is the failure of a query whose thread has not answered in time.
func (p *Program) QueryBusy(query int) error {
	q := p.query(query)
	f := &Failure{Topology: q.Name, Cause: CauseTimeout, Text: fmt.Sprintf("%s. The query's task thread is still busy: "+
		"check for a slow Go function in dataflow", tookLonger(p.QueryLimit(query)))}
	if q.Program != nil {
		f.At = string(q.Program.At())
	}
	return f
}

func tookLonger(limit time.Duration) string {
	return fmt.Sprintf("the query timed out after %v", limit)
}
