package replica

import pb "go.etcd.io/raft/v3/raftpb"

// Tail holds the terms of the last entries of a log, newest first. A term is 0 if the log does not have that entry.
type Tail [3]uint64

// tailAfter returns the tail of a log that ends at index last, after the entries es have been appended. The stored log
// alone is not enough, because it lacks the entries that are still being written.
func (n *Node) tailAfter(last uint64, es []*pb.Entry) (tail Tail) {
	for back := range min(uint64(len(tail)), last) {
		switch index := last - back; {
		case back < uint64(len(es)):
			tail[back] = es[len(es)-1-int(back)].GetTerm()
		case len(es) > 0 && n.last-index < uint64(len(tail)):
			tail[back] = n.tail[n.last-index]
		default:
			tail[back], _ = n.log.Term(index) // 0 if the entry has been compacted
		}
	}
	return tail
}
