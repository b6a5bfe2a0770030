package worker

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file passes the outbox of a worker that leaves to the next worker on its data.
//
// The leaving worker waits for the answers of the workers that it is connected to, and then saves the remaining
// appends. The next worker deletes each when it is confirmed. A saved append keeps its ID, so the depot's receipt
// prevents a duplicate. Receipts expire, so the append also records when it was first sent without an answer. If that
// is too long ago, the next worker only asks whether the depot has the receipt, and otherwise counts it as dropped.

// outboxPrefix starts the key of each stored append. The append's position and its ID's Client follow, 8 bytes each.
// Client keeps the keys of several workers apart when a scaling merges them.
var outboxPrefix = storage.GroupKey("outbox ")

const outboxKeySuffix = 16

func (a *outgoing) key() []byte {
	key := binary.BigEndian.AppendUint64(slices.Clone(outboxPrefix), a.position)
	return binary.BigEndian.AppendUint64(key, a.id.Client)
}

// row returns the append's key, followed by its stored value: value.Version and the encoded fields.
func (a *outgoing) row(sentMillis int64) []byte {
	b := append(a.key(), value.Version)
	for _, field := range []any{
		a.to.module, a.to.depot, int64(a.to.partition), int64(a.id.Seq), int64(a.id.Floor), sentMillis, a.by,
		a.partitionKey, a.record,
	} {
		b = value.AppendBody(b, field)
	}
	return b
}

var errOutboxRow = errors.New("a stored append has an unknown format")

func decodeOutgoing(key, val []byte) (a *outgoing, err error) {
	if len(key) != len(outboxPrefix)+outboxKeySuffix || len(val) == 0 || val[0] != value.Version {
		return nil, errOutboxRow
	}
	key, val = key[len(outboxPrefix):], bytes.Clone(val[1:])
	a = &outgoing{position: binary.BigEndian.Uint64(key), stored: true}
	a.to = partitionID{readField[string](&val, &err), readField[string](&val, &err), int(readField[int64](&val, &err))}
	a.id.Client = binary.BigEndian.Uint64(key[8:])
	a.id.Seq, a.id.Floor = uint64(readField[int64](&val, &err)), uint64(readField[int64](&val, &err))
	a.sentBefore, a.by = readField[int64](&val, &err), readField[string](&val, &err)
	a.partitionKey, a.record = readField[any](&val, &err), readField[any](&val, &err)
	return a, err
}

// readField decodes the next value of *b, unless *err is set.
func readField[T any](b *[]byte, err *error) (field T) {
	if *err != nil {
		return field
	}
	var v any
	v, *b, *err = value.ReadBody(*b)
	field, ok := v.(T)
	if !ok && v != nil {
		*err = errOutboxRow
	}
	return field
}

// writeRows stores results of outgoing.row. A row that has only a key is deleted.
func writeRows(db *storage.DB, rows [][]byte) error {
	const batchBytes = 1 << 20
	b, size := db.NewBatch(), 0
	defer b.Close()
	for i, row := range rows {
		if n := len(outboxPrefix) + outboxKeySuffix; len(row) > n {
			b.Set(row[:n], row[n:])
		} else {
			b.Delete(row)
		}
		size += len(row)
		if size >= batchBytes || i == len(rows)-1 {
			if err := db.Apply(b); err != nil {
				return err
			}
			size = 0
		}
	}
	return nil
}

// save stops the outbox, and stores its unconfirmed appends. The worker's threads must have stopped.
func (o *outbox) save() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.stopped = true
	appends := o.unconfirmed()
	var rows [][]byte
	counts := map[string]int{}
	for _, a := range appends {
		rows = append(rows, a.row(cmp.Or(a.sentBefore, a.sent)))
		counts[a.to.module]++
	}
	if err := writeRows(o.w.engine.Store(), append(rows, o.obsolete...)); err != nil {
		return fmt.Errorf("cannot store the unconfirmed NoAck appends of module %s: %w", o.w.module, err)
	}
	for _, a := range appends {
		a.stored = true
	}
	for _, module := range slices.Sorted(maps.Keys(counts)) {
		o.w.warn(fmt.Sprintf("saved %s that module %s has not confirmed; the next worker on this data sends them",
			plural.Count(counts[module], "NoAck append"), module))
	}
	return nil
}

