package torture

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/replica"
)

// checkChanged checks the history of each key that was read or written since the last call.
func (l *load) checkChanged() (found []*Violation) {
	for _, key := range slices.Sorted(maps.Keys(l.history.takeChanged())) {
		if v := l.check(key, l.history.opsOn(key)); v != nil {
			v.Workload, v.Key = l.name, key
			found = append(found, v)
		}
	}
	return found
}

// rereadRecent reads every recently written key, so that a lost write is detected right after the fault that caused the
// loss.
func (r *run) rereadRecent(ctx context.Context) {
	var readers sync.WaitGroup
	for _, l := range r.loads {
		for key := range l.history.takeWritten() {
			readers.Go(func() { session{l, "reread", r.clients[0].Router}.read(ctx, key) })
		}
	}
	readers.Wait()
}

// countRecords reads a whole depot, and returns the number of occurrences of each record, keyed by recordName.
func (s session) countRecords(ctx context.Context, depot string) (map[string]int, error) {
	page, records := int64(1000), map[string]int{}
	if depot == bulkDepot {
		// Read only two records at a time. The "bulk" records can be so large that a bigger page would exceed the size
		// limit for results.
		page = 2
	}
	for partition := range layout.Tasks {
		offsets, err := s.router.PartitionInfo(ctx, s.module, depot, partition)
		if err != nil {
			return nil, err
		}
		for from := offsets.Start; from < offsets.End; from += page {
			values, err := s.router.Read(ctx, s.module, depot, partition, from, min(from+page, offsets.End))
			if err != nil {
				return nil, err
			}
			for _, v := range values {
				records[recordName(v)]++
			}
		}
	}
	return records, nil
}

// verifyDepots compares the records in the depots with the history of operations, and returns the mismatches. All other
// clients must have stopped. If a depot cannot be read, the error may itself be a Violation.
func (s session) verifyDepots(ctx context.Context) (found []*Violation, err error) {
	for _, depot := range s.depots {
		var records map[string]int
		if err := await(ctx, "the records of depot "+depot, func(ctx context.Context) (err error) {
			records, err = s.countRecords(ctx, depot)
			return err
		}); err != nil {
			return found, err
		}
		found = append(found, checkDepot(depot, s.history.ops, records)...)
	}
	return found, nil
}

// verify checks the depots (see verifyDepots), and then the final value of each key.
func (s session) verify(ctx context.Context) (found []*Violation, err error) {
	// Stop if the depots have violations, because checking the final values would only repeat them.
	if found, err := s.verifyDepots(ctx); len(found) > 0 || err != nil {
		return found, err
	}
	// The topologies may still be processing records, so retry each check. Report a violation only if the value stays
	// wrong.
	for _, key := range slices.Sorted(maps.Keys(s.history.byKey)) {
		if err := await(ctx, "the final value of key "+key, func(ctx context.Context) error {
			last := s.read(ctx, key)
			if last.Outcome != acknowledged {
				return errors.New(last.Error)
			}
			if v := s.final(key, s.history.opsOn(key), last); v != nil {
				v.Key = key
				return v
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	switch s.name {
	case "todo":
		err = await(ctx, "$$telemetry", func(ctx context.Context) error { return checkTelemetry(ctx, s) })
	case "bulk":
		err = await(ctx, "$$rows", func(ctx context.Context) error { return checkRows(ctx, s) })
	}
	return nil, err
}

// crashLine matches the first line that the Go runtime prints when a process crashes.
var crashLine = regexp.MustCompile(`(?m)(^|\s)(panic|fatal error): .*`)

// checkLogs searches the logs for crashed processes and diverged replicas. The cluster replaces such processes and
// replicas, so these failures can go unnoticed by clients.
func (r *run) checkLogs() (found []*Violation, err error) {
	for _, node := range nodes {
		files, err := r.cluster.LogFiles(node)
		if err != nil {
			return found, err
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				return found, fmt.Errorf("check the logs: %w", err)
			}
			// The engine recovers the panic of fail-update, and quotes it in an error. The runtime's own line has no comma.
			text = bytes.ReplaceAll(text, []byte("panic: "+startFailure+","), nil)
			if line := crashLine.Find(text); line != nil {
				found = append(found, violation("crash", "%s contains %q", file, line))
			}
			if bytes.Contains(text, []byte(replica.ErrDiverged.Error())) {
				found = append(found, violation("diverged", "%s contains %q", file, replica.ErrDiverged))
			}
		}
	}
	return found, nil
}
