package link

import (
	"fmt"
	"slices"
)

// SendParts is like Send, but takes the message in parts. The parts are not copied if the message exceeds one frame, so
// they stay in use until the peer acknowledges them.
func (l *Link) SendParts(parts [][]byte) error {
	total := 0
	for _, p := range parts {
		total += len(p)
	}
	if total <= frameSize {
		return l.Send(slices.Concat(parts...))
	}
	if total > Longest {
		return fmt.Errorf("a message of %d bytes exceeds the link's limit of %d bytes", total, Longest)
	}
	defer l.work.Signal()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil {
		return l.err
	}
	at := 0
	for _, p := range parts {
		for part := range slices.Chunk(p, frameSize) {
			f := &frame{kind: kindPart, total: total, offset: at, size: len(part)}
			f.body = append(f.inline[:0], part)
			l.out.push(f)
			at += len(part)
		}
	}
	return nil
}
