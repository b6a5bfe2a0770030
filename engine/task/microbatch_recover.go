package task

import "github.com/ramaworkshop/ramaworkshop/storage"

// Recover completes the microbatches that had committed, but were not fully applied when a thread stopped. It returns
// the missing writes. The caller must apply and close this batch before calling NewThread, so that no reader sees a
// partial microbatch.
//
// An attempt that may still commit keeps its staged rows.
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
	// Apply the staged rows only if their microbatch attempt has committed. Either of two things proves that: the
	// commit decision is in this store (only task 0's worker has it), or some of the rows are already applied (s.first
	// > 0).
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
