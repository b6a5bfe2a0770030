package task

import "github.com/ramaworkshop/ramaworkshop/storage"

// Recover returns a batch that finishes applying a thread's committed microbatches, so that no reader sees a partial
// microbatch. The caller must apply and close the batch before calling NewThread. The staged rows of an undecided
// attempt are kept, because that attempt may still commit.
func Recover(env *Env, thread int) (*storage.Batch, error) {
	p, b := env.Program, env.DB.NewBatch()
	for t := range p.Layout(1).TasksOf(thread) {
		for i := range p.Microbatches {
			if err := recoverMicrobatch(env.DB, b, p.ID, t, p.Microbatches[i].Object); err != nil {
				b.Close()
				return nil, err
			}
		}
	}
	return b, nil
}

func recoverMicrobatch(db *storage.DB, b *storage.Batch, module uint32, task, object int) error {
	done, err := loadDecision(db, module, object)
	if err != nil {
		return err
	}
	s := staged{prefix: storage.ObjectPrefix(module, task, storage.SpaceStaged, object)}
	// Apply the staged rows only if their attempt is known to have committed. That is known in two cases. Either the
	// attempt equals done.attempt, the commit decision that is stored only on task 0's worker. Or s.first > 0, which
	// means that some of the rows are already applied.
	if err := s.load(db); err != nil || s.of != done.attempt && s.first == 0 {
		return err
	}
	for s.any() {
		if err := s.applyNext(db, b); err != nil {
			return err
		}
	}
	return nil
}
