package task

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// decision is the persistent state of a microbatch topology's runner. It identifies the last committed attempt.
type decision struct {
	attempt
	Records int64 // the total number of records in all committed microbatches
	Paused  bool
}

func decisionKey(module uint32, topology int) []byte {
	return storage.ObjectPrefix(module, 0, storage.SpaceProgress, topology)
}

func loadDecision(db *storage.DB, module uint32, topology int) (d decision, err error) {
	b, ok, err := db.Get(nil, decisionKey(module, topology))
	if err != nil || !ok {
		return d, err
	}
	v, err := value.Decode(b)
	l, _ := v.(*value.List)
	if err != nil || l == nil || l.Len() < 4 {
		return d, fmt.Errorf("cannot read the stored state of a microbatch topology: %v", err)
	}
	d.ID, _ = l.At(0).(int64)
	d.Version, _ = l.At(1).(int64)
	d.Records, _ = l.At(2).(int64)
	d.Paused, _ = l.At(3).(bool)
	return d, nil
}

func (r *runner) store() {
	th := r.m.t.th
	th.batch.Set(decisionKey(th.env.Program.ID, r.m.Object),
		value.Encode(nil, value.NewList(r.ID, r.Version, r.Records, r.Paused)))
	r.decisionWritten = true
	r.m.touch()
}
