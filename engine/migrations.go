package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// Migrating is how far the migration of an object of a module has come.
type Migrating struct {
	Object string
	// Rows is how many rows were looked at, on all tasks.
	Rows int64
	// Tasks is how many tasks have a part of it, and Done how many have come to their end.
	Tasks, Done int
	// Err is why it does not go on, on one of the tasks; "" while it does.
	Err string
}

// finished reports whether the migration of a shape's object has come to its end on all tasks, which the storage here
// has: gen is its generation, and on is false when it was known to have ended.
func (c *Cluster) finished(prog *task.Program, object int, shape *value.Map, gen int64, on bool) (bool, error) {
	if !on {
		return true, nil
	}
	global, _ := shape.Get("global")
	for t := range prog.Partitions(global == true) {
		if m, err := pstate.ReadMoving(c.db, prog.ID, t, object, gen); err != nil || !m.Done {
			return false, err
		}
	}
	return true, nil
}

// Migrations implements Client: it tells of the objects whose declaration says Migrated or
// DepotMigration, in order of declaration, also when they have come to their end.
func (c *Router) Migrations(ctx context.Context, module string) ([]Migrating, error) {
	return c.migrations(ctx, module, anyError)
}

// An errorFilter selects the errors that the progress of a migration includes.
type errorFilter func(task.Migrating) bool

func anyError(task.Migrating) bool { return true }

// currentError omits an error that may come from an earlier version of the migration function.
func currentError(m task.Migrating) bool { return !m.InheritedErr }

func (c *Router) migrations(ctx context.Context, module string, includes errorFilter) ([]Migrating, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, err
	}
	out, errs, err := c.migrationsOn(ctx, module, upTo(r.prog.Tasks), includes)
	if err := cmp.Or(append(errs, err)...); err != nil {
		return nil, err
	}
	return out, nil
}

// MigrationsOn is Migrations for some tasks, and of each of these the error, nil of one that has answered.
func (c *Router) MigrationsOn(
	ctx context.Context, module string, tasks []int,
) (out []Migrating, errs []error, err error) {
	return c.migrationsOn(ctx, module, tasks, anyError)
}

func (c *Router) migrationsOn(
	ctx context.Context, module string, tasks []int, includes errorFilter,
) (out []Migrating, errs []error, err error) {
	r, err := c.await(ctx, module)
	if err != nil {
		return nil, nil, err
	}
	answers, errs := c.fanOut(ctx, r, len(tasks), func(i int, to task.Reply) task.Message {
		return &task.Migrations{Task: tasks[i], Reply: to}
	})
	for _, v := range answers {
		some, _ := v.([]task.Migrating)
		for _, m := range some {
			i := slices.IndexFunc(out, func(o Migrating) bool { return o.Object == m.Object })
			if i < 0 {
				i = len(out)
				out = append(out, Migrating{Object: m.Object, Tasks: r.prog.Partitions(m.Global)})
			}
			out[i].Rows += m.Rows
			if m.Done {
				out[i].Done++
			}
			if m.Err != "" && includes(m) {
				out[i].Err = m.Err
			}
		}
	}
	return out, errs, nil
}

// evolveDepot compares a depot with the shape that its data has, nil for a new one, and returns the
// shape that it has then.
func evolveDepot(d *depot.Definition, was *value.Map, finished, undoable bool) (*value.Map, error) {
	get := func(k string) any {
		v, _ := was.Get(k)
		return v
	}
	forGood := func(words map[bool]string, is bool) error {
		return &UpdateError{Object: d.Name, Was: words[!is], Want: words[is],
			Do: "this cannot be changed; declare a new depot with a different name"}
	}
	if tick := d.Every > 0; was != nil && (get("tick") == true) != tick {
		return nil, forGood(map[bool]string{true: "a tick depot", false: "a regular depot"}, tick)
	}
	if was != nil && get("global") != d.Global {
		return nil, forGood(map[bool]string{true: "global", false: "partitioned"}, d.Global)
	}
	id, _ := get("migration").(string)
	gen, _ := get("gen").(int64)
	out := value.MapOf("global", d.Global)
	if d.Every > 0 {
		out = out.Set("tick", true)
	}
	m := d.Migration
	if m == nil {
		if id != "" && !finished {
			return nil, &UpdateError{Object: d.Name, Was: fmt.Sprintf("being migrated (migration "+
				"%q)", id), Do: "the migration has not finished, or a task has not confirmed that it has; " +
				"keep DepotMigration in the module until Migrations reports that the migration is done. " +
				pstate.FailedMigrationAdvice(id, undoable)}
		}
		return out.Set("gen", gen), nil
	}
	if m.Gen, m.Done = gen, true; was != nil {
		m.Done, m.Undoes = finished, get("undoes") == true
		if m.ID != id {
			m.Gen, m.Done, m.Undoes = gen+1, false, undoable && !finished && m.ID == pstate.UndoID(id)
		}
	}
	return out.Set("gen", m.Gen).Set("migration", m.ID).Set("done", m.Done).Set("undoes", m.Undoes), nil
}

// storedDepotMigration is pstate.StoredMigration for the shape of a depot, nil for a new one.
func storedDepotMigration(shape *value.Map) (gen int64, on bool) {
	id, _ := shape.Get("migration")
	done, _ := shape.Get("done")
	g, _ := shape.Get("gen")
	gen, _ = g.(int64)
	return gen, id != nil && done != true
}
