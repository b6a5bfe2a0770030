package task

// SetStopped prepares a stopped thread for its last turns. They store the appends from AppendsToStore, but run no timer
// and begin no record.
func (th *Thread) SetStopped() { th.retiring, th.onlyStores = true, true }

// AppendsToStore divides the messages that a stopped thread has not handled. It must store the NoAck appends of
// topologies, which nobody would resend.
//
// If the thread has a successor, it must also store what other modules have appended to the same partitions before
// them, because a resent append would lose its place. Without a successor to acknowledge those appends, their records
// fail, and storing them would make the retries create duplicates.
func AppendsToStore(left []Message, hasSuccessor bool) (appends, rest []Message) {
	type partition struct{ task, depot int }
	lastNoAck := map[partition]int{}
	for i, m := range left {
		if a, ok := m.(*Append); ok && a.By != "" && a.Reply == nil {
			lastNoAck[partition{a.Task, a.Depot}] = i
		}
	}
	for i, m := range left {
		a, ok := m.(*Append)
		if ok && a.By != "" && (a.Reply == nil || hasSuccessor && !a.own && i < lastNoAck[partition{a.Task, a.Depot}]) {
			appends = append(appends, m)
		} else {
			rest = append(rest, m)
		}
	}
	return appends, rest
}

// isStopping reports whether the thread is draining because it is about to stop.
func (th *Thread) isStopping() bool { return th.retiring }
