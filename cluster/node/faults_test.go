//go:build unix

package node

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

var (
	faultSeed  = flag.Uint64("fault-seed", 1, "the first seed of TestRandomFaults")
	faultSeeds = flag.Uint64("fault-seeds", suite.Size[uint64](2, 12), "how many seeds TestRandomFaults runs")
)

// TestRandomFaults submits commands while injecting faults into the conductors. The faults are crashes, stops, lost
// disks, restores from backups, address changes and network partitions. No acknowledged command may be lost, and all
// nodes must have the same state at the same log index. The seed determines the order of the faults, but not their
// timing.
func TestRandomFaults(t *testing.T) {
	t.Parallel()
	for seed := *faultSeed; seed < *faultSeed+suite.Few(t, 1, *faultSeeds); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := &faultRun{T: t, rack: newRack(t, 3), random: rand.New(rand.NewPCG(seed, 0)),
				states: map[uint64]string{}, versions: map[uint64]uint64{}}
			for _, m := range h.rack {
				m.crash()
				h.backups = append(h.backups, m.backup())
			}
			h.start(h.rack...)
			for range suite.Size(2, 5) {
				h.runRound()
			}
		})
	}
}

type faultRun struct {
	*testing.T
	rack
	random  *rand.Rand
	backups []func()

	written int
	// acknowledged lists the test's successful writes. Each write creates an access token, and is listed by that
	// token's hash.
	acknowledged []string
	states       map[uint64]string // the cluster state observed for each state version
	versions     map[uint64]uint64 // the state's version at each Raft log index
}

// runRound injects faults and then repairs everything. In each round, only one conductor's disk may be wiped or
// restored, because a cluster of three cannot tolerate more. The other faults can affect any number of conductors.
func (h *faultRun) runRound() {
	disk := h.random.IntN(len(h.rack))
	for range 6 {
		i := h.random.IntN(len(h.rack))
		m := h.rack[i]
		fault := []string{"crash", "stop", "start", "partition", "wipe", "restore", "back up", "move", "swap"}[h.random.IntN(9)]
		if fault == "wipe" || fault == "restore" {
			i, m = disk, h.rack[disk]
		}
		h.Log(fault, m.cfg.Name)
		switch fault {
		case "crash":
			m.crash()
		case "stop":
			if m.Node != nil {
				m.shutDown()
			}
		case "start":
			h.startAll()
		case "partition":
			m.partitioned.Store(!m.partitioned.Load())
		case "wipe":
			m.wipe()
			h.start(m)
		case "restore":
			h.backups[i]()
			h.start(m)
		case "back up":
			m.crash()
			h.backups[i] = m.backup()
			h.start(m)
		case "move":
			m.crash()
			m.cfg.Bind, m.cfg.RPC = suite.ReserveAddress(h.T), suite.ReserveAddress(h.T)
			h.start(m)
		case "swap":
			o := h.rack[(i+1)%len(h.rack)]
			m.crash()
			o.crash()
			m.cfg.Bind, m.cfg.RPC, o.cfg.Bind, o.cfg.RPC = o.cfg.Bind, o.cfg.RPC, m.cfg.Bind, m.cfg.RPC
			h.start(m, o)
		}
		h.write(time.Second)
	}
	h.Log("repair")
	for _, m := range h.rack {
		m.partitioned.Store(false)
	}
	acceptsCommand := func() bool {
		h.startAll()
		return h.write(time.Second)
	}
	suite.Eventually(h.T, "a command is acknowledged", acceptsCommand)
	// Wait for gossip without sending commands. Each test command creates an access token, so sending them during a
	// long wait would hit the token limit.
	suite.Eventually(h.T, "all nodes know each other", func() bool {
		h.startAll()
		ok := true
		for _, m := range h.rack {
			for _, o := range h.rack {
				ok = ok && m.isAlive(o.self().ID)
			}
		}
		return ok
	})
	suite.Eventually(h.T, "another command is acknowledged", acceptsCommand)
	h.awaitStable()
	for _, m := range h.rack {
		seen := must[*api.Seen](h.T)(dialNode(h.T, m.Node).State(h.Context(),
			api.StateQuery{Fresh: true, Tokens: true}))
		h.checkComplete(m, seen.State, len(h.acknowledged))
		suite.Eventually(h.T, "the conductor catches up", func() bool { return m.conductor().State().Version >= seen.State.Version })
	}
	h.checkConsistent()
}

// startAll starts the machines that are down. Like a service manager, it also restarts those that have exited with an
// error.
func (h *faultRun) startAll() {
	for _, m := range h.rack {
		if m.Node != nil && m.Err() != nil {
			h.Log(m.cfg.Name, "has exited:", m.Err())
			m.crash()
		}
		if m.Node == nil {
			h.start(m)
		}
	}
}

// write sends a command to each running node, and waits until one of the commands is acknowledged or the time limit
// expires.
func (h *faultRun) write(limit time.Duration) (acknowledged bool) {
	ctx, cancel := context.WithTimeout(h.Context(), limit)
	defer cancel()
	var mu sync.Mutex
	var writers sync.WaitGroup
	earlier := len(h.acknowledged)
	for _, m := range h.rack {
		if m.Node == nil {
			continue
		}
		h.written++
		hash := meta.Hash(fmt.Append(nil, h.written))
		c := dialNode(h.T, m.Node)
		writers.Go(func() {
			if _, err := c.Do(ctx, &meta.CreateToken{Hash: hash, Role: meta.Read}); err != nil {
				return
			}
			seen, err := c.State(ctx, api.StateQuery{Fresh: true, Tokens: true})
			mu.Lock()
			defer mu.Unlock()
			if h.acknowledged, acknowledged = append(h.acknowledged, hash), true; err == nil {
				h.checkComplete(m, seen.State, earlier)
				cancel()
			}
		})
	}
	writers.Wait()
	h.checkConsistent()
	return acknowledged
}

// checkComplete checks that s has not lost any of the first n acknowledged commands.
func (h *faultRun) checkComplete(m *machine, s *meta.State, n int) {
	for i, hash := range h.acknowledged[:n] {
		if _, ok := s.Tokens[hash]; !ok {
			h.Errorf("%s has lost acknowledged command %d in version %d", m.cfg.Name, i, s.Version)
		}
	}
}

// checkConsistent checks that the conductors agree with each other, and with what earlier calls saw. Two states with
// the same version number must be identical. Two conductors at the same log index must have the same version.
func (h *faultRun) checkConsistent() {
	for _, m := range h.rack {
		if m.Node == nil || m.conductor() == nil {
			continue
		}
		c := m.conductor()
		s, p := c.State(), c.Progress()
		state := meta.Hash(must[[]byte](h.T)(s.Encode()))
		if was, ok := h.states[s.Version]; ok && was != state {
			h.Errorf("%s has another state with version %d", m.cfg.Name, s.Version)
		}
		if was, ok := h.versions[p.StateIndex]; ok && was != p.Version && p.StateIndex > 0 {
			h.Errorf("at index %d %s has version %d, and another had %d", p.StateIndex, m.cfg.Name, p.Version, was)
		}
		h.states[s.Version], h.versions[p.StateIndex] = state, p.Version
	}
}
