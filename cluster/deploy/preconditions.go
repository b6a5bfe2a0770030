package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
)

// awaitSwitchover returns the cluster's state. If the new workers of an earlier operation are starting, it first waits
// for them for up to restartTimeout. After that, an update may replace them.
func (c *Cluster) awaitSwitchover(ctx context.Context, module string) (*api.Seen, error) {
	waitCtx, cancel := context.WithTimeout(ctx, restartTimeout)
	defer cancel()
	for {
		seen, err := c.Node().State(ctx, api.StateQuery{Fresh: true})
		if err != nil {
			return nil, err
		}
		if m := seen.State.Modules[module]; !m.Switched() || m.Stuck() != nil || waitCtx.Err() != nil {
			return seen, nil
		}
		_, _ = c.Node().Newer(waitCtx, api.StateQuery{After: seen.State.Version}) // the next query reports any error
	}
}

// explainWait names the modules that are not serving, unless the returned function is called within two seconds. The
// check of a deployment waits for such modules, because it compares mirrors with their originals.
func (c *Cluster) explainWait(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		select {
		case <-time.After(2 * time.Second):
		case <-ctx.Done():
			return
		}
		seen, err := c.Node().State(ctx, api.StateQuery{})
		if err != nil {
			return
		}
		for _, name := range slices.Sorted(maps.Keys(seen.State.Modules)) {
			if i := seen.State.Modules[name].Now(); i != nil && !i.Serves() && !i.Binary.OtherProtocol() {
				fmt.Fprintf(c.output(), "Module %s has workers that are not running, so the check may wait for them. See "+
					"\"ramaworkshop status %[1]s\".\n", name)
			}
		}
	})
	return func() {
		cancel()
		wg.Wait()
	}
}
