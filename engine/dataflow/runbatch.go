package dataflow

import (
	"errors"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/batch"
	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func buildBatch(n *nBatch, k step) step {
	args := buildAll(n.args)
	n.site.k = k
	return func(f *frame) error {
		outer, err := evalAll(f, args)
		if err != nil {
			return failAt(n.at, err)
		}
		if n.alone {
			if err := n.block.runStandalone(f.x, outer); err != nil || k == nil {
				return failAt(n.at, err)
			}
			return k(f)
		}
		m, err := f.capture(n.site)
		if err == nil {
			err = f.x.host.Batch(n.at, n.block, outer, m)
		}
		return failAt(n.at, err)
	}
}

// An Upgrader is a Host that knows the structs of its module.
type Upgrader interface {
	// Upgraded is value.Upgraded for those structs.
	Upgraded(v any) any
}

// upgraded gives the records in a grouping key their current form, so that old and new forms reach one task and one
// group.
func upgraded(key eval) eval {
	return func(f *frame) (any, error) {
		v, err := key(f)
		if value.KindOf(v) >= value.KindList {
			if h, ok := f.x.host.(Upgrader); ok {
				v = h.Upgraded(v)
			}
		}
		return v, err
	}
}

func buildPut(n *nPut) step {
	args := buildAll(n.args)
	var key eval
	if n.hop != nil {
		key = n.hop.key()
	}
	if n.put != nil && n.put.groupKeys > 0 {
		for i := range n.put.groupKeys {
			args[i] = upgraded(args[i])
		}
		if key != nil && n.hop.kind == PartHash {
			key = upgraded(key)
		}
	}
	return func(f *frame) error {
		// Fast path: aggregating on this task does not retain the row, so reuse a scratch slice instead of allocating.
		// Joins are excluded because they store their rows.
		if key == nil && n.put.into.Kind != batch.Join {
			row := f.x.spare
			// Clear f.x.spare while the slice is in use. An argument may run another Batch, which must not get the same
			// slice.
			f.x.spare = nil
			row, err := evalTo(f, row, args)
			if err == nil {
				err = f.put(n, -1, row)
				f.x.spare = row[:0]
			}
			return failAt(n.at, err)
		}
		row, err := evalAll(f, args)
		if err != nil {
			return failAt(n.at, err)
		}
		if key == nil {
			return failAt(n.at, f.put(n, -1, row))
		}
		v, err := key(f)
		if err == nil {
			err = f.hop(n.hop, v, func(task int) error { return f.put(n, task, row) })
		}
		return failAt(n.at, err)
	}
}

// put adds a row to a Batch's buffer on the given task. A Batch that runs outside a module has no tasks, and keeps all
// of its buffers in f.x.alone.
func (f *frame) put(n *nPut, task int, row []any) error {
	if f.prog.traced {
		f.recordRow(n, task, row)
	}
	if f.x.alone != nil {
		return f.x.alone.Put(f.x, n.put.n, row)
	}
	return f.x.host.Put(n.at, n.put.block, n.put.n, task, row)
}

// runStandalone runs all rounds of a block synchronously, outside a module.
func (b *Block) runStandalone(x *Exec, outer []any) error {
	before := x.alone
	defer func() { x.alone = before }()
	x.alone = b.NewRows(&batch.Room{})
	for i := range b.rounds {
		for more := true; more; {
			var err error
			more, err = x.alone.Run(x, i, outer, func(Place) bool { return true }, func() bool { return false })
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// Rounds returns the number of rounds in the block. A round is a stage of the plan that runs concurrently on all tasks,
// and ends before the next round starts.
func (b *Block) Rounds() int { return len(b.rounds) }

// Places reports where the work of a round must run. A round consists of pieces of code, and Places calls f with the
// location of each piece.
//
// It also tells f whether the piece needs rows. If so, a task without input rows can skip the piece. An aggregation
// without keys must always run: for example, a count emits 0 even if there are no rows.
func (b *Block) Places(round int, f func(at Place, needsRows bool)) {
	grouped := func(t *table) bool { return t.emitsKeys && t.keys > 0 }
	for _, p := range b.rounds[round] {
		f(p.at, p.input != nil && (p.input.Kind != batch.Total || slices.ContainsFunc(p.input.tables, grouped)))
	}
}

// At returns the block's source position.
func (b *Block) At() Pos { return b.at }

// Rows holds the rows that one task has buffered while it runs a Block.
type Rows struct {
	b       *Block
	room    *batch.Room
	joined  []*batch.Joined
	tables  [][]*batch.Groups
	pathEnv *path.Env
	// nextPiece is the index of the piece at which a paused Run resumes. writesDone counts the PState writes that this
	// piece has already made.
	nextPiece, writesDone int
	// dirty[i] is true if buffer i has received rows since the last call of Rows.Tell, which reports changed buffers.
	dirty []bool
}

// NewRows returns empty buffers for a new run of the Block.
func (b *Block) NewRows(room *batch.Room) *Rows {
	return &Rows{
		b: b, room: room,
		joined: make([]*batch.Joined, len(b.buffers)), tables: make([][]*batch.Groups, len(b.buffers)),
		dirty: make([]bool, len(b.buffers)),
	}
}

// sampleRows is the number of buffered rows that Tell reports.
const sampleRows = 8

// Tell calls f for each buffer that has changed since the last call of Tell. f receives the buffer's label, its number
// of rows or groups, and a sample of its contents.
func (r *Rows) Tell(f func(label string, n int, sample []any)) {
	for i, buf := range r.b.buffers {
		if !r.dirty[i] {
			continue
		}
		r.dirty[i] = false
		if j := r.joined[i]; j != nil {
			n, rows := j.Some(sampleRows)
			f(buf.Label(), n, rows)
		}
		for _, g := range r.tables[i] {
			n, groups := g.Some(sampleRows)
			f(buf.Label(), n, groups)
		}
	}
}

// At returns the block's source position.
func (r *Rows) At() Pos { return r.b.at }

// Waits returns the name of the buffer, such as "join 1", in which the rows from the given put statement wait.
func (b *Block) Waits(putIndex int) string { return b.puts[putIndex].into.Name() }

// Over returns the names of the buffers that the given round reads, for example "join 1 and parts 2".
func (b *Block) Over(round int) string {
	var names []string
	for _, p := range b.rounds[round] {
		if p.input != nil {
			names = append(names, p.input.Name())
		}
	}
	return strings.Join(names, " and ")
}

// Empty reports whether all buffers are empty.
func (r *Rows) Empty() bool {
	return !slices.ContainsFunc(r.joined, func(j *batch.Joined) bool { return j != nil }) &&
		!slices.ContainsFunc(r.tables, func(g []*batch.Groups) bool { return g != nil })
}

// Free discards all buffered rows.
func (r *Rows) Free() error {
	var errs []error
	for i := range r.b.buffers {
		errs = append(errs, r.free(i))
	}
	return errors.Join(errs...)
}

func (r *Rows) free(buf int) error {
	var errs []error
	if j := r.joined[buf]; j != nil {
		errs = append(errs, j.Free())
	}
	for i, g := range r.tables[buf] {
		r.b.buffers[buf].tables[i].lastGroups.Store(int64(g.Len()))
		errs = append(errs, g.Free())
	}
	r.joined[buf], r.tables[buf] = nil, nil
	return errors.Join(errs...)
}

func (r *Rows) groups(buf *buffer) []*batch.Groups {
	if r.tables[buf.n] == nil {
		for _, t := range buf.tables {
			g := batch.NewGroups(t.keys, t.calls, r.room)
			g.Expect(int(t.lastGroups.Load()))
			r.tables[buf.n] = append(r.tables[buf.n], g)
		}
	}
	return r.tables[buf.n]
}

// env returns the path environment for aggregators.
func (r *Rows) env(x *Exec) *path.Env {
	if r.pathEnv == nil || r.pathEnv.Host != x {
		r.pathEnv = &path.Env{Host: x, At: string(r.b.at)}
	}
	return r.pathEnv
}

// Put adds a row to the buffer of a join or an aggregation. putIndex is the index in r.b.puts of the statement that
// produced the row.
func (r *Rows) Put(x *Exec, putIndex int, row []any) error {
	p := r.b.puts[putIndex]
	buf := p.into
	r.dirty[buf.n] = true
	if buf.Kind == batch.Join {
		if r.joined[buf.n] == nil {
			r.joined[buf.n] = batch.NewJoined(buf.Buffer, r.room)
		}
		return r.joined[buf.n].Put(p.side, row)
	}
	e := r.env(x)
	g := r.groups(buf)[p.side]
	if !p.partial {
		return g.Put(e, row)
	}
	n := len(row) - 1
	return g.Combine(e, row[:n], value.ElemsOf(row[n].(*value.List)))
}

// maxGroupsPerEvent is the maximum number of groups or join keys that one event processes.
const maxGroupsPerEvent = 10_000

// Run processes this task's buffered rows for one round of a batch block. Each call does a limited amount of work, and
// reports whether Run must be called again.
//
// Each part of a round has a Place, such as "every task" or "task 0 only". Run skips the parts for which runsHere
// returns false. It also stops between two groups if enough returns true.
func (r *Rows) Run(
	x *Exec, round int, outer []any, runsHere func(Place) bool, enough func() bool,
) (more bool, err error) {
	for pieces := r.b.rounds[round]; r.nextPiece < len(pieces); r.nextPiece++ {
		p := pieces[r.nextPiece]
		if !runsHere(p.at) {
			continue
		}
		more, err := r.run(x, p, outer, enough)
		if more || err != nil {
			return more, err
		}
		if r.writesDone = 0; p.input != nil {
			if err := r.free(p.input.n); err != nil {
				return false, err
			}
		}
	}
	r.nextPiece = 0
	return false, nil
}

// nextGroups calls next, the Next method of a buffer, for the groups or join keys of one event.
func nextGroups[E any](next func(limit int, emit E) (bool, error), enough func() bool, emit E) (more bool, err error) {
	return batch.InPortions(maxGroupsPerEvent, enough, func(limit int) (bool, error) { return next(limit, emit) })
}

func (r *Rows) run(x *Exec, p *piece, outer []any, enough func() bool) (more bool, err error) {
	run := func(row []any) error { return x.runRow(p.prog, outer, row) }
	switch buf := p.input; {
	case buf == nil:
		return false, run(nil)
	case buf.Kind == batch.Join:
		if j := r.joined[buf.n]; j != nil {
			return nextGroups(j.Next, enough, run)
		}
		return false, nil
	case buf.Kind == batch.Partial:
		var row []any
		return nextGroups(r.groups(buf)[0].Next, enough, func(keys, parts []any) error {
			row = append(append(row[:0], keys...), value.NewList(parts...))
			return run(row)
		})
	default:
		return r.finishTotal(x, buf, outer, enough, run)
	}
}

// runRow runs p for one row of a Batch. outer holds the values of the variables bound outside the Batch.
func (x *Exec) runRow(p *prog, outer, row []any) error {
	f := x.frame(p)
	for i, b := range p.in {
		var v any
		if i < len(outer) {
			v = outer[i]
		} else {
			v = row[i-len(outer)]
		}
		if err := f.bind(b, v); err != nil {
			return failAt(p.at, err)
		}
	}
	if err := x.start(f); err != nil {
		return err
	}
	x.release(f)
	return nil
}

// finishTotal writes the final aggregates in buf to PStates, and then emits the result rows. It handles at
// most maxGroupsPerEvent groups at a time, so call it again while more is true.
//
// The results of several aggregations are combined. For example, a total of 9 and a GroupBy with the rows [a 4] and [b
// 5] give [9 a 4] and [9 b 5]. Only one aggregation can have several rows, and its values come last.
func (r *Rows) finishTotal(
	x *Exec, buf *buffer, outer []any, enough func() bool, emit func(row []any) error,
) (more bool, err error) {
	gs := r.groups(buf)
	pass := 0
	for i, t := range buf.tables {
		for _, w := range t.writes {
			if pass++; pass <= r.writesDone {
				continue
			}
			more, err := nextGroups(gs[i].Next, enough, func(keys, parts []any) error { return w.run(x, keys, parts, outer) })
			if more || err != nil {
				return more, err
			}
			gs[i].Rewind()
			r.writesDone = pass
		}
	}
	e := r.env(x)
	var row []any
	var multiRow *table
	var groups *batch.Groups
	for i, t := range buf.tables {
		if t.isMultiRow() {
			multiRow, groups = t, gs[i]
		} else if len(t.outputCalls) > 0 {
			vals, err := gs[i].One(e)
			if err != nil {
				return false, err
			}
			row = append(row, t.valsOf(vals)...)
		}
	}
	if multiRow == nil {
		return false, emit(row)
	}
	row = row[:len(row):len(row)]
	// Handle a Limit without a GroupBy. There are no keys, so all rows are in one group.
	if !multiRow.emitsKeys {
		vals, err := groups.One(e)
		if err != nil {
			return false, err
		}
		return false, r.emitGroup(multiRow, row, nil, vals, emit)
	}
	return nextGroups(groups.Next, enough, func(keys, accs []any) error {
		if len(multiRow.outputCalls) == 0 { // the results were written to a PState, so emit only the keys
			return emit(append(row, keys...))
		}
		vals, err := groups.Finish(e, accs)
		if err != nil {
			return err
		}
		return r.emitGroup(multiRow, row, keys, vals, emit)
	})
}

// emitGroup emits the result rows of one group.
func (r *Rows) emitGroup(t *table, row, keys, vals []any, emit func(row []any) error) error {
	if t.emitsKeys {
		row = append(row, keys...)
	}
	if t.limitCall < 0 {
		return emit(append(row, t.valsOf(vals)...))
	}
	return t.emitLimitRows(row, vals, emit)
}

// isMultiRow reports whether the table can emit multiple rows.
func (t *table) isMultiRow() bool { return t.emitsKeys || t.limitCall >= 0 }

func (t *table) valsOf(vals []any) []any {
	out := make([]any, len(t.outputCalls))
	for i, v := range t.outputCalls {
		out[i] = vals[v]
	}
	return out
}

// emitLimitRows emits each row that a Limit has kept. If t.withIndex is set, each row includes its 0-based index among
// the kept rows.
func (t *table) emitLimitRows(row, vals []any, emit func(row []any) error) error {
	var before, after []any
	for _, v := range t.outputCalls {
		if v < t.limitCall {
			before = append(before, vals[v])
		} else if v > t.limitCall {
			after = append(after, vals[v])
		}
	}
	row = append(row[:len(row):len(row)], before...)
	for i, kept := range value.ElemsOf(vals[t.limitCall].(*value.List)) {
		next := append(row[:len(row):len(row)], value.ElemsOf(kept.(*value.List))...)
		if t.withIndex {
			next = append(next, int64(i))
		}
		if err := emit(append(next, after...)); err != nil {
			return err
		}
	}
	return nil
}

// run writes the aggregated results for one group of rows to a PState.
func (w *write) run(x *Exec, keys, parts, outer []any) error {
	if w.perRow {
		for row := range parts[w.callIndexes[0]].(*value.List).All() {
			if err := x.runRow(w.prog, outer, value.ElemsOf(row.(*value.List))); err != nil {
				return err
			}
		}
		return nil
	}
	row := append(make([]any, 0, 8), keys...) // the constant capacity avoids a heap allocation
	for _, p := range w.callIndexes {
		row = append(row, parts[p])
	}
	return x.runRow(w.prog, outer, row)
}
