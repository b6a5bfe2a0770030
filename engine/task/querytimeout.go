package task

import (
	"fmt"
	"time"
)

// A query's timeout is normally enforced by the thread on which the query started. That thread cannot do so while it is
// blocked in a Go function, so clients enforce the timeout too.

// Configured must be called after a dynamic option has been set on all tasks. It updates the query timeouts that
// clients enforce.
func (p *Program) Configured(target, name string, v any) {
	// Ignore the error, because the option was validated before it was set.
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

// QueryLimit returns a query's timeout.
func (p *Program) QueryLimit(query int) time.Duration {
	q := p.query(query)
	limit := q.Options.Timeout
	if set, ok := p.limits.Load(q.Name); ok {
		limit = set.(int64)
	}
	return time.Duration(limit) * time.Millisecond
}

// QueryBusy returns the error for a query whose thread has not responded in time.
func (p *Program) QueryBusy(query int) error {
	q := p.query(query)
	f := &Failure{Topology: q.Name, Cause: CauseTimeout, Text: fmt.Sprintf("%s. The query's task thread is still busy: "+
		"check for a slow Go function in dataflow", timeoutText(p.QueryLimit(query)))}
	if q.Program != nil {
		f.At = string(q.Program.At())
	}
	return f
}

func timeoutText(limit time.Duration) string {
	return fmt.Sprintf("the query timed out after %v", limit)
}
