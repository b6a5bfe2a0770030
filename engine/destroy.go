package engine

import (
	"context"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// Destroy stops a module and deletes its data. It fails if another module mirrors any of this module's objects.
func (c *Cluster) Destroy(ctx context.Context, module string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed.Load() {
		return task.ErrClosed
	}
	if err := ctx.Err(); err != nil { // ctx may have been cancelled during the wait for c.mu
		return err
	}
	r, err := c.hosted(module)
	if err != nil {
		return err
	}
	if err := c.unused(module); err != nil {
		return err
	}
	c.set(module, nil)
	c.ForgetAppends(module)
	why := fmt.Errorf("module %q was destroyed: %w", module, ErrModuleNotFound)
	if err := r.pool.Stop(why); err != nil {
		return err
	}
	c.cfg.Memory.Encoded.Release()
	b := c.db.NewBatch()
	defer b.Close()
	prefix := storage.ModulePrefix(r.prog.ID)
	b.DeleteRange(prefix, storage.After(prefix))
	b.Delete(moduleKey(module))
	b.Delete(optionsKey(module))
	return c.db.Apply(b)
}
