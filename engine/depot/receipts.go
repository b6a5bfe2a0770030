package depot

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// This file keeps a retried append from storing its record twice. Each record is written in the same batch as a
// receipt, which maps the append's ID to the record's offset. A retry is recognized by that receipt.
//
// Receipts that are written together for one client share a storage row. The row is deleted once the client can no
// longer retry any of those appends (see AppendID.Floor), or has been idle for receiptLife.

// AppendID identifies an append across retries. The zero value means that the append has no ID.
type AppendID struct {
	// Client is a random number that identifies the client. Seq is the sequence number that the client gave the append.
	Client, Seq uint64
	// Floor is the lowest Seq that the client may still retry.
	Floor uint64
}

// A depot keeps a receipt for each append, so that it can recognize a retry. ReceiptLife is how long it keeps an idle
// client's receipts. That includes the time for which an append waits for a backlog before its worker crashes.
const ReceiptLife = time.Hour

// receiptLife is ReceiptLife in milliseconds.
const receiptLife = int64(ReceiptLife / time.Millisecond)

// ErrExpired is returned by Receipt for an append that arrives after its client has stopped retrying.
var ErrExpired = errors.New("the append arrived after its client had stopped retrying it")

type receipts struct {
	clients map[uint64]*clientReceipts
	changed []*clientReceipts // clients with receipts that SaveReceipts has not written yet
	sweepAt int64
}

type clientReceipts struct {
	id, floor uint64
	offsets   map[uint64]int64 // maps an append's Seq to the offset of its record
	// rows lists the Seq numbers of the saved receipts, grouped by storage row. The oldest row comes first.
	rows [][]uint64
	// unsaved lists the Seq numbers of the receipts that SaveReceipts has not written yet.
	unsaved []uint64
	// idleSince is the time of the client's last activity. For a client that was loaded from storage, it is 0 until
	// sweepReceipts first runs.
	idleSince int64
}

func (r *receipts) client(id uint64) *clientReceipts {
	c := r.clients[id]
	if c == nil {
		if r.clients == nil {
			r.clients = map[uint64]*clientReceipts{}
		}
		c = &clientReceipts{id: id, offsets: map[uint64]int64{}}
		r.clients[id] = c
	}
	return c
}

func (p *Partition) receiptKey(client, seq uint64) []byte {
	key := append(make([]byte, 0, len(p.info)+16), p.info...)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(key, client), seq)
}

// loadReceipts reads the receipts from storage. A receipt remembers the offset at which an append was stored.
//
// Each row belongs to one client, and is a list of varints: the client's AppendID.Floor, then a (Seq, offset) pair for
// each receipt.
func (p *Partition) loadReceipts() error {
	it, err := p.db.Iter(p.receiptKey(0, 0), storage.After(p.info))
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		var ns []uint64
		b := it.Value()
		for n, size := binary.Uvarint(b); size > 0; n, size = binary.Uvarint(b) {
			ns, b = append(ns, n), b[size:]
		}
		if len(b) > 0 || len(ns) < 3 || len(ns)%2 == 0 || len(it.Key()) != len(p.info)+16 {
			return errors.Join(fmt.Errorf("open %s: cannot decode the stored IDs of recent appends", p.name), it.Close())
		}
		c := p.receipts.client(binary.BigEndian.Uint64(it.Key()[len(p.info):]))
		c.floor = max(c.floor, ns[0])
		var row []uint64
		for pair := range slices.Chunk(ns[1:], 2) {
			row, c.offsets[pair[0]] = append(row, pair[0]), int64(pair[1])
		}
		c.rows = append(c.rows, row)
	}
	return it.Close()
}

// Receipt reports whether the append with the given ID has already been stored, and at which offset. It returns
// ErrExpired if the append is too old to tell.
func (p *Partition) Receipt(id AppendID) (offset int64, stored bool, err error) {
	c := p.receipts.clients[id.Client]
	if c == nil {
		return 0, false, nil
	}
	if offset, stored = c.offsets[id.Seq]; !stored && id.Seq < c.floor {
		err = ErrExpired
	}
	return offset, stored, err
}

// AddReceipt remembers the offset at which an append was stored, so that a retry does not store it again. The receipt
// is only in memory: call SaveReceipts before the task thread's current turn ends.
func (p *Partition) AddReceipt(id AppendID, offset int64) {
	c := p.receipts.client(id.Client)
	if len(c.unsaved) == 0 {
		p.receipts.changed = append(p.receipts.changed, c)
	}
	c.floor, c.offsets[id.Seq], c.unsaved = max(c.floor, id.Floor), offset, append(c.unsaved, id.Seq)
}

// SaveReceipts writes the new receipts to b, and deletes obsolete ones. A receipt remembers the offset at which an
// append was stored, so that a retry does not store it again. nowMillis must come from a monotonic clock.
func (p *Partition) SaveReceipts(b *storage.Batch, nowMillis int64) {
	r := &p.receipts
	if len(r.changed) == 0 {
		return
	}
	for _, c := range r.changed {
		for len(c.rows) > 0 && slices.Max(c.rows[0]) < c.floor {
			p.deleteOldestRow(b, c)
		}
		p.buf = binary.AppendUvarint(p.buf[:0], c.floor)
		for _, seq := range c.unsaved {
			p.buf = binary.AppendUvarint(binary.AppendUvarint(p.buf, seq), uint64(c.offsets[seq]))
		}
		b.Set(p.receiptKey(c.id, c.unsaved[0]), p.buf)
		c.rows, c.unsaved, c.idleSince = append(c.rows, c.unsaved), nil, nowMillis
	}
	r.changed = r.changed[:0]
	if nowMillis >= r.sweepAt {
		p.sweepReceipts(b, nowMillis)
	}
}

// deleteOldestRow deletes the client's oldest row of receipts from storage and from memory.
func (p *Partition) deleteOldestRow(b *storage.Batch, c *clientReceipts) {
	b.Delete(p.receiptKey(c.id, c.rows[0][0]))
	for _, seq := range c.rows[0] {
		delete(c.offsets, seq)
	}
	c.rows[0], c.rows = nil, c.rows[1:]
}

// sweepReceipts forgets the clients that have been idle for receiptLife.
func (p *Partition) sweepReceipts(b *storage.Batch, now int64) {
	r := &p.receipts
	r.sweepAt = now + receiptLife/10
	for _, id := range slices.Sorted(maps.Keys(r.clients)) {
		switch c := r.clients[id]; {
		case c.idleSince == 0:
			c.idleSince = now
		case now-c.idleSince > receiptLife:
			for len(c.rows) > 0 {
				p.deleteOldestRow(b, c)
			}
			delete(r.clients, id)
		}
	}
}
