package sched

// splitReruns separates the faults of kind Rerun from the others.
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

// rerun injects Rerun faults, which make tasks process their latest records again. It is called after the thread's turn
// has finished.
func (t *simThread) rerun(faults []Fault) {
	for _, f := range faults {
		t.g.wentWrong(f.Task, 0, nil)
		t.th.Rerun(f.Task, f.Records)
		t.g.sim.reran = true
	}
}

// finishRerun runs the simulation until it has processed the records that a Rerun fault resubmitted. It is called at
// the end of each client operation, so that the program's next read sees the effects of those records.
func (s *Sim) finishRerun() {
	if !s.reran || s.inCall > 0 {
		return
	}
	for n := 0; n < maxDrainTurns && !s.ended && s.turn(); n++ {
	}
	s.reran = false
}
