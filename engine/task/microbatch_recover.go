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
	// Skip the staged rows if there is no proof that their attempt committed. One proof is the runner's stored decision
	// (done.attempt), which only task 0's worker has. The other proof is that some rows have already been applied
	// (s.first > 0).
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
