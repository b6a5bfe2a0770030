package task

import "github.com/ramaworkshop/ramaworkshop/storage"

// Recover returns the writes that are still missing from a thread's committed microbatches. The caller must apply and
// close the returned batch before calling NewThread, so that no reader sees a partial microbatch.
//
// If an attempt's outcome is not known yet, its staged rows are kept, because the attempt may still commit.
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
	// Apply the staged rows only if their attempt is known to have committed. The worker that runs task 0 knows this
	// from its stored commit decision. Any worker also knows it if some of the attempt's rows are already applied
	// (s.first > 0).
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
