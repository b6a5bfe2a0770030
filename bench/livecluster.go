package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// liveCluster returns a benchmark of one refresh of a cluster's panes. It compares modules with two numbers of rows.
func liveCluster(large, small int) func(context.Context) (Figure, error) {
	return func(ctx context.Context) (f Figure, err error) {
		f = Figure{
			Name: "live-cluster", Unit: "ms", RatioAtMost: 1.5,
			What: fmt.Sprintf("time to sample 8 tasks and draw the panes, with %d records and PState entries", large),
			Peer: fmt.Sprintf("the same with %d", small),
		}
		dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
		if err != nil {
			return f, err
		}
		c := &nodeCluster{}
		defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
		if err := c.start(ctx, dir, node.Config{}, 1); err != nil {
			return f, err
		}
		if err := errors.Join(c.launchWithRows(ctx, "Large", large), c.launchWithRows(ctx, "Small", small)); err != nil {
			return f, err
		}
		timed := func(module string) func() (float64, error) {
			refresh := tui.ClusterRefresher(c.admin, module)
			return func() (float64, error) {
				start := time.Now()
				err := refresh(ctx)
				return time.Since(start).Seconds() * 1000, err
			}
		}
		err = f.alternateRounds(3, 41, timed("Large"), timed("Small"))
		return f, err
	}
}

// launchWithRows launches the Words module under another name, and appends n distinct words.
func (c *nodeCluster) launchWithRows(ctx context.Context, module string, n int) error {
	source := strings.ReplaceAll(wordsSource, "Words", module)
	if err := c.launch(ctx, source, module, deploy.Launched{Tasks: 8, Threads: 4, Workers: 2}); err != nil {
		return err
	}
	depot, errs := c.client.Depot(module, "*words"), make([]error, 1024)
	var wg sync.WaitGroup
	for first := range errs {
		wg.Go(func() {
			for i := first; i < n && errs[first] == nil; i += len(errs) {
				_, errs[first] = depot.Append(ctx, word{fmt.Sprintf("word-%07d", i)})
			}
		})
	}
	wg.Wait()
	return cmp.Or(errs...)
}
