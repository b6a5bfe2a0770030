//go:build medium

package lifecycle

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// workers is a cluster of workers that have their own stores, and run in real time. A seed fixes the steps of its
// history, but not their timing.
type workers struct {
	*clustertest.Cluster
	r   *run
	dir string
	// These fields hold the last backup, the last copy of Shop's directories, and the moment at which a replica was
	// stopped. Their version is nil if there is none.
	backedUp, copied, lagging checkpoint
	// lagger is the index of the stopped replica.
	lagger   int
	exported struct {
		lines   []byte
		ids     []int
		version *version
	}
}

func startWorkers(r *run) error {
	dir, err := os.MkdirTemp("", "lifecycle")
	if err != nil {
		return err
	}
	// A worker that goes back in time must be its module's only one.
	count := 3
	if r.setup.replication > 1 {
		count = 1
	}
	c, err := clustertest.New(filepath.Join(dir, "data"), count, func(string) {})
	if err != nil {
		return err
	}
	c.Replication = r.setup.replication
	r.cluster = &workers{Cluster: c, r: r, dir: dir}
	if err = c.Launch(r.ctx, r.module, r.launch()); err == nil && r.setup.mirror {
		err = c.Launch(r.ctx, audit(), engine.Launch{Tasks: r.setup.tasks, Threads: 1})
	}
	return err
}

func (w *workers) Close() error { return errors.Join(w.Cluster.Close(), os.RemoveAll(w.dir)) }

func (w *workers) plan(m *engine.Module, del []string) (_ *engine.Readings, err error) {
	l := w.r.launch()
	l.Delete = del
	if l.After, err = w.Workers().ModuleMetadata(w.r.ctx, "Shop"); err != nil {
		return nil, err
	}
	return w.Check(m, l)
}

func (w *workers) update(m *engine.Module, del []string, _ bool) error {
	r := w.r
	rng := rand.New(rand.NewPCG(uint64(len(r.orders)), 3))
	loaded := r.draft.accepts(r.running)
	if err := r.interrupt(true); err != nil {
		return err
	}
	if w.Replication > 1 && loaded {
		return w.underLoad(rng, func() error { return w.Update(r.ctx, m, del) })
	}
	w.CrashesInUpdate = func(int) bool {
		if loaded {
			r.note(retriedAppends)
			r.append(r.running, rng, 5)
			time.Sleep(time.Duration(rng.IntN(2000)) * time.Microsecond) // the appends reach different stages
		}
		crash := rng.IntN(2) == 0
		if crash {
			r.note(crashes)
		}
		return crash
	}
	return w.Update(r.ctx, m, del)
}

// underLoad appends orders while f runs.
func (w *workers) underLoad(rng *rand.Rand, f func() error) error {
	done := make(chan error, 1)
	w.r.append(w.r.running, rng, 5)
	go func() { done <- f() }()
	for range 10 {
		select {
		case err := <-done:
			return err
		case <-time.After(2 * time.Millisecond):
			w.r.append(w.r.running, rng, 1)
		}
	}
	return <-done
}

func (w *workers) operate(name string, rng *rand.Rand) error {
	switch {
	case name == "export":
		return w.export()
	case name == "import":
		return w.importAgain()
	case w.Replication > 1:
		return w.operateReplicas(name, rng)
	}
	r := w.r
	switch name {
	case "crash":
		r.note(crashes, retriedAppends)
		victim := rng.IntN(len(w.Addresses("Shop")))
		return w.underLoad(rng, func() error {
			w.pass(rng.Int64N(10))
			return errors.Join(w.Kill("Shop", victim), w.Revive(r.ctx, "Shop", victim))
		})
	case "scale":
		r.note(scaling)
		r.setup.threads, w.copied = 1+rng.IntN(r.setup.tasks), checkpoint{}
		return w.underLoad(rng, func() error { return w.Scale(r.ctx, "Shop", r.setup.threads) })
	case "backup":
		return w.backUp(rng)
	case "restore":
		return w.restore()
	case "copy":
		return w.copyDirectories()
	case "copy-back":
		return w.copyBack()
	}
	return nil
}

func (w *workers) backups(module string) *backup.Dir {
	return backup.At(filepath.Join(w.dir, "backup"), module)
}

// backUp follows the manual, which requires the reader of a mirror to be backed up first and restored last.
func (w *workers) backUp(rng *rand.Rand) (err error) {
	if w.backedUp, err = w.r.checkpoint(); err != nil {
		return err
	}
	return w.underLoad(rng, func() (err error) {
		if w.r.setup.mirror {
			_, err = w.Backup(w.r.ctx, "Audit", w.backups("Audit"))
		}
		if err == nil {
			_, err = w.Backup(w.r.ctx, "Shop", w.backups("Shop"))
		}
		return err
	})
}

func (w *workers) restore() error {
	r := w.r
	if w.backedUp.version == nil {
		return nil
	}
	r.note(restores)
	err := r.awaitAppends(func(*version) bool { return true })
	if err == nil && r.setup.mirror {
		err = w.Destroy(r.ctx, "Audit")
	}
	r.restored(w.backedUp)
	w.copied = checkpoint{}
	err = errors.Join(err, w.Destroy(r.ctx, "Shop"), w.Restore(r.ctx, r.module, w.backups("Shop"), r.setup.threads))
	if err == nil && r.setup.mirror {
		err = w.Restore(r.ctx, audit(), w.backups("Audit"), 1)
	}
	return err
}

