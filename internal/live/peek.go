package live

import (
	"context"
	"errors"

	"github.com/ramaworkshop/ramaworkshop/program"
)

// Peek reads from the simulation without affecting it. It is not an input, and emits nothing.
func (r *Run) Peek(ctx context.Context, request program.Peek) (*program.Peeked, error) {
	if r.p.problem != "" {
		return nil, errors.New(r.p.problem)
	}
	if !r.p.exited {
		a, err := r.p.session.Do(ctx, program.Request{Peek: &request})
		if err != nil {
			return nil, err
		}
		r.p.track(a)
		if len(a.Mistakes) > 0 {
			return nil, errors.New(a.Mistakes[0].Text)
		}
		if a.Peeked != nil {
			a.Peeked.Sources = r.p.typeSources()
			return a.Peeked, nil
		}
	}
	return nil, errors.New("the simulation is not running; enter replay at the prompt to restart it")
}
