package status

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
)

// A Problem is something that is wrong with a module. Evidence.Problems finds them, and the views only print them. All
// fields except Kind can contain users' text, which is not escaped.
type Problem struct {
	Kind Kind `json:"kind"`
	// Topology, Object (a depot or a PState) and Nodes locate the problem, as far as they apply.
	Topology string   `json:"topology,omitempty"`
	Object   string   `json:"object,omitempty"`
	Nodes    []string `json:"nodes,omitempty"`
	Text     string   `json:"text"`
	// Details holds the errors and other evidence, with the most useful first.
	Details []string `json:"details,omitempty"`
	// Remedies lists what the operator can do. Those that discard data come last.
	Remedies []Remedy `json:"remedies"`
}

// A Kind is the stable name of a class of problems. It is also the label of a metric.
type Kind string

// The kinds of problems. The manual describes them in docs/cluster/monitoring.md.
const (
	LaunchFailed       Kind = "launch_failed"
	WorkerUnavailable  Kind = "worker_unavailable"
	DataDamaged        Kind = "data_damaged"
	ReplicaUnavailable Kind = "replica_unavailable"
	NodeImpaired       Kind = "node_impaired"
	ThreadBlocked      Kind = "thread_blocked"
	MigrationStopped   Kind = "migration_stopped"
	RecordsFailing     Kind = "records_failing"
	MicrobatchFailing  Kind = "microbatch_failing"
	TopologyWaiting    Kind = "topology_waiting"
	TopologyPaused     Kind = "topology_paused"
	ModuleOutdated     Kind = "module_outdated"
	StatusUnknown      Kind = "status_unknown"
)

// Kinds lists all kinds in the order in which problems are shown. A problem can cause those of the later kinds.
var Kinds = []Kind{
	LaunchFailed, WorkerUnavailable, DataDamaged, ReplicaUnavailable, NodeImpaired, ThreadBlocked, MigrationStopped,
	RecordsFailing, MicrobatchFailing, TopologyWaiting, TopologyPaused, ModuleOutdated, StatusUnknown,
}

// Problems returns the problems of a module. h is nil if its workers have not been asked. The result is then nil unless
// the metadata shows a problem, because a module that has not been checked is not known to be healthy.
func (e Evidence) Problems(m *meta.Module, h *Health) []Problem {
	if m.State == meta.Failed {
		return []Problem{{
			Kind: LaunchFailed, Text: "The launch failed.", Details: []string{m.Reason},
			Remedies: []Remedy{{Text: "Fix the cause, and launch the module again."}},
		}}
	}
	if m.Now() == nil {
		return nil
	}
	all := e.workerProblems(m, h)
	if p := outdated(m); p != nil && p.Kind == WorkerUnavailable {
		return []Problem{*p} // nothing else can be learned or repaired until the module runs
	} else if p != nil {
		all = append(all, *p)
	}
	if h == nil || !Checkable(m) || h.superseded {
		return all
	}
	all = append(all, h.topologyProblems(m)...)
	all = append(all, e.unknownStatus(m, h)...)
	if all == nil && e.isConclusive(m, h) {
		return []Problem{}
	}
	slices.SortStableFunc(all, func(a, b Problem) int { return slices.Index(Kinds, a.Kind) - slices.Index(Kinds, b.Kind) })
	return all
}

// isConclusive reports whether the result of Problems accounts for everything that the workers have left unanswered.
func (e Evidence) isConclusive(m *meta.Module, h *Health) bool {
	if h == nil || !Checkable(m) || h.superseded || len(h.advancing) > 0 {
		return false
	}
	return !h.Complete() || len(e.Silent) == len(h.Missing) // otherwise a leader has not reported its replicas
}

// Checkable reports whether a module's workers are expected to answer. They are not while an operation starts or stops
// them.
func Checkable(m *meta.Module) bool {
	i := m.Now()
	if i == nil || i.Leaving || m.Provisional(i.Number) {
		return false
	}
	return m.State == meta.Running || m.Next() != nil
}

// Checked returns a module's row together with its problems. h is nil if its workers have not been asked.
func (e Evidence) Checked(m *meta.Module, h *Health) Row {
	r := e.Row(m)
	r.Problems, r.Unchecked = e.Problems(m, h), m.State == meta.Running && !e.isConclusive(m, h)
	return r
}

// Headline is like Summary, but counts the module's problems, if it has any: "is running, with 1 problem".
func (r Row) Headline() string {
	if len(r.Problems) == 0 {
		return r.Summary()
	}
	r.Detail = ""
	return r.Summary() + ", with " + plural.Count(len(r.Problems), "problem")
}

// Brief returns the problem's text and its first detail.
func (p Problem) Brief() string {
	if len(p.Details) == 0 {
		return p.Text
	}
	return p.Text + " " + p.Details[0]
}

// sentence turns a phrase that starts with an ASCII character into a sentence.
func sentence(phrase string) string { return strings.ToUpper(phrase[:1]) + phrase[1:] + "." }