// rowsFor returns the saved appends that a scaling moves together with the given tasks.
func (o *outbox) rowsFor(tasks []int) (rows [][]byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	p, cfg := o.w.part.Program, &o.w.cfg
	for _, a := range o.unconfirmed() {
		sender := a.to.partition % p.Tasks // the task on which a mirror's partitioner puts the event
		if p.Layout(cfg.Workers).WorkerOfTask(sender) != cfg.Worker {
			sender = cfg.Worker // a migration has forwarded the append, so any task of this worker will do
		}
		if slices.Contains(tasks, sender) {
			rows = append(rows, a.row(cmp.Or(a.sentBefore, a.sent)))
		}
	}
	return rows
}

// resume queues the appends that an earlier worker has saved. Call it before m is launched, so that they precede all
// newer appends.
func (o *outbox) resume(m *engine.Module) error {
	it, err := o.w.engine.Store().Iter(outboxPrefix, storage.After(outboxPrefix))
	if err != nil {
		return err
	}
	var appends []*outgoing
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		var a *outgoing
		a, err = decodeOutgoing(it.Key(), it.Value())
		appends = append(appends, a)
	}
	if err = errors.Join(err, it.Close()); err != nil {
		return fmt.Errorf("cannot read the saved NoAck appends of module %s: %w", m.Name, err)
	}
	o.mu.Lock()
	for _, a := range appends {
		o.lastPosition = a.position
		o.track(a)
	}
	o.mu.Unlock()
	for _, a := range appends {
		mirrored := slices.ContainsFunc(m.Mirrors, func(to engine.Mirror) bool { return to.Module == a.to.module })
		o.w.others.Queue(a.to.module, mirrored).Send(&task.Append{Reply: a})
	}
	return nil
}

// Address implements engine.AsyncReply for a saved append.
func (a *outgoing) Address(p *task.Program) (task.Message, error) {
	d := slices.IndexFunc(p.Depots, func(d task.Depot) bool { return d.Name == a.to.depot && d.Mirror == nil })
	if d < 0 || a.to.partition >= p.Partitions(p.Depots[d].Global) {
		return nil, fmt.Errorf("partition %d of %s no longer exists", a.to.partition, a.to.depot)
	}
	a.asking = a.receiptMayBeGone()
	if a.asking {
		return &task.FindAppend{Task: a.to.partition, Depot: d, ID: a.id, Reply: a}, nil
	}
	return &task.Append{
		Task: a.to.partition, Depot: d, Value: a.record, Key: a.partitionKey, Level: task.NoAck, By: a.by, ID: a.id,
		Reply: a,
	}, nil
}

// receiptMayBeGone reports whether an earlier worker sent the append so long ago that resending could store it twice.
func (a *outgoing) receiptMayBeGone() bool {
	return a.sentBefore != 0 && time.Since(time.UnixMilli(a.sentBefore)) > depot.ReceiptLife/2
}

var errSentLongAgo = fmt.Errorf("an earlier worker sent them over %v ago and got no answer, so they may or may not "+
	"have been stored", depot.ReceiptLife/2)

// markResent records that the saved appends of a lane are about to be sent, in case this worker crashes. The caller
// holds o.mu.
func (o *outbox) markResent(l *lane) error {
	if l.markedResent {
		return nil
	}
	l.markedResent = true
	var rows [][]byte
	for _, a := range l.appends {
		if a.stored && !a.done && a.sentBefore == 0 {
			rows = append(rows, a.row(time.Now().UnixMilli()))
		}
	}
	return writeRows(o.w.engine.Store(), rows)
}

// deleteDelay is how long the keys of finished appends are collected for one write.
const deleteDelay = 100 * time.Millisecond

// deleteSoon deletes a saved append from the store. The caller holds o.mu.
func (o *outbox) deleteSoon(a *outgoing) {
	o.obsolete = append(o.obsolete, a.key())
	if len(o.obsolete) > 1 {
		return
	}
	time.AfterFunc(deleteDelay, func() {
		o.mu.Lock()
		defer o.mu.Unlock()
		if !o.stopped {
			_ = writeRows(o.w.engine.Store(), o.obsolete) // after an error, the next worker finds their receipts
			o.obsolete = nil
		}
	})
}
