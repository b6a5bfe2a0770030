package runenv

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// maxObserved limits the PState accesses, and the lookups, that Reads examines. A long run then continues at full
// speed. Only the first half can raise a suspicion, so that the second half can refute it.
const maxObserved = 10_000

// Reads observes a run, and explains the reads that found nothing. Finding nothing is often correct, so a read is
// judged by the whole run.
type Reads struct {
	mu                sync.Mutex
	nVisits, nLookups int

	impossible []dataflow.Mistake      // paths that contradict their schema
	fields     map[string]bool         // keys that a schema declares, which are therefore not misspelled
	schemas    map[*pstate.Schema]bool // of the visited PStates
	lookups    []*lookup
	misses     []miss
	hits       map[search]bool
	// holders has the tasks that store each key, with the position of the first write.
	holders map[storedKey]map[int]string
	// untracked has the PStates that were written without a leading key, so that holders may be wrong. perTask has
	// those that store a key on several tasks.
	untracked, perTask map[pstateID]bool
}

type pstateID struct {
	program *task.Program
	index   int
}

type storedKey struct {
	pstateID
	hash uint64
}

// search is one statement looking for one key, on behalf of one record or query.
type search struct {
	storedKey
	at   string
	root task.Root
}

// miss is a search on one task while only other tasks stored the key.
type miss struct {
	search
	key          any
	client       bool
	task, holder int
	writtenAt    string
}

// ObserveReads starts to observe the programs in this process, in place of any earlier observer.
func ObserveReads() *Reads {
	r := &Reads{
		fields: map[string]bool{}, hits: map[search]bool{}, holders: map[storedKey]map[int]string{},
		untracked: map[pstateID]bool{}, perTask: map[pstateID]bool{}, schemas: map[*pstate.Schema]bool{},
	}
	visit, lookup := r.visit, r.lookup
	task.OnVisit.Store(&visit)
	value.OnLookup.Store(&lookup)
	return r
}

// Stop ends the observation, and explains the missing keys. If the run failed, they include keys that no map had even
// if nothing suggests a misspelling.
func (r *Reads) Stop(failed bool) (missing []dataflow.Mistake) {
	task.OnVisit.Store(nil)
	value.OnLookup.Store(nil)
	r.mu.Lock()
	defer r.mu.Unlock()
	missing = slices.Clone(r.impossible)
	for _, l := range r.lookups {
		if text := r.explainLookup(l, failed); text != "" && !hasPosition(r.impossible, l.at) {
			missing = append(missing, dataflow.Mistake{At: l.at, Text: text})
		}
	}
	return missing
}

// Misplaced explains the first read of each PState that looked for a key on the wrong task. It considers only the reads
// for which matters returns true. Call it after Stop.
func (r *Reads) Misplaced(matters func(at string, key any, task int) bool) (misplaced []dataflow.Mistake) {
	r.mu.Lock()
	defer r.mu.Unlock()
	explained := map[pstateID]bool{}
	for _, m := range r.misses {
		if !explained[m.pstateID] && r.isMistake(m) && matters(m.at, m.key, m.task) {
			explained[m.pstateID] = true
			misplaced = append(misplaced, dataflow.Mistake{At: m.at, Text: m.String()})
		}
	}
	return misplaced
}

// Warn ends the observation, and adds its explanations to Warnings.
func (r *Reads) Warn(failed bool) {
	all := func(string, any, int) bool { return true }
	for _, m := range slices.Concat(r.Stop(failed), r.Misplaced(all)) {
		warn(m)
	}
}

func hasPosition(ms []dataflow.Mistake, at string) bool {
	return slices.ContainsFunc(ms, func(m dataflow.Mistake) bool { return m.At == at })
}

func (r *Reads) visit(v task.Visit) {
	if v.Proxy {
		noteProxy(v)
		return
	}
	if v.Client {
		v.At = Where()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.nVisits++; r.nVisits == maxObserved {
		task.OnVisit.Store(nil)
	}
	def := v.Program.PStates[v.PState]
	if def.Schema == nil {
		return
	}
	r.schemas[def.Schema] = true
	if !hasPosition(r.impossible, v.At) {
		if text := r.explainPath(def.Name, def.Schema, v.Path, v); text != "" {
			r.impossible = append(r.impossible, dataflow.Mistake{At: v.At, Text: text})
		}
	}
	if def.Schema.Kind == pstate.MapSchema && !def.Global && !v.Failed && (v.Routed || !v.Client) {
		r.track(v)
	}
}

// track notes where the first key of a path is stored, and whether the visit missed it.
func (r *Reads) track(v task.Visit) {
	id, keys := pstateID{v.Program, v.PState}, task.LeadingKeys(v.Path, v.Args)
	if len(keys) == 0 || value.KindOf(keys[0]) == value.KindNone {
		r.untracked[id] = r.untracked[id] || v.Write
		return
	}
	s := search{storedKey{id, value.Hash(keys[0])}, v.At, v.Root}
	holders := r.holders[s.storedKey]
	switch _, held := holders[v.Task]; {
	case held:
		if r.hits[s] = !v.Client; v.Write && !v.Stored {
			delete(holders, v.Task)
		}
	case v.Stored:
		if holders == nil {
			holders = map[int]string{}
			r.holders[s.storedKey] = holders
		}
		if holders[v.Task] = ""; v.Write {
			holders[v.Task] = v.At
		}
		r.perTask[id] = r.perTask[id] || len(holders) > 1
	case len(holders) > 0 && r.nVisits <= maxObserved/2:
		holder := slices.Min(slices.Collect(maps.Keys(holders)))
		r.misses = append(r.misses, miss{s, keys[0], v.Client, v.Task, holder, holders[holder]})
	}
}

// isMistake rules out the designs in which a miss is expected: a statement that visits several tasks, data that each
// task keeps for itself, and data that is partitioned by something other than its key.
func (r *Reads) isMistake(m miss) bool {
	if r.untracked[m.pstateID] || !m.client && m.program.PStates[m.index].KeyPartitioner != nil {
		return false
	}
	return m.client || !r.hits[m.search] && !r.perTask[m.pstateID] && (m.home() == m.task || m.home() == m.holder)
}

// home returns the task to which the key hashes.
func (m miss) home() int { return value.TaskOf(m.key, m.program.Tasks) }

func (m miss) String() string {
	subject, advice := "statement", "partition by that key before the write"
	if m.writtenAt != "" {
		advice += " at " + m.writtenAt
	}
	if m.client {
		subject, advice = "select", advice+", or choose the partition with PKey"
	} else if m.home() == m.holder {
		advice = "put HashPartition with that key before this statement, or move the statement to where the event is on " +
			"the key's task"
	}
	return fmt.Sprintf("this %s looks for the key %s of %s on task %d, but the key is stored on task %d: %s", subject,
		value.Brief(m.key), m.program.PStates[m.index].Name, m.task, m.holder, advice)
}
