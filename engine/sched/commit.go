package sched

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// commitTurn commits b, the writes of one turn of th. It calls reply with each of the turn's answers, and returns the
// messages to send.
//
// Results may leave the process only if this replica is still the leader, because they could otherwise be stale. A
// commit proves leadership. If b is empty, commitTurn asks a quorum instead.
func commitTurn(env *task.Env, th *task.Thread, b *storage.Batch, reply func(task.Reply, any, error)) []task.Message {
	if !b.Empty() || !env.DB.Replicated() {
		return th.Finish(env.DB.Apply(b), reply)
	}
	type answer struct {
		to  task.Reply
		v   any
		err error
	}
	var answers []answer
	sends := th.Finish(env.DB.Err(), func(r task.Reply, v any, err error) { answers = append(answers, answer{r, v, err}) })
	if len(answers) == 0 && !slices.ContainsFunc(sends, func(m task.Message) bool { return leavesProcess(env, m) }) {
		return sends
	}
	confirmed := env.DB.Confirm() == nil
	for _, a := range answers {
		if confirmed {
			reply(a.to, a.v, a.err)
		} else {
			reply(a.to, nil, task.ErrCrashed)
		}
	}
	if confirmed {
		return sends
	}
	for _, m := range sends {
		task.Refuse(m, task.ErrCrashed)
	}
	return sends[:0]
}

func leavesProcess(env *task.Env, m task.Message) bool {
	switch m.(type) {
	case *task.Async, *task.Away:
		return true
	}
	return !env.IsLocal(env.Program.ThreadOf(m.Dest()))
}