func (w *workers) copyDirectories() (err error) {
	if w.copied, err = w.r.checkpoint(); err != nil {
		return err
	}
	return w.WhileStopped(w.r.ctx, "Shop", func(dir string) error { return replace(filepath.Join(w.dir, "copy"), dir) })
}

func (w *workers) copyBack() error {
	if w.copied.version == nil {
		return nil
	}
	w.r.note(copiedBack)
	return w.goBack(w.copied, func() error {
		return w.WhileStopped(w.r.ctx, "Shop", func(dir string) error { return replace(dir, filepath.Join(w.dir, "copy")) })
	})
}

func replace(dir, with string) error {
	return errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(with)))
}

// goBack calls f, which starts the running version on the data of a checkpoint. If that data belongs to an earlier
// version, the module may refuse to read it, which ends the history.
func (w *workers) goBack(at checkpoint, f func() error) error {
	if err := w.r.awaitAppends(func(*version) bool { return true }); err != nil {
		return err
	}
	w.r.returnTo(at.mark, true)
	if err := f(); err != nil || at.version == w.r.running {
		return err
	}
	_, err := w.r.readDepot()
	for _, x := range w.r.running.Indexes {
		for key := range names {
			_, failure := w.r.query(x, key)
			err = errors.Join(err, failure)
		}
	}
	if err != nil && strings.Contains(err.Error(), "(missed migration)") {
		w.r.counts["refused outdated stores"]++
		return errStopped
	}
	return nil // the next check reports other errors
}

func (w *workers) operateReplicas(name string, rng *rand.Rand) (err error) {
	r, replicas := w.r, w.Replicas("Shop", 0)
	switch lags := w.lagging.version != nil; {
	case name == "crash" && !lags:
		r.note(crashes, retriedAppends)
		victim := pick(rng, replicas...)
		return w.underLoad(rng, func() error { return errors.Join(victim.Kill(), victim.Start(r.ctx)) })
	case name == "lag" && !lags:
		// A restarted leader has all acknowledged writes, and has made sure that the group has its full size.
		if w.lagging, err = r.checkpoint(); err != nil {
			return err
		}
		if err := w.eventually(func() error { return w.findLeader(replicas) }); err != nil {
			return err
		}
		r.lagging = true
		return replicas[w.lagger].StopNode()
	case name == "catch-up" && lags:
		w.lagging, r.lagging = checkpoint{}, false
		return replicas[w.lagger].Start(r.ctx)
	case name == "rebuild" && lags:
		r.note(rebuilds)
		at := w.lagging
		w.lagging, r.lagging = checkpoint{}, false
		return w.goBack(at, func() error { return replicas[w.lagger].Rebuild(r.ctx) })
	}
	return nil
}

// findLeader makes the leader the replica that will lag, because only the leader is known to have all acknowledged
// writes. It fails until the other replicas have joined, and can elect a successor.
func (w *workers) findLeader(replicas []*clustertest.Replica) error {
	for i, replica := range replicas {
		if replica == w.Leader("Shop", 0) && replica.Leads().Settled != 0 {
			w.lagger = i
			return nil
		}
	}
	return errors.New("the replicas have no leader with a complete group")
}

func (w *workers) export() error {
	var lines bytes.Buffer
	if _, err := (transfer.Export{Client: w, Module: "Shop", Name: "*in"}).Run(w.r.ctx, &lines); err != nil {
		return err
	}
	w.exported.lines, w.exported.version, w.exported.ids = lines.Bytes(), w.r.running, nil
	reader, err := transfer.NewReader(&lines, transfer.Auto, nil)
	if err != nil {
		return err
	}
	for record, ok := reader.Next(); ok; record, ok = reader.Next() {
		id, err := w.r.identify(record.Value)
		if err = errors.Join(record.Err, err); err != nil {
			return fmt.Errorf("in the export: %w", err)
		}
		w.exported.ids = append(w.exported.ids, id)
	}
	return nil
}

// importAgain imports the last export once. It may hold records of any earlier version, so it needs a migration if the
// structs have ever changed.
func (w *workers) importAgain() error {
	r, lines, ids := w.r, w.exported.lines, w.exported.ids
	for _, old := range r.clients {
		if ids == nil || !r.running.accepts(old) {
			return nil
		}
	}
	r.note(imports)
	w.exported.ids = nil
	program, err := w.Program("Shop")
	if err != nil {
		return err
	}
	reader, err := transfer.NewReader(bytes.NewReader(lines), transfer.Auto, nil)
	if err != nil {
		return err
	}
	for _, id := range ids {
		r.orders[id].sent++
		r.orders[id].stored++
	}
	_, err = transfer.Import(r.ctx, transfer.Depot{Client: w, Module: "Shop", Name: "*in"}, program, reader, nil)
	return err
}

func (w *workers) pass(millis int64) { time.Sleep(time.Duration(millis) * time.Millisecond) }

func (w *workers) calm() func() { return func() {} }

func (w *workers) eventually(f func() error) error {
	err := f()
	for end, wait := time.Now().Add(suite.Patience), int64(10); err != nil && time.Now().Before(end); {
		w.pass(wait)
		wait = min(wait+wait/2, 1000)
		err = f()
	}
	return err
}
