package task

import (
	"bytes"
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// MirrorOffset decodes a storage row that records how far a topology has read a mirrored depot. It returns the mirror,
// the partition, and the offset after the last record read. For any other kind of row, the mirror is nil.
func (p *Program) MirrorOffset(key, val []byte) (m *Mirror, partition int, offset int64) {
	_, task, space, _ := storage.TaskOf(key)
	if space != storage.SpaceProgress || len(val) < 8 {
		return nil, 0, 0
	}
	find := func(topology int, sources []Source) {
		for _, s := range sources {
			rest, ok := bytes.CutPrefix(key, ProgressKey(p.ID, task, topology, s.Object))
			if mirror := p.Depots[s.Depot].Mirror; ok && len(rest) == 2 && mirror != nil {
				// val is a topology's saved progress. Its last 8 bytes hold the highest offset, both for streams (see
				// appendProgress) and for microbatches (see sourceCursor.save).
				m, partition = mirror, int(binary.BigEndian.Uint16(rest))
				offset = int64(binary.BigEndian.Uint64(val[len(val)-8:]))
			}
		}
	}
	for _, s := range p.Streams {
		find(s.Object, s.Sources)
	}
	for _, m := range p.Microbatches {
		find(m.Object, m.Sources)
	}
	return m, partition, offset
}
