package replica

import pb "go.etcd.io/raft/v3/raftpb"

// Tail holds the Raft terms of a log's last three entries, newest first. An element is 0 if the log has no such entry.
type Tail [3]uint64

// tailAfter returns the Tail that the log will have after the entries es are appended. newLast is the log's last index
// after that append. Terms are read from memory where possible, because the newest entries may not be on disk yet.
func (n *Node) tailAfter(newLast uint64, es []*pb.Entry) (tail Tail) {
	for back := range min(uint64(len(tail)), newLast) {
		switch index := newLast - back; {
		case back < uint64(len(es)):
			tail[back] = es[len(es)-1-int(back)].GetTerm()
		case len(es) > 0 && n.lastIndex-index < uint64(len(tail)):
			tail[back] = n.tail[n.lastIndex-index]
		default:
			tail[back], _ = n.log.Term(index) // 0 if the entry has been compacted
		}
	}
	return tail
}
