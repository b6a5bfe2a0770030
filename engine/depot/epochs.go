package depot

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// A partition that goes back in time assigns the offsets of its lost records again. That happens after a rebuild from
// an outdated replica, a restore from a backup, and a return to a copy or snapshot of the directory. A store cannot
// detect all of these, so a partition begins a new epoch whenever a worker opens it. A reader in another module stores
// the epoch with its position, and so can find out which of the offsets that it has read now belong to other records.

// Epochs are identified by numbers above these two.
const (
	// UnknownEpoch is the epoch of a reader that has not stored one.
	UnknownEpoch = 1
	// FirstEpoch is the epoch of the records before the first call of BeginEpoch.
	FirstEpoch = 2
)

// The number of an epoch consists of epochTag, the time at which the epoch began, and random bits. The tag
// distinguishes it from the numbers of v0.5.0, which are hashes.
const (
	epochTag                       = 0x7e0c
	epochTimeBits, epochRandomBits = 42, 6
)

// maxEpochs limits the epochs that a partition remembers. A reader that is down for more starts than these may miss a
// loss that preceded them.
const maxEpochs = 256

// NewEpoch returns the number of an epoch that begins at the given time, in milliseconds since 1970.
func NewEpoch(millis int64, random uint64) uint64 {
	return (epochTag<<epochTimeBits|uint64(millis)%(1<<epochTimeBits))<<epochRandomBits | random%(1<<epochRandomBits)
}

// epochTime returns the time at which an epoch began, or 0 if its number does not contain a time.
func epochTime(epoch uint64) uint64 {
	if epoch>>(epochTimeBits+epochRandomBits) != epochTag {
		return 0
	}
	return epoch >> epochRandomBits % (1 << epochTimeBits)
}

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
	if epoch <= FirstEpoch || p.epochIndex(epoch) >= 0 {
		return
	}
	// Forget an epoch without records if ReusedFrom can derive its end from the times. Otherwise, a worker that keeps
	// crashing would displace the epochs that matter.
	if n := len(p.epochs); n > 1 && p.epochs[n-1].Offset == p.end {
		if began := epochTime(p.Epoch()); epochTime(p.epochs[n-2].Epoch) < began && began <= epochTime(epoch) {
			p.epochs = p.epochs[:n-1]
		}
	}
	p.epochs = append(p.epochs[max(0, len(p.epochs)+1-maxEpochs):], epochStart{epoch, p.end})
	row, _ := binary.Append(nil, binary.BigEndian, p.epochs) // cannot fail
	b.Set(p.epochsKey(), row)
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
	case epoch == UnknownEpoch:
		return p.epochs[len(p.epochs)-1].Offset
	}
	// The reader's epoch was lost or forgotten. The reader has seen none of the epochs that began later.
	first := len(p.epochs) - 1
	for first > 0 && epochTime(p.epochs[first-1].Epoch) >= max(epochTime(epoch), 1) {
		first--
	}
	return p.epochs[first].Offset
}
