package link

import (
	"fmt"
	"slices"
)

// SendParts is like Send, but the message is the concatenation of the parts. A message that is longer than one frame is
// not copied. The link then holds on to each part until the peer acknowledges it.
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
