package torture

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

const (
	// logBlock is the block size of Pebble's write-ahead log. The test prefers to damage the last block, where
	// corruption is easily mistaken for an interrupted write.
	logBlock = 32 << 10
	// electionWindow is how long the damageLog fault waits to confirm that no leader is elected. An election would be a
	// bug, because both running replicas are missing acknowledged records.
	electionWindow = 8 * time.Second
)

// replicaDir returns the directory in which a node stores its replica of a worker.
func (r *run) replicaDir(node, module string, worker int) string {
	i := r.instance(module)
	at := slices.IndexFunc(i.Replicas[worker], func(replica meta.Replica) bool { return replica.Node == node })
	return filepath.Join(r.cluster.DataDir(node), "modules", fmt.Sprint(i.Store),
		fmt.Sprintf("%d.%d", worker, i.Replicas[worker][at].ID))
}

// filesIn returns the paths of the files in dir that have the given extension, oldest first.
func filesIn(dir, extension string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	// os.ReadDir sorts by name. That is also the order of creation, because the names are zero-padded numbers.
	for _, e := range entries {
		if filepath.Ext(e.Name()) == extension {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	if err == nil && len(paths) == 0 {
		err = fmt.Errorf("%s has no %s file", dir, extension)
	}
	return paths, err
}

// logFile is a snapshot of a write-ahead log file.
type logFile struct {
	path    string
	content []byte
}

func newestLog(dir string) (logFile, error) {
	paths, err := filesIn(dir, ".log")
	if err != nil {
		return logFile{}, err
	}
	content, err := os.ReadFile(paths[len(paths)-1])
	return logFile{paths[len(paths)-1], content}, err
}

// writtenSince compares l with an earlier copy of the log, and returns the byte range that was written in between. The
// file size would not show this, because Pebble pads logs with zeros and reuses old log files.
func (l logFile) writtenSince(before logFile) (from, to int) {
	same := func(at int) bool {
		if l.path == before.path && at < len(before.content) {
			return l.content[at] == before.content[at]
		}
		return l.content[at] == 0
	}
	for to = len(l.content); to > 0 && same(to-1); to-- {
	}
	for from < to && same(from) {
		from++
	}
	return from, to
}

// damage corrupts or removes some of the log's new bytes, and returns a description of the damage. It finds the new
// bytes by comparing l with an earlier copy, before.
func (l logFile) damage(fault string, before logFile, random *rand.Rand) (string, error) {
	from, to := l.writtenSince(before)
	// Delete the file if the fault asks for that, or if there are no new bytes to corrupt.
	if fault == deleteLog || from == to {
		return "delete " + l.path, os.Remove(l.path)
	}
	if random.IntN(4) > 0 {
		from = max(from, (to-1)/logBlock*logBlock)
	}
	// Put the damage in the first half of the range, so that there is synced data beyond it.
	at := from + random.IntN((to-from+1)/2)
	if fault == shortenLog {
		return fmt.Sprintf("shorten %s from %d to %d bytes", l.path, to, at), os.Truncate(l.path, int64(at))
	}
	return fmt.Sprintf("flip a bit in byte %d of %d of %s", at, to, l.path), flipBit(l.path, int64(at), random.IntN(8))
}

func flipBit(path string, at int64, bit int) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	var b [1]byte
	if _, err := f.ReadAt(b[:], at); err != nil {
		return err
	}
	b[0] ^= 1 << bit
	_, err = f.WriteAt(b[:], at)
	return err
}

// damageLog checks that acknowledged records survive damage to one replica's log:
//
// 1. Kill one replica ("outdated"), and append records to the other two.
// 2. Kill those two, and corrupt the new records on one of them ("damaged").
// 3. Restart "outdated" and "damaged". Both are missing records, so neither may become the leader.
func (r *run) damageLog(ctx context.Context, s step, leader string) error {
	l, outdated := r.loads[s.workload], pick(s.random, nodesExcept(leader))
	intact, damaged := leader, nodesExcept(leader, outdated)[0]
	if s.variant {
		intact, damaged = damaged, intact
	}
	dir := r.replicaDir(damaged, l.module, s.worker)
	r.logf("  kill %s", outdated)
	if err := r.cluster.Kill(ctx, outdated); err != nil {
		return err
	}
	var before logFile
	// Retry, because the replica may be switching to a new log file.
	if err := await(ctx, "a log to damage", func(context.Context) (err error) {
		before, err = newestLog(dir)
		return err
	}); err != nil {
		return err
	}
	for range 10 {
		if _, err := r.awaitFailover(ctx, []target{{l, s.worker}}); err != nil {
			return err
		}
	}
	r.logf("  kill %s and %s", intact, damaged)
	if err := r.killTogether(ctx, intact, damaged); err != nil {
		return err
	}
	log, err := newestLog(dir)
	if err != nil {
		return err
	}
	what, err := log.damage(s.fault, before, s.random)
	if err != nil {
		return err
	}
	r.logf("  %s, and start %s and %s", what, damaged, outdated)
	if err := r.startNodes(ctx, damaged, outdated); err != nil {
		return err
	}
	window, cancel := context.WithTimeout(ctx, electionWindow)
	defer cancel()
	if _, err := r.awaitFailover(window, []target{{l, s.worker}}); err == nil {
		// The damaged replica and the outdated replica have elected a leader. Read the recent writes again, to check
		// that no acknowledged record was lost.
		r.logf("  they have elected a leader")
		r.rereadRecent(ctx)
	}
	r.logf("  start %s", intact)
	return r.startNodes(ctx, intact)
}
