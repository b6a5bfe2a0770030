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
	committed, err := loadDecision(db, module, object)
	if err != nil {
		return err
	}
	s := stagingArea{prefix: storage.ObjectPrefix(module, task, storage.SpaceStaged, object)}
	// Apply the staged rows only if their attempt is known to have committed. Task 0's worker knows this from its
	// stored decision. Any worker knows it if some of the rows are already applied (s.first > 0).
	if err := s.load(db); err != nil || s.attempt != committed.attempt && s.first == 0 {
		return err
	}
	for s.hasRows() {
		if err := s.applyNext(db, b); err != nil {
			return err
		}
	}
	return nil
}
