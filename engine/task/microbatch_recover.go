package task

import "github.com/ramaworkshop/ramaworkshop/storage"

// Recover finishes the microbatches that were interrupted when a thread stopped. A microbatch first saves its writes in
// a staging area, and applies them once it has committed. Recover returns the writes that are committed but not yet
// applied. Writes that may still commit stay in the staging area.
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
	// Apply the staged rows only if their microbatch attempt is known to have committed. Only task 0's worker stores
	// the commit decision. On any worker, s.first > 0 also proves the commit, because it means that some rows have
	// already been applied.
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
