package sched

// splitReruns separates the reruns from the other faults that follow a turn.
func splitReruns(faults []Fault) (reruns, others []Fault) {
	for _, f := range faults {
		if f.Kind == Rerun {
			reruns = append(reruns, f)
		} else {
			others = append(others, f)
		}
	}
	return reruns, others
}

// rerun injects reruns after a turn of the thread has finished.
func (t *simThread) rerun(faults []Fault) {
	for _, f := range faults {
		t.g.wentWrong(f.Task, 0, nil)
		t.th.Rerun(f.Task, f.Records)
		t.g.sim.reran = true
	}
}

// finishRerun runs the events that a Rerun fault has started. It is called before a call returns to the program, so
// that the program's next read sees their effects even if no further append follows.
func (s *Sim) finishRerun() {
	if !s.reran || s.inCall > 0 {
		return
	}
	for n := 0; n < lastTurns && !s.ended && s.turn(); n++ {
	}
	s.reran = false
}
