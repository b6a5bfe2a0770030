package task

import "github.com/ramaworkshop/ramaworkshop/storage"

// Recover returns the microbatch writes that were committed but not yet applied when the thread stopped. Writes that
// may still commit remain staged.
//
// The caller must apply and close the returned batch before calling NewThread, so that no reader sees a partial
// microbatch.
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
	// Apply the staged rows only if their attempt has committed. Either of these proves the commit:
	//  - The stored decision names the attempt. (Only task 0's worker stores decisions.)
	//  - Some rows have already been applied (s.first > 0).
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
