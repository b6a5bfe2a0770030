package node

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/sleep"
)

const (
	// probeInterval is the interval at which the node probes its disk and its peers.
	probeInterval = time.Second
	// probeJitter randomizes the probe interval, so that probes do not fall into step with a disk that pauses
	// periodically.
	probeJitter = 200 * time.Millisecond
	// A disk probe is timed by counting ticks of this length, not by reading the clock. If the whole process pauses,
	// the pause counts as only one tick, and is not mistaken for a slow disk.
	probeTick = 250 * time.Millisecond
	// slowTicks and stalledTicks are the probe durations at which a disk counts as slow and as stalled.
	//
	// Keep them more than 2*probeInterval apart. Then, if a shared disk hangs, every node reports "slow" before any
	// node reports "stalled".
	slowTicks, stalledTicks = 6, 16
	// A series of short delays also marks a disk as slow. A probe that takes at least probeTick adds 2 to
	// diskMonitor.score, and a faster probe subtracts 1. Once the score reaches slowScore, the disk counts as slow
	// until the score is back at 0.
	slowScore = 6
)

// diskMonitor decides whether a disk is slow or stalled, from the time that small test writes (probes) take.
type diskMonitor struct {
	score int
	slow  bool
}

// condition classifies the disk, for example as slow or stalled. ticks is how long the current probe has been running.
func (j *diskMonitor) condition(ticks int) meta.Disk {
	switch {
	case ticks >= stalledTicks:
		return meta.DiskStalled
	case ticks >= slowTicks || j.slow:
		return meta.DiskSlow
	}
	return ""
}

// recordProbe updates the disk's slowness score after a probe, and returns the disk's condition. ticks is the probe's
// duration.
func (j *diskMonitor) recordProbe(ticks int) meta.Disk {
	switch {
	case ticks >= slowTicks:
		j.score = slowScore
	case ticks > 0:
		j.score = min(j.score+2, slowScore)
	default:
		j.score = max(j.score-1, 0)
	}
	j.slow = j.score == slowScore || j.slow && j.score > 0
	return j.condition(0)
}

// watchDisk probes the disk of the data directory, and calls onChange whenever the disk's condition changes.
func (n *Node) watchDisk(ctx context.Context, onChange func(meta.Disk)) {
	var monitor diskMonitor
	var last meta.Disk
	set := func(d meta.Disk) {
		if d != last {
			last = d
			onChange(d)
		}
	}
	for sleep.For(ctx, probeInterval-probeJitter+rand.N(2*probeJitter)) {
		done := make(chan struct{})
		go func() {
			defer close(done)
			n.probeDisk()
		}()
		for ticks := 0; done != nil; {
			select {
			case <-done:
				done = nil
				set(monitor.recordProbe(ticks))
			case <-time.After(probeTick):
				ticks++
				set(monitor.condition(ticks))
			}
		}
	}
}

// probeDisk overwrites one byte of a file and syncs the file, so that the caller can time the disk. Errors are ignored,
// because the data stores already report a failing disk.
func (n *Node) probeDisk() {
	if n.cfg.beforeProbe != nil {
		n.cfg.beforeProbe()
	}
	f, err := os.OpenFile(filepath.Join(n.data.dir, "disk-probe"), os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return
	}
	defer f.Close()
	if _, err := f.WriteString("\n"); err == nil {
		_ = syncData(f)
	}
}
