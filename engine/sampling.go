package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// This file reads samples of the stored data for the check of an update, and calls migration functions on them.

// sampledValues is about how many values of a depot, or of a structure in a PState, a migration is tried on.
const sampledValues = 1024

// A sampler returns the result of a request for each of an object's partitions.
type sampler func(request task.Sample, partitions int) ([]task.Sampled, error)

// storedSampler reads this process's store. It does not involve the tasks, which may not be running.
func (c *Cluster) storedSampler(prog *task.Program) sampler {
	return func(request task.Sample, partitions int) (out []task.Sampled, err error) {
		for request.Task = range partitions {
			out = append(out, request.Read(c.db, prog))
		}
		return out, nil
	}
}

// remoteSampler asks the tasks of a running module.
func (c *Router) remoteSampler(module string) sampler {
	return func(request task.Sample, partitions int) ([]task.Sampled, error) {
		return askOldVersion(func(ctx context.Context) ([]task.Sampled, error) {
			r, err := c.await(ctx, module)
			if err != nil {
				return nil, err
			}
			answers, errs := c.fanOut(ctx, r, partitions, func(t int, to task.Reply) task.Message {
				m := request
				m.Task, m.Reply = t, to
				return &m
			})
			out := make([]task.Sampled, partitions)
			for t, answer := range answers {
				out[t], _ = answer.(task.Sampled)
			}
			return out, cmp.Or(errs...)
		})
	}
}

// sampleOf returns values from all partitions.
func (u *evolution) sampleOf(request task.Sample, global bool) (all task.Sampled, err error) {
	partitions := u.prog.Partitions(global)
	request.First = max(1, sampledValues/2/partitions)
	request.Last = request.First
	parts, err := u.sample(request, partitions)
	all.Complete = err == nil
	for _, part := range parts {
		all.Values, all.Complete = append(all.Values, part.Values...), all.Complete && part.Complete
	}
	return all, err
}

func isEmpty(s task.Sampled) bool { return s.Complete && len(s.Values) == 0 }

// describeSample returns a phrase such as "12 stored values", if those are all, or "1024 sampled values".
func describeSample(s task.Sampled) string {
	return plural.Count(len(s.Values), choose(s.Complete, "stored value", "sampled value"))
}

// describeSize returns what a sample shows of the size of its object, such as "at least 1024 values".
func describeSize(s task.Sampled) string {
	if !s.Complete && len(s.Values) == 0 {
		return "an unknown number of values"
	}
	return choose(s.Complete, "", "at least ") + plural.Count(len(s.Values), "value")
}

// A conversion is an unfinished migration of a depot, or of one structure in a PState.
type conversion struct {
	pstate.Conversion
	object string
	global bool
}

func (c *typeCheck) depotConversion(d task.Depot) pstate.Conversion {
	m := d.Migration
	out := pstate.Conversion{ID: m.ID, Begins: m.Gen > generationOf(c.old.shapes[d.Name]), Convert: m.Fn}
	if m.Records != nil {
		out.Records, out.Convert = append(out.Records, m.Records), m.Stored
	}
	return out
}

func (u *evolution) conversions() (all []conversion) {
	for _, d := range u.prog.Depots {
		if d.Migration != nil && !d.Migration.Done {
			all = append(all, conversion{u.depotConversion(d), d.Name, d.Global})
		}
	}
	for _, p := range u.prog.PStates {
		if p.Mirror == nil {
			for _, c := range p.Conversions(generationOf(u.old.shapes[p.Name])) {
				all = append(all, conversion{c, p.Name, p.Global})
			}
		}
	}
	return all
}

// inputOf returns a sample of the values that a migration would receive.
func (u *evolution) inputOf(c conversion) (task.Sampled, error) {
	request := task.Sample{Object: c.object, Node: c.Node}
	if !c.Begins {
		request.Of = task.UnconvertedRows
	} else if u.evolved[c.object].Undoes || slices.Contains(u.abandoned, c.object) {
		request.Of = task.ConvertedRows
	}
	s, err := u.sampleOf(request, c.global)
	if isPState(c.object) { // its function is not called for nil
		s.Values = slices.DeleteFunc(s.Values, func(v any) bool { return v == nil })
	}
	return s, err
}

// An outcome is the result of a migration function for one value.
type outcome struct {
	before, after any
	err           error
}

// convertAll calls a migration function for each value in turn. The function may hang, so convertAll returns after
// checkTimeout with the outcomes that it has.
func convertAll(convert func(any) (any, error), values []any) (outcomes []outcome) {
	ctx, cancel := context.WithTimeout(context.Background(), checkTimeout)
	defer cancel()
	results := make(chan outcome, len(values))
	go func() {
		for i := 0; i < len(values) && ctx.Err() == nil; i++ {
			after, err := convert(values[i])
			results <- outcome{values[i], after, err}
		}
	}()
	for len(outcomes) < len(values) {
		select {
		case o := <-results:
			outcomes = append(outcomes, o)
		case <-ctx.Done():
			return outcomes
		}
	}
	return outcomes
}
