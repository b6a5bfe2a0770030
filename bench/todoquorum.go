package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

var standbyNames = []string{"standby1", "standby2"}

var errNotSynchronous = errors.New("a commit succeeded without any standby, so the replication is not synchronous")

// postgresQuorum is a PostgreSQL primary with two streaming standbys. A transaction commits once the primary and one
// standby have flushed it to disk.
type postgresQuorum struct {
	*postgres
	standbys []*postgres
}

func newPostgresQuorum(primary *postgres) *postgresQuorum {
	primary.settings = []string{"synchronous_standby_names=ANY 1 (" + strings.Join(standbyNames, ", ") + ")"}
	return &postgresQuorum{postgres: primary}
}

func (q *postgresQuorum) start(ctx context.Context, dir string) error {
	if err := q.postgres.start(ctx, dir); err != nil {
		return err
	}
	for _, name := range standbyNames {
		data := filepath.Join(dir, name)
		err := q.run(ctx, dir, "pg_basebackup", "-D", data, "-h", "127.0.0.1", "-p", strconv.Itoa(q.port), "-U", "postgres",
			"--write-recovery-conf", "--create-slot", "--slot", name, "--checkpoint=fast", "--no-sync")
		if err != nil {
			return err
		}
		// Set cluster_name, because the primary uses that setting to identify the standby.
		standby := &postgres{bin: q.bin, settings: []string{"cluster_name=" + name, "hot_standby=off"}}
		if err := standby.serve(dir, data); err != nil {
			return err
		}
		q.standbys = append(q.standbys, standby)
	}
	return poll(ctx, "the standbys to stream", func() (bool, error) { return true, q.checkStreaming(ctx) })
}

func (q *postgresQuorum) stop() (err error) {
	for _, s := range q.standbys {
		err = errors.Join(err, s.stop())
	}
	return errors.Join(err, q.postgres.stop())
}

// checkStreaming returns an error unless both standbys are in the state "streaming" and belong to the quorum.
func (q *postgresQuorum) checkStreaming(ctx context.Context) error {
	names, err := q.query(ctx, "select application_name from pg_stat_replication "+
		"where state = 'streaming' and sync_state = 'quorum' order by 1")
	if err == nil && !slices.Equal(names, standbyNames) {
		err = fmt.Errorf("the streaming standbys in the quorum are %v, but must be %v", names, standbyNames)
	}
	return err
}

// verify checks that replication is synchronous. Commits must succeed with one standby running, and block with none
// running. Call verify last, because it stops both standbys.
func (q *postgresQuorum) verify(ctx context.Context) error {
	if err := q.checkStreaming(ctx); err != nil {
		return err
	}
	if err := q.standbys[0].stop(); err != nil {
		return err
	}
	if err := q.commit(ctx); err != nil {
		return fmt.Errorf("commit with one standby: %w", err)
	}
	if err := q.standbys[1].stop(); err != nil {
		return err
	}
	return q.checkCommitBlocks(ctx)
}

func (q *postgresQuorum) commit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pollLimit)
	defer cancel()
	_, err := q.query(ctx, "update lists set version = version + 1 where id = 0")
	return err
}

// checkCommitBlocks checks that a commit blocks while no standby can confirm it. The caller must first stop all
// standbys.
func (q *postgresQuorum) checkCommitBlocks(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	go func() { cancel(cmp.Or(q.commit(ctx), errNotSynchronous)) }()
	err := poll(ctx, "a commit to block", func() (bool, error) {
		waiting, err := q.query(ctx, "select pid from pg_stat_activity where wait_event = 'SyncRep'")
		return len(waiting) > 0, err
	})
	return cmp.Or(context.Cause(ctx), err)
}
