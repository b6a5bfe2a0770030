package status

import (
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// Health is the status of a module's topologies, as reported by its workers.
type Health struct {
	Objects      []Object     `json:"objects"`
	Failing      []Failing    `json:"failing"`
	Microbatches []Microbatch `json:"microbatches"`
	Migrations   []Migration  `json:"migrations"`
	// Busy lists the blocked task threads.
	Busy []task.Busy `json:"busy"`
	// Silent explains why no worker responded. It is empty if at least one worker responded.
	Silent string `json:"silent,omitempty"`
	// Missing lists the workers that did not report the status of all their tasks.
	Missing []Missing `json:"missing"`

	blocked map[int]bool // the numbers of the workers that have a thread in Busy or advancing
	// leaderReports holds the report of each worker's leading replica. It is nil for a module without replicas.
	// queriedWorkers is the value of Instance.Workers at the time of the request.
	leaderReports  map[int]*telemetry.Group
	queriedWorkers []meta.Worker

	// delayed has the records that have not failed, but are overdue while a mirrored module does not respond.
	delayed []Failing

	request
	// unanswered has the tasks that were asked, but did not answer. It is nil if no task could be asked.
	unanswered map[int]bool
	// advancing has the events of the threads that were too slow to answer, but are not blocked.
	advancing []task.Busy
	// abandoned is set if an impatient request has stopped waiting.
	abandoned bool
	// superseded is set if an operation was replacing the workers during the request, which explains their silence.
	superseded bool
	// updated is when the module's latest successful update began. It is set only if a topology is failing.
	updated time.Time
	// reported caches the result of topologyProblems, which reads every failing record.
	reported []Problem
}

// Complete reports whether every worker that was asked has answered for all its tasks.
func (h *Health) Complete() bool {
	return h.Silent == "" && !h.superseded &&
		!slices.ContainsFunc(h.Missing, func(w Missing) bool { return !w.Unavailable })
}

// Outdated reports whether the module's workers have changed since h was collected, for example by restarting or by
// electing a new leader.
func (h *Health) Outdated(m *meta.Module) bool {
	return h.queriedWorkers != nil && (m.Now() == nil || !slices.Equal(h.queriedWorkers, m.Now().Workers))
}

// A Missing value describes a worker that has not reported the status of all its tasks.
type Missing struct {
	Worker int              `json:"worker"`
	Node   string           `json:"node"` // "" for a replicated worker without a leader
	State  meta.WorkerState `json:"state"`
	Why    string           `json:"why"`
	// Unavailable means that the worker was not queried, because it is known to be stopped or unresponsive.
	Unavailable bool `json:"unavailable,omitempty"`
	// Partial means that the worker has answered for only some of its tasks.
	Partial bool `json:"partial,omitempty"`
}

func (m Missing) String() string { return Named(m.Worker, m.Node) + " " + m.Why }

// A Failing value describes a record that a stream topology is retrying.
type Failing struct {
	Topology  string     `json:"topology"`
	Depot     string     `json:"depot"`
	Source    string     `json:"source,omitempty"`
	Partition int        `json:"partition"`
	Offset    int64      `json:"offset"`
	Attempts  int        `json:"attempts"`
	Next      *time.Time `json:"next,omitempty"` // the time of the next attempt
	GivenUp   bool       `json:"given_up"`
	Why       string     `json:"why"`
	Blame     Blame      `json:"blame"`
	Mirror    string     `json:"mirror,omitempty"` // the module that BlameMirror refers to

	failure       *task.Failure
	batchFailures int   // see task.FailingRecord
	oldestMillis  int64 // see task.FailingRecord
}

// Microbatch is the status of a microbatch topology.
type Microbatch struct {
	Topology string `json:"topology"`
	Paused   bool   `json:"paused"`
	Records  int64  `json:"records"` // records processed
	Failed   int    `json:"failed"`  // failed attempts of the current microbatch
	Why      string `json:"why,omitempty"`
	Blame    Blame  `json:"blame,omitempty"`
	Mirror   string `json:"mirror,omitempty"` // the module that BlameMirror refers to

	failure *task.Failure
	// oldestMillis is when the oldest unprocessed record of a failing topology was appended, or 0 if that is unknown.
	oldestMillis int64
}

// Migration is the progress of the migration of a depot or a PState.
type Migration struct {
	Object string `json:"object"`
	Rows   int64  `json:"rows"`
	Tasks  int    `json:"tasks"`
	Done   int    `json:"done"` // tasks that have finished
	Error  string `json:"error,omitempty"`
	// Unreported counts the tasks that did not respond. They may or may not have finished.
	Unreported int `json:"unreported,omitempty"`
}

// Unfinished reports whether a task that has answered is still migrating.
func (g Migration) Unfinished() bool { return g.Done+g.Unreported < g.Tasks }
