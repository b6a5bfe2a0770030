package depot

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A partition that is rebuilt from an outdated replica, or restored from a backup, assigns the offsets of its lost
// records again. It then begins a new epoch. A reader in another module stores the epoch with its position, and so can
// find out which of the offsets that it has read now belong to other records.

// Epochs are identified by arbitrary numbers above these two.
const (
	// UnknownEpoch is the epoch of a reader that has not stored one.
	UnknownEpoch = 1
	// FirstEpoch is the epoch of a partition that was never rebuilt or restored.
	FirstEpoch = 2
)

// epochStart records the offset of an epoch's first record.
type epochStart struct {
	Epoch  uint64
	Offset int64
}

// epochsKey sorts before the keys of the receipts, which have the same prefix.
func (p *Partition) epochsKey() []byte { return append(slices.Clip(p.info), 0) }

func (p *Partition) loadEpochs() error {
	b, found, err := p.db.Get(nil, p.epochsKey())
	if !found || err != nil {
		return err
	}
	p.epochs = make([]epochStart, len(b)/binary.Size(epochStart{}))
	if n, err := binary.Decode(b, binary.BigEndian, p.epochs); err != nil || n != len(b) {
		return fmt.Errorf("open %s: cannot decode the stored epochs", p.name)
	}
	return nil
}

func (p *Partition) epochIndex(epoch uint64) int {
	return slices.IndexFunc(p.epochs, func(e epochStart) bool { return e.Epoch == epoch })
}

// BeginEpoch records in b that an epoch begins with the next record. It does nothing if that epoch has begun before.
func (p *Partition) BeginEpoch(b *storage.Batch, epoch uint64) {
	if epoch > FirstEpoch && p.epochIndex(epoch) < 0 {
		p.epochs = append(p.epochs, epochStart{epoch, p.end})
		row, _ := binary.Append(nil, binary.BigEndian, p.epochs) // cannot fail
		b.Set(p.epochsKey(), row)
	}
}

// Epoch returns the current epoch.
func (p *Partition) Epoch() uint64 {
	if len(p.epochs) == 0 {
		return FirstEpoch
	}
	return p.epochs[len(p.epochs)-1].Epoch
}

// ReusedFrom returns the lowest offset that may have been assigned again since the given epoch, or math.MaxInt64 if
// there is none. position is the reader's next offset, which is the only evidence if its epoch is unknown.
func (p *Partition) ReusedFrom(epoch uint64, position int64) int64 {
	switch at := p.epochIndex(epoch); {
	case len(p.epochs) == 0, epoch == p.Epoch(), epoch == UnknownEpoch && position <= p.visible:
		return math.MaxInt64
	case at >= 0, epoch == FirstEpoch:
		return p.epochs[at+1].Offset
	}
	// The reader's epoch was itself lost, for example because the same backup was restored twice.
	return p.epochs[len(p.epochs)-1].Offset
}
