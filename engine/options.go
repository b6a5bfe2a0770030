package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Option is the value of a dynamic option.
type Option = task.Option

// options gives the topologies and depots their options: those of the module, then those of its
// objects, each in order of declaration, and over them what was set while the module ran.
func (c *compiler) options() {
	for i := range c.prog.Streams {
		c.prog.Streams[i].Options = task.DefaultStreamOptions()
	}
	for i := range c.prog.Microbatches {
		c.prog.Microbatches[i].Options = task.DefaultMicrobatchOptions()
	}
	for i := range c.prog.Queries {
		c.prog.Queries[i].Options = task.DefaultQueryOptions()
	}
	for i := range c.prog.Depots {
		c.prog.Depots[i].Options = task.DefaultDepotOptions()
	}
	for _, module := range []bool{true, false} {
		for _, o := range c.m.Options {
			if (o.Target == "") != module {
				continue
			}
			if err := c.prog.SetOption(o.Target, o.Name, o.Value); err != nil {
				c.failf(o.At, "SetOption: %v", err)
			}
		}
	}
	for _, o := range c.num.options {
		// An object that is not there any more has no options.
		_ = c.prog.SetOption(o.Target, o.Name, o.Value)
	}
}

func optionsKey(module string) []byte { return storage.MetaKey("options " + module) }

// loadOptions reads the options that were set while a module ran, in the order in which they were.
func loadOptions(db *storage.DB, module string) ([]Option, error) {
	b, ok, err := db.Get(nil, optionsKey(module))
	if err != nil || !ok {
		return nil, err
	}
	v, err := value.Decode(b)
	l, isList := v.(*value.List)
	if err != nil || !isList {
		return nil, fmt.Errorf("cannot read the stored options of module %s: %v", module, err)
	}
	var out []Option
	for _, e := range value.ElemsOf(l) {
		if e, ok := e.(*value.List); ok && e.Len() == 3 {
			target, _ := e.At(0).(string)
			name, _ := e.At(1).(string)
			out = append(out, Option{Target: target, Name: name, Value: e.At(2)})
		}
	}
	return out, nil
}

func saveOptions(b *storage.Batch, module string, opts []Option) {
	var l []any
	for _, o := range opts {
		l = append(l, value.NewList(o.Target, o.Name, o.Value))
	}
	b.Set(optionsKey(module), value.Encode(nil, value.NewList(l...)))
}

// SetOption implements Client. It also stores the option for later launches.
func (c *Cluster) SetOption(ctx context.Context, module, target, name string, v any) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	answers, err := c.commitOption(module, Option{Target: target, Name: name, Value: v})
	if err != nil {
		return err
	}
	for _, f := range answers {
		if _, err := c.wait(ctx, f); err != nil {
			return UnconfirmedOption(ctx, module, err)
		}
	}
	return nil
}

// commitOption checks an option, stores it with the module's data, and sends it to every task without waiting. It holds
// c.mu throughout, so every task sees concurrent settings and updates in the order in which they were stored.
func (c *Cluster) commitOption(module string, o Option) ([]*task.Future, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r, err := c.module(module)
	if err != nil {
		return nil, err
	}
	if err := r.checkOption(o); err != nil {
		return nil, err
	}
	opts, err := loadOptions(c.db, module)
	if err != nil {
		return nil, err
	}
	opts = slices.DeleteFunc(opts, func(old Option) bool { return old.Target == o.Target && old.Name == o.Name })
	opts = append(opts, o)
	b := c.db.NewBatch()
	defer b.Close()
	saveOptions(b, module, opts)
	if err := c.db.Apply(b); err != nil {
		return nil, err
	}
	answers := make([]*task.Future, r.prog.Tasks)
	for i := range answers {
		answers[i] = task.NewFuture()
		r.sender.Send(&task.Configure{Task: i, Options: opts, Reply: answers[i]})
	}
	r.prog.Configured(o.Target, o.Name, o.Value)
	return answers, nil
}

// CheckOption returns an error if a module does not have an option, or if the option does not take the value.
func (c *Router) CheckOption(ctx context.Context, module string, o Option) error {
	r, err := c.await(ctx, module)
	if err != nil {
		return err
	}
	return r.checkOption(o)
}

func (r *running) checkOption(o Option) error {
	if err := r.prog.CheckOption(o.Target, o.Name, o.Value); err != nil {
		return fmt.Errorf("set option on module %s: %w", r.prog.Name, err)
	}
	return nil
}

// Configure returns when every task of a remote module has the stored options of the given version, or later ones.
func (c *Router) Configure(ctx context.Context, module string, version uint64, stored []Option) error {
	r, err := c.await(ctx, module)
	if err != nil {
		return err
	}
	_, errs := c.fanOut(ctx, r, r.prog.Tasks, func(i int, to task.Reply) task.Message {
		return &task.Configure{Task: i, Options: stored, Version: version, Reply: to}
	})
	return cmp.Or(errs...)
}

// UnconfirmedOption returns the error of a call that has stored an option, and then failed with err while it waited for
// the tasks.
func UnconfirmedOption(ctx context.Context, module string, err error) error {
	if cause := context.Cause(ctx); cause != nil && cause != ctx.Err() {
		err = fmt.Errorf("%w (%w)", cause, ctx.Err())
	}
	return fmt.Errorf("the option is stored, and every task of module %s will apply it, but not all have confirmed "+
		"that yet: %w", module, err)
}
