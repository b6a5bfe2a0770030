package torture

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

// verifyReplicas runs the check of "ramaworkshop verify" on every module. It returns a violation unless all replicas
// are intact and identical.
func (r *run) verifyReplicas(ctx context.Context) error {
	for _, module := range slices.Sorted(maps.Keys(r.state.Modules)) {
		// diverged is set when a damaged replica is found. Do not retry then, because the cluster might repair the
		// replica and hide the damage.
		var diverged error
		if err := await(ctx, "the verification of "+module, func(ctx context.Context) error {
			v, err := status.Verify(ctx, r.clients[0], module)
			for _, c := range v.Copies {
				problem := fmt.Errorf("verify reports worker %d of %s on %s as %s (%s)", c.Worker, module, c.Node, c.Verdict,
					c.Reason)
				if c.Verdict == status.Unverified {
					err = problem
				} else if c.Verdict != status.Intact {
					diverged = violation("diverged", "%v", problem)
					return nil
				}
			}
			return err
		}); err != nil || diverged != nil {
			return errors.Join(err, diverged)
		}
	}
	return nil
}

// damageTable flips a bit in an SSTable file of a running replica. It then verifies the module repeatedly, until the
// cluster has discarded that file.
func (r *run) damageTable(ctx context.Context, s step, leader string) error {
	module := r.loads[s.workload].module
	node, _ := r.chooseVictims(s, leader)
	dir := r.replicaDir(node, module, s.worker)
	// Restart the node if there is no SSTable to damage yet, because a restart writes one. s.variant forces the
	// restart, to test with an empty cache.
	if _, err := filesIn(dir, ".sst"); err != nil || s.variant {
		r.logf("  kill %s", node)
		if err := r.killAndRestart(ctx, node); err != nil {
			return err
		}
		if err := r.awaitHealthy(ctx); err != nil {
			return err
		}
		dir = r.replicaDir(node, module, s.worker)
	}
	var table string
	// Retry, because a compaction may delete the table at any time.
	if err := await(ctx, "a table to damage", func(context.Context) error {
		tables, err := filesIn(dir, ".sst")
		if err != nil {
			return err
		}
		table = pick(s.random, tables)
		info, err := os.Stat(table)
		if err != nil {
			return err
		}
		// Do not damage the SSTable's footer, because a flipped bit in its padding would go unnoticed.
		const footer = 64
		if info.Size() <= footer {
			return fmt.Errorf("%s is incomplete", table)
		}
		at := s.random.Int64N(info.Size() - footer)
		r.logf("  flip a bit in byte %d of %d of %s", at, info.Size(), table)
		return flipBit(table, at, s.random.IntN(8))
	}); err != nil {
		return err
	}
	return await(ctx, "the repair of "+table, func(ctx context.Context) error {
		if _, err := os.Stat(table); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		v, err := status.Verify(ctx, r.clients[0], module)
		switch {
		case err != nil:
			return err
		case v.Lacks() != "":
			return errors.New(v.Lacks())
		}
		return violation("undetected", "verify reports %s as intact, although a bit of %s was flipped", module, table)
	})
}
